package org.pdtoolkit.cluster.history;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.cluster.history.Coverage.Cause;

/** The metrics of a {@link FileHistory}. Thread-safe; never waits for the disk. */
public final class HistoryStats {
    /** The causes for which a new record can be dropped. */
    public static final List<Cause> DROP_CAUSES =
            List.of(Cause.QUEUE_FULL, Cause.DISK_FULL, Cause.DISK_ERROR, Cause.SIZE_LIMIT);

    private final Map<HistoryStream, Long> bytes = new EnumMap<>(HistoryStream.class);
    private final Map<HistoryStream, Map<Cause, Long>> dropped = new EnumMap<>(HistoryStream.class);
    private long damaged;

    /** Returns the size of a stream's files. */
    public synchronized long bytes(HistoryStream stream) {
        return bytes.getOrDefault(stream, 0L);
    }

    /** Returns the number of records that were appended but never stored. */
    public synchronized long dropped(HistoryStream stream, Cause cause) {
        return dropped.getOrDefault(stream, Map.of()).getOrDefault(cause, 0L);
    }

    /** Returns the number of damaged or missing parts of files that were found. */
    public synchronized long damaged() {
        return damaged;
    }

    synchronized void setBytes(HistoryStream stream, long size) {
        bytes.put(stream, size);
    }

    synchronized void addDropped(HistoryStream stream, Cause cause, long records) {
        dropped.computeIfAbsent(stream, unused -> new EnumMap<>(Cause.class))
                .merge(cause, records, Long::sum);
    }

    synchronized void addDamaged() {
        damaged++;
    }
}
