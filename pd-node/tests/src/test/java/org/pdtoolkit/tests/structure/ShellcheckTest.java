package org.pdtoolkit.tests.structure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs shellcheck on every shell script of the repository, so a new script needs no entry. */
@Tag("slow")
class ShellcheckTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern SHEBANG = Pattern.compile("#!.*\\b(ba|da)?sh\\b");
    private static final Set<String> GENERATED = Set.of("target", ".git", "playground");

    /** Scripts with findings that are older than this check. Do not add to them. */
    private static final Set<String> EXEMPT =
            Set.of(
                    "pd-node/dist/launcher",
                    "pd-node/tests/src/test/resources/org/pdtoolkit/tests/guides/deploy/pods",
                    "pdctl/src/main/resources/completion.bash",
                    "scripts/class-data",
                    "scripts/install",
                    "scripts/playground",
                    "scripts/playground-tikv.sh");

    @Test
    void noScriptHasAFinding() throws Exception {
        List<String> scripts = scripts(ROOT, ROOT);
        assertTrue(scripts.containsAll(EXEMPT), () -> "an exempt script is gone: " + scripts);
        scripts.removeAll(EXEMPT);

        assertEquals("", findings(ROOT, scripts));
    }

    @Test
    void aNewScriptIsFoundAndChecked(@TempDir Path root) throws Exception {
        Files.writeString(root.resolve("tool"), "#!/usr/bin/env bash\nrm $1\n");
        Files.writeString(root.resolve("other"), "#!/usr/bin/env python3\n");

        assertEquals(List.of("tool"), scripts(root, root));
        assertTrue(findings(root, List.of("tool")).contains("SC2086"));
    }

    private static List<String> scripts(Path root, Path directory) throws IOException {
        List<String> scripts = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                if (Files.isRegularFile(entry) && isScript(entry)) {
                    scripts.add(root.relativize(entry).toString());
                } else if (Files.isDirectory(entry)
                        && !GENERATED.contains(entry.getFileName().toString())) {
                    scripts.addAll(scripts(root, entry));
                }
            }
        }
        return scripts;
    }

    private static boolean isScript(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String start = new String(in.readNBytes(80), StandardCharsets.ISO_8859_1);
            return file.toString().matches(".*\\.(ba)?sh") || SHEBANG.matcher(start).lookingAt();
        }
    }

    private static String findings(Path root, List<String> scripts) throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "shellcheck",
                                "--external-sources",
                                "--source-path=SCRIPTDIR",
                                "--format=gcc"));
        command.addAll(scripts);
        Process process;
        try {
            process =
                    new ProcessBuilder(command)
                            .directory(root.toFile())
                            .redirectErrorStream(true)
                            .start();
        } catch (IOException e) {
            return abort("shellcheck is not installed");
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(output.isEmpty(), process.waitFor() == 0, output);
        return output;
    }
}
