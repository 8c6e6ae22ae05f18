package org.pdtoolkit.tests.robustness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;

/**
 * Measures the gaps between the timestamps that one client receives, and how much of each gap was
 * caused by CPU starvation.
 *
 * <p>Starvation is the longest time that any thread involved in serving a timestamp waited for a
 * CPU, according to Linux's {@code schedstat}. Subtracting it removes the effect of a busy machine,
 * while a thread that computes or blocks for a second still counts as a stall. Without {@code
 * schedstat}, starvation is taken to be 0.
 */
final class TimestampWatch implements AutoCloseable {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long GAP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Pattern ON_PATH =
            Pattern.compile(
                    "client|peer-[0-9]|consensus|apply|cluster|timer|VM Thread|tso-client|grpc-");

    /** An interval in which no timestamp was received. */
    record Gap(long millis, long starvedMillis, String lastError) {
        long stalledMillis() {
            return millis - starvedMillis;
        }
    }

    private final ProcessCluster cluster;
    private final PdEndpoints endpoints;
    private final TsoClient client;
    private final List<Gap> gaps = new CopyOnWriteArrayList<>();
    private final Thread thread = new Thread(this::run, "timestamp-watch");
    private volatile boolean running = true;

    TimestampWatch(ProcessCluster cluster) {
        this.cluster = cluster;
        // Use separate connections, as a real client does.
        endpoints = new PdEndpoints(cluster.clientUrls());
        client = new TsoClient(endpoints, 1).start();
        TsoClient.awaitMore(List.of(client), 1, Await.LIMIT);
        thread.start();
    }

    /** Waits for further timestamps, then returns and clears the recorded gaps. */
    List<Gap> takeGaps() {
        TsoClient.awaitMore(List.of(client), 20, Await.LIMIT);
        List<Gap> taken = List.copyOf(gaps);
        gaps.removeAll(taken);
        return taken;
    }

    private void run() {
        int answered = client.answered();
        long progressAt = System.nanoTime();
        Map<Path, Long> delaysBefore = null;
        long sampledAt = 0;
        while (running) {
            LockSupport.parkNanos(POLL_NANOS);
            long now = System.nanoTime();
            if (client.answered() != answered) {
                answered = client.answered();
                if (delaysBefore != null) {
                    // No schedstat sample covers the start of the gap. For that part, use this
                    // polling thread's own wake-up delay as the estimate of CPU starvation.
                    long late = Math.max(0, sampledAt - progressAt - GAP_NANOS_MIN - POLL_NANOS);
                    long starved = late + longestIncrease(delaysBefore, runQueueDelays());
                    gaps.add(
                            new Gap(
                                    (now - progressAt) / 1_000_000,
                                    starved / 1_000_000,
                                    client.lastError()));
                    delaysBefore = null;
                }
                progressAt = System.nanoTime();
            } else if (delaysBefore == null && now - progressAt > GAP_NANOS_MIN) {
                sampledAt = now;
                delaysBefore = runQueueDelays();
            }
        }
    }

    private static long longestIncrease(Map<Path, Long> before, Map<Path, Long> after) {
        return before.keySet().stream()
                .mapToLong(thread -> after.getOrDefault(thread, 0L) - before.get(thread))
                .filter(delay -> delay > 0)
                .max()
                .orElse(0);
    }

    /**
     * Returns the total time that each thread involved in serving timestamps has waited for a CPU,
     * in nanoseconds.
     */
    private Map<Path, Long> runQueueDelays() {
        Map<Path, Long> delays = new HashMap<>();
        Stream.concat(
                        Stream.of(ProcessHandle.current().pid()),
                        cluster.nodes().stream().map(NodeProcess::pid))
                .forEach(pid -> addDelays(Path.of("/proc", pid.toString(), "task"), delays));
        return delays;
    }

    private static void addDelays(Path process, Map<Path, Long> delays) {
        String[] threads = process.toFile().list();
        for (String id : threads == null ? new String[0] : threads) {
            Path thread = process.resolve(id);
            if (ON_PATH.matcher(read(thread.resolve("comm"))).lookingAt()) {
                String[] fields = read(thread.resolve("schedstat")).split(" ");
                if (fields.length > 1) {
                    delays.put(thread, Long.parseLong(fields[1]));
                }
            }
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException threadEnded) {
            return "";
        }
    }

    @Override
    public void close() {
        running = false;
        client.close();
        endpoints.close();
    }
}
