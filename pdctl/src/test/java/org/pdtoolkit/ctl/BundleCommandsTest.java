package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.TestBundle.API;
import static org.pdtoolkit.ctl.TestBundle.key;
import static org.pdtoolkit.ctl.TestBundle.run;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.HistoryApi.EventPage;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.bundle.Bundle;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.TransportFailure;
import org.pdtoolkit.ctl.command.CommandTree;
import org.pdtoolkit.ctl.command.HelpPage;
import picocli.CommandLine.Model.CommandSpec;

/** Tests commands under {@code --bundle}. No test may connect to the bundle's address. */
class BundleCommandsTest {
    @TempDir private Path directory;
    private ServerSocketChannel cluster;
    private String url;

    @BeforeEach
    void listen() throws IOException {
        cluster =
                ServerSocketChannel.open()
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        cluster.configureBlocking(false);
        url = "http://127.0.0.1:" + cluster.socket().getLocalPort();
    }

    @AfterEach
    void nothingHasConnected() throws IOException {
        try (ServerSocketChannel listener = cluster) {
            assertNull(listener.accept());
        }
    }

    private static void assertOutcome(int exit, String text, Cli cli) {
        assertEquals(exit, cli.exit(), cli.toString());
        assertTrue((cli.out() + cli.err()).contains(text), cli.toString());
    }

    private static String ids(Path bundle, String line) {
        Cli cli = run(bundle, line + " -o jsonl --jq '(.regions // [.])[].id'");
        assertEquals(0, cli.exit(), cli.err());
        return String.join(" ", cli.out().lines().toList());
    }

    @Test
    @Tag("slow")
    void everyCommandReadsTheBundleOrIsRefused() throws IOException {
        String bundle = new TestBundle(url, false).regions(3).save(directory).toString();
        Map<String, String> env = Map.of("PD_ADDR", url, "HOME", directory.toString());
        List<CommandSpec> commands = new ArrayList<>(HelpPage.children(CommandTree.all()));
        Map<String, CommandNode> nodes = CommandTree.byPath();
        int refused = 0;
        for (int i = 0; i < commands.size(); i++) {
            CommandSpec command = commands.get(i);
            commands.addAll(HelpPage.children(command));
            String path = HelpPage.path(command);
            for (String example : command.usageMessage().footer()) {
                if (!(example + " ").startsWith("pdctl " + path + " ")) {
                    continue;
                }
                String line = example.replaceFirst("^pdctl", "").replaceFirst(" [|>&] [^']*$", "");
                List<String> words = new ArrayList<>(List.of("--bundle", bundle));
                words.addAll(List.of(ShellWords.split(line)));

                Cli cli = Cli.run(env, InputStream.nullInputStream(), words.toArray(String[]::new));

                assertFalse(
                        cli.err().matches("(?s).*(internal error|is damaged|invalid response).*"),
                        example + ": " + cli.err());
                if (!nodes.get(path).runsOnBundle() && HelpPage.children(command).isEmpty()) {
                    assertOutcome(2, "needs a running cluster", cli);
                    refused++;
                }
            }
        }
        assertTrue(refused > 100, "only " + refused + " examples were refused");
    }

    @Test
    void refusesWritesAndStreamsOfCommandsThatAlsoRead() throws IOException {
        Path bundle = new TestBundle(url, false).save(directory);

        assertOutcome(2, "a bundle is read-only", run(bundle, "store limit 1 10"));
        assertOutcome(2, "a bundle is read-only", run(bundle, "store limit 1 10 --dry-run"));
        assertOutcome(2, "--follow cannot be combined with --bundle", run(bundle, "events -f"));
        assertOutcome(2, "cannot be combined with --bundle", run(bundle, "member --context a"));
        assertOutcome(2, "needs a running cluster", run(bundle, "explain region 1"));
        assertOutcome(0, "Example:", run(bundle, "store delete --help"));
        assertOutcome(0, "pd1", run(bundle, "member --timeout 1s --cacert none -u " + url));
        Connection offline =
                Settings.BUILT_IN.connection().withTransport(Bundle.open(bundle.toString()));
        Endpoint member = Endpoint.parseList(url).get(0);
        assertThrows(
                CtlException.class,
                () ->
                        new GrpcCall(offline)
                                .stream("save", member, "a/B", new ProtoMessage(), m -> {}));
    }

    @Test
    void findsRegionsInAllFiles() throws IOException {
        int count = 8_000;
        Path bundle = new TestBundle(url, false).regions(count).save(directory);

        assertEquals("7999", ids(bundle, "region 7999"));
        assertEquals("1", ids(bundle, "region key 00"));
        assertEquals("5001", ids(bundle, "region key " + key(5000)));
        assertEquals("5000", ids(bundle, "region key " + key(5000).substring(0, 8)));
        assertEquals("8000", ids(bundle, "region key ff"));
        assertEquals("11 12", ids(bundle, "region keys " + key(10) + " " + key(12)));
        assertEquals("7998 8000", ids(bundle, "region sibling 7999"));
        assertEquals("0 2", ids(bundle, "region sibling 1"));
        assertEquals("8000 7999", ids(bundle, "region topsize 2"));
        assertEquals("2", ids(bundle, "region store 4"));
        assertEquals("", ids(bundle, "region store 4 --type leader"));
        assertEquals(
                IntStream.rangeClosed(1, count)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(" ")),
                ids(bundle, "region scan"));
        assertOutcome(3, "region 8001 not found", run(bundle, "region 8001"));
    }

    @Test
    void aRedactedBundleKnowsOnlyItsOwnKeys() throws IOException {
        Path bundle = new TestBundle(url, true).regions(3).save(directory);

        assertEquals("3", ids(bundle, "region key " + key(2)));
        assertOutcome(1, "are redacted", run(bundle, "region key 7480"));
        assertOutcome(1, "are redacted", run(bundle, "region keys '' 7480"));
    }

    @Test
    void judgesAnySetOfStoresAtTheTimeOfTheBundle() throws IOException {
        Path bundle = new TestBundle(url, false).regions(3).save(directory);

        assertOutcome(
                0, "this verdict is for " + TestBundle.TIME, run(bundle, "store ok-to-stop 3 4"));
        assertOutcome(
                7, "this verdict is for " + TestBundle.TIME, run(bundle, "store ok-to-stop 1 4"));
        assertOutcome(3, "store 9", run(bundle, "store ok-to-stop 9"));

        String inMaintenance =
                "{'stores':[{'store_id':1,'since':1699999700,'expires':1700001500}]}";
        bundle =
                new TestBundle(url, false)
                        .regions(3)
                        .on(API + "stores/maintenance", 200, inMaintenance)
                        .save(directory);
        assertOutcome(7, "maintenance", run(bundle, "store ok-to-stop 4"));
        assertOutcome(0, "5m ago", run(bundle, "store maintenance -o table"));
    }

    @Test
    void missingDataIsNotShownAsEmpty() throws IOException {
        TestBundle built = new TestBundle(url, false).on(API + "labels", 503, "no leader");
        built.writer()
                .regions(TestBundle.stream("{'regions':[{'id':1,'start_key':'','end_key':'01'}]}"));
        built.writer().missing("the regions", "timed out");
        Path bundle = built.save(directory);

        for (String line :
                List.of(
                        "region",
                        "region 1",
                        "region check miss-peer",
                        "store ok-to-stop 1",
                        "audit")) {
            assertOutcome(1, "is not in the bundle", run(bundle, line));
        }
        assertOutcome(1, "lacks the regions (timed out)", run(bundle, "region"));
        assertOutcome(6, "when the bundle was collected", run(bundle, "label"));
        assertOutcome(0, "1 part is missing", run(bundle, "store 1"));
        assertOutcome(3, "store 9 not found", run(bundle, "store 9"));
    }

    private static EventPage page(String next, long... times) {
        List<HistoryApi.Event> events =
                LongStream.of(times)
                        .mapToObj(time ->
                                new HistoryApi.Event(
                                        time, "pd1", "store", "", 0, List.of(), List.of(),
                                        List.of(), Map.of()))
                        .toList();
        return new EventPage("pd1", 50, events, next, List.of(), List.of());
    }

    @Test
    void aPartOfAHistoryEndsInAGap() throws IOException {
        String page = API + "history/events?order=desc";
        Path file =
                new TestBundle(url, false)
                        .on(page + "&limit=2", 200, Json.compact(page("a", 40, 30)))
                        .on(page + "&limit=2&after=a", 200, Json.compact(page("b", 20)))
                        .save(directory);
        PdClient client =
                new PdClient(
                        Settings.BUILT_IN
                                .connection()
                                .withEndpoints(Endpoint.parseList(url))
                                .withTransport(Bundle.open(file.toString())));

        Route<EventPage> route = HistoryApi.EVENTS.query("order=desc");
        assertEquals(page("", 40), client.get("get", route.query("since=35")));
        assertEquals("a", client.get("get", route).next());
        EventPage last = client.get("get", route.query("since=5&after=a"));
        assertEquals("", last.next());
        assertEquals(20, last.gaps().getFirst().until());
    }

    @Test
    void aSilentMemberStaysUnreachable() throws IOException {
        String silent = url + "/silent";
        TestBundle built = new TestBundle(silent + "," + url, false);
        built.writer()
                .failure(
                        Endpoint.parseList(silent).get(0),
                        null,
                        null,
                        new TransportFailure(TransportFailure.Kind.REFUSED, false, "refused")
                                .toException());
        Path bundle = built.save(directory);

        assertOutcome(0, "h1:1", run(bundle, "store"));
        assertOutcome(
                4, "cannot be reached: connection refused", run(bundle, "store -u " + silent));
    }
}
