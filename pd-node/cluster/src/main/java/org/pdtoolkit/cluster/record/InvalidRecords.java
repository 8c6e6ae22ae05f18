package org.pdtoolkit.cluster.record;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures.InvalidRecord;

/**
 * Lists and deletes the stored metadata entries, such as placement rules or stores, that the PD
 * leader could not load.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class InvalidRecords {
    private final PdScheduling scheduling;

    /** The outcome of {@link #delete}. */
    public enum Deletion {
        DELETED,
        NOT_INVALID,
        NOT_DELETABLE
    }

    public InvalidRecords(PdScheduling scheduling) {
        this.scheduling = scheduling;
    }

    /** Returns the invalid records. Fails unless this member leads a bootstrapped cluster. */
    public CompletableFuture<Collection<InvalidRecord>> list() {
        return scheduling.query(state -> state.cluster().failures().invalidRecords());
    }

    /**
     * Returns whether {@link #delete} may delete the stored entry at this path. It may not delete:
     *
     * <ul>
     *   <li>the configuration, because its valid settings would be reset too;
     *   <li>the cluster metadata, because the cluster could then be bootstrapped a second time;
     *   <li>entries that scheduling does not load, because they have their own API.
     * </ul>
     */
    public boolean isDeletable(String path) {
        return !path.equals(KeyPath.CONFIG)
                && !path.equals(KeyPath.CLUSTER)
                && scheduling.records().get(path) != null;
    }

    /** Deletes a record if it is invalid and {@linkplain #isDeletable deletable}. */
    public CompletableFuture<Deletion> delete(String path) {
        return scheduling.change(state -> delete(state, path));
    }

    private Change<Deletion> delete(Scheduling state, String path) {
        if (!state.cluster().failures().isInvalid(path)) {
            return Change.none(Deletion.NOT_INVALID);
        }
        return isDeletable(path)
                ? new Change.Writes().delete(path).returning(Deletion.DELETED)
                : Change.none(Deletion.NOT_DELETABLE);
    }
}
