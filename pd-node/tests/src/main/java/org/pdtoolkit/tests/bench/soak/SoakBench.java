package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The entry point of {@code scripts/bench/soak}, which validates the arguments. */
public final class SoakBench {
    private SoakBench() {}

    /**
     * Exits with code 1 after a violation. Arguments: storage backend, whether to use local TSO,
     * regions, minutes, seconds between faults, seed, directory, launcher.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        SoakRun.Options options =
                new SoakRun.Options(
                        Path.of(arguments[7]),
                        arguments[0],
                        Boolean.parseBoolean(arguments[1]),
                        Integer.parseInt(arguments[2]),
                        Duration.ofMinutes(Long.parseLong(arguments[3])),
                        Duration.ofSeconds(Long.parseLong(arguments[4])),
                        Long.parseLong(arguments[5]),
                        Files.createDirectories(Path.of(arguments[6])),
                        List.of());
        // After an interrupt, leave no member behind, not even a paused one.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() ->
                                ProcessHandle.current()
                                        .children()
                                        .forEach(ProcessHandle::destroyForcibly)));
        boolean passed;
        try (SoakRun run = new SoakRun(options)) {
            passed = run.run().isEmpty();
        }
        System.exit(passed ? 0 : 1);
    }
}
