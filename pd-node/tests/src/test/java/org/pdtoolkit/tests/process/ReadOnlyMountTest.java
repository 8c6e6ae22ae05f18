package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/** Tests the offline commands on a read-only mount, in a mount namespace of their own. */
@Tag("long")
class ReadOnlyMountTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void verifyReadsItUnlessAMemberUsesIt(String backend) throws IOException {
        assumeTrue(run(List.of("true")).startsWith("0 "), "needs 'unshare -rm'");
        Path data = directory.resolve("pd1/data");
        List<String> verify = NodeProcess.command(List.of("storage", "verify", data.toString()));
        try (ProcessCluster cluster =
                new ProcessCluster(ClusterSpec.of(List.of(backend), directory))) {
            cluster.start();
            cluster.awaitAll(Await.LIMIT);
            assertMatches("[^0].*in use by process.*", verify);

            cluster.nodes().get(0).kill();
            assertMatches("0 .*no damage.*", verify);
            assertMatches(
                    "[^0].*read-only.*", NodeProcess.command(cluster.spec().arguments("pd1")));

            Files.delete(data.resolve("LOCK"));
            assertMatches("0 .*no damage.*", verify);
        }
    }

    private void assertMatches(String pattern, List<String> command) throws IOException {
        String outcome = run(command);
        assertTrue(outcome.matches("(?s)" + pattern), outcome);
    }

    /** Returns the exit code and the output. */
    private String run(List<String> command) throws IOException {
        List<String> all = new ArrayList<>(List.of("env", "unshare", "-rm", "sh", "-c"));
        all.add("mount -o bind,ro \"$0\" \"$0\" && exec \"$@\"");
        all.add(directory.toString());
        all.addAll(command);
        Process process = new ProcessBuilder(all).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.onExit().join().exitValue() + " " + output;
    }
}
