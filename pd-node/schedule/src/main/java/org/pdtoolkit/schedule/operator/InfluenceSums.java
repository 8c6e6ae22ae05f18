package org.pdtoolkit.schedule.operator;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * Tracks, for each store, the pending influence of running operators and the influence of finished
 * operators that store heartbeats do not reflect yet. Running totals are kept because the balance
 * schedulers read them on every attempt.
 */
final class InfluenceSums {
    /**
     * The maximum time that a finished operator's influence is kept while waiting for the store's
     * next heartbeat. A store without a heartbeat for this long is excluded from balancing anyway.
     */
    private static final long SHOWN_AFTER_MILLIS = 60_000;

    /**
     * The effect that an operator's unfinished steps will have on the stores, cached together with
     * the step index and region state from which it was computed.
     */
    private record Part(int step, Epoch epoch, Peer leader, long mib, Influence ahead) {
        boolean counted(Operator operator, Region region) {
            return step == operator.currentStep()
                    && epoch.equals(region.epoch())
                    && Objects.equals(leader, region.leader())
                    && mib == region.sizeMib();
        }
    }

    private record Done(long at, StoreInfluence change) {}

    private static final class Recent {
        private final Deque<Done> done = new ArrayDeque<>();
        private StoreInfluence sum = StoreInfluence.NONE;
    }

    private final Map<Operator, Part> parts = new HashMap<>();
    private final Influence running = new Influence();
    private final Map<Long, Recent> recent = new HashMap<>();

    /** Replaces the operator's contribution with the influence of its remaining steps. */
    void update(Operator operator, Region region) {
        Part before = parts.get(operator);
        if (before == null || !before.counted(operator, region)) {
            remove(operator);
            Influence ahead = operator.unfinishedInfluence(region);
            long mib = region.sizeMib();
            parts.put(
                    operator,
                    new Part(operator.currentStep(), region.epoch(), region.leader(), mib, ahead));
            running.add(ahead);
        }
    }

    void remove(Operator operator) {
        Part before = parts.remove(operator);
        if (before != null) {
            running.subtract(before.ahead);
        }
    }

    StoreInfluence running(long storeId) {
        return running.on(storeId);
    }

    /** Records a finished operator, whose effect the stores have not reported yet. */
    void done(Operator operator, Region region, long now) {
        operator.influence(region)
                .stores()
                .forEach((storeId, change) -> {
                    Recent store = recent.computeIfAbsent(storeId, id -> new Recent());
                    store.done.add(new Done(now, change));
                    store.sum = store.sum.plus(change);
                });
    }

    StoreInfluence recent(long storeId, StoreTable stores, long now) {
        Recent found = recent.get(storeId);
        if (found == null) {
            return StoreInfluence.NONE;
        }
        Store store = stores.get(storeId);
        long shown = now - SHOWN_AFTER_MILLIS;
        if (store != null && store.lastHeartbeat() != Store.NEVER) {
            shown = Math.max(shown, store.lastHeartbeat());
        }
        while (!found.done.isEmpty() && found.done.peek().at() < shown) {
            found.sum = found.sum.plus(found.done.remove().change(), -1);
        }
        if (found.done.isEmpty()) {
            recent.remove(storeId);
        }
        return found.sum;
    }
}
