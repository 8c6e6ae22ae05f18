package org.pdtoolkit.placement;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Scheduling;

/**
 * Loads one kind of record into the scheduling state: all records when a member becomes leader, and
 * changed records afterwards. This is the only path from disk to memory, so the two stay
 * consistent.
 *
 * <p>Thread: "regions".
 */
public interface RecordReader {
    /**
     * Returns the paths of the {@link Records} to read. A path that ends in a slash is a prefix.
     */
    List<String> paths();

    /**
     * Returns defaults for required records that are missing, as in a new cluster or one
     * bootstrapped by an older version. They are persisted before the cluster starts.
     */
    default Map<String, Bytes> missing(Records records) {
        return Map.of();
    }

    /**
     * Parses a value that is about to be written, as {@link #read} would. An exception rejects the
     * whole change.
     */
    default void validate(String path, Bytes value) {}

    /**
     * Applies changed records. A record that cannot be parsed is skipped and reported to {@link
     * org.pdtoolkit.schedule.cluster.Failures}. If this method throws, scheduling stops until a
     * later call, which gets the same paths again, succeeds.
     *
     * @param changed this reader's changed paths; a path without a record was deleted
     */
    void read(Set<String> changed, Records records, Scheduling into);
}
