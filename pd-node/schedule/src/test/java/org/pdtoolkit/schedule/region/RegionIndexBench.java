package org.pdtoolkit.schedule.region;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.pdtoolkit.bytes.Bytes;

/**
 * Prints the heap usage per region and the heartbeats per second that one thread processes.
 *
 * <p>Arguments: the number of regions, and the number of heartbeats between two snapshots.
 */
public final class RegionIndexBench {
    private static final int STORES = 100;
    private static final int BATCH = 1_000;
    private static final int HEARTBEATS = 1_000_000;

    private final int regions;
    private final int perSnapshot;
    private final RegionIndex index = new RegionIndex();
    private final SplittableRandom chance = new SplittableRandom(1);

    private RegionIndexBench(int regions, int perSnapshot) {
        this.regions = regions;
        this.perSnapshot = perSnapshot;
    }

    public static void main(String[] args) {
        int regions = args.length > 0 ? Integer.parseInt(args[0]) : 1_000_000;
        int perSnapshot = args.length > 1 ? Integer.parseInt(args[1]) : 64;
        new RegionIndexBench(regions, perSnapshot).run();
    }

    /** Returns a 27-byte key, like the encoded start key of a table's rows. */
    private static Bytes key(int number) {
        byte[] key = new byte[27];
        key[0] = 't';
        for (int i = 0; i < 4; i++) {
            key[10 + i] = (byte) (number >>> (24 - 8 * i));
        }
        return Bytes.wrap(key);
    }

    /**
     * Creates a heartbeat that shares no objects with the previous one. Each region has a different
     * flow.
     */
    private Region report(int number) {
        long id = 1_000 + 4L * number;
        List<Peer> peers =
                List.of(
                        Peer.voter(id + 1, 1 + number % STORES),
                        Peer.voter(id + 2, 1 + (number + 1) % STORES),
                        Peer.voter(id + 3, 1 + (number + 7) % STORES));
        long written = chance.nextInt(1 << 24);
        return Region.builder(id)
                .span(
                        new KeySpan(
                                number == 0 ? Bytes.EMPTY : key(number),
                                number == regions - 1 ? Bytes.EMPTY : key(number + 1)))
                .epoch(new Epoch(5, 5))
                .term(6)
                .peers(peers)
                .leader(Peer.voter(id + 1, 1 + number % STORES))
                .flow(new RegionFlow(96, 960_000, written, 100, written, 100, 100, 5, 60))
                .reported(true)
                .build();
    }

    /**
     * Returns this thread's CPU time, so that other load on the machine does not affect the result.
     */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static long usedBytes() {
        System.gc();
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private void run() {
        long before = usedBytes();
        for (int i = 0; i < regions; i++) {
            index.put(report(i));
        }
        print("heap after loading in key order", (usedBytes() - before) / (double) regions, "B");
        for (int round = 0; round < 3; round++) {
            heartbeats();
        }
        print("heap after heartbeats", (usedBytes() - before) / (double) regions, "B");
        index.snapshot();
        reads();
        print("regions in the index", index.size(), "");
    }

    private void heartbeats() {
        RegionReader shown = null;
        long nanos = 0;
        int done = 0;
        for (; done < HEARTBEATS; done += BATCH) {
            Region[] reports = new Region[BATCH];
            for (int i = 0; i < BATCH; i++) {
                reports[i] = report(chance.nextInt(regions));
            }
            long start = cpuNanos();
            for (int i = 0; i < BATCH; i++) {
                Region report = index.complete(reports[i]);
                if (index.newerThan(report) == null && index.needsUpdate(report, 1_000)) {
                    index.put(report);
                }
                if (i % perSnapshot == 0) {
                    shown = index.snapshot();
                }
            }
            nanos += cpuNanos() - start;
        }
        print("heartbeats a second", done * 1e9 / nanos, "with snapshots of " + shown.size());
    }

    private void reads() {
        int times = 1_000_000;
        long start = cpuNanos();
        for (int i = 0; i < times; i++) {
            index.at(key(chance.nextInt(regions)));
        }
        print("look-ups by key a second", times * 1e9 / (cpuNanos() - start), "");
        start = cpuNanos();
        for (int i = 0; i < times; i++) {
            index.onStore(1 + i % STORES)
                    .random(StoreRegions.Part.LEADER, List.of(KeySpan.ALL), chance);
        }
        print("random leaders a second", times * 1e9 / (cpuNanos() - start), "");
        start = cpuNanos();
        index.snapshot().largest(region -> region.flow().writtenBytes(), 16);
        print("milliseconds for the largest", (cpuNanos() - start) / 1e6, "");
        start = cpuNanos();
        index.snapshot().holes();
        print("milliseconds for the holes", (cpuNanos() - start) / 1e6, "");
    }

    private static void print(String what, double value, String unit) {
        System.out.println(String.format(Locale.ROOT, "%,14.0f %s %s", value, what, unit));
    }
}
