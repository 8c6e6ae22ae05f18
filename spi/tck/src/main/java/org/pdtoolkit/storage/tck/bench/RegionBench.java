package org.pdtoolkit.storage.tck.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageProvider;

/**
 * Benchmarks the region store with many regions: the initial write, updates, and loading after kill
 * -9.
 */
final class RegionBench {
    private static final int VALUE_BYTES = 250;
    private static final int BATCH = 1000;
    private static final int CHANGES = 100;
    private static final double MIB = 1 << 20;

    private RegionBench() {}

    /** The entry point of both child processes. */
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[1]);
        StorageProvider provider = StorageBenchmark.provider(args[2]);
        int regions = Integer.parseInt(args[3]);
        Report report = new Report(System.out, Boolean.parseBoolean(args[4]));
        if (args[0].equals("fill")) {
            fill(provider, directory, regions, report);
        } else {
            load(provider, directory, regions, report);
        }
    }

    private static void fill(StorageProvider provider, Path directory, int regions, Report report)
            throws IOException {
        long heapBefore = KillAndReopen.usedHeap();
        RegionStore store = provider.open(directory, Map.of()).regions();
        Random random = new Random(1);
        long started = System.nanoTime();
        for (int first = 1; first <= regions; first += BATCH) {
            List<RegionStore.Write> writes = new ArrayList<>();
            for (int id = first; id < first + BATCH; id++) {
                writes.add(region(id, random));
            }
            store.write(writes);
        }
        store.sync();
        double seconds = Timing.seconds(started);
        report.line("region-write")
                .text("backend", provider.name())
                .number("regions", regions, 0)
                .number("seconds", seconds, 2)
                .number("heap_mib", (KillAndReopen.usedHeap() - heapBefore) / MIB, 0)
                .number("disk_mib", store.usage().totalBytes() / MIB, 0)
                .print();
        change(store, regions, provider.name(), report);
        System.out.println(KillAndReopen.FILLED);
        while (true) { // Runs until killed.
            store.write(List.of(region(1 + random.nextInt(regions), random)));
        }
    }

    private static RegionStore.Write region(long id, Random random) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return new RegionStore.Write(id, Bytes.wrap(value));
    }

    /**
     * Makes as many updates as there are regions, in small batches, so that the measurement
     * includes compaction.
     */
    private static void change(RegionStore store, int regions, String backend, Report report)
            throws IOException {
        Random random = new Random(2);
        Timing writes = new Timing();
        long diskMax = 0;
        long started = System.nanoTime();
        int changed = 0;
        for (; changed < regions; changed += CHANGES) {
            List<RegionStore.Write> some = new ArrayList<>();
            for (int i = 0; i < CHANGES; i++) {
                some.add(region(1 + random.nextInt(regions), random));
            }
            writes.once(() -> store.write(some));
            diskMax = Math.max(diskMax, store.usage().totalBytes());
        }
        report.line("region-change")
                .text("backend", backend)
                .number("changes_per_s", changed / Timing.seconds(started), 0)
                .number("write_100_p50_us", writes.micros(50), 0)
                .number("write_100_p99_us", writes.micros(99), 0)
                .number("write_100_max_ms", writes.micros(100) / 1e3, 0)
                .number("disk_max_mib", diskMax / MIB, 0)
                .print();
    }

    private static void load(StorageProvider provider, Path directory, int regions, Report report) {
        try (Storage storage = provider.open(directory, Map.of())) {
            long[] bytes = new long[1];
            long started = System.nanoTime();
            RegionStore.Loaded loaded =
                    storage.regions().load((id, value) -> bytes[0] += value.size());
            double seconds = Timing.seconds(started);
            if (loaded.regions() < regions || bytes[0] < (long) regions * VALUE_BYTES) {
                throw new IllegalStateException(provider.name() + " lost regions: " + loaded);
            }
            report.line("region-load")
                    .text("backend", provider.name())
                    .number("regions", loaded.regions(), 0)
                    .number("seconds", seconds, 2)
                    .number("heap_mib", KillAndReopen.usedHeap() / MIB, 0)
                    .print();
        }
    }
}
