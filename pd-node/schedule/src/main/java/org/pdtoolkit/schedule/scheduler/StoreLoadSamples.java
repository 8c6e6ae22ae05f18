package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.Loads;

/**
 * Samples of the store loads over the last minutes. A store is a source or target only if it was
 * hot or cold in every sample. Otherwise a fluctuating load would move regions back and forth.
 *
 * <p>The samples describe the regions that a store has now: a finished move is applied to the
 * earlier samples too. A store that a move has overloaded therefore does not wait all over again.
 *
 * <p>A load without a trend or an outlier is steady, and its mean replaces its last report, whose
 * noise is as large as the imbalance that the scheduler tolerates. While moves are being made, the
 * mean also replaces the samples. This is a hysteresis: balancing starts only if every sample calls
 * for it, but one noisy sample does not stop it early.
 */
final class StoreLoadSamples {
    /** The number of samples if no sample interval is set. */
    private static final int SAMPLES = 10;

    /** The most that a sample of a steady load differs from the mean, as a fraction of it. */
    private static final double NOISE_MAX = 0.1;

    /** The same limit between the means of the older and the newer half of the samples. */
    private static final double TREND_MAX = 0.04;

    /** Fewer samples cannot distinguish noise from a change. */
    private static final int STEADY_SAMPLES_MIN = 6;

    private static final Loads NO_MEAN = Loads.NONE.each(none -> Double.NaN);
    private static final Sample UNSTEADY = new Sample(NO_MEAN, NO_MEAN, NO_MEAN);

    private record Sample(Loads own, Loads average, Loads targetAverage) {
        Sample plus(Loads load) {
            return new Sample(own.plus(load), average, targetAverage);
        }

        Loads level(boolean target) {
            return target ? targetAverage : average;
        }
    }

    private final long durationMillis;
    private final long intervalMillis;
    private final int size;

    /** The samples for each kind of load, oldest first. Each sample is keyed by store id. */
    private final Map<HotKind, Deque<Map<Long, Sample>>> samples = new EnumMap<>(HotKind.class);

    /** The means of the steady loads by store id, with NaN in the other dimensions. A cache. */
    private final Map<HotKind, Map<Long, Sample>> means = new EnumMap<>(HotKind.class);

    /** For each kind of load, the number of samples that predate its last finished move. */
    private final Map<HotKind, Integer> samplesBeforeMove = new EnumMap<>(HotKind.class);

    private long sampledAt = Long.MIN_VALUE;

    StoreLoadSamples(long durationMillis, long intervalMillis) {
        this.durationMillis = durationMillis;
        this.intervalMillis = intervalMillis;
        long wanted = intervalMillis <= 0 ? SAMPLES : durationMillis / intervalMillis;
        size = durationMillis <= 0 ? 0 : (int) Math.min(wanted, 1_000);
    }

    /**
     * Returns this history if the duration and interval are unchanged, or else an empty history.
     */
    StoreLoadSamples with(long duration, long interval) {
        return duration == durationMillis && interval == intervalMillis
                ? this
                : new StoreLoadSamples(duration, interval);
    }

    /** Samples the loads of all kinds and stores if the sample interval has elapsed. */
    void sample(long now, Function<HotKind, List<HotStore>> stores) {
        boolean due = sampledAt == Long.MIN_VALUE || now - sampledAt >= intervalMillis;
        if (size == 0 || !due) {
            return;
        }
        sampledAt = now;
        means.clear();
        samplesBeforeMove.replaceAll((kind, count) -> Math.max(0, count - 1));
        for (HotKind kind : HotKind.values()) {
            Deque<Map<Long, Sample>> all = samples(kind);
            Map<Long, Sample> sample = new HashMap<>();
            for (HotStore store : stores.apply(kind)) {
                // It is unknown how much of a pending move a report includes.
                Sample last = all.isEmpty() ? null : all.getLast().get(store.id());
                boolean repeat = last != null && !store.future().equals(store.current());
                sample.put(
                        store.id(),
                        repeat
                                ? last
                                : new Sample(
                                        store.current(), store.average(), store.targetAverage()));
            }
            all.add(sample);
            if (all.size() > size) {
                all.removeFirst();
            }
        }
    }

    private Deque<Map<Long, Sample>> samples(HotKind kind) {
        return samples.computeIfAbsent(kind, k -> new ArrayDeque<>());
    }

    /** Changes all samples as if the load had always been on the target store. */
    void move(HotKind kind, long from, long to, Loads load) {
        for (Map<Long, Sample> sample : samples(kind)) {
            sample.computeIfPresent(from, (id, old) -> old.plus(load.times(-1)));
            sample.computeIfPresent(to, (id, old) -> old.plus(load));
        }
        if (!load.equals(Loads.NONE)) {
            samplesBeforeMove.put(kind, size);
        }
        if (means.containsKey(kind)) {
            means.get(kind).keySet().removeAll(List.of(from, to));
        }
    }

    /**
     * Returns the store's mean load in the dimensions in which it is steady, and the reported load
     * in the others.
     *
     * @param pending whether the report may include moves that the samples do not
     */
    Loads smooth(HotKind kind, long storeId, Loads reported, boolean pending) {
        return reported.with(
                mean(kind, storeId).own(),
                (last, mean) ->
                        (pending && !Double.isNaN(mean)) || isNear(last, mean, NOISE_MAX)
                                ? mean
                                : last);
    }

    boolean isSteady(HotKind kind, long storeId, Dimension dimension) {
        return !Double.isNaN(mean(kind, storeId).own().of(dimension));
    }

    private Sample mean(HotKind kind, long storeId) {
        return means.computeIfAbsent(kind, k -> new HashMap<>())
                .computeIfAbsent(storeId, id -> computeMean(kind, id));
    }

    private Sample computeMean(HotKind kind, long storeId) {
        List<Sample> all =
                samples(kind).stream().map(s -> s.get(storeId)).filter(Objects::nonNull).toList();
        if (all.size() < Math.max(size, STEADY_SAMPLES_MIN)) {
            return UNSTEADY;
        }
        return new Sample(
                steadyMean(all.stream().map(Sample::own).toList()),
                steadyMean(all.stream().map(Sample::average).toList()),
                steadyMean(all.stream().map(Sample::targetAverage).toList()));
    }

    private static Loads steadyMean(List<Loads> loads) {
        Loads mean = meanOf(loads);
        for (Loads load : loads) {
            mean = mean.with(load, (all, one) -> isNear(one, all, NOISE_MAX) ? all : Double.NaN);
        }
        int half = loads.size() / 2;
        Loads trend =
                meanOf(loads.subList(half, loads.size())).minus(meanOf(loads.subList(0, half)));
        return mean.with(
                trend, (all, more) -> isNear(all + more, all, TREND_MAX) ? all : Double.NaN);
    }

    private static Loads meanOf(List<Loads> loads) {
        return loads.stream().reduce(Loads.NONE, Loads::plus).times(1.0 / loads.size());
    }

    /** Returns false if {@code mean} is NaN. */
    private static boolean isNear(double value, double mean, double fraction) {
        return Math.abs(value - mean) <= fraction * mean;
    }

    private static Loads meanOr(Loads mean, Loads sample) {
        return mean.with(sample, (steady, one) -> Double.isNaN(steady) ? one : steady);
    }

    /**
     * Returns whether enough samples have been collected and the condition holds for the store in
     * every sample.
     *
     * @param condition a test of the store's load against the average load
     * @param target whether the store is to take load. It then passes samples that lack it
     */
    boolean always(
            HotKind kind, long storeId, boolean target, BiPredicate<Loads, Loads> condition) {
        if (size == 0) {
            return true;
        }
        Deque<Map<Long, Sample>> all = samples(kind);
        if (all.size() < size) {
            return false;
        }
        Sample mean = samplesBeforeMove.getOrDefault(kind, 0) > 0 ? mean(kind, storeId) : UNSTEADY;
        for (Map<Long, Sample> sample : all) {
            Sample store = sample.get(storeId);
            boolean holds =
                    store == null
                            ? target
                            : condition.test(
                                    meanOr(mean.own, store.own),
                                    meanOr(mean.level(target), store.level(target)));
            if (!holds) {
                return false;
            }
        }
        return true;
    }
}
