package org.pdtoolkit.tools.snapshot;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.RecoveryMargins;
import org.pdtoolkit.placement.RecoveryPlan;
import org.pdtoolkit.placement.StoredLimits;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;

/**
 * Adds the record that makes the first leader of a restored cluster raise PD's limits. The record
 * depends only on the flags, so all members restore the same data. Not thread-safe.
 */
final class PendingRecovery {
    private final Optional<RecoveryMargins> margins;
    private final PdRecords records = new PdRecords();

    /**
     * @param margins empty if the snapshot has all writes of the old cluster
     */
    PendingRecovery(Optional<RecoveryMargins> margins) {
        this.margins = margins;
    }

    /** Applies the next record of the snapshot's history. */
    void observe(Pair record) {
        records.observe(record);
    }

    /** Returns whether the first leader will raise the limits. Call after the whole history. */
    boolean due() {
        return margins.isPresent() && records.keys().isPresent();
    }

    /**
     * Returns whether the snapshot has no data of PD and may lack writes, so that the first Raft
     * leader must skip revisions itself. Call after the whole history.
     */
    boolean onlyRevisionsDue() {
        return margins.isPresent() && records.keys().isEmpty();
    }

    /** Returns whether this is a PD that no store has joined. Call after the whole history. */
    boolean lacksStores() {
        return records.keys()
                .filter(keys -> records.under(keys.of(KeyPath.STORES)).isEmpty())
                .isPresent();
    }

    /** Returns the history record to append after {@code revision}, if one is due. */
    Optional<Pair> record(long revision) {
        if (!due()) {
            return Optional.empty();
        }
        KeyPath keys = records.keys().orElseThrow();
        records.put(keys.of(KeyPath.RECOVERY_PENDING), margins.get().encode(), 0);
        return records.changes(revision + 1).stream()
                .map(change -> StoredHistory.record(change, 0))
                .findFirst();
    }

    /**
     * Checks that a leader with this clock could rule out repeated ids and timestamps. Call after
     * the whole history.
     *
     * @throws OfflineException if the administrator must choose a margin
     */
    void requireGuarantee(long nowMillis) {
        if (!due()) {
            return;
        }
        StoredLimits stored = stored();
        RecoveryMargins given = margins.orElseThrow();
        RecoveryPlan plan =
                RecoveryPlan.of(
                        stored, given, nowMillis, PlacementConfig.DEFAULT_TSO_SAVE_INTERVAL_MILLIS);
        if (plan.id() == -1) {
            throw refusal(
                    "the id limit "
                            + Long.toUnsignedString(stored.id())
                            + " would overflow: choose a smaller --id-margin");
        }
        if (plan.clockBehind() && given.timestampSeconds() == 0) {
            throw refusal(
                    "the snapshot's timestamps reach "
                            + Instant.ofEpochMilli(stored.timestampMillis())
                            + ", but this host's clock shows "
                            + Instant.ofEpochMilli(nowMillis)
                            + ", so timestamps and ids could repeat. Correct the clock. If it is"
                            + " right, give --timestamp-margin SECONDS on every member: 600 plus"
                            + " the seconds since the snapshot was saved, such as 4200 after an"
                            + " hour, plus the margin of any earlier restore of this snapshot");
        }
        long left = RecoveryPlan.keyspaceIdsLeft(stored);
        if (given.keyspaceIds() > left) {
            throw refusal(
                    "invalid --keyspace-id-margin "
                            + given.keyspaceIds()
                            + ": only "
                            + left
                            + " keyspace ids are left");
        }
        if (plan.keyspaceIdsScarce()
                && stored.keyspaceId() != 0
                && given.keyspaceIds() == RecoveryMargins.AUTOMATIC) {
            throw refusal(
                    "the "
                            + left
                            + " remaining keyspace ids are too few to skip all that "
                            + TimeUnit.MILLISECONDS.toDays(Math.max(0, plan.ageMillis()))
                            + " days since the snapshot may have used. Give --keyspace-id-margin N"
                            + " on every member: the highest keyspace id ever issued minus "
                            + stored.keyspaceId()
                            + ". If you do not know that id, give "
                            + left / 2);
        }
    }

    /** Returns the snapshot's limit of keyspace ids. Requires {@link #due}. */
    long keyspaceId() {
        return stored().keyspaceId();
    }

    private StoredLimits stored() {
        KeyPath keys = records.keys().orElseThrow();
        return StoredLimits.of(keys, records.under(keys.of("")), 0);
    }

    private static OfflineException refusal(String reason) {
        return new OfflineException(ExitCode.USAGE, "nothing was restored: " + reason);
    }
}
