package org.pdtoolkit.tests.sim;

import static org.pdtoolkit.tests.sim.PatchedBug.patch;

import java.util.List;
import org.pdtoolkit.mutation.PatchedClasses.Patch;

/**
 * Bugs that lose data, injected by patching the source, that {@link ServerSimulation} must find.
 */
enum ServerBug {
    /** The region cache alone decides that a store is empty, although it may be incomplete. */
    TOMBSTONE_WITH_PEERS(
            "a store with peers is Tombstone",
            patch(
                    "schedule",
                    "cluster/DrainCheck.java",
                    "return Result.HAS_PEERS;\n        }",
                    "return Result.HAS_PEERS;\n        }\nif (true) return Result.DRAINED;")),

    /** A new leader takes a store for failed before it has had time to hear from the store. */
    RECOVERY_BURIES_LIVE_STORE(
            "a connected store is Tombstone",
            patch(
                    "schedule",
                    "recovery/RecoveryEvidence.java",
                    "!store.removed() && !store.silent(",
                    "!store.removed() && !store.disconnected(")),

    /** Unsafe recovery accepts all stores as failed. */
    RECOVERY_OF_EVERY_STORE(
            "a recovery has left no store",
            patch(
                    "schedule",
                    "recovery/RecoveryEvidence.java",
                    "throw new RecoveryRefused(Problem.NO_SURVIVOR, 0);",
                    "")),

    /** A store that sends heartbeats can be deleted with force. */
    LIVE_STORE_DESTROYED(
            "a connected store is declared destroyed",
            patch(
                    "cluster",
                    "store/StoreChanges.java",
                    "if (destroyed && !state",
                    "if (false && !state")),

    /** The tombstone is the only trace of a store that unsafe recovery has removed. */
    FAILED_STORE_RETURNS(
            "a failed store has returned",
            patch(
                    "cluster",
                    "store/RecoveredRecords.java",
                    "drained ? DRAINED : FAILED",
                    "DRAINED")),

    /** A restored cluster continues from the backup's id limit, and ignores the ids in use. */
    IDS_REPEAT_AFTER_RESTORE(
            "an id repeats",
            patch(
                    "placement",
                    "RecoveryPlan.java",
                    "advance(stored.id(), margins.ids(), limit, millis),",
                    "stored.id(),"),
            patch("placement", "id/IdPool.java", "<= 0 || raise(id);", "<= 0 || true;")),

    /** The same for keyspace ids: a new keyspace gets the data of a lost one. */
    KEYSPACE_IDS_REPEAT_AFTER_RESTORE(
            "a keyspace id repeats",
            patch(
                    "placement",
                    "RecoveryPlan.java",
                    "stored.keyspaceId() + skipped,",
                    "stored.keyspaceId(),")),

    /** A safe point has no upper limit. */
    GC_FUTURE_SAFE_POINT(
            "a safe point is in the future",
            patch(
                    "cluster",
                    "gc/SafePoints.java",
                    "GcRules.less(current, target)) {\n            throw",
                    "false) {\n            throw")),

    /** Barriers expire by the wall clock alone. */
    GC_BARRIERS_FOLLOW_WALL_CLOCK(
            "a safe point passed a barrier",
            patch(
                    "cluster",
                    "gc/Barrier.java",
                    "roundedUpSeconds(now.timestampMillis()) - leadSeconds",
                    "Long.MAX_VALUE")),

    /** Barrier ids are stored as UTF-8, so two ids that are not UTF-8 overwrite each other. */
    GC_BINARY_SERVICE_ID(
            "a safe point passed a barrier",
            patch(
                    "cluster",
                    "gc/GcRecords.java",
                    "Op.Put.of(prefix.concat(id),",
                    "Op.Put.of(prefix.concat(Bytes.utf8(id.toUtf8())),")),

    /** All expired barriers are deleted in one transaction, which can exceed the size limit. */
    GC_EXPIRED_BARRIERS(
            "GC does not advance",
            patch("cluster", "gc/GcStore.java", "writes.size() > GROUP_OPS", "false"),
            patch("cluster", "gc/GcStore.java", "(unchanged), groups)", "(unchanged), writes)")),

    /** One keyspace's GC hold keeps the safe points of all keyspaces from the stores. */
    GC_HOLD_OF_ALL_KEYSPACES(
            "does not end",
            patch(
                    "cluster",
                    "gc/SafePoints.java",
                    "return served;",
                    "states.forEach(KeyspaceGcState::requireNotHeld); return" + " served;")),

    /** A store whose tombstone was deleted holds the min resolved TS back while it runs. */
    DELETED_STORE_HOLDS_RESOLVED_TS(
            "the min resolved TS does not advance",
            patch(
                    "cluster",
                    "store/ClusterTimestamps.java",
                    "return !lost.isEmpty()",
                    "return !unregistered.list().isEmpty() || !lost.isEmpty()"),
            patch(
                    "cluster",
                    "store/StoreDirectory.java",
                    "RecoveredRecords.wasDeleted(cluster.records(), id)",
                    "false")),

    /** A full disk ends the writing of regions until the next restart. */
    REGION_FILE_AFTER_FULL_DISK(
            "a restart lost regions",
            patch("cluster", "region/RegionPersister.java", "full = true;", "throw e;")),

    /** A command is sent without checking that the remaining voters are up. */
    OPERATOR_IGNORES_DOWN_PEERS(
            "an operator takes a quorum away",
            patch("schedule", "operator/Hazards.java", "return loses ?", "return false ?")),

    /** Settings are validated only after they are stored. */
    SETTINGS_STORED_BEFORE_VALIDATION(
            "a refused request changed",
            patch(
                    "cluster",
                    "settings/ReplicatedConfig.java",
                    "ConfigChecks.checkRequest(before, after);\n        Change.Writes",
                    "Change.Writes"),
            patch(
                    "cluster",
                    "settings/ReplicatedConfig.java",
                    "return writes.returning(null);",
                    "return writes.then(s -> { ConfigChecks.checkRequest(before, after);"
                            + " return null; });"));

    private final String violation;
    private final List<Patch> patches;

    ServerBug(String violation, Patch... patches) {

        this.violation = violation;
        this.patches = List.of(patches);
    }

    /** Returns a part of the message of the invariant that must fail. */
    String violation() {
        return violation;
    }

    List<Patch> patches() {
        return patches;
    }
}
