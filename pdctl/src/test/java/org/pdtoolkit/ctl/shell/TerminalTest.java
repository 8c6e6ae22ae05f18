package org.pdtoolkit.ctl.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.ctl.Bodies;
import org.pdtoolkit.ctl.PdServer;

/** Tests shell sessions in a real terminal that tmux controls. */
@Timeout(600)
@Tag("slow")
class TerminalTest {
    private static final long SCREEN_SECONDS_MAX = 120;
    private static final long LOOK_MILLIS = 100;

    /** A wrapper script that runs its arguments and then reports the terminal's state. */
    private static final String AROUND =
            "trap : INT; before=$(stty -g); \"$@\"; exit=$?;"
                    + " [ \"$before\" = \"$(stty -g)\" ]"
                    + " && echo \"exit $exit, terminal as before\"; exec cat";

    private final PdServer pd = PdServer.abbreviated();

    @TempDir Path home;

    @BeforeEach
    void open() throws Exception {
        assumeTrue(hasTmux(), "tmux is not installed");
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd2"))
                .on("GET /pd/api/v1/health", 200, "[{\"name\":\"pd1\",\"health\":true}]")
                .on("GET /pd/api/v1/cluster", 200, "{\"id\":1}")
                .stall("GET /pd/api/v1/schedulers");
        run(List.of("new-session", "-d", "-x", "80", "-y", "24"));
        await("(pd2)>");
    }

    /** Runs pdctl in the terminal, replacing the previous process. */
    private void run(List<String> tmux, String... command) throws Exception {
        run("xterm-256color", tmux, command);
    }

    private void run(String term, List<String> tmux, String... command) throws Exception {
        List<String> words = new ArrayList<>(tmux);
        words.addAll(List.of("sh", "-c", AROUND, "sh"));
        words.addAll(pdctl(term, command));
        tmux(words.toArray(new String[0]));
    }

    private List<String> pdctl(String term, String... command) {
        List<String> words = new ArrayList<>(List.of("env", "HOME=" + home));
        words.addAll(List.of("TERM=" + term, "PAGER=cat"));
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.add("--enable-native-access=ALL-UNNAMED");
        words.addAll(List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + home, "-cp"));
        words.add(System.getProperty("java.class.path"));
        words.addAll(List.of("org.pdtoolkit.ctl.Main", "-u", pd.url()));
        words.addAll(List.of(command));
        return words;
    }

    @AfterEach
    void close() throws Exception {
        if (hasTmux()) {
            tmux("kill-server");
        }
        pd.close();
    }

    private static boolean hasTmux() {
        try {
            return new ProcessBuilder("tmux", "-V").start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Runs a tmux command against a private tmux server, so that other sessions are not affected.
     */
    private String tmux(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("tmux", "-S", home + "/tmux", "-f"));
        command.add("/dev/null");
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said;
    }

    private String screen() throws IOException, InterruptedException {
        return tmux("capture-pane", "-p");
    }

    /** Waits for text to appear on the screen. Polls, because there is no change notification. */
    private String await(String text) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SCREEN_SECONDS_MAX);
        while (true) {
            String screen = screen();
            if (screen.contains(text)) {
                return screen;
            }
            assertTrue(System.nanoTime() - end < 0, "no '" + text + "' in:\n" + screen);
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    private void type(String... keys) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("send-keys"));
        words.addAll(List.of(keys));
        tmux(words.toArray(new String[0]));
    }

    @Test
    void anOpenShellHasNoLibraryFileThatSigkillCouldLeaveBehind() {
        assertEquals(
                List.of(),
                List.of(home.toFile().list((folder, name) -> name.contains("jlinenative"))));
    }

    @Test
    void aTerminalWithoutASizeShowsThePromptAndTheLine() throws Exception {
        List<String> words = new ArrayList<>(List.of("respawn-pane", "-k", "sh", "-c"));
        words.addAll(List.of("stty rows 0 cols 0; echo sizeless; exec \"$@\"", "sh"));
        words.addAll(pdctl("xterm-256color"));
        tmux(words.toArray(new String[0]));
        await("sizeless\n127.0.0.1");

        type("store delete 4");
        await("(pd2)> store delete 4");
    }

    @Test
    void ctrlZSuspendsTheShellAndKeepsTheLine() throws Exception {
        String script =
                "set -m; before=$(stty -g); echo started; \"$@\"; [ \"$before\" = \"$(stty -g)\" ]"
                        + " && echo suspended cleanly; read -r line; echo resumed; fg >/dev/null";
        List<String> words =
                new ArrayList<>(List.of("respawn-pane", "-k", "sh", "-c", script, "sh"));
        words.addAll(pdctl("xterm-256color"));
        tmux(words.toArray(new String[0]));
        await("started\n127.0.0.1");

        type("tso 26", "C-z");
        await("suspended cleanly");
        type("Enter");
        await("resumed\n127.0.0.1");
        type("2144", "Enter");
        await("00:00:00.001");
    }

    @Test
    void topHasKeysAndRestoresTheTerminal() throws Exception {
        pd.on("GET /pd/api/v1/stores", 500, "\"[PD:cluster:ErrNotBootstrapped]not bootstrapped\"");
        // Let top read the leader's metrics from the mock too.
        pd.on(
                "GET /pd/api/v1/members",
                200,
                Bodies.members("pd2").replaceAll("http://[^\"]*", pd.url()));
        type("member", "Enter");
        await("PRIO");
        type("top", "Enter");
        await("q quit  s sort: id  p pause");
        type("s", "p");
        await("s sort: leaders  p resume");
        type("?");
        await("show or hide this help");
        type("q");
        assertFalse(await("> top").contains("q quit"));

        // The keys that follow q belong to the shell.
        type("top", "Enter");
        await("q quit");
        type("qtso 1");
        await("> tso 1");

        for (String[] exit : new String[][] {{"q", "exit 0"}, {"C-c", "exit 130"}}) {
            run(List.of("respawn-window", "-k"), "top");
            await("q quit");
            type(exit[0]);
            assertFalse(await(exit[1] + ", terminal as before").contains("q quit"));
        }
    }

    @Test
    void ctrlCBreaksOffACommandAndCtrlDLeaves() throws Exception {
        type("scheduler show", "Enter");
        pd.awaitRequest("GET /pd/api/v1/schedulers");
        type("C-c");
        await("\npdctl: interrupted");

        type("clus", "Tab", "Enter");
        // Until the prompt appears the terminal is in canonical mode, where its driver consumes
        // Ctrl-D.
        await("{\"id\":1}\n127.0.0.1:");

        type("C-d");
        await("exit 0, terminal as before");
    }

    @Test
    void killedShellRestoresTheTerminal() throws Exception {
        Path record = home.resolve("record");
        tmux("pipe-pane", "cat >" + record);
        type("tso 1", "Enter");
        await("system:");
        await("\n127.0.0.1:");

        shell().destroy();

        await("exit 143, terminal as before");
        // Bracketed paste must be turned off, or later pastes would contain escape sequences.
        String written = Files.readString(record, StandardCharsets.ISO_8859_1);
        int last = written.lastIndexOf("\033[?2004");
        assertTrue(last >= 0 && written.startsWith("\033[?2004l", last), written);
    }

    /** Returns the pdctl process. */
    private ProcessHandle shell() throws IOException, InterruptedException {
        long outer = Long.parseLong(tmux("list-panes", "-F", "#{pane_pid}").strip());
        return ProcessHandle.of(outer).orElseThrow().children().findFirst().orElseThrow();
    }

    @Test
    void remainingArgumentsAreHinted() throws Exception {
        type("-l", "region keys ");
        await("region keys START [END] [LIMIT]");

        type("-l", "74");
        await("region keys 74\n");
    }

    @Test
    void tabListsWhatCanFollowAWholeWordToo() throws Exception {
        type("member ", "Tab");
        await("leader_priority");

        type("h", "Tab");
        assertFalse(await("member history").contains("leader_priority"));
    }

    @Test
    void aNarrowerWindowCountsForTheNextTable() throws Exception {
        type("member", "Enter");
        await("NAME  ROLE      PRIO  ID (HEX)");

        tmux("resize-window", "-x", "40", "-y", "24");
        type("clear", "C-u", "member", "Enter");

        await("NAME         pd1");
    }

    @Test
    void aWatchDrawsOverItselfAndEndsWithCtrlC() throws Exception {
        type("watch 1 health", "Enter");
        String screen = await("every 1s: health");
        assertFalse(screen.contains("(pd2)"), screen);
        await("pd1   healthy");

        type("C-c");
        await("\n127.0.0.1:");
        type("tso 1", "Enter");
        await("system:");
    }

    @Test
    void aDumbTerminalKeepsTheShellToo() throws Exception {
        openDumbShell();
        type("half a li", "C-c");
        // Wait until pdctl has handled the signal. Otherwise the signal could cancel the next
        // command.
        await("^C\n127.0.0.1:");
        type("scheduler show", "Enter");
        pd.awaitRequest("GET /pd/api/v1/schedulers");
        type("C-c");
        await("\npdctl: interrupted");

        type("tso 1", "Enter");
        await("system:");
    }

    @Test
    void aLineThatOvertakesCtrlCOnADumbTerminalStaysWhole() throws Exception {
        openDumbShell();

        signal("STOP");
        type("half a li", "C-c");
        await("^C");
        type("tso 1", "Enter");
        await("tso 1");
        signal("CONT");

        await("system:");
    }

    private void openDumbShell() throws Exception {
        run("dumb", List.of("respawn-pane", "-k"));
        // This prompt names the leader only if PD has responded in time.
        await(")>");
    }

    private void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + shell().pid()).start().waitFor();
    }

    /**
     * Checks that the shell sends no queries to the terminal. A late reply from a remote terminal
     * would appear in the first input line.
     */
    @Test
    void sendsNoTerminalQueries() throws Exception {
        Path record = home.resolve("record");
        tmux("pipe-pane", "cat >" + record);
        run(List.of("respawn-pane", "-k"));
        await("(pd2)>");
        type("C-d");
        await("exit 0, terminal as before");

        String written = Files.readString(record, StandardCharsets.ISO_8859_1);
        assertTrue(written.contains("terminal as before"), written);
        Matcher question = Pattern.compile("\033\\[[?>0-9]*(c|n|u|\\$p)").matcher(written);
        assertFalse(question.find(), written);
    }

    @Test
    void ctrlCLeavesTheNextPromptALineOfItsOwn() throws Exception {
        // An interactive shell ends the line itself after a command that has died of SIGINT.
        List<String> words = new ArrayList<>(List.of("respawn-pane", "-k", "env", "HOME=" + home));
        words.addAll(List.of("HISTFILE=", "PS1=exit $?>", "bash", "--norc", "-s"));
        words.addAll(pdctl("xterm-256color", "scheduler", "show"));
        tmux(words.toArray(new String[0]));
        await("exit 0>");
        type("\"$@\"", "Enter");
        pd.awaitRequest("GET /pd/api/v1/schedulers");
        type("C-c");

        await("^C\nexit 130");
    }

    @Test
    void aPasswordIsNotShownAndAPipeIsConfirmedOnTheTerminal() throws Exception {
        pd.on("DELETE /pd/api/v1/stores/remove-tombstone", 200, "\"done\"")
                .on("GET /pd/api/v1/stores", 200, "{\"stores\":[]}");
        run(
                List.of("respawn-pane", "-k"),
                "context",
                "add",
                "prod",
                "--confirm",
                "always",
                "--user",
                "ops");
        await("Password of ops:");
        type("hunter2", "Enter");
        assertFalse(await("exit 0, terminal as before").contains("hunter2"));

        List<String> words =
                new ArrayList<>(
                        List.of(
                                "respawn-pane",
                                "-k",
                                "sh",
                                "-c",
                                AROUND,
                                "sh",
                                "sh",
                                "-c",
                                ": | \"$@\"",
                                "sh"));
        words.addAll(pdctl("dumb", "context", "add", "test", "--user", "dev"));
        tmux(words.toArray(new String[0]));
        await("Password of dev:");
        type("hunter3", "Enter");
        assertFalse(await("exit 0, terminal as before").contains("hunter3"));

        List<String> piped =
                List.of("respawn-pane", "-k", "sh", "-c", "\"$@\" </dev/null 2>&1 | cat", "sh");
        run(piped, "store", "remove-tombstone");
        Matcher question = Pattern.compile("Type (.*) to continue").matcher(await(" to continue:"));
        assertTrue(question.find());
        assertFalse(pd.requests().contains("DELETE /pd/api/v1/stores/remove-tombstone"));
        type(question.group(1), "Enter");
        pd.awaitRequest("DELETE /pd/api/v1/stores/remove-tombstone");
    }

    @Test
    void pastedLinesRunOneAfterTheOther() throws Exception {
        tmux("set-buffer", "tso 1\ncluster\n");
        tmux("paste-buffer", "-p");
        type("Enter");

        String screen = await("{\"id\":1}");
        assertTrue(screen.contains("system:"), screen);
    }
}
