package org.pdtoolkit.schedule.cluster;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.LayoutJudge.Standing;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;

/** Checks whether a region has the required replicas. */
public final class Replicas {
    private Replicas() {}

    /**
     * Returns whether no peer is missing, extra or in the wrong role. Down and pending peers count
     * as present.
     */
    public static boolean fullyReplicated(Cluster cluster, Region region) {
        return fit(cluster, region).satisfied();
    }

    /**
     * Returns whether the peer has been down for {@code max-store-down-time}, so that it must be
     * replaced. The region's leader must report it as down, and its store must have been silent for
     * that long.
     *
     * <p>A new PD leader has not observed the silence itself. It accepts the store's last persisted
     * heartbeat only if the region's leader has not heard from the peer for that long either.
     */
    public static boolean lost(Cluster cluster, Region region, Peer peer) {
        Region.DownPeer down = region.down(peer.id());
        Store store = down == null ? null : cluster.stores().get(peer.storeId());
        if (store == null) {
            return false;
        }
        long millis = cluster.settings().millis(Setting.MAX_STORE_DOWN_TIME);
        return store.silentMillis(cluster.now()) >= millis
                || (store.heartbeatAgeMillis(cluster.now()) >= millis
                        && downTooLong(cluster, down));
    }

    /**
     * Returns whether the region's leader has not heard the peer for {@code max-store-down-time}.
     */
    public static boolean downTooLong(Cluster cluster, Region.DownPeer down) {
        return down.seconds() > cluster.settings().millis(Setting.MAX_STORE_DOWN_TIME) / 1_000;
    }

    /** Returns whether the region reports the peer as down, or its store is known not to run. */
    public static boolean failed(Cluster cluster, Region region, Peer peer) {
        return region.down(peer.id()) != null || cluster.assess(peer.storeId()).stopped();
    }

    /**
     * Returns whether the peer stays although PD has lost its store's record. It does until the
     * store has been silent for {@code max-store-down-time}, to this PD leader or to the region's
     * leader.
     */
    public static boolean awaitsRegistration(Cluster cluster, Region region, Peer peer) {
        if (cluster.stores().get(peer.storeId()) != null) {
            return false;
        }
        StoreAssessment store = cluster.assess(peer.storeId());
        Region.DownPeer down = region.down(peer.id());

        return store.millisUntilDown() > 0
                && !(store.stopped() && down != null && downTooLong(cluster, down));
    }

    /**
     * Returns whether a peer must stay although no rule needs it: the peer is healthy and older
     * than a recent restore or forced start, which may have lost its rule.
     */
    public static boolean keptAfterRecovery(Cluster cluster, Region region, Peer peer) {
        if (Long.compareUnsigned(peer.id(), cluster.keepSurplusBelow()) >= 0) {
            return false;
        }
        Store store = cluster.stores().get(peer.storeId());
        return store != null && store.up() && region.down(peer.id()) == null;
    }

    /**
     * Returns whether a rule needs another peer. The labels of an unregistered store are unknown,
     * so a peer that {@link #awaitsRegistration} fills one gap in any rule for its role.
     */
    public static boolean lacksPeer(
            Cluster cluster, Region region, RegionFit fit, RegionFit.RuleFit served) {
        if (served.peers().size() >= served.rule().count()) {
            return false;
        }
        boolean learner = served.rule().role() == Rule.Role.LEARNER;
        int gaps =
                fit.rules().stream()
                        .filter(other -> (other.rule().role() == Rule.Role.LEARNER) == learner)
                        .mapToInt(other -> other.rule().count() - other.peers().size())
                        .sum();
        return gaps
                > region.peers().stream()
                        .filter(peer ->
                                peer.isLearner() == learner
                                        && awaitsRegistration(cluster, region, peer))
                        .count();
    }

    /** Returns the region's {@linkplain Cluster#effectiveRules effective rules}. */
    public static List<Rule> rules(Cluster cluster, Region region) {
        return cluster.effectiveRules().of(region);
    }

    /** Returns the judge of the region's layouts. It knows the health of the peers. */
    public static LayoutJudge judge(Cluster cluster, Region region) {
        return judge(cluster, region, rules(cluster, region));
    }

    /** Like {@link #judge(Cluster, Region)}, for a caller that has the region's rules. */
    public static LayoutJudge judge(Cluster cluster, Region region, List<Rule> rules) {
        return new LayoutJudge(cluster.stores(), rules, peer -> standing(cluster, region, peer));
    }

    private static Standing standing(Cluster cluster, Region region, Peer planned) {
        Store store = cluster.stores().get(planned.storeId());
        if (store != null && store.inMaintenance() && onlyMaintenanceIsDown(cluster, region)) {
            // Its peer is expected back, and is not replaced unless another one fails.
            return Standing.FAILING;
        }
        Peer peer = region.healthy() ? null : region.peerOn(planned.storeId());
        if (store == null
                || store.silent(cluster.now())
                || store.stats().substitute()
                || (peer != null && region.down(peer.id()) != null)) {
            return Standing.GONE;
        }
        // A learner is promoted only when it has caught up.
        boolean lags =
                peer != null
                        && region.isPending(peer.id())
                        && !(peer.isLearner() && !planned.isLearner());
        return lags || !store.up() || store.inMaintenance() ? Standing.FAILING : Standing.SOUND;
    }

    private static boolean onlyMaintenanceIsDown(Cluster cluster, Region region) {
        return region.downPeers().stream()
                .map(down -> cluster.stores().get(down.peer().storeId()))
                .allMatch(store -> store != null && store.inMaintenance());
    }

    /** Returns the stores of the healthy voters that take leaders now, whatever the rules say. */
    public static List<Long> leaderCandidates(Cluster cluster, Region region) {
        List<Long> stores = new ArrayList<>();
        for (Peer peer : region.peers()) {
            Store store = cluster.stores().get(peer.storeId());
            if (peer.canLead()
                    && standing(cluster, region, peer) == Standing.SOUND
                    && StoreFilter.check(
                                    cluster, store, StoreFilter.Role.LEADER_TARGET, Priority.HIGH)
                            == null) {
                stores.add(store.id());
            }
        }
        return stores;
    }

    /** Matches the region's peers to its {@link #rules}. */
    public static RegionFit fit(Cluster cluster, Region region) {
        List<Rule> rules = rules(cluster, region);
        if (!cluster.settings().enabled(Setting.ENABLE_WITNESS)) {
            return RegionFit.of(cluster.stores(), rules, region);
        }
        return RegionFit.withWitnesses(
                cluster.stores(),
                rules,
                region,
                storeId -> cluster.regions().onStore(storeId).count(StoreRegions.Part.WITNESS));
    }
}
