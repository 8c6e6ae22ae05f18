package org.pdtoolkit.tools.simulator;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs a {@link PlacementTrial} for each seed and server, for {@code scripts/bench/run placement}.
 * Each trial has its own server process.
 */
public final class PlacementBench {
    private static final long START_MILLIS = 180_000;

    /** The long lease keeps the leader on a busy machine. */
    private static final String CONFIG = "lease = 30\n[pd-server]\ndashboard-address = \"none\"\n";

    private record Result(String system, long seed, RuleAudit audit) {}

    private final Path directory;

    /** The program of each system. */
    private final Map<String, String> programs = new LinkedHashMap<>();

    private boolean exiting;

    private PlacementBench(Path directory) {
        this.directory = directory;
    }

    /**
     * Prints a line for each trial, with the system, the seed and 1 or 0 for whether a rule was
     * broken, between tabs. The progress and the totals go to standard error.
     *
     * @param args the directory, the first port, the first seed, the number of clusters, how many
     *     of them run at once, the program pd-node, and optionally pd-server
     */
    public static void main(String[] args) throws InterruptedException {
        PlacementBench bench = new PlacementBench(Path.of(args[0]));
        bench.programs.put("ours", args[5]);
        if (args.length > 6) {
            bench.programs.put("theirs", args[6]);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(bench::killServers));
        try {
            bench.run(
                    Integer.parseInt(args[1]),
                    Long.parseLong(args[2]),
                    Integer.parseInt(args[3]),
                    Integer.parseInt(args[4]));
        } catch (ExecutionException e) {
            System.err.println("bench: " + e.getCause().getMessage());
            System.exit(1);
        }
    }

    private synchronized void killServers() {
        exiting = true;
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    private void run(int basePort, long firstSeed, int clusters, int atOnce)
            throws InterruptedException, ExecutionException {
        ExecutorService pool = Executors.newFixedThreadPool(atOnce * programs.size());
        try {
            CompletionService<Result> results = new ExecutorCompletionService<>(pool);
            int trials = 0;
            for (int i = 0; i < clusters; i++) {
                long seed = firstSeed + i;
                for (String system : programs.keySet()) {
                    int port = basePort + 2 * trials++;
                    results.submit(() -> runTrial(system, seed, port));
                }
            }
            System.err.printf("bench: %d trials of about 100 s have begun%n", trials);
            Map<String, Integer> broken = new LinkedHashMap<>();
            Map<String, Integer> operators = new LinkedHashMap<>();
            programs.keySet().forEach(system -> broken.put(system, 0));
            for (int done = 1; done <= trials; done++) {
                Result result = results.take().get();
                int violations = result.audit().violations().size();
                int count = Math.min(1, violations);
                broken.merge(result.system(), count, Integer::sum);
                operators.merge(result.system(), result.audit().finished(), Integer::sum);
                System.out.println(result.system() + "\t" + result.seed() + "\t" + count);
                System.err.printf(
                        "bench: [%d/%d] seed %d, %s: %d of %d operators broke a rule%n",
                        done,
                        trials,
                        result.seed(),
                        result.system(),
                        violations,
                        result.audit().finished());
            }
            broken.forEach((system, count) ->
                    System.err.printf(
                            "bench: %s: faults in %d of %d clusters; %d operators%n",
                            system, count, clusters, operators.get(system)));
        } finally {
            pool.shutdown();
        }
    }

    private Result runTrial(String system, long seed, int port)
            throws IOException, InterruptedException {
        Path home = directory.resolve(system + "-" + seed);
        delete(home);
        Files.createDirectories(home);
        if (accepts(port) || accepts(port + 1)) {
            throw new StoresException(
                    "port %d or %d is in use; choose another --base-port"
                            .formatted(port, port + 1));
        }
        Process server = start(programs.get(system), home, port);
        try {
            return new Result(system, seed, audit(server, home, seed, port));
        } catch (RuntimeException e) {
            throw new StoresException(
                    "seed %d failed for '%s': %s; see %s".formatted(seed, system, e, home));
        } finally {
            server.destroyForcibly().waitFor();
            delete(home.resolve("data"));
        }
    }

    private static RuleAudit audit(Process server, Path home, long seed, int port)
            throws IOException {
        await(server, () -> accepts(port));
        try (LiveServer pd = new LiveServer(url(port))) {
            await(server, pd::connect);
            PlacementTrial trial = new PlacementTrial(pd, seed);
            RuleAudit audit = trial.run();
            List<String> lines = new ArrayList<>(List.of(trial.describe()));
            lines.addAll(audit.violations());
            Files.write(home.resolve("violations"), lines);
            // Otherwise a server that does nothing, or an unknown format, would count as correct.
            if (audit.finished() == 0) {
                throw new StoresException("no operator was seen to finish");
            }
            return audit;
        }
    }

    private synchronized Process start(String program, Path home, int port) throws IOException {
        if (exiting) {
            throw new StoresException("interrupted");
        }
        Path config = Files.writeString(home.resolve("pd.toml"), CONFIG);
        return new ProcessBuilder(
                        program,
                        "--config=" + config,
                        "--name=pd",
                        "--data-dir=" + home.resolve("data"),
                        "--client-urls=" + url(port),
                        "--peer-urls=" + url(port + 1))
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("log").toFile())
                .start();
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static void await(Process server, BooleanSupplier ready) {
        long end = PdSession.millis() + START_MILLIS;
        while (!ready.getAsBoolean()) {
            if (!server.isAlive() || PdSession.millis() > end) {
                throw new StoresException("the server did not become ready");
            }
            PdSession.pause();
        }
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> paths = Files.walk(tree)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
