package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide to settings files, and then {@code settings-files.txt}, on one member. */
@Tag("long")
class SettingsGuideTest {
    private static final String ERROR = "pdctl: ";

    private record Command(String line, List<String> expected) {}

    @Test
    void appliesFilesAndReturnsToTheExport(@TempDir Path directory) throws IOException {
        try (GuideHost host = new GuideHost(directory)) {
            host.write(
                    "/etc/pd-node/pd1.toml",
                    """
                    name = "pd1"
                    data-dir = "/var/lib/pd-node/pd1"
                    client-urls = "http://10.0.1.11:2379"
                    peer-urls = "http://10.0.1.11:2380"
                    election-interval = "5s"
                    lease = 15
                    """);
            host.run("systemctl start pd-node@pd1; export PD_ADDR=http://10.0.1.11:2379");
            host.await("pdctl wait ready");
            host.startStores(
                    "--pd=http://10.0.1.11:2379",
                    "--stores=3",
                    "--zones=3",
                    "--regions=1",
                    "--write-mib=0");
            Guide guide = host.guide("settings-in-git.md");

            assertTrue(guide.run("Keep settings in git").endsWith("Nothing to change.\n"));
            assertTrue(guide.run("Undo a change").endsWith("Applied and verified 1 change.\n"));
            assertTrue(guide.run("Settings from a backup").contains("The cluster matches"));
            guide.assertAllRan();
            host.write("guide.yaml", guide.blocks("The file", "yaml").get(0));
            run(host, scenario(host));

            assertEquals(
                    Files.readString(host.path("cluster.yaml")),
                    Files.readString(host.path("again.yaml")));
        }
    }

    /** Runs the commands in one pdctl process. The output of {@code key 00} separates them. */
    private static void run(GuideHost host, List<Command> commands) {
        StringBuilder script = new StringBuilder();
        commands.forEach(command -> script.append(command.line()).append("\nkey 00\n"));
        host.write("script", script.toString());
        String output = host.attempt("pdctl --timeout 60s -f script --continue-on-error").output();
        String[] parts = output.split("hex: +00\n.*\n.*\n?", -1);
        assertEquals(commands.size() + 1, parts.length, output);
        for (int i = 0; i < commands.size(); i++) {
            String context = commands.get(i).line() + " printed:\n" + parts[i];
            List<String> expected = commands.get(i).expected();
            assertEquals(expected.contains(ERROR), parts[i].contains(ERROR), context);
            for (String text : expected) {
                assertTrue(parts[i].contains(text), "no '" + text + "'; " + context);
            }
        }
    }

    /** Writes the scenario's files, and returns its commands. */
    private List<Command> scenario(GuideHost host) throws IOException {
        String text;
        try (InputStream in = getClass().getResourceAsStream("settings-files.txt")) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<Command> commands = new ArrayList<>();
        Map<String, String> files = new HashMap<>();
        String file = "";
        for (String line : text.lines().toList()) {
            if (line.startsWith("file ")) {
                file = line.substring("file ".length());
            } else if (line.startsWith("  ")) {
                files.merge(file, line + "\n", String::concat);
            } else if (line.startsWith("$ ")) {
                commands.add(new Command(line.substring(2), new ArrayList<>()));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                commands.getLast().expected().add(line.equals("fails") ? ERROR : line);
            }
        }
        files.forEach(host::write);
        return commands;
    }
}
