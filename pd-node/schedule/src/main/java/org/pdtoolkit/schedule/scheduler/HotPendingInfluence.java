package org.pdtoolkit.schedule.scheduler;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.HotPeers;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.Operator.Status;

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
    record Pending(Loads reads, Loads writes, double peers) {
        static final Pending NONE = new Pending(Loads.NONE, Loads.NONE, 0);

        private Pending plus(Pending other, double times) {
            return new Pending(
                    reads.plus(other.reads.times(times)),
                    writes.plus(other.writes.times(times)),
                    peers + other.peers * times);
        }

        Loads of(Traffic traffic) {
            return traffic == Traffic.READ ? reads : writes;
        }
    }

    /**
     * A tracked operator and the load that it moves.
     *
     * @param to the target store, or 0 for a split, which only reduces the load of the stores in
     *     {@code from}
     * @param settlingMillis how long heartbeats take to reflect the change
     */
    private record Plan(
            Operator operator, List<Long> from, long to, Pending load, long settlingMillis) {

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

        boolean over(long now) {
            long ended = endedAt(now);
            return ended != Long.MAX_VALUE && now - ended >= settlingMillis;
        }

        boolean counts(long now) {
            return endedAt(now) == Long.MAX_VALUE || operator.status() == Status.SUCCESS;
        }
    }

    private final HotPeers hot;

    /** The tracked operators, keyed by region id. */
    private final Map<Long, Plan> plans = new LinkedHashMap<>();

    HotPendingInfluence(HotPeers hot) {
        this.hot = hot;
    }

    boolean contains(long regionId) {
        return plans.containsKey(regionId);
    }

    /**
     * Starts tracking an operator.
     *
     * @param peer the peer whose load moves
     * @param to the target store, or 0 if the region is split
     */
    void add(Operator operator, HotPeer peer, List<Long> from, long to, long settlingMillis) {
        Pending load =
                new Pending(
                        loads(Traffic.READ, peer.regionId(), peer.storeId()),
                        loads(Traffic.WRITE, peer.regionId(), peer.storeId()),
                        1);
        plans.put(operator.regionId(), new Plan(operator, from, to, load, settlingMillis));
    }

    private Loads loads(Traffic traffic, long regionId, long storeId) {
        HotPeer peer = hot.peer(traffic, regionId, storeId);
        return peer == null ? Loads.NONE : peer.loads();
    }

    void removeExpired(long now) {
        plans.values().removeIf(plan -> plan.over(now));
    }

    /**
     * Returns the pending load changes, keyed by store id.
     *
     * @param weight the multiplier for pending load
     */
    Map<Long, Pending> changes(double weight, long now) {
        Map<Long, Pending> changes = new HashMap<>();
        for (Plan plan : plans.values()) {
            if (plan.counts(now)) {
                plan.from().forEach(id -> add(changes, id, plan.load(), -weight));
                if (plan.to() != 0) {
                    add(changes, plan.to(), plan.load(), weight);
                }
            }
        }
        return changes;
    }

    private static void add(Map<Long, Pending> changes, long storeId, Pending load, double times) {
        changes.merge(storeId, Pending.NONE.plus(load, times), (sum, more) -> sum.plus(more, 1));
    }
}
