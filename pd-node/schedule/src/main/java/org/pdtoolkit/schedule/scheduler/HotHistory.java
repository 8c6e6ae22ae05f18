package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.pdtoolkit.schedule.hot.Loads;

/**
 * Samples of the store loads over the last minutes. A store is a source or target only if it was
 * hot or cold in every sample. Otherwise a fluctuating load would move regions back and forth.
 */
final class HotHistory {
    /** The number of samples if no sample interval is set. */
    private static final int SAMPLES = 10;

    private record Sample(Loads own, Loads average) {}

    private final long durationMillis;
    private final long intervalMillis;
    private final int size;

    /** The samples for each kind of load, oldest first. Each sample is keyed by store id. */
    private final Map<HotKind, Deque<Map<Long, Sample>>> samples = new EnumMap<>(HotKind.class);

    private long sampledAt = Long.MIN_VALUE;

    HotHistory(long durationMillis, long intervalMillis) {
        this.durationMillis = durationMillis;
        this.intervalMillis = intervalMillis;
        long wanted = intervalMillis <= 0 ? SAMPLES : durationMillis / intervalMillis;
        size = durationMillis <= 0 ? 0 : (int) Math.min(wanted, 1_000);
    }

    /**
     * Returns this history if the duration and interval are unchanged, or else an empty history.
     */
    HotHistory with(long duration, long interval) {
        return duration == durationMillis && interval == intervalMillis
                ? this
                : new HotHistory(duration, interval);
    }

    /** Samples the loads of all kinds and stores if the sample interval has elapsed. */
    void sample(long now, Function<HotKind, List<HotStore>> stores) {
        boolean due = sampledAt == Long.MIN_VALUE || now - sampledAt >= intervalMillis;
        if (size == 0 || !due) {
            return;
        }
        sampledAt = now;
        for (HotKind kind : HotKind.values()) {
            Map<Long, Sample> sample = new HashMap<>();
            for (HotStore store : stores.apply(kind)) {
                sample.put(store.id(), new Sample(store.current(), store.average()));
            }
            Deque<Map<Long, Sample>> all =
                    samples.computeIfAbsent(kind, k -> new ArrayDeque<>(size + 1));
            all.add(sample);
            if (all.size() > size) {
                all.removeFirst();
            }
        }
    }

    /**
     * Returns whether enough samples have been collected and the condition holds for the store in
     * every sample.
     *
     * @param condition a test of the store's load against the average load
     * @param unknown the result for a sample that does not include the store
     */
    boolean always(
            HotKind kind, long storeId, boolean unknown, BiPredicate<Loads, Loads> condition) {
        if (size == 0) {
            return true;
        }
        Deque<Map<Long, Sample>> all = samples.getOrDefault(kind, new ArrayDeque<>());
        if (all.size() < size) {
            return false;
        }
        for (Map<Long, Sample> sample : all) {
            Sample store = sample.get(storeId);
            boolean holds = store == null ? unknown : condition.test(store.own(), store.average());
            if (!holds) {
                return false;
            }
        }
        return true;
    }
}
