package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.tests.bench.report.Report;
import org.pdtoolkit.tests.bench.report.Samples;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the parts of the report, each in a JVM of its own, and writes their samples to the docs. */
@Command(
        name = "report",
        description = {
            "The comparison with pd-server, in about 70 minutes on an idle Linux machine.",
            "Writes the first table of pd-node/docs/BENCHMARKS.md, its chart and its samples"
                    + " after each"
                    + " part. The output of each part is in target/bench-report."
        })
final class ReportBench implements Callable<Integer> {
    /**
     * A part of the report.
     *
     * @param programs the options that name the programs that it needs
     * @param commands the arguments of {@code scripts/bench/run}
     */
    record Part(String name, int minutes, List<String> programs, List<String> commands) {
        Part(String name, int minutes, String programs, String... commands) {
            this(name, minutes, List.of(programs.split(" ")), List.of(commands));
        }
    }

    private static final String SQL =
            "pauses --rows kill,vanish,pause,transfer,restart --rounds 2 --transfers 5";

    static final List<Part> PARTS =
            List.of(
                    new Part("failover", 5, "--pd-server", "failover"),
                    new Part(
                            "tso",
                            4,
                            "--pd-server --tso-bench",
                            "tso --seconds 2",
                            "tso --phase failover --cells 4x64 --rounds 3 --seconds 10"),
                    new Part(
                            "requests",
                            4,
                            "--pd-server",
                            "load --loads tso,get-region,scan-regions,heartbeats --cells 1x64"
                                    + " --regions 200000 --rounds 5"),
                    new Part(
                            "steady",
                            8,
                            "--pd-server",
                            "steady --regions 200000",
                            "steady --regions 1000000"),
                    new Part("start", 3, "--pd-server", "start"),
                    new Part("pdctl", 1, "--pd-ctl", "pdctl --rows member,tls"),
                    new Part("shell", 1, "--pd-ctl", "pdctl --rows shell"),
                    new Part("tls", 2, "--pd-server", "tls"),
                    new Part(
                            "movement",
                            4,
                            "--pd-server",
                            "balance --cases replace,two-lost --seeds 1,2,3"),
                    new Part("placement", 6, "--pd-server", "placement"),
                    // Twice, so that the servers take turns.
                    new Part("sql", 9, "--pd-server --tikv --tidb", SQL, SQL),
                    new Part("cases", 25, "--pd-server --pd-ctl", "cases"));

    private static final Path DOCS = Programs.ROOT.resolve("pd-node/docs");
    private static final int IDLE_TRIES = 15;

    @Spec private CommandSpec spec;

    @Option(
            names = "--pd-server",
            paramLabel = "FILE",
            defaultValue = "${env:PD_SERVER}",
            description = "PD's pd-server (PD_SERVER, or from PATH).")
    private Path pdServer;

    @Option(
            names = "--tso-bench",
            paramLabel = "FILE",
            defaultValue = "${env:PD_TSO_BENCH}",
            description = "PD's pd-tso-bench, for tso (PD_TSO_BENCH).")
    private Path tsoBench;

    @Option(
            names = "--pd-ctl",
            paramLabel = "FILE",
            defaultValue = "${env:PD_CTL}",
            description = "PD's pd-ctl, for pdctl, shell and cases (PD_CTL).")
    private Path pdCtl;

    @Option(
            names = "--tikv",
            paramLabel = "FILE",
            defaultValue = "${env:TIKV_SERVER}",
            description = "tikv-server, for sql (TIKV_SERVER).")
    private Path tikv;

    @Option(
            names = "--tidb",
            paramLabel = "FILE",
            defaultValue = "${env:TIDB_SERVER}",
            description =
                    "tidb-server, for sql, which also needs sysbench and mysql (TIDB_SERVER).")
    private Path tidb;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "PART",
            description = "Runs only these parts, and keeps the samples of the others.")
    private List<String> only = PARTS.stream().map(Part::name).toList();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Where to write the page, the chart and the samples.")
    private Path out = DOCS;

    @Option(
            names = "--busy-percent",
            description = "The CPU usage up to which the machine counts as idle.")
    private int busyPercentMax = 10;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Part> parts = only.stream().map(this::part).toList();
        Map<String, Optional<String>> programs =
                Map.of(
                        "--pd-server", find(pdServer, "pd-server"),
                        "--tso-bench", find(tsoBench, "pd-tso-bench"),
                        "--pd-ctl", find(pdCtl, "pd-ctl"),
                        "--tikv", find(tikv, "tikv-server"),
                        "--tidb", find(tidb, "tidb-server"));
        String server =
                programs.get("--pd-server")
                        .orElseThrow(() ->
                                new ParameterException(
                                        spec.commandLine(),
                                        "pd-server not found; pass --pd-server FILE"));
        List<String> about = describe(server);
        Samples samples = new Samples(about);
        if (spec.commandLine().getParseResult().hasMatchedOption("--only")) {
            samples = Samples.read(Files.exists(out.resolve(Samples.FILE)) ? out : DOCS);
        }
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            List<String> missing = new ArrayList<>(part.programs());
            missing.removeIf(option -> programs.get(option).isPresent());
            if (part.name().equals("sql")) {
                missing.addAll(SqlCluster.missingClients());
            }
            if (!missing.isEmpty()) {
                Benchmark.say(
                        "skipping the part %s, for lack of %s",
                        part.name(), String.join(", ", missing));
                continue;
            }
            Benchmark.say(
                    "[%d/%d] %s, about %d minutes",
                    i + 1, parts.size(), part.name(), part.minutes());
            try {
                awaitIdle();
                samples = samples.with(part.name(), about, run(part, programs));
            } catch (IOException e) {
                Benchmark.say(
                        "%s%nTo continue, pass --only %s",
                        e.getMessage(), String.join(",", only.subList(i, only.size())));
                return 1;
            }
            new Report(samples).write(DOCS, out);
        }
        System.out.writeBytes(new Report(samples).table().getBytes(StandardCharsets.UTF_8));
        return 0;
    }

    /** Returns a program, which may be missing only if the user has not named its file. */
    private Optional<String> find(Path given, String name) {
        Optional<String> found = Programs.find(given, name);
        if (given != null && found.isEmpty()) {
            throw new ParameterException(spec.commandLine(), given + " is not an executable file");
        }
        return found;
    }

    private Part part(String name) {
        return PARTS.stream()
                .filter(part -> part.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new ParameterException(
                                spec.commandLine(),
                                "unknown part '"
                                        + name
                                        + "' in --only: expected one of "
                                        + PARTS.stream().map(Part::name).toList()));
    }

    /** Runs a part, shows its last line of output every half minute, and returns its samples. */
    private static List<String> run(Part part, Map<String, Optional<String>> programs)
            throws IOException, InterruptedException {
        Path logs = Files.createDirectories(Programs.ROOT.resolve("target/bench-report"));
        Path log = Files.writeString(logs.resolve(part.name() + ".log"), "");
        Path samples = Files.writeString(logs.resolve(part.name() + ".tsv"), "");
        // A part that failed or was killed has left its data.
        Path data = logs.resolve(part.name());
        Directories.deleteAll(data);
        for (String words : part.commands()) {
            ProcessBuilder command =
                    Programs.command(
                            Programs.ROOT.resolve("scripts/bench/run"),
                            List.of(words.split(" ")),
                            "--dir=" + data);
            part.programs()
                    .forEach(option ->
                            command.command()
                                    .add(option + "=" + programs.get(option).orElseThrow()));
            Optional.ofNullable(System.getProperty("test.ports"))
                    .ifPresent(port -> command.command().add("--base-port=" + port));
            command.environment().put("PD_BENCH_SAMPLES", samples.toString());
            Process process =
                    command.redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start();
            while (!process.waitFor(30, TimeUnit.SECONDS)) {
                System.err.print(Programs.output("tail", "-n", 1, log));
            }
            if (process.exitValue() != 0) {
                throw new IOException(
                        "the part %s failed; %s ends with:%n%s"
                                .formatted(part.name(), log, Programs.output("tail", log)));
            }
        }
        return Files.readAllLines(samples);
    }

    private void awaitIdle() throws IOException, InterruptedException {
        long busy = 0;
        for (int i = 0; i < IDLE_TRIES; i++) {
            long[] before = cpuTicks();
            Timing.sleep(2_000);
            long[] after = cpuTicks();
            long all = Arrays.stream(after).sum() - Arrays.stream(before).sum();
            busy = 100 - 100 * (after[3] - before[3]) / all;
            if (busy <= busyPercentMax) {
                return;
            }
        }
        throw new IOException(
                "the machine is busy: %d%% of its CPU time is in use, and the limit is %d%%"
                        .formatted(busy, busyPercentMax));
    }

    /** Returns the ticks of all cores in each state. The fourth state is idle. */
    private static long[] cpuTicks() throws IOException {
        return Stream.of(Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +"))
                .skip(1)
                .limit(8)
                .mapToLong(Long::parseLong)
                .toArray();
    }

    /** Returns the lines of the samples that describe the machine and the servers. */
    private static List<String> describe(String server) throws IOException, InterruptedException {
        String node = Programs.output(Programs.NODE, "--version");
        String release = "Release Version: (.*)";
        String model =
                Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                        .filter(line -> line.startsWith("model name"))
                        .map(line -> line.split(": ", 2)[1])
                        .findFirst()
                        .orElse(System.getProperty("os.arch"));
        String kib = Programs.last("MemTotal: *(\\d+)", Files.readString(Path.of("/proc/meminfo")));
        return List.of(
                "about\tmachine\t%d cores (%s), %d GiB of memory"
                        .formatted(
                                Runtime.getRuntime().availableProcessors(),
                                model,
                                Math.round(Double.parseDouble(kib) / (1 << 20))),
                "about\tpd-node\t"
                        + Programs.last(release, node)
                        + " on Java "
                        + Programs.last("Java: (\\d+)", node),
                "about\tpd-server\t"
                        + Programs.last(release, Programs.output(server, "--version")));
    }
}
