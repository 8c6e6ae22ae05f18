package org.pdtoolkit.placement;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Scheduling;

/**
 * Loads one kind of persisted cluster metadata ({@link Records}) into the scheduling state: all
 * records when a member becomes leader, and changed records afterwards. Metadata reaches memory
 * only through these readers, which keeps memory consistent with the KV store.
 *
 * <p>Called only on the "regions" thread.
 */
public interface RecordReader {
    /**
     * Returns the paths of the {@link Records} to read. A path that ends in a slash is a prefix.
     */
    List<String> paths();

    /**
     * Returns default values for the required records that are missing, as happens in a new cluster
     * or one bootstrapped by an older version. The defaults are persisted before the cluster
     * starts.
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
     * Applies changed records to the scheduling state. A record that cannot be parsed is skipped
     * and reported to {@link org.pdtoolkit.schedule.cluster.Failures}. If this method throws,
     * scheduling stops until a later call succeeds; that call receives the failed paths again.
     *
     * @param changed the paths of this reader that changed; a path that is absent from {@code
     *     records} was deleted
     */
    void read(Set<String> changed, Records records, Scheduling into);
}
