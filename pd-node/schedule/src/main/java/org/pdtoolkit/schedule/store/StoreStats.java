package org.pdtoolkit.schedule.store;

import java.util.Map;

/**
 * The statistics in a store heartbeat. Bytes and keys read and written, and queries, are counted
 * since the previous heartbeat.
 *
 * @param slowScore from 1 (healthy) to 100
 * @param networkSlowScores the slow scores of the connections to other stores, by store id
 * @param queries the total of read and write queries
 * @param cpuPercent the CPU usage of all threads; 100 is one core
 * @param reads the read statistics
 * @param trend the latency and throughput trend
 */
public record StoreStats(
        long capacityBytes,
        long availableBytes,
        long usedBytes,
        int regionCount,
        int sendingSnapshots,
        int receivingSnapshots,
        boolean busy,
        boolean stopping,
        long slowScore,
        Map<Long, Long> networkSlowScores,
        long writtenBytes,
        long writtenKeys,
        long readBytes,
        long readKeys,
        long queries,
        long cpuPercent,
        long intervalSeconds,
        StoreReadStats reads,
        SlowTrend trend) {
    public static final StoreStats NONE = ofSpace(0, 0, 0);

    public StoreStats {
        networkSlowScores = Map.copyOf(networkSlowScores);
    }

    /** Creates statistics without separate read statistics and without a trend. */
    public StoreStats(
            long capacityBytes,
            long availableBytes,
            long usedBytes,
            int regionCount,
            int sendingSnapshots,
            int receivingSnapshots,
            boolean busy,
            boolean stopping,
            long slowScore,
            Map<Long, Long> networkSlowScores,
            long writtenBytes,
            long writtenKeys,
            long readBytes,
            long readKeys,
            long queries,
            long cpuPercent,
            long intervalSeconds) {
        this(
                capacityBytes,
                availableBytes,
                usedBytes,
                regionCount,
                sendingSnapshots,
                receivingSnapshots,
                busy,
                stopping,
                slowScore,
                networkSlowScores,
                writtenBytes,
                writtenKeys,
                readBytes,
                readKeys,
                queries,
                cpuPercent,
                intervalSeconds,
                StoreReadStats.NONE,
                SlowTrend.NONE);
    }

    /**
     * Returns whether TiKV sent this heartbeat in place of one that its Raft loop has missed. The
     * interval of a substitute begins at the last regular heartbeat. A slow store's regular
     * heartbeat is often late too, but only a regular heartbeat reports writes.
     */
    public boolean substitute() {
        return StoreAssessment.mayBeSubstitute(busy, slowScore)
                && writtenBytes == 0
                && intervalSeconds > StoreAssessment.HEARTBEAT_MILLIS / 1_000;
    }

    public StoreStats with(StoreReadStats newReads) {
        return with(newReads, trend);
    }

    public StoreStats with(SlowTrend newTrend) {
        return with(reads, newTrend);
    }

    private StoreStats with(StoreReadStats newReads, SlowTrend newTrend) {
        return new StoreStats(
                capacityBytes,
                availableBytes,
                usedBytes,
                regionCount,
                sendingSnapshots,
                receivingSnapshots,
                busy,
                stopping,
                slowScore,
                networkSlowScores,
                writtenBytes,
                writtenKeys,
                readBytes,
                readKeys,
                queries,
                cpuPercent,
                intervalSeconds,
                newReads,
                newTrend);
    }

    public static StoreStats ofSpace(long capacityBytes, long availableBytes, long usedBytes) {
        return new StoreStats(
                capacityBytes,
                availableBytes,
                usedBytes,
                0,
                0,
                0,
                false,
                false,
                0,
                Map.of(),
                0,
                0,
                0,
                0,
                0,
                0,
                0);
    }
}
