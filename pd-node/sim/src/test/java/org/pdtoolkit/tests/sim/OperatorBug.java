package org.pdtoolkit.tests.sim;

import static org.pdtoolkit.tests.sim.PatchedBug.patch;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pdtoolkit.mutation.PatchedClasses.Patch;

/** Bugs in recovery, injected by patching the source, that {@link OperatorSimulation} must find. */
enum OperatorBug {
    /** Peers compare only the ids that follow from their flags. */
    HISTORIES_NOT_COMPARED(
            "members of different histories exchange messages",
            patch("member", "group/HistoryStamp.java", "if (joining ||", "if (true ||")),

    /** Members that have exited because of their removal start again, and form a quorum. */
    REMOVAL_NOT_STORED(
            "a member of a replaced history serves",
            patch("member", "RemovalShutdown.java", "if (reason.isPresent())", "if (false)")),

    /** A recovered cluster serves the GC safe point of its old data. */
    NO_GC_HOLD(
            "a store sees a lower safe point",
            patch("cluster", "gc/GcHold.java", "if (recovered == null)", "if (true)")),

    /** A recovered cluster tells clients that a store whose record it has lost does not exist. */
    LOST_STORE_NOT_FOUND(
            "a client drops a store that was never removed",
            patch(
                    "cluster",
                    "store/StoreDirectory.java",
                    "RecoveredRecords.mayHaveLost(records, id)",
                    "false")),

    /** A restore adds a constant to the backup's id limit, so a second one starts there too. */
    SECOND_RESTORE_REPEATS_IDS(
            "an id repeats",
            patch(
                    "placement",
                    "RecoveryPlan.java",
                    "advance(stored.id(), margins.ids(), limit, millis),",
                    "stored.id() + 1_000_000_000,")),

    /** The same for timestamps. */
    SECOND_RESTORE_REPEATS_TIMESTAMPS(
            "a timestamp repeats",
            patch(
                    "placement",
                    "RecoveryPlan.java",
                    "Math.max(limit, Math.min(millis, MILLIS_MAX));",
                    "Math.max(now, limit + LEAD_MILLIS);")),

    /** Unsafe recovery takes the stores in the backup for all stores. */
    UNREGISTERED_STORES_IGNORED(
            "an empty region covers live data",
            patch("schedule", "recovery/UnregisteredStores.java", "recordsLost = lost;", ""),
            patch(
                    "schedule",
                    "recovery/UnregisteredStores.java",
                    "return entries;",
                    "return List.of();")),

    /** A joining member counts for the quorum before it has started. */
    JOIN_AS_VOTER(
            "a failed join costs the quorum",
            patch("member", "MemberService.java", "List.of(), true);", "List.of(), false);"),
            patch(
                    "member",
                    "MemberService.java",
                    "kv.change(ChangeType.ADD_LEARNER_NODE,",
                    "kv.change(ChangeType.ADD_NODE,")),

    /** {@code recover} sees only the cluster of the first member that responds. */
    RECOVER_TRUSTS_FIRST_MEMBER(
            "recover overlooks the serving cluster",
            patch(
                    "pdctl",
                    "command/recover/Cluster.java",
                    "HistoryGroup.of(reports).stream()",
                    "HistoryGroup.of(reports).stream()"
                            + ".filter(group -> group.reports().contains(reports.get(0)))")),

    /** {@code recover} overlooks damage beside an empty cluster, and restarts the only copy. */
    RECOVER_FORCES_ONLY_COPY(
            "recover ends the only copy unsaved",
            patch(
                    "pdctl",
                    "command/recover/Verdict.java",
                    "RescueSteps.save(clusters, plan);",
                    "if (clusters.size() == 1) RescueSteps.save(clusters, plan);"),
            patch(
                    "pdctl",
                    "command/recover/QuorumSteps.java",
                    "} else if (rescue.isPresent()) {",
                    "} else if (rescue.isPresent() && !empty.isEmpty()) {"
                            + " force(cluster.damaged().get(0));"
                            + " } else if (rescue.isPresent()) {")),

    /** {@code recover} prefers any member with files to the newer memory of a damaged one. */
    RECOVER_FORCES_OLDER_DATA(
            "recover continues without the only copy",
            patch(
                    "pdctl",
                    "command/recover/RescueSteps.java",
                    "return log.commitIndex() >= copy.index()",
                    "return true")),

    /** {@code storage repair} replaces the last copy by the data of an empty cluster. */
    REPAIR_TRUSTS_EMPTY_CLUSTER(
            "repair gives up a good copy",
            patch("tools", "storage/RepairEvidence.java", "if (!data.hasData())", "if (true)")),

    /** A member is forced although the others have a leader, and stops them. */
    FORCE_BESIDE_QUORUM(
            "a member is forced beside a quorum",
            patch("member", "ForceCheck.java", "!reply.stamp().lineage().hasBegun()", "true")),

    /** Empty members keep serving while the real cluster calls them. */
    EMPTY_CLUSTER_SERVES(
            "two clusters serve",
            patch("member", "RivalCluster.java", "!history.hasStores()", "false")),

    /** A member that was restored beside the serving cluster keeps serving too. */
    RESTORED_CLUSTER_SERVES(
            "two clusters serve",
            patch("member", "group/HistoryStamp.java", "outlivedId != 0 &&", "false &&")),

    /** Raft takes entries with the same index and term for equal, and trusts every leader. */
    LOGS_NOT_COMPARED(
            "linearizable reads differ",
            patch("member", "loop/ConsensusLoop.java", "&& divergence.admits(message, proof)", "")),

    /** Members that have lost committed entries elect a leader beside one that has them. */
    INTACT_MEMBER_OUTVOTED(
            "a write is lost although a member with it was in reach",
            patch("member", "loop/DivergenceCheck.java", "!isGrant(message) || mayWin()", "true"));

    private final String violation;
    private final List<Patch> patches;

    OperatorBug(String violation, Patch... patches) {

        this.violation = violation;
        this.patches = List.of(patches);
    }

    /** Returns a part of the message of the invariant that must fail. */
    String violation() {
        return violation;
    }

    /**
     * Returns a run with only the kind of incident that this bug needs, which shortens the search.
     */
    Scenario scenario(long seed) {
        Function<Consumer<OperatorSimulation>, Scenario> with =
                incident -> new OperatorSimulation(seed, incident);
        return switch (this) {
            case HISTORIES_NOT_COMPARED, RECOVER_TRUSTS_FIRST_MEMBER, REPAIR_TRUSTS_EMPTY_CLUSTER ->
                    with.apply(OperatorSimulation::wipe);
            case SECOND_RESTORE_REPEATS_IDS, SECOND_RESTORE_REPEATS_TIMESTAMPS ->
                    with.apply(OperatorSimulation::restoreFirstBackup);
            case UNREGISTERED_STORES_IGNORED, LOST_STORE_NOT_FOUND ->
                    with.apply(OperatorSimulation::loseStoreAndRestore);
            case JOIN_AS_VOTER -> with.apply(OperatorSimulation::join);
            case RECOVER_FORCES_ONLY_COPY, RECOVER_FORCES_OLDER_DATA ->
                    with.apply(OperatorSimulation::deleteFiles);
            case REMOVAL_NOT_STORED, NO_GC_HOLD ->
                    with.apply(OperatorSimulation::incidentWithoutDamage);
            case FORCE_BESIDE_QUORUM -> with.apply(run -> new Slips(run).forceBesideQuorum());
            case EMPTY_CLUSTER_SERVES -> with.apply(run -> new Slips(run).startEmptyMembers());
            case RESTORED_CLUSTER_SERVES -> with.apply(run -> new Slips(run).restoreBesideQuorum());
            case LOGS_NOT_COMPARED, INTACT_MEMBER_OUTVOTED -> new OlderCopySimulation(seed);
        };
    }

    List<Patch> patches() {
        return patches;
    }
}
