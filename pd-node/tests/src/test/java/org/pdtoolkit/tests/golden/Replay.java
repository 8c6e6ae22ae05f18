package org.pdtoolkit.tests.golden;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.pdtoolkit.tests.golden.RecordingSet.Scenario;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.Ports;

/**
 * Replays one scenario on a new cluster by running the resource {@code play.py}. Where the scenario
 * allows it, the members run in a {@link ProcessCluster}. Otherwise the player starts them as
 * processes.
 */
record Replay(Scenario scenario, Tools tools, Deviations deviations) {
    /** Holds the logs of failed scenarios. */
    static final Path OUTPUT = Path.of("target", "golden").toAbsolutePath();

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_MINUTES = 10;

    /** Node flags for the etcd scenarios. The lowest bcrypt cost keeps their many logins fast. */
    private static final List<String> ETCD_FLAGS = List.of("--etcd-only", "--bcrypt-cost=4");

    /**
     * Node flags for the PD scenarios. They keep the leader in place, and disable store config
     * sync, which would connect to the status addresses of the recorded stores.
     */
    private static final List<String> PD_FLAGS = Elections.slowWith("--sync-store-config=false");

    /**
     * The port ranges reserved by running scenarios, as a map from first port to end of range. The
     * scenarios together use more ports than {@link Ports} has, so it starts over while a long one
     * still runs.
     */
    private static final Map<Integer, Integer> RESERVED = new HashMap<>();

    /**
     * The outcome of a replay.
     *
     * @param differences the difference from the recording, by case id; an empty string for a match
     * @param skipped the reason why a case was not compared, by case id
     * @param problems the failure messages; empty if the scenario passed
     */
    record Result(
            Map<String, String> differences, Map<String, String> skipped, List<String> problems) {}

    Result run() throws IOException, InterruptedException {
        Path directory =
                Files.createTempDirectory(
                        Files.createDirectories(OUTPUT),
                        scenario.toString().replace('/', '-') + "-");
        long begin = System.nanoTime();
        int port = reservePorts(scenario.set().ports());
        ClusterSpec spec = ClusterSpec.named(scenario.hostedMembers(), directory).firstPort(port);
        try (ProcessCluster cluster = new ProcessCluster(spec.hosted().flags(flags()))) {
            cluster.start();
            play(directory, port, cluster.clientUrls());
        } finally {
            releasePorts(port);
        }
        Result result = readResult(directory);
        if (result.problems().isEmpty()) {
            delete(directory);
        } else {
            result.problems().add("logs: " + directory);
        }
        System.out.printf(
                "%s %s in %d s%n",
                scenario,
                result.problems().isEmpty() ? "passed" : "failed",
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin));
        result.problems().forEach(System.out::println);
        return result;
    }

    private List<String> flags() {
        return scenario.set() == RecordingSet.ETCD ? ETCD_FLAGS : PD_FLAGS;
    }

    /**
     * Runs the player.
     *
     * @param running the client URLs of the members, or none if the player starts them
     */
    private void play(Path directory, int port, List<String> running)
            throws IOException, InterruptedException {
        RecordingSet set = scenario.set();
        JSON.writeValue(
                directory.resolve("job.json").toFile(),
                Map.of(
                        "set", set.id(),
                        "player", set.folder().resolve("replay.py").toString(),
                        "scenario", scenario.file().toString(),
                        "server", NodeProcess.command(flags()),
                        "client", tools.client(),
                        "port", port,
                        "ports", set.ports(),
                        "deviations", deviations.cases(),
                        "directory", directory.toString(),
                        "running", String.join(",", running)));
        try (InputStream script = Replay.class.getResourceAsStream("play.py")) {
            Files.copy(script, directory.resolve("play.py"));
        }
        ProcessBuilder builder =
                new ProcessBuilder("python3", "-u", "play.py", "job.json")
                        .directory(directory.toFile())
                        .redirectError(directory.resolve("player.log").toFile());
        // Remove the user's environment settings for pd-node and pdctl, so that they cannot affect
        // the replay.
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.matches("(PD|PDCTL|ETCD)_.*"));
        environment.put("XDG_CONFIG_HOME", directory.toString());
        environment.put("XDG_STATE_HOME", directory.toString());
        environment.put("TMPDIR", directory.toString());
        Process player = builder.start();
        Thread killOnExit = new Thread(() -> kill(player));
        Runtime.getRuntime().addShutdownHook(killOnExit);
        PdctlRelay.serve(player);
        try {
            if (!player.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
                Files.writeString(
                        directory.resolve("player.log"),
                        "\ntimed out after " + TIMEOUT_MINUTES + " minutes\n",
                        StandardOpenOption.APPEND);
            }
        } finally {
            kill(player);
            Runtime.getRuntime().removeShutdownHook(killOnExit);
        }
    }

    private static void kill(Process player) {
        List<ProcessHandle> children = player.descendants().toList();
        player.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    private Result readResult(Path directory) throws IOException {
        Map<String, String> differences = new TreeMap<>();
        Map<String, String> skipped = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        File file = directory.resolve("result.json").toFile();
        if (!file.exists()) {
            problems.add(
                    "the player did not finish:\n"
                            + Files.readString(directory.resolve("player.log")));
            return new Result(differences, skipped, problems);
        }
        JSON.readValue(file, new TypeReference<Map<String, String>>() {})
                .forEach((id, difference) -> {
                    if (difference == null) {
                        skipped.put(id, "not applicable: snapshots are not bbolt files");
                    } else if (tools.unsupportedCases().contains(id)) {
                        skipped.put(id, "case needs etcdctl 3.6 or later");
                    } else {
                        differences.put(id, difference);
                    }
                });
        problems.addAll(deviations.check(differences));
        return new Result(differences, skipped, problems);
    }

    private static int reservePorts(int count) {
        return Await.value("free ports", () -> Ports.free(count), first -> reserve(first, count));
    }

    private static boolean reserve(int first, int count) {
        synchronized (RESERVED) {
            if (RESERVED.entrySet().stream()
                    .anyMatch(
                            range -> first < range.getValue() && first + count > range.getKey())) {
                return false;
            }
            RESERVED.put(first, first + count);
            return true;
        }
    }

    private static void releasePorts(int first) {
        synchronized (RESERVED) {
            RESERVED.remove(first);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
