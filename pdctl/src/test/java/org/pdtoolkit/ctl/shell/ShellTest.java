package org.pdtoolkit.ctl.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.Bodies;
import org.pdtoolkit.ctl.PdServer;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.command.Completion;

/** Tests the shell by sending keys to a virtual terminal. */
class ShellTest extends ShellFixture {
    private static final String PASTE = "\u001b[200~";
    private static final String PASTE_END = "\u001b[201~";

    @Test
    void runsLinesUntilCtrlDAndShowsClusterAndLeader() throws Exception {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd2"))
                .on("GET /pd/api/v1/cluster", 200, "{\"id\":1}\n");

        assertEquals(ExitCode.OK, type(pd.url(), "cluster\ntso x\n" + CTRL_D));

        assertEquals("{\"id\":1}\n", out());
        assertTrue(err.toString().contains("'x' is not a valid timestamp"), err.toString());
        assertTrue(screen().contains(" (pd2)> "), screen());
    }

    @Test
    void aLineMayBeginWithPdctlAndTheFormatStaysSet() throws Exception {
        pd.on("GET /pd/api/v1/cluster", 200, "{\"id\":1}\n");

        type(pd.url(), "pdctl output yaml\npdctl cluster\noutput auto\ncluster\n" + CTRL_D);

        assertEquals("id: 1\n{\"id\":1}\n", out());
    }

    @Test
    void aResultGoesToAProgramOrAFile() throws Exception {
        pd.on("GET /pd/api/v1/cluster", 200, "{\"id\":1}\n");
        Files.writeString(home.resolve("a b"), "a longer text that is replaced\n");
        Files.writeString(home.resolve("kept"), "kept\n");

        type(
                pd.url(),
                """
                cluster > ~/'a b'
                cluster --jq '.id | . > 0'>> ~/a\\ b
                clustre > ~/kept
                cluster|tr 1 2 > %s/piped
                cluster | true
                cluster 2> ~/errors
                """
                                .formatted(home)
                        + CTRL_D);

        assertEquals("{\"id\":1}\ntrue\n", Files.readString(home.resolve("a b")));
        assertEquals("kept\n", Files.readString(home.resolve("kept")));
        assertEquals("{\"id\":2}\n", Files.readString(home.resolve("piped")));
        assertFalse(Files.exists(home.resolve("errors")));
        assertEquals("", out());
        assertEquals(2, err.toString().split("pdctl:", -1).length - 1, err.toString());
    }

    @Test
    void aRedirectionNeitherWrapsRowsNorSkipsAQuestion() throws Exception {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"))
                .on(
                        "GET /pd/api/v1/labels",
                        200,
                        "[{\"key\":\"k\",\"value\":\"" + "word ".repeat(30) + "\"}]");

        type(
                pd.url(),
                "output table\nlabel | cat > "
                        + home
                        + "/rows\nmember delete name pd3 >> ~/log\nno\n"
                        + CTRL_D);

        assertEquals(2, Files.readAllLines(home.resolve("rows")).size());
        assertTrue(err.toString().contains("not confirmed"), err.toString());
    }

    @Test
    void subcommandsAreOfferedBeforeIdsAndOnlyLearnersArePromoted() {
        Function<CompletionSource, List<String>> names = live -> List.of("7" + live);
        Completion.Suggestion region = new Completion.Suggestion("7REGIONS", null);

        assertFalse(Completion.of(List.of("region"), "", names).contains(region));
        assertTrue(Completion.of(List.of("region"), "7", names).contains(region));
        assertEquals(
                List.of(new Completion.Suggestion("7LEARNERS", null)),
                Completion.of(List.of("member", "promote"), "", names));
    }

    @Test
    void neitherACompletedNameNorAnAliasRedirects() throws Exception {
        String name = "x>" + home.resolve("planted") + "|true";
        aliases = Map.of("odd", "tso 1 > " + home.resolve("planted"));
        pd.on("GET /pd/api/v1/members", 200, Bodies.members(name, 0, name));

        type(pd.url(), "member leader transfer x\t\nodd\n" + CTRL_D);

        assertTrue(err.toString().contains(name + " is already the leader"), err.toString());
        assertFalse(Files.exists(home.resolve("planted")));
    }

    @Test
    void connectChangesTheAddressOnlyIfItResponds() throws Exception {
        try (PdServer other = PdServer.abbreviated()) {
            pd.on("GET /pd/api/v1/cluster", 200, "1\n");
            other.on("GET /pd/api/v1/ping", 200, "").on("GET /pd/api/v1/cluster", 200, "2\n");

            type(
                    pd.url(),
                    "connect %s\ncluster\nconnect %s\ncluster\n"
                                    .formatted(PdServer.unusedUrl(), other.url())
                            + CTRL_D);
        }

        assertEquals("1\n2\n", out().replaceAll("\n+", "\n"));
    }

    @Test
    void pastedLinesAreOneCommandEach() throws Exception {
        String lines = "tso 262144\ntso '1\n2'\r\ntso 3 # it's 3\n\ntso 4";

        type(PdServer.unusedUrl(), PASTE + lines + PASTE_END + "\n" + CTRL_D);

        assertTrue(out().startsWith("system:  1970-01-01 "), out());
        assertEquals(1, out().split("system:", -1).length - 1, out());
        assertTrue(err.toString().contains("2' is not a valid timestamp"), err.toString());
        assertTrue(err.toString().contains("2 remaining pasted line(s) skipped"), err.toString());
    }

    @Test
    void aNewSizeOfTheWindowCountsAtOnce() throws Exception {
        String health = "[{\"name\":\"pd1\",\"health\":true,\"client_urls\":[\"http://a:1\"]}]";
        CountDownLatch gate = new CountDownLatch(1);
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"))
                .on("GET /pd/api/v1/health", gate, 200, health);
        PipedInputStream input = new PipedInputStream(1 << 16);
        try (OutputStream keyboard = new PipedOutputStream(input)) {
            CompletableFuture<ExitCode> shell = run(session(pd.url()), input);
            keyboard.write("health\n".getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            pd.awaitRequest("GET /pd/api/v1/health");

            terminal.setSize(Size.of(9, 24));
            terminal.raise(Terminal.Signal.WINCH);
            gate.countDown();
            keyboard.write(CTRL_D.getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            assertEquals(ExitCode.OK, shell.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        }
        assertTrue(out().startsWith("NAME         pd1\n"), out());
    }

    @Test
    void whatIsHigherThanTheScreenGoesThroughThePager() throws Exception {
        Path read = home.resolve("read");
        pager = "sed -n w" + read;

        type(PdServer.unusedUrl(), "tso 1\nhelp all\n" + CTRL_D);

        assertTrue(out().startsWith("system:"), out());
        assertFalse(out().contains("Balance:"), out());
        assertTrue(Files.readString(read).contains("Balance:"));
    }

    @Test
    void aMissingPagerHidesNothing() throws Exception {
        pager = "nosuchpager -x";

        type(PdServer.unusedUrl(), "help all\n" + CTRL_D);

        assertTrue(out().contains("Balance:"), out());
    }

    /**
     * Checks that Tab lists only prefix matches. If JLine's typo matching were on, it would also
     * list similar words under extra headings.
     */
    @Test
    void tabOffersOnlyPrefixMatches() throws Exception {
        type(PdServer.unusedUrl(), "wh\t\t" + CTRL_C + CTRL_D);

        assertFalse(screen().contains("watch"), screen());
    }

    @Test
    void aliasesAndTheirArgumentsAreCompleted() throws Exception {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1", 0, "north", "south"))
                .on("POST /pd/api/v1/members/name/south", 200, "\"success\"");
        aliases = Map.of("rank", "member leader_priority", "broken", "member 'x");

        type(pd.url(), "broken \tx" + CTRL_C + "ran\tso\t7\n" + CTRL_D);

        assertEquals("Success! 'pdctl member' shows who leads.\n", out(), screen() + err);
    }

    @Test
    void namesOfFilesAreCompletedFolderByFolder() throws Exception {
        Files.writeString(Files.createDirectories(home.resolve("jobs")).resolve("steps"), "tso 1");
        Files.createFile(home.resolve("job.old"));

        type(PdServer.unusedUrl(), "source " + home + "/jobs\tst\t\nsource ~/jobs/s\t\n" + CTRL_D);

        assertEquals(2, out().split("system:", -1).length - 1, screen() + err);
    }

    @Test
    void actionKeywordIsOfferedOnlyFirst() {
        List<String> line = List.of("scheduler", "config", "x");

        assertEquals(2, Completion.of(line, "", live -> List.of()).size());
        assertEquals(
                List.of(),
                Completion.of(List.of("scheduler", "config", "x", "set"), "", live -> List.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit", "quit", "\\q"})
    void exitLeavesAtOnce(String word) throws Exception {
        assertEquals(ExitCode.OK, type(PdServer.unusedUrl(), word + "\ntso 1\n"));

        assertEquals("", out());
    }

    @Test
    void tabCompletesCommandsFlagsValuesAndLiveNames() throws Exception {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1", 0, "north", "south"))
                .on("POST /pd/api/v1/members/name/south", 200, "\"success\"")
                .on("GET /pd/api/v1/cluster", 200, "{\"id\":1}");

        type(pd.url(), "memb\tleader_\tso\t7\n" + "clus\t--out\tjs\t\n" + CTRL_D);

        assertEquals(
                "Success! 'pdctl member' shows who leads.\n{\n  \"id\": 1\n}\n",
                out(),
                screen() + err);
        assertTrue(
                pd.requests()
                        .contains("POST /pd/api/v1/members/name/south {\"leader-priority\":7}"));
    }

    @Test
    void completionOfWordsWorksOffline() throws Exception {
        type(PdServer.unusedUrl(), "ts\t1\n" + "member leader tran\t\t" + CTRL_C + CTRL_D);

        assertTrue(out().startsWith("system:"), out() + err);
        assertTrue(screen().contains(" (no response)> "), screen());
    }

    @Test
    void aQuestionIsAnsweredInTheShellAndForgotten() throws Exception {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"))
                .on("DELETE /pd/api/v1/members/name/pd3", 200, "\"removed, pd: pd3\"\n");

        type(pd.url(), "member delete name pd3\npd3\n" + "member delete name pd3\nno\n" + CTRL_D);

        assertEquals("Success!\n", out(), err.toString());
        assertTrue(err.toString().contains("nothing was changed"), err.toString());
        Path history = home.resolve("pdctl").resolve("history");
        assertFalse(Files.readString(history).contains(":no"), Files.readString(history));
    }

    @Test
    void ctrlCDropsTheLineAndKeepsTheShell() throws Exception {
        type(PdServer.unusedUrl(), "tso x" + CTRL_C + "tso 1\n" + CTRL_D);

        assertTrue(out().startsWith("system:"), out());
        assertEquals("", err.toString());
    }

    @Test
    void aQuoteThatStaysOpenAsksForMore() throws Exception {
        type(PdServer.unusedUrl(), "tso '1\n'\n" + CTRL_D);

        assertTrue(screen().contains("> '"), screen());
        assertTrue(err.toString().contains("is not a valid timestamp"), err.toString());
    }

    @Test
    void exclamationMarksAreNotReplaced() throws Exception {
        type(PdServer.unusedUrl(), "tso 1\ntso !!\n" + CTRL_D);

        assertTrue(err.toString().contains("'!!' is not a valid timestamp"), err.toString());
    }

    @ParameterizedTest
    @CsvSource({"cluster, cluster", "top, stores"})
    void cancelBreaksOffTheCommandAndKeepsTheShell(String line, String stalled) throws Exception {
        String path = "GET /pd/api/v1/" + stalled;
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"))
                .on("GET /pd/api/v1/health", 200, "[]")
                .stall(path);
        Session session = session(pd.url());
        PipedInputStream input = new PipedInputStream(1 << 16);
        try (OutputStream keyboard = new PipedOutputStream(input)) {
            CompletableFuture<ExitCode> shell = run(session, input);
            keyboard.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            pd.awaitRequest(path);

            session.cancel();
            keyboard.write(("tso 1\n" + CTRL_D).getBytes(StandardCharsets.UTF_8));
            keyboard.flush();

            assertEquals(ExitCode.OK, shell.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        }
        assertTrue(err.toString().contains("pdctl: interrupted"), err.toString());
        assertTrue(out().startsWith("system:"), out());
    }

    /**
     * Checks that Ctrl-C also cancels the commands that open their own connections. The test
     * servers accept connections but never respond.
     */
    @ParameterizedTest
    @ValueSource(strings = {"gc-state all", "doctor"})
    void cancelBreaksOffWhateverACommandWaitsFor(String line) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String there = "127.0.0.1:" + silent.getLocalPort();
            pd.on(
                            "GET /pd/api/v1/members",
                            200,
                            Bodies.members("pd1").replaceAll("127\\.0\\.0\\.1:23\\d9", there))
                    .on(
                            "GET /pd/api/v1/health",
                            200,
                            "[{\"name\":\"pd1\",\"client_urls\":[\"http://" + there + "\"]}]");
            Session session = session(pd.url());
            PipedInputStream input = new PipedInputStream(1 << 16);
            try (OutputStream keyboard = new PipedOutputStream(input)) {
                CompletableFuture<ExitCode> shell = run(session, input);
                keyboard.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                keyboard.flush();
                try (Socket call = silent.accept()) {
                    assertTrue(call.getInputStream().read() >= 0);
                    session.cancel();
                    keyboard.write(("tso 1\n" + CTRL_D).getBytes(StandardCharsets.UTF_8));
                    keyboard.flush();

                    assertEquals(ExitCode.OK, shell.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
                }
            }
        }
        assertTrue(err.toString().contains("pdctl: interrupted"), err.toString());
        assertTrue(out().startsWith("system:"), out());
    }

    @Test
    void cancelEndsAWatch() throws Exception {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"))
                .on("GET /pd/api/v1/cluster", 200, "{\"id\":1}");
        Session session = session(pd.url());
        PipedInputStream input = new PipedInputStream(1 << 16);
        try (OutputStream keyboard = new PipedOutputStream(input)) {
            CompletableFuture<ExitCode> shell = run(session, input);
            keyboard.write("watch 1h cluster\n".getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            pd.awaitRequest("GET /pd/api/v1/cluster");

            session.cancel();
            keyboard.write(CTRL_D.getBytes(StandardCharsets.UTF_8));
            keyboard.flush();

            assertEquals(ExitCode.OK, shell.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        }
        assertTrue(out().startsWith("every 1h: cluster\n\n"), out());
    }

    @Test
    void historyIsPrivateAndLeavesOutLinesWithALeadingBlank() throws Exception {
        type(PdServer.unusedUrl(), "tso 1\n tso 2\n" + CTRL_D);

        Path file = home.resolve("pdctl").resolve("history");
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(file.getParent())));
        List<String> lines = Files.readAllLines(file);
        assertEquals(1, lines.size(), lines.toString());
        assertTrue(lines.get(0).endsWith("tso 1"), lines.toString());
    }

    @Test
    void aDamagedHistoryStillRecallsItsLines() throws Exception {
        Files.writeString(
                HistoryFile.prepare(console()),
                "1:tso 1\n2:kv get " + (char) 0xe8,
                StandardCharsets.ISO_8859_1);

        assertEquals(ExitCode.OK, type(PdServer.unusedUrl(), "\u0010\n" + CTRL_D));
        assertTrue(out().startsWith("system:"), out());
    }

    @Test
    void aHistoryThatIsALinkIsNotFollowed() throws IOException {
        Path victim = Files.writeString(home.resolve("victim"), "keep");
        Files.createDirectory(home.resolve("pdctl"));
        Files.createSymbolicLink(home.resolve("pdctl").resolve("history"), victim);

        assertNull(HistoryFile.prepare(console()));
        assertEquals("keep", Files.readString(victim));
    }

    @Test
    void namesFromTheServerCannotSteerTheTerminal() throws Exception {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("\\u001b]0;x\\u0007"));

        type(pd.url(), "member leader transfer \t" + CTRL_C + CTRL_D);

        assertFalse(screen().contains("\u001b]0;x"), screen());
    }
}
