package org.pdtoolkit.tests.bench;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.EtcdSession;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.etcdserverpb.CompactionRequest;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;

/**
 * The modes of the benchmark {@code storage} that run one member per backend: the bytes that it
 * writes, and its disk usage under overwrites. Needs Linux.
 */
final class DiskBench {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final double MIB = 1 << 20;
    private static final int SECONDS_PER_DAY = 86_400;

    /** The default {@code snapshot-count}, so that a measurement includes one log compaction. */
    private static final int PUTS = 10_000;

    private static final int PUT_BYTES = 100;
    private static final int PAIR_BYTES = 2048;
    private static final int CLIENTS = 16;
    private static final int LINES = 30;

    /** The last third of a run may peak this much higher than the second. */
    private static final double GROWTH_MAX = 1.1;

    private final String backend;
    private final boolean json;
    private final Path data;
    private final long pid;
    private final EtcdSession session;
    private final AtomicLong puts = new AtomicLong();
    private volatile boolean running = true;

    private DiskBench(String backend, boolean json, Path data, long pid, EtcdSession session) {
        this.backend = backend;
        this.json = json;
        this.data = data;
        this.pid = pid;
        this.session = session;
    }

    /** Measures the writes if {@code idleSeconds} is positive, and overwrites otherwise. */
    static void run(
            Path parent,
            List<String> backends,
            boolean json,
            int idleSeconds,
            int minutes,
            int dataMib)
            throws Exception {
        boolean level = true;
        for (String backend : backends) {
            Path directory = parent.resolve(backend);
            ClusterSpec spec = ClusterSpec.of(List.of(backend), directory).program(Programs.NODE);
            try (ProcessCluster cluster = new ProcessCluster(spec);
                    EtcdSession session = EtcdSession.anonymous(cluster.clientUrls().get(0))) {
                cluster.start();
                Path data = cluster.dataDir(cluster.awaitLeader(PATIENCE));
                long pid = cluster.nodes().get(0).pid();
                DiskBench bench = new DiskBench(backend, json, data, pid, session);
                if (idleSeconds > 0) {
                    bench.measureWrites(idleSeconds);
                } else {
                    level &= bench.overwrite(minutes * 60, dataMib);
                }
            }
        }
        if (!level) {
            throw new IllegalStateException("the disk usage has kept growing");
        }
    }

    private void measureWrites(int idleSeconds) throws IOException, InterruptedException {
        putInTurn();
        long start = written();
        putInTurn();
        long afterPuts = written();
        Thread.sleep(idleSeconds * 1000L);
        double idleMib = (written() - afterPuts) / MIB;
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("bytes_per_put", (afterPuts - start) / PUTS);
        line.put("idle_mib_per_day", Math.round(idleMib * SECONDS_PER_DAY / idleSeconds));
        print("written", line);
    }

    private void putInTurn() {
        for (int i = 0; i < PUTS; i++) {
            put(i % 1000, PUT_BYTES);
        }
    }

    /** Returns the bytes that the member has passed to write calls, also those on sockets. */
    private long written() throws IOException {
        Path counters = Path.of("/proc/" + pid + "/io");
        for (String line : Files.readAllLines(counters)) {
            if (line.startsWith("wchar: ")) {
                return Long.parseLong(line.substring("wchar: ".length()));
            }
        }
        throw new IOException(counters + " has no line for wchar");
    }

    /** Puts a random value, and returns its revision. */
    private long put(long key, int bytes) {
        byte[] value = new byte[bytes];
        ThreadLocalRandom.current().nextBytes(value);
        PutRequest request =
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("/bench/" + key))
                        .setValue(ByteString.copyFrom(value))
                        .build();
        AtomicLong revision = new AtomicLong();
        EtcdSession.untilServed(
                PATIENCE, () -> revision.set(session.kv().put(request).getHeader().getRevision()));
        return revision.get();
    }

    /** Overwrites random keys, prints the disk usage, and returns whether it has stayed level. */
    private boolean overwrite(int seconds, int dataMib) throws IOException, InterruptedException {
        long keys = ((long) dataMib << 20) / PAIR_BYTES;
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        List<Long> sizes = new ArrayList<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(CompletableFuture.runAsync(() -> write(keys), threads));
            }
            int interval = Math.max(1, seconds / LINES);
            while (sizes.size() < seconds
                    && clients.stream().noneMatch(CompletableFuture::isDone)) {
                Thread.sleep(1000);
                if (puts.get() >= keys) {
                    sizes.add(size(data));
                    if (sizes.size() % interval == 0) {
                        printUsage(sizes, interval, keys);
                    }
                }
            }
            running = false;
            clients.forEach(CompletableFuture::join);
        } finally {
            threads.shutdownNow();
        }
        long second = range(sizes, seconds / 3, seconds * 2 / 3).getMax();
        long last = range(sizes, seconds * 2 / 3, seconds).getMax();
        boolean level = last <= second * GROWTH_MAX;
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("data_mib", dataMib);
        line.put("second_third_max_mib", second >> 20);
        line.put("last_third_max_mib", last >> 20);
        line.put("level", level);
        print("overwrite", line);
        return level;
    }

    /** Creates the keys, and then overwrites them. Compacts after each tenth of their number. */
    private void write(long keys) {
        while (running) {
            long number = puts.getAndIncrement();
            long key = number < keys ? number : ThreadLocalRandom.current().nextLong(keys);
            long revision = put(key, PAIR_BYTES);
            if (number >= keys && number % (keys / 10) == 0) {
                CompactionRequest request =
                        CompactionRequest.newBuilder().setRevision(revision).build();
                // A refusal is harmless, because the next compaction covers these revisions.
                EtcdSession.refusal(() -> session.kv().compact(request));
            }
        }
    }

    private void printUsage(List<Long> sizes, int interval, long keys) {
        LongSummaryStatistics recent = range(sizes, sizes.size() - interval, sizes.size());
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("seconds", sizes.size());
        line.put("overwritten_mib", ((puts.get() - keys) * PAIR_BYTES) >> 20);
        line.put("min_mib", recent.getMin() >> 20);
        line.put("max_mib", recent.getMax() >> 20);
        print("disk-usage", line);
    }

    private static LongSummaryStatistics range(List<Long> sizes, int from, int until) {
        return sizes.subList(from, until).stream().mapToLong(Long::longValue).summaryStatistics();
    }

    /** Returns the size of a file or a directory, whose files may be deleted meanwhile. */
    private static long size(Path path) throws IOException {
        try {
            if (!Files.isDirectory(path)) {
                return Files.size(path);
            }
            long sum = 0;
            try (Stream<Path> children = Files.list(path)) {
                for (Path child : children.toList()) {
                    sum += size(child);
                }
            }
            return sum;
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private void print(String bench, Map<String, Object> values) {
        StringJoiner line = json ? new StringJoiner(",", "{", "}") : new StringJoiner("  ");
        String head = json ? "\"bench\":\"%s\",\"backend\":\"%s\"" : "%-14s  %-14s";
        line.add(String.format(Locale.ROOT, head, bench, backend));
        values.forEach(
                (name, value) -> line.add(json ? "\"" + name + "\":" + value : name + " " + value));
        System.out.println(line);
    }
}
