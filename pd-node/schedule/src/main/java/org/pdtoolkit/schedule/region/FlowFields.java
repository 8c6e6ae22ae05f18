package org.pdtoolkit.schedule.region;

/**
 * The part of a {@link Region} that heartbeats overwrite: the values of a {@link RegionFlow}. An
 * object per heartbeat would live for minutes among older ones, and the garbage collector would
 * pause to copy it. Only a flow with a value that does not fit an int is kept as an object.
 *
 * <p>Thread-safe. The fields are written under this object's lock.
 */
abstract class FlowFields {
    /** The value of the volatile fields while {@link #wide} has the flow. */
    private static final int WIDE = -1;

    private volatile int sizeMib;
    private volatile int keys;
    private int writtenBytes;
    private int writtenKeys;
    private int readBytes;
    private int readKeys;
    private int queries;
    private int cpuMillis;
    private int intervalSeconds;
    private int writtenQueries;
    private int kvMib;
    private int columnarMib;
    private RegionFlow wide;

    FlowFields(RegionFlow flow) {
        set(flow);
    }

    /** Replaces the size and load, also for the snapshots that contain this region. */
    final synchronized void overwriteFlow(RegionFlow flow) {
        set(flow);
    }

    private void set(RegionFlow flow) {
        if (!fitsInts(flow)) {
            wide = flow;
            sizeMib = WIDE;
            keys = WIDE;
            return;
        }
        wide = null;
        sizeMib = (int) flow.sizeMib();
        keys = (int) flow.keys();
        writtenBytes = (int) flow.writtenBytes();
        writtenKeys = (int) flow.writtenKeys();
        readBytes = (int) flow.readBytes();
        readKeys = (int) flow.readKeys();
        queries = (int) flow.queries();
        cpuMillis = (int) flow.cpuMillis();
        intervalSeconds = (int) flow.intervalSeconds();
        writtenQueries = (int) flow.writtenQueries();
        kvMib = flow.kvMib();
        columnarMib = flow.columnarMib();
    }

    private static boolean fitsInts(RegionFlow flow) {
        long bits =
                flow.sizeMib()
                        | flow.keys()
                        | flow.writtenBytes()
                        | flow.writtenKeys()
                        | flow.readBytes()
                        | flow.readKeys()
                        | flow.queries()
                        | flow.cpuMillis()
                        | flow.intervalSeconds()
                        | flow.writtenQueries();
        return bits >= 0 && bits <= Integer.MAX_VALUE;
    }

    /** Returns the size and load, all from one heartbeat. */
    public synchronized RegionFlow flow() {
        if (wide != null) {
            return wide;
        }
        return new RegionFlow(
                sizeMib,
                keys,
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

    /** Returns {@link RegionFlow#sizeMib}, usually without a lock. */
    public long sizeMib() {
        int value = sizeMib;
        return value == WIDE ? flow().sizeMib() : value;
    }

    /** Returns {@link RegionFlow#keys}, usually without a lock. */
    public long keys() {
        int value = keys;
        return value == WIDE ? flow().keys() : value;
    }
}
