package org.pdtoolkit.placement;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Scheduling;

/**
 * Turns records of one kind into the state of scheduling: all of them when a member begins to lead,
 * then those that change. It is the only way from disk into memory, so both always agree.
 *
 * <p>Thread: "regions".
 */
public interface RecordReader {
    /** Which {@link Records} it reads: a path, or all that begin with one that ends in a slash. */
    List<String> paths();

    /**
     * Records that every cluster has, if some are missing: of a new cluster, or one that an older
     * version has founded. They are written before the cluster runs.
     */
    default Map<String, Bytes> missing(Records records) {
        return Map.of();
    }

    /**
     * Parses a value that is about to be written, as {@link #read} would. An exception refuses the
     * whole change.
     */
    default void validate(String path, Bytes value) {}

    /**
     * Applies changed records. A record that cannot be parsed is skipped and reported to {@link
     * org.pdtoolkit.schedule.cluster.Failures}. If this method throws, scheduling stops until a
     * later call, which gets the same paths again, succeeds.
     *
     * @param changed paths among those of this reader; one without a record was deleted
     */
    void read(Set<String> changed, Records records, Scheduling into);
}
