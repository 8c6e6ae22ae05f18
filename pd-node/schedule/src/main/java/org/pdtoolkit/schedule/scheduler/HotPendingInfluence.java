package org.pdtoolkit.schedule.scheduler;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.Operator.Status;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/**
 * Tracks the hot region scheduler's operators until heartbeats reflect their effect. Until then,
 * their regions are not scheduled again and their load is attributed to the target store.
 */
final class HotPendingInfluence {
    /**
     * The change in a store's load from hot region operators that heartbeats do not reflect yet.
     *
     * @param peers the change in the number of hot peers
     */
    record Pending(Loads loads, double peers) {
        static final Pending NONE = new Pending(Loads.NONE, 0);

        private Pending plus(Pending other, double times) {
            return new Pending(loads.plus(other.loads.times(times)), peers + other.peers * times);
        }
    }

    /**
     * A tracked operator and the load that it moves.
     *
     * @param to the target store, or 0 for a split, which only reduces the load of the stores in
     *     {@code from}
     * @param loads the load that moves, for each kind that the operator affects
     * @param settlingMillis how long heartbeats take to reflect the change
     */
    private record Plan(
            Operator operator,
            List<Long> from,
            long to,
            Map<HotKind, Loads> loads,
            long settlingMillis) {

        /**
         * Returns the operator's end time, or {@code Long.MAX_VALUE} if it is running or may still
         * start.
         */
        private long endedAt(long now) {
            if (operator.status().ended()) {
                return operator.endedAt();
            }
            // An operator that was never submitted stays in CREATED, so treat it as ended once it
            // expires.
            long expiry = operator.createdAt() + Operator.EXPIRE_MILLIS;
            return operator.status() == Status.CREATED && now >= expiry ? expiry : Long.MAX_VALUE;
        }

        boolean counts(long now) {
            return endedAt(now) == Long.MAX_VALUE || operator.status() == Status.SUCCESS;
        }
    }

    private final Cluster cluster;

    /** The tracked operators, keyed by region id. */
    private final Map<Long, Plan> plans = new LinkedHashMap<>();

    HotPendingInfluence(Cluster cluster) {
        this.cluster = cluster;
    }

    boolean contains(long regionId) {
        return plans.containsKey(regionId);
    }

    /** Returns whether a tracked operator moves another peer of this peer's region. */
    boolean movesSibling(HotPeer peer) {
        Plan plan = plans.get(peer.regionId());
        return plan != null && !plan.from().contains(peer.storeId()) && plan.to() != peer.storeId();
    }

    /**
     * Starts tracking an operator.
     *
     * @param peer the peer whose load moves
     * @param to the target store, or 0 if the region is split
     */
    void add(Operator operator, HotPeer peer, List<Long> from, long to, long settlingMillis) {
        Region region = cluster.regions().get(operator.regionId());
        Loads reads = loads(Traffic.READ, peer.regionId(), peer.storeId());
        Loads writes = loads(Traffic.WRITE, peer.regionId(), peer.storeId());
        Map<HotKind, Loads> loads = new EnumMap<>(HotKind.class);
        loads.put(HotKind.READ_LEADER, reads);
        loads.put(HotKind.READ_PEER, reads);
        // A leader transfer moves no written bytes, and a follower takes no write queries along.
        if (region.peerOn(to) == null) {
            loads.put(HotKind.WRITE_PEER, writes);
        }
        if (from.contains(region.leader().storeId())) {
            loads.put(HotKind.WRITE_LEADER, writes);
        }
        plans.put(operator.regionId(), new Plan(operator, from, to, loads, settlingMillis));
    }

    private Loads loads(Traffic traffic, long regionId, long storeId) {
        HotPeer peer = cluster.hot().peer(traffic, regionId, storeId);
        return peer == null ? Loads.NONE : peer.loads();
    }

    /** Stops tracking the operators that heartbeats reflect, and applies them to the history. */
    void removeExpired(StoreLoadSamples history) {
        for (Iterator<Plan> all = plans.values().iterator(); all.hasNext(); ) {
            Plan plan = all.next();
            if (isReflected(plan)) {
                all.remove();
                if (plan.operator().status() == Status.SUCCESS && plan.to() != 0) {
                    plan.loads()
                            .forEach((kind, load) ->
                                    history.move(kind, plan.from().get(0), plan.to(), load));
                }
            }
        }
    }

    /**
     * Returns whether the settling time is over, and the stores have sent a heartbeat since or are
     * late with it. Their previous heartbeat covers only a part of that time.
     */
    private boolean isReflected(Plan plan) {
        long ended = plan.endedAt(cluster.now());
        if (ended == Long.MAX_VALUE || cluster.now() < ended + plan.settlingMillis()) {
            return false;
        }
        long settled = ended + plan.settlingMillis();
        return cluster.now() >= settled + 1_000L * Traffic.READ.intervalSeconds()
                || (hasReported(plan.from().get(0), settled) && hasReported(plan.to(), settled));
    }

    private boolean hasReported(long storeId, long since) {
        Store store = cluster.stores().get(storeId);
        return store == null || store.lastHeartbeat() >= since;
    }

    /**
     * Returns the pending load changes, keyed by store id.
     *
     * @param weight the multiplier for pending load
     */
    Map<Long, Pending> changes(HotKind kind, double weight) {
        Map<Long, Pending> changes = new HashMap<>();
        for (Plan plan : plans.values()) {
            if (plan.counts(cluster.now()) && plan.loads().containsKey(kind)) {
                Pending load = new Pending(plan.loads().get(kind), 1);
                plan.from().forEach(id -> add(changes, id, load, -weight));
                if (plan.to() != 0) {
                    add(changes, plan.to(), load, weight);
                }
            }
        }
        return changes;
    }

    private static void add(Map<Long, Pending> changes, long storeId, Pending load, double times) {
        changes.merge(storeId, Pending.NONE.plus(load, times), (sum, more) -> sum.plus(more, 1));
    }
}
