package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.command.CommandRunner;
import org.pdtoolkit.ctl.command.CommandTree;
import org.pdtoolkit.ctl.command.HelpPage;
import org.pdtoolkit.ctl.render.Console;
import picocli.CommandLine.Model.CommandSpec;

/** Tests that destructive commands ask for confirmation. */
class DestructiveCommandsTest {
    private static final String TABLE = "/tables/destructive.csv";

    private static final String PARTIAL = "?partial=true";

    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    private void serve(String call) {
        String store = "{\"store\":{\"id\":4,\"address\":\"a:1\",\"state_name\":\"Up\"}}";
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"))
                .on("GET /pd/api/v1/stores", 200, "{\"stores\":[" + store + "]}")
                .on(
                        "GET /pd/api/v1/config/placement-rule",
                        200,
                        "[{\"group_id\":\"g\",\"rules\":[{\"id\":\"r\"}]}]")
                .on("GET /pd/api/v1/config/temporary", 200, "[{\"name\":\"schedule.a\"}]")
                .on(call, 200, "\"done\"\n");
    }

    private long changes() {
        return pd.requests().stream().filter(r -> !r.startsWith("GET ")).count();
    }

    private Cli typing(String answer, String command) {
        return Cli.atTerminal(answer + "\n", ("-u " + pd.url() + " " + command).split(" "));
    }

    @ParameterizedTest
    @CsvFileSource(resources = TABLE, delimiter = '|', useHeadersInDisplayName = true)
    void promptsOnlyOnATerminal(String command, String answer, String call) {
        serve(call);

        Cli refused = typing("y", command);
        assertEquals(7, refused.exit(), refused.err());
        assertTrue(refused.err().contains("Type " + answer + " to continue"), refused.err());
        Cli rehearsed = typing("", command + " --dry-run");
        assertEquals(0, rehearsed.exit(), rehearsed.err());
        assertTrue(rehearsed.out().contains(call), rehearsed.out());
        assertEquals(0, changes());

        String file = command + "\n";
        for (Cli done :
                List.of(
                        typing(answer, command),
                        typing("", command + " --yes"),
                        Cli.script(file, "-u", pd.url()),
                        // No prompt when the output is a pipe.
                        Cli.run(("-u " + pd.url() + " " + command).split(" ")))) {
            assertEquals(0, done.exit(), done.err());
        }
        assertEquals(4, changes());
    }

    @ParameterizedTest
    @CsvFileSource(resources = TABLE, delimiter = '|', useHeadersInDisplayName = true)
    void confirmAlwaysRefusesWithoutATerminalOrYes(
            String command, String answer, String call, @TempDir Path home) {
        serve(call);
        assertEquals(
                0, at(home, "", "-u " + pd.url() + " context add prod --confirm always").exit());

        for (Cli refused :
                List.of(
                        at(home, answer + "\n", "--context prod " + command),
                        at(home, command + "\n" + answer + "\n", "--context prod"),
                        at(home, "", "-u " + pd.url() + " " + command))) {
            assertEquals(7, refused.exit(), refused.err());
            assertTrue(refused.err().contains("pass --yes"), refused.err());
        }
        assertEquals(0, changes());

        for (Cli done :
                List.of(
                        at(home, "", "--context prod " + command + " -y"),
                        at(home, "", "--yes --context prod " + command),
                        at(home, command + "\n", "--context prod -y"))) {
            assertEquals(0, done.exit(), done.err());
        }
        assertEquals(3, changes());
    }

    @ParameterizedTest
    @CsvFileSource(resources = TABLE, delimiter = '|', useHeadersInDisplayName = true)
    void theShellAsksWhereverTheOutputGoes(String command, String answer, String call) {
        serve(call);
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        Console console =
                new Console(
                        new ByteArrayInputStream(
                                ("no\n" + answer + "\n").getBytes(StandardCharsets.UTF_8)),
                        screen,
                        screen,
                        Map.of(),
                        new Console.Tty(true, true, true, 80));
        Session shell =
                new Session(
                        new CommandRunner(),
                        console,
                        Settings.of(
                                new Connection(
                                        Endpoint.parseList(pd.url()),
                                        "",
                                        "",
                                        "",
                                        Duration.ofMinutes(1))));
        shell.setInteractive();
        OutputStream file = OutputStream.nullOutputStream();

        assertEquals(
                ExitCode.REFUSED,
                console.redirected(file, () -> shell.run(command)),
                screen::toString);
        assertEquals(0, changes());
        assertEquals(
                ExitCode.OK, console.redirected(file, () -> shell.run(command)), screen::toString);
        assertEquals(1, changes());
    }

    private static Cli at(Path home, String input, String line) {
        return Cli.run(
                Map.of("HOME", home.toString()),
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                line.split(" "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // Neither file deletes the existing rule: one contains it, and the other does not
                // touch its rule group.
                "rule-bundle save --in src/test/resources/tables/rules/groups.json",
                "rule-bundle save --partial --in src/test/resources/tables/rules/no-group.json"
            })
    void noPromptIfNoRuleIsDeleted(String line) {
        serve("POST /pd/api/v1/config/placement-rule" + (line.contains("partial") ? PARTIAL : ""));

        Cli done = typing("", "config placement-rules " + line);

        assertEquals(0, done.exit(), done.err());
        assertEquals(1, changes());
    }

    @Test
    void tableCoversAllDestructiveCommands() throws Exception {
        Set<String> asking = new TreeSet<>();
        collect(CommandTree.all(), asking);
        String table;
        try (var in = getClass().getResourceAsStream(TABLE)) {
            table = new String(in.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        }

        asking.removeIf(path -> table.lines().anyMatch(line -> line.startsWith(path + " ")));

        // These need a Raft leader, so DiskAndClockGuidesTest checks their prompts on a cluster.
        // 'member update' sends gRPC, so MemberChangesTest checks its prompt.
        // 'config apply' reads its result back, so SettingsFileTest checks its prompt.
        assertTrue(asking.remove("config apply"));
        // 'audit undo' asks through the same code.
        assertTrue(asking.remove("audit undo"));
        // 'store restart' runs a program, so StoreRestartTest checks its prompt.
        assertEquals(
                Set.of(
                        "maintenance advance-tso",
                        "maintenance compact",
                        "member update",
                        "store restart"),
                asking);
    }

    private static void collect(CommandSpec spec, Set<String> asking) {
        if (spec.parent() != null && spec.findOption("--yes") != null) {
            asking.add(HelpPage.path(spec));
        }
        HelpPage.children(spec).forEach(child -> collect(child, asking));
    }
}
