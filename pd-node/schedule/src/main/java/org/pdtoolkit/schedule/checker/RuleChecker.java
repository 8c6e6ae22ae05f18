package org.pdtoolkit.schedule.checker;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.operator.Hazards;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;

/**
 * Makes regions satisfy their placement rules. {@link OrphanRepair} first handles peers that match
 * no rule, then {@link RuleRepair} handles each rule. A rule that cannot be repaired does not block
 * the next rule. {@link LayoutRepair} handles what remains.
 *
 * <p>This is the only search for repairs. It stands for PD's rule checker, and with {@link
 * ReplicaAction} for its replica and learner checkers.
 */
final class RuleChecker {
    static final String NAME = "rule-checker";

    /**
     * The per-store counts of leader transfers ({@link #leaderMoves}) are reset after this time
     * without a transfer.
     */
    private static final long LEADER_MOVES_MILLIS = 300_000;

    private final Cluster cluster;
    private final PendingRegions waiting;
    private final LongUnaryOperator pendingMib;

    /**
     * The number of leaders recently transferred to each store because the leader's peer was being
     * replaced. Keyed by store id.
     */
    private final Map<Long, Integer> leaderMoves = new HashMap<>();

    private long lastLeaderMove;

    /** Whether a repair of the region that is being checked waits for a store or a limit. */
    private boolean waits;

    /** Whether the result of the last check depends on a state that may pass unnoticed. */
    private boolean tentative;

    /** The time at which a witness of each region last became a full peer. */
    private final Map<Long, Long> fullPeers = new HashMap<>();

    /**
     * @param pendingMib returns the region size in MiB that running operators will add to a store
     */
    RuleChecker(Cluster cluster, PendingRegions waiting, LongUnaryOperator pendingMib) {
        this.cluster = cluster;
        this.waiting = waiting;
        this.pendingMib = pendingMib;
    }

    /** Returns the next operator for the region, or null if none is possible or needed. */
    Operator check(Region region, RegionFit fit, DiagnosisListener trail) {
        tentative = true;
        if (!region.hasValidLeader()) {
            trail.onSkipped(NAME, Reason.REGION_NO_LEADER, region.id(), 0);
            return null;
        }
        if (fit.rules().isEmpty()) {
            trail.onSkipped(NAME, Reason.REGION_NOT_MATCH_RULE, region.id(), 0);
            return null;
        }
        if (!leaderMoves.isEmpty() && cluster.now() - lastLeaderMove > LEADER_MOVES_MILLIS) {
            leaderMoves.clear();
        }
        Operator operator = repair(region, fit, trail);
        if (operator != null) {
            waiting.stopWaiting(region.id());
        }
        return operator;
    }

    private Operator repair(Region region, RegionFit fit, DiagnosisListener trail) {
        OrphanRepair orphans = new OrphanRepair(cluster, region, fit, this, trail);
        RuleRepair repair = new RuleRepair(cluster, region, fit, orphans, this, trail);
        boolean atRisk = false;
        waits = false;
        tentative = false;
        for (int i = -1; i < fit.rules().size(); i++) {
            try {
                Operator operator =
                        i < 0
                                ? ReplicaAction.apply(cluster, region, orphans.repair())
                                : repair.repair(fit.rules().get(i));
                if (operator != null
                        && Hazards.ofOperator(cluster, region, operator.withinRules()) == null) {
                    return operator;
                }
                atRisk |= operator != null;
            } catch (OperatorRefused e) {
                onRefused(region, e, trail);
            }
        }
        Operator operator = null;
        if (atRisk) {
            // The repair is unsafe for the region, so skip it and try to remove an orphan on a down
            // store instead. PD would run the repair anyway and leave the region unable to write.
            trail.onSkipped(NAME, Reason.REGION_AT_RISK, region.id(), 0);
            tentative = true;
            operator = ReplicaAction.apply(cluster, region, orphans.removeDownOrphan());
        }
        // A single rule has no other matching to try.
        boolean settled =
                fit.valid()
                        && ((fit.rules().size() == 1 && !tentative)
                                || region.peers().stream()
                                        .noneMatch(
                                                peer -> MissingPeer.isDue(cluster, region, peer)));
        return operator != null || waits || settled
                ? operator
                : new LayoutRepair(cluster, region, this, trail).repair();
    }

    /** Records that a repair of the region could not be built. */
    void onRefused(Region region, OperatorRefused cause, DiagnosisListener trail) {
        tentative |= cause != RuleRepair.NO_STORE;
        if (cause != RuleRepair.NO_STORE || cluster.rulesEnabled()) {
            trail.onSkipped(NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), 0);
        }
    }

    /** Records that a repair was put off for a reason that {@link RuleFitCache} does not watch. */
    void postpone() {
        tentative = true;
    }

    /** Returns whether the last check has the same result until the cache's inputs change. */
    boolean conclusive() {
        return !tentative && !waits;
    }

    /** Records that no target store was found for the region. */
    void noStore(Region region, StorePicker.Pick pick) {
        if (pick.temporarilyUnavailable()) {
            waits = true;
            waiting.recheckSoon(region.id());
        } else if (cluster.rulesEnabled()) {
            waiting.waitForStore(region.id());
        }
    }

    /** Returns whether the peer's store limit allows its removal; if not, queues the region. */
    boolean mayRemove(Region region, Peer peer, DiagnosisListener trail) {
        if (!Throttle.removal(cluster, region, peer).holds(cluster)) {
            return true;
        }
        trail.onSkipped(NAME, Reason.STORE_REMOVE_PEER_THROTTLED, region.id(), peer.storeId());
        noStore(region, StorePicker.Pick.LATER);
        return false;
    }

    StorePicker picker(Region region, Rule rule, boolean witness, DiagnosisListener trail) {
        return new StorePicker(cluster, region, rule, witness, pendingMib, NAME, trail);
    }

    int leaderMovesTo(long storeId) {
        return leaderMoves.getOrDefault(storeId, 0);
    }

    void leaderMovesTo(long storeId, int more) {
        leaderMoves.merge(storeId, more, Integer::sum);
        lastLeaderMove = cluster.now();
    }

    /**
     * Records that a witness of the region became a full peer. No peer of the region is switched
     * back to witness for {@code switch-witness-interval}.
     */
    void becameFull(long regionId) {
        long oldest = cluster.now() - cluster.settings().millis(Setting.SWITCH_WITNESS_INTERVAL);
        fullPeers.values().removeIf(at -> at < oldest);
        fullPeers.put(regionId, cluster.now());
    }

    boolean becameFullLately(long regionId) {
        Long at = fullPeers.get(regionId);
        long interval = cluster.settings().millis(Setting.SWITCH_WITNESS_INTERVAL);
        return at != null && cluster.now() - at < interval;
    }
}
