package org.pdtoolkit.schedule.region;

/**
 * The size and load from a region heartbeat. Bytes and keys read and written, queries and CPU time
 * cover the interval since the previous heartbeat.
 *
 * @param sizeMib the approximate size; at least 1 for a nonempty region
 * @param keys the approximate number of keys
 * @param queries the total of read and write queries
 * @param cpuMillis CPU time on the leader's store
 * @param intervalSeconds the length of the interval; 0 if unknown
 * @param writtenQueries the write queries among {@code queries}
 * @param kvMib the uncompressed size of the data
 * @param columnarMib the uncompressed size of the columnar replicas
 */
public record RegionFlow(
        long sizeMib,
        long keys,
        long writtenBytes,
        long writtenKeys,
        long readBytes,
        long readKeys,
        long queries,
        long cpuMillis,
        long intervalSeconds,
        long writtenQueries,
        int kvMib,
        int columnarMib) {
    public static final RegionFlow NONE = new RegionFlow(0, 0, 0, 0, 0, 0, 0, 0, 0);

    /** Creates a flow that does not distinguish read queries from write queries. */
    public RegionFlow(
            long sizeMib,
            long keys,
            long writtenBytes,
            long writtenKeys,
            long readBytes,
            long readKeys,
            long queries,
            long cpuMillis,
            long intervalSeconds) {
        this(
                sizeMib,
                keys,
                writtenBytes,
                writtenKeys,
                readBytes,
                readKeys,
                queries,
                cpuMillis,
                intervalSeconds,
                0,
                0,
                0);
    }

    public static RegionFlow ofSize(long sizeMib, long keys) {
        return new RegionFlow(sizeMib, keys, 0, 0, 0, 0, 0, 0, 0);
    }

    private static final long MIB = 1L << 20;

    /** The shortest heartbeat interval for which rates are computed. */
    private static final long INTERVAL_SECONDS_MIN = 3;

    private static final long INTERVAL_SECONDS_MAX = 300;

    /** Converts a reported size to whole MiB. A nonzero size is at least 1. */
    public static long mib(long bytes) {
        return bytes == 0 ? 0 : Math.max(1, bytes / MIB);
    }

    public RegionFlow withSize(long newSizeMib, long newKeys) {
        return new RegionFlow(
                newSizeMib,
                newKeys,
                writtenBytes,
                writtenKeys,
                readBytes,
                readKeys,
                queries,
                cpuMillis,
                intervalSeconds,
                writtenQueries,
                kvMib,
                columnarMib);
    }

    /**
     * Converts an amount per heartbeat interval to a rate per second. Returns 0 if the interval is
     * too short or too long to be meaningful.
     */
    long perSecond(long amount) {
        return intervalSeconds < INTERVAL_SECONDS_MIN || intervalSeconds > INTERVAL_SECONDS_MAX
                ? 0
                : amount / intervalSeconds;
    }

    /**
     * Returns whether both heartbeats report the same size and key count, and the same bytes read
     * and written after rounding to a multiple of {@code unit}.
     */
    boolean similar(RegionFlow other, long unit) {
        return sizeMib == other.sizeMib
                && keys == other.keys
                && rounded(writtenBytes, unit) == rounded(other.writtenBytes, unit)
                && rounded(readBytes, unit) == rounded(other.readBytes, unit);
    }

    private static long rounded(long bytes, long unit) {
        return (bytes + unit / 2) / unit;
    }
}
