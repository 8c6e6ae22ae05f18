package org.pdtoolkit.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.pdtoolkit.raft.ScriptFile.Block;

/**
 * Runs every script and compares its output byte for byte. The scripts of etcd-io/raft are not part
 * of the repository: {@code -Draft.scripts} names their folder, with the subfolders {@code raft},
 * {@code confchange} and {@code quorum}. {@code -Draft.script} runs only the files whose name
 * contains the value. {@code -Draft.rewrite=true} writes the actual output into the project's own
 * scripts instead of comparing it.
 */
class RaftScriptsTest {
    private static final Path OWN = Path.of("src/test/resources/own-scripts");
    private static final Path SHARED = Path.of("../../../shared").toAbsolutePath().normalize();

    @TestFactory
    List<DynamicTest> own() {
        return tests(OWN.resolve("raft"), () -> new RaftScript()::run);
    }

    @TestFactory
    List<DynamicTest> raft() {
        return ofEtcd("raft", () -> new RaftScript()::run);
    }

    @TestFactory
    List<DynamicTest> confchange() {
        return ofEtcd("confchange", () -> new ConfChangeScript()::run);
    }

    @TestFactory
    List<DynamicTest> quorum() {
        return ofEtcd("quorum", () -> QuorumScript::run);
    }

    private interface Environment {
        Function<Block, String> start();
    }

    private static List<DynamicTest> tests(Path folder, Environment environment) {
        String filter = System.getProperty("raft.script", "");
        List<DynamicTest> tests = testsIn(folder, filter, environment);
        assertFalse(tests.isEmpty() && filter.isEmpty(), "no scripts in " + folder);
        return tests;
    }

    private static List<DynamicTest> testsIn(Path folder, String filter, Environment environment) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".txt"))
                    .filter(file -> file.getFileName().toString().contains(filter))
                    .sorted()
                    .map(file -> test(file, environment))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<DynamicTest> ofEtcd(String folder, Environment environment) {
        String configured = System.getProperty("raft.scripts", "");
        if (configured.isEmpty() && !Files.isDirectory(SHARED)) {
            return List.of(
                    DynamicTest.dynamicTest(
                            folder, () -> Assumptions.abort("shared folder not found: " + SHARED)));
        }
        Path root = configured.isEmpty() ? SHARED.resolve("raft/scripts") : Path.of(configured);
        return tests(root.resolve(folder), environment);
    }

    private static DynamicTest test(Path file, Environment environment) {
        return DynamicTest.dynamicTest(
                file.getFileName().toString(), () -> run(file, environment.start()));
    }

    private static void run(Path file, Function<Block, String> script) throws IOException {
        boolean rewrite = file.startsWith(OWN) && Boolean.getBoolean("raft.rewrite");
        List<String> lines = Files.readAllLines(file);
        List<Block> blocks = ScriptFile.parse(lines);
        List<String> outputs = new ArrayList<>();
        for (Block block : blocks) {
            String actual = script.apply(block);
            if (!actual.isEmpty() && !actual.endsWith("\n")) {
                actual += "\n";
            }
            outputs.add(actual);
            if (!rewrite) {
                assertEquals(
                        block.expected(),
                        actual,
                        file.getFileName() + ":" + block.line() + " " + block.command());
            }
        }
        if (rewrite) {
            Files.write(file, ScriptFile.rewritten(lines, blocks, outputs));
        }
    }
}
