package org.pdtoolkit.schedule.sim;

import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.mutation.PatchedClasses.Patch;

/**
 * Bugs that are injected into the scheduling sources, each with the violation that the simulation
 * must report.
 */
enum PlantedBug {
    /**
     * A real bug that the simulation found: a region was not moved after space became available.
     */
    ROOM_GOES_UNNOTICED(
            "never converges", patch("checker/RuleFitCache.java", "(open && !old.open)", "false")),
    OLD_REPORTS_COUNT(
            "went back",
            patch("region/RegionIndex.java", "oldTerm || epoch.behind(known.epoch())", "false"),
            patch("region/RegionIndex.java", "other.epoch().version(), epoch.version()", "0, 0")),
    TARGETS_ARE_CHECKED_ONCE(
            "goes to store",
            patch("operator/TargetCheck.java", "return chosenByPd(operator);", "return false;")),
    /** This bug and the next also patch LayoutRepair, which would otherwise do the repair. */
    SURPLUS_PEERS_STAY(
            "never converges",
            patch("checker/OrphanRepair.java", "if (well) {", "if (false) {"),
            patch("checker/LayoutRepair.java", "peer -> remove(peer, now)", "peer -> null")),
    STORES_ARE_NEVER_EMPTIED(
            "never converges",
            patch("checker/RuleRepair.java", "if (store.up()) {", "if (true) {"),
            patch(
                    "checker/LayoutRepair.java",
                    "return MissingPeer.isDue(",
                    "return region.down(peer.id()) != null && MissingPeer.isDue(")),
    ZONES_DO_NOT_COUNT(
            "never converges",
            patch(
                    "checker/RuleRepair.java",
                    "if (served.rule().locationLabels().isEmpty()) {",
                    "if (true) {")),
    SAME_PLACE_SCORES(
            "never converges",
            patch("rule/Isolation.java", "difference < 0 ? 0 : 1", "difference < 0 ? 1 : 0")),
    NOTHING_IS_TOLERATED(
            "never converges",
            patch(
                    "scheduler/BalanceScorer.java",
                    "-weightedInfluence(one.id()) - tolerated",
                    "weightedInfluence(one.id()) + 3 * tolerated")),
    BUCKETS_STAY_EMPTY(
            "never converges",
            patch("store/StoreLimits.java", ".has(cost, now.getAsLong())", ".has(1_000_000, 0)")),
    PATROL_STANDS_STILL("never converges", patch("checker/Patrol.java", "reached = null;", "")),
    JOINT_STATES_STAY(
            "never converges",
            patch(
                    "operator/LeaveJoint.java",
                    "joint ? new Command.ChangePeers(List.of()) : null",
                    "null")),
    PEERS_ARE_NEVER_REMOVED(
            "never converges",
            patch(
                    "operator/RemovePeer.java",
                    "there == null\n",
                    "there != null || there == null\n")),
    LEARNERS_ARE_NEVER_ADDED(
            "never converges",
            patch(
                    "operator/AddLearner.java",
                    "return region.peerOn(peer.storeId()) == null\n",
                    "return region == null\n")),
    NEVER_PREPARED(
            "never converges",
            patch(
                    "checker/PrepareChecker.java",
                    "ready = cluster.now() - startedAt > TIMEOUT_MILLIS || hasEnoughHeartbeats();",
                    "")),
    OVERLAPPED_REGIONS_STAY(
            "", patch("region/RegionIndex.java", "overlapped.forEach(this::forget);", "")),
    /**
     * Lets new peers vote before they have data. Such a voter raises the quorum size but cannot
     * acknowledge writes.
     */
    NEW_PEERS_VOTE_AT_ONCE(
            "lost its quorum",
            patch("operator/Hazards.java", "return loses ?", "return false ?"),
            patch("operator/AddLearner.java", "&& !region.isPending(peer.id())", ""));

    private final String symptom;
    private final List<Patch> patches;

    PlantedBug(String symptom, Patch... patches) {
        this.symptom = symptom;
        this.patches = List.of(patches);
    }

    static Patch patch(String file, String text, String replacement) {
        return new Patch(Path.of("src/main/java/org/pdtoolkit/schedule", file), text, replacement);
    }

    String symptom() {
        return symptom;
    }

    List<Patch> patches() {
        return patches;
    }
}
