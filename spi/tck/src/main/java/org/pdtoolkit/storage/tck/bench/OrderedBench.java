package org.pdtoolkit.storage.tck.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import java.util.Random;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageProvider;

/**
 * Benchmarks the ordered store with many keys, including the time to open it after kill -9.
 *
 * <p>Each backend runs in two child processes with the same heap size. The first fills the store
 * and is killed while writing; the second opens the store.
 */
final class OrderedBench {
    private static final int VALUE_BYTES = 256;
    private static final int BATCH = 10;
    private static final int RANGE = 100;
    private static final double SAMPLE_SECONDS = 1;

    private OrderedBench() {}

    /** The entry point of both child processes. */
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[1]);
        StorageProvider provider = StorageBenchmark.provider(args[2]);
        int keys = Integer.parseInt(args[3]);
        Report report = new Report(System.out, Boolean.parseBoolean(args[4]));
        if (args[0].equals("fill")) {
            fill(provider, directory, keys, report);
        } else {
            open(provider, directory, keys, report);
        }
    }

    private static void fill(StorageProvider provider, Path directory, int keys, Report report)
            throws IOException {
        long heapBefore = KillAndReopen.usedHeap();
        Storage storage = provider.open(directory, Map.of());
        OrderedStore store = storage.ordered();
        long started = System.nanoTime();
        for (int i = 0; i < keys; i += BATCH) {
            commit(store, i, i + 1);
        }
        store.sync();
        report.line("ordered-put")
                .text("backend", provider.name())
                .number("keys", keys, 0)
                .number("puts_per_s", keys / Timing.seconds(started), 0)
                .number(
                        "heap_bytes_per_pair",
                        (KillAndReopen.usedHeap() - heapBefore) / (double) keys,
                        0)
                .number("disk_bytes_per_pair", store.usage().totalBytes() / (double) keys, 0)
                .print();
        read(store, keys, provider.name(), report);
        System.out.println(KillAndReopen.FILLED);
        Random random = new Random(2);
        for (long applied = keys; ; applied++) { // Runs until killed.
            commit(store, random.nextInt(keys), applied);
            if (applied % 100 == 0) {
                store.sync();
            }
        }
    }

    private static void commit(OrderedStore store, int first, long applied) {
        Batch batch = new Batch();
        for (int key = first; key < first + BATCH; key++) {
            byte[] value = new byte[VALUE_BYTES];
            new Random(key).nextBytes(value);
            batch.put(Space.HISTORY, Bytes.ofLong(key), Bytes.wrap(value));
        }
        store.commit(batch, new AppliedState(applied, 1, Bytes.EMPTY));
    }

    private static void read(OrderedStore store, int keys, String backend, Report report)
            throws IOException {
        Random random = new Random(3);
        try (OrderedStore.View view = store.view()) {
            Timing gets = new Timing();
            gets.round(
                    () -> view.get(Space.HISTORY, Bytes.ofLong(random.nextInt(keys))),
                    (long) (SAMPLE_SECONDS * 1e9));
            Timing ranges = new Timing();
            ranges.round(
                    () -> {
                        Bytes from = Bytes.ofLong(random.nextInt(Math.max(1, keys - RANGE)));
                        take(view.scan(Space.HISTORY, from, null), RANGE);
                    },
                    (long) (SAMPLE_SECONDS * 1e9));
            long started = System.nanoTime();
            int seen = take(view.scan(Space.HISTORY, null, null), Integer.MAX_VALUE);
            report.line("ordered-read")
                    .text("backend", backend)
                    .number("get_p50_us", gets.micros(50), 1)
                    .number("get_p99_us", gets.micros(99), 1)
                    .number("range_100_p50_us", ranges.micros(50), 0)
                    .number("range_100_p99_us", ranges.micros(99), 0)
                    .number("scan_pairs_per_s", seen / Timing.seconds(started), 0)
                    .print();
        }
    }

    private static int take(Iterator<OrderedStore.Pair> pairs, int count) {
        int taken = 0;
        while (taken < count && pairs.hasNext()) {
            pairs.next();
            taken++;
        }
        return taken;
    }

    private static void open(StorageProvider provider, Path directory, int keys, Report report) {
        long started = System.nanoTime();
        try (Storage storage = provider.open(directory, Map.of())) {
            double seconds = Timing.seconds(started);
            try (OrderedStore.View view = storage.ordered().view()) {
                if (view.applied().index() < keys - BATCH
                        || view.get(Space.HISTORY, Bytes.ofLong(keys - 1L)) == null) {
                    throw new IllegalStateException(
                            provider.name()
                                    + " lost synced data; recovered state is "
                                    + view.applied());
                }
            }
            report.line("open-after-kill")
                    .text("backend", provider.name())
                    .number("keys", keys, 0)
                    .number("seconds", seconds, 2)
                    .number("heap_mib", KillAndReopen.usedHeap() / (double) (1 << 20), 0)
                    .number(
                            "disk_mib",
                            storage.ordered().usage().totalBytes() / (double) (1 << 20),
                            0)
                    .print();
        }
    }
}
