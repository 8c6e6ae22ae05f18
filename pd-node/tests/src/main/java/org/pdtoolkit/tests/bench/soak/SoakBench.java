package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code scripts/bench/soak}. */
@Command(
        name = "soak",
        description = {
            "Three members for an hour under load and faults. Needs Linux and 3 GiB of memory.",
            "The members have a heap of 512 MiB, the default timeouts, mutual TLS and roles, and"
                    + " snapshot and compact often. The load is simulated stores, timestamps,"
                    + " writes, ids, GC,"
                    + " configuration changes, watches, slow readers and bursts. The faults are"
                    + " kill -9,"
                    + " pauses, leader transfers and broken peer links. Between the recovery"
                    + " from one fault"
                    + " and the next, only the stores' calls may fail.",
            "Prints a line per fault, a chart per resource, and a line of JSON. The exit code is 1"
                    + " if a guarantee was violated, or if a resource grew or exceeded its limit."
        })
public final class SoakBench implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--storage",
            description =
                    "file, h2, or mixed: pd1 and pd3 have file with an odd seed, and h2 with an"
                            + " even one.")
    private String storage = "mixed";

    @Option(
            names = "--local-tso",
            description =
                    "Puts each member in its own datacenter, and requests local timestamps too.")
    private boolean localTso;

    @Option(
            names = "--minutes",
            description = "Duration. Under 10, only the limits of the resources are checked.")
    private int minutes = 60;

    @Option(names = "--regions", description = "Regions, 100 to 200000.")
    private int regions = 100_000;

    @Option(names = "--interval", description = "Seconds between two faults, 15 to 3600.")
    private int interval = 30;

    @Option(names = "--seed", description = "Selects the order and length of the faults.")
    private int seed = 1;

    @Option(
            names = "--dir",
            description = "A new directory for samples.csv, data and logs (in target/bench-soak).")
    private Path directory;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(storage.matches("file|h2|mixed"), "--storage", storage, "file, h2 or mixed");
        require(minutes <= 10_080, "--minutes", minutes, "1 to 10080");
        require(regions >= 100 && regions <= 200_000, "--regions", regions, "100 to 200000");
        require(interval >= 15 && interval <= 3_600, "--interval", interval, "15 to 3600");
        if (directory == null) {
            String name =
                    DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-").format(LocalDateTime.now())
                            + ProcessHandle.current().pid();
            directory = Path.of(System.getProperty("bench.root"), "target", "bench-soak", name);
        }
        require(!Files.exists(directory), "--dir", directory, "a path that does not exist yet");
        SoakRun.Options options =
                new SoakRun.Options(
                        Path.of(System.getenv("PD_BENCH_NODE")).toRealPath(),
                        storage,
                        localTso,
                        regions,
                        Duration.ofMinutes(minutes),
                        Duration.ofSeconds(interval),
                        seed,
                        Files.createDirectories(directory.toAbsolutePath()),
                        List.of());
        try (SoakRun run = new SoakRun(options)) {
            return run.run().isEmpty() ? 0 : 1;
        }
    }

    private void require(boolean valid, String option, Object value, String expected) {
        if (!valid) {
            throw new ParameterException(
                    spec.commandLine(),
                    "invalid %s '%s': expected %s".formatted(option, value, expected));
        }
    }
}
