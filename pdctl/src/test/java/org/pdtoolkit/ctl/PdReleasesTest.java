package org.pdtoolkit.ctl;

import org.pdtoolkit.api.ConfigApi;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.model.TsoMeter;
import org.pdtoolkit.units.PdRelease;

/**
 * Runs pdctl against samples of each supported release's responses, and against the pd-server
 * binaries in {@code PD_SERVERS}. With {@code -Dtestdata.rewrite=true}, the latter saves the
 * samples.
 */
class PdReleasesTest {
    static final String SLOW = "evict-slow-store-scheduler";

    private static final Path SAMPLES = Path.of("src/test/testdata/responses");
    private static final String API = "/pd/api/v1/";
    private static final String URL = "http://pd1.test";
    private static final List<String> ROUTES =
            List.of(
                    "members",
                    "health",
                    "stores",
                    "stores?state=0&state=1&state=2",
                    "regions/count",
                    "status",
                    "schedulers",
                    "schedulers?status=paused",
                    "scheduler-config/" + SLOW + "/list",
                    "scheduler-config/balance-leader-scheduler/list",
                    "region/id/999",
                    "regions/store/2?type=leader",
                    "operators/records",
                    "operators/999",
                    "regions/readquery",
                    "hotspot/buckets",
                    "config/schedule");

    static List<String> series() {
        return PdRelease.SUPPORTED.stream().map(PdRelease::series).toList();
    }

    static List<String> binaries() {
        return List.of(System.getenv().getOrDefault("PD_SERVERS", "").split(":", -1));
    }

    private static Cli run(String url, String line) {
        return Cli.run(("-u " + url + " --timeout 4m " + line).split(" ", -1));
    }

    private static void expect(String url, String line, int exit, String text) {
        Cli cli = run(url, line);
        assertEquals(exit, cli.exit(), line + ": " + cli);
        assertTrue((cli.out() + cli.err()).contains(text), line + ": " + cli);
    }

    private static void checkReads(String url) {
        String doctor = run(url, "doctor -o json").out();
        assertTrue(doctor.contains(SLOW + " keeps leaders off store 3"), doctor);
        assertFalse(doctor.contains("not evicted") || doctor.contains("(0 s)"), doctor);
        expect(url, "scheduler show -o table", 0, "3 (slow disk)");
        expect(url, "scheduler config " + SLOW + " -o table", 0, " 3\n");
        expect(url, "scheduler config balance-leader-scheduler -o table", 0, "batch");
        expect(url, "region 999", 3, "region 999");
        expect(url, "region store 2 --type leader --jq .count==0", 0, "true");
        expect(url, "operator history", 3, "operator not found");
        expect(url, "operator check 999", 3, "operator not found");
        for (String line : List.of("explain store 1", "audit", "member history", "gc-state hold")) {
            expect(url, line, 1, "needs pd-node");
        }
        Map.of("hot buckets", "7.5", "region topread query", "8.5")
                .forEach((line, since) -> {
                    Cli cli = run(url, line);
                    assertTrue(
                            cli.exit() == 0 || cli.err().contains("needs pd-server " + since),
                            cli.err());
                });
    }

    /** Serves a sample: the scheduler's stored record, and then one response per line. */
    private static EtcdServer replay(String series) throws IOException {
        List<String> lines = Files.readAllLines(SAMPLES.resolve(series + ".txt"));
        EtcdServer pd = new EtcdServer();
        byte[] record = EtcdServer.proto(2, EtcdServer.proto(5, lines.get(0)));
        pd.on(
                "Range",
                call -> call.reply(call.request().text(1).endsWith(SLOW) ? record : new byte[0]));
        for (String line : lines.subList(1, lines.size())) {
            String[] parts = line.replace(URL, pd.url()).split(" ", 3);
            pd.get(API + parts[0], Integer.parseInt(parts[1]), parts[2]);
        }
        return pd;
    }

    @ParameterizedTest
    @MethodSource("series")
    void theResponsesOfEachReleaseAreUnderstood(String series) throws IOException {
        try (EtcdServer pd = replay(series)) {
            checkReads(pd.url());
        }
    }

    @ParameterizedTest
    @CsvSource({"6.5", "8.1"})
    void anEvictionThatCannotBeReadIsUnknown(String series) throws IOException {
        try (EtcdServer pd = replay(series).on("Range", call -> call.end(7, "permission denied"))) {
            expect(pd.url(), "scheduler show -o table", 0, "unknown");
            String doctor = run(pd.url(), "doctor -o json").out();
            assertTrue(doctor.contains("whether its leaders are evicted is unknown"), doctor);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("binaries")
    @Tag("real")
    void aRealServer(String binary, @TempDir Path directory) throws IOException {
        assumeFalse(binary.isEmpty(), "set PD_SERVERS to paths of pd-server, separated by colons");
        try (ReleasedPd pd = new ReleasedPd(binary, directory)) {
            pd.fill();
            if (Boolean.getBoolean("testdata.rewrite")) {
                save(pd);
            }
            String url = pd.url();
            checkReads(url);
            expect(url, "health -o table", 0, "REACHES LEADER");
            Path bundle = directory.resolve("bundle.zip");
            expect(url, "debug bundle " + bundle, 0, "");
            assertTrue(
                    Cli.run("--bundle", bundle.toString(), "doctor").out().contains("off store 3"));

            TsoMeter meter = new TsoMeter(pd.client().connection());
            meter.rate(List.of(url));
            expect(url, "tso now", 0, "");
            assertTrue(meter.rate(List.of(url)) > 0);

            pd.client()
                    .call(
                            "set",
                            ConfigApi.SET.query("ttlSecond=600"),
                            Map.of("schedule.replica-schedule-limit", 0));
            expect(url, "config delete temporary --all --yes", 0, "replica-schedule-limit");
            expect(url, "config show temporary -o table", 0, "No temporary settings");
        }
    }

    private static void save(ReleasedPd pd) throws IOException {
        List<String> lines = new ArrayList<>(List.of(pd.slowRecord()));
        for (String route : ROUTES) {
            Response response = pd.get(API + route);
            String body =
                    response.body()
                            .replaceAll("\n *", "")
                            .replace(pd.url(), URL)
                            .replaceAll("(\"deploy_path\": \")[^\"]*", "$1");
            lines.add(route + " " + response.status() + " " + body);
        }
        String version = pd.client().members().members().get(0).binaryVersion();
        String series = PdRelease.parse(version).orElseThrow().series();
        Files.write(Files.createDirectories(SAMPLES).resolve(series + ".txt"), lines);
    }
}
