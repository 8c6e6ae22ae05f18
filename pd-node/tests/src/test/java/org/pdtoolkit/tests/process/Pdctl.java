package org.pdtoolkit.tests.process;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/** Runs pdctl as a shell would. */
final class Pdctl {
    /** Maven packages pdctl before this module's tests run. */
    private static final Path LIB = Path.of("../../pdctl/target/dist/lib").toAbsolutePath();

    private Pdctl() {}

    static void assumePackaged() {
        Assumptions.assumeTrue(Files.isDirectory(LIB), "pdctl is not packaged: " + LIB);
    }

    /**
     * Runs pdctl against the cluster and returns its exit code and output, separated by a space.
     */
    static String run(LocalCluster cluster, String... words) {
        List<String> all = new ArrayList<>(List.of("-u", String.join(",", cluster.clientUrls())));
        all.addAll(List.of(words));
        return run(Map.of(), all);
    }

    /** Runs pdctl with additional environment variables, and adds no address to the words. */
    static String run(Map<String, String> environment, List<String> words) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                LIB.normalize() + File.separator + "*",
                                "org.pdtoolkit.ctl.Main"));
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            byte[] printed = process.getInputStream().readAllBytes();
            return process.waitFor() + " " + new String(printed, StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
