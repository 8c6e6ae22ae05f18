package org.pdtoolkit.schedule.region;

import java.util.List;

/**
 * Loads a batch of regions into the CPU's cache. A scan of millions of regions mostly waits for
 * memory, several times per region. In a loop that does nothing else, the CPU waits for many
 * regions at once. Java has no prefetch instruction, so these loops read the objects.
 */
final class Prefetch {
    /** Receives what was read, so that the JIT compiler cannot remove the loops. */
    static long sink;

    private Prefetch() {}

    static void peers(List<Region> regions) {
        long sum = 0;
        for (int i = 0; i < regions.size(); i++) {
            sum += regions.get(i).touchPeers();
        }
        sink = sum;
    }

    static void peersAndKeys(List<Region> regions) {
        peers(regions);
        long sum = 0;
        for (int i = 0; i < regions.size(); i++) {
            Region region = regions.get(i);
            sum += region.startKey().size() + region.endKey().size();
        }
        sink = sum;
    }
}
