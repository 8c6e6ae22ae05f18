package org.pdtoolkit.ctl.command.live;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.render.Sparkline;

/** The recent values of the charts of {@code top}. A failed poll leaves a gap. */
final class TopHistory {
    static final int SAMPLES_MAX = 400;

    /** A value of the whole cluster or of one store. */
    enum Metric {
        TSO,
        REGIONS,
        LEADERS,
        OPERATORS,
        WRITE,
        READ
    }

    private static final String CLUSTER = "";

    private record Key(String store, Metric metric) {}

    /** The values of each series, oldest first. */
    private final Map<Key, double[]> series = new HashMap<>();

    void add(TopSample sample) {
        addGap();
        ClusterState state = sample.state();
        if (state == null) {
            return;
        }
        set(CLUSTER, Metric.TSO, sample.tsoRate() < 0 ? Double.NaN : sample.tsoRate());
        set(CLUSTER, Metric.REGIONS, (double) state.regions());
        set(CLUSTER, Metric.OPERATORS, state.operators().size());
        set(CLUSTER, Metric.WRITE, sum(state, ClusterState.Store::writeRate));
        set(CLUSTER, Metric.READ, sum(state, ClusterState.Store::readRate));
        for (ClusterState.Store store : state.stores()) {
            set(store.id(), Metric.LEADERS, (double) store.leaders());
            set(store.id(), Metric.REGIONS, (double) store.regions());
            set(store.id(), Metric.WRITE, store.writeRate());
        }
    }

    void addGap() {
        for (double[] values : series.values()) {
            System.arraycopy(values, 1, values, 0, SAMPLES_MAX - 1);
            values[SAMPLES_MAX - 1] = Double.NaN;
        }
    }

    private static double sum(ClusterState state, ToDoubleFunction<ClusterState.Store> rate) {
        return state.stores().stream().mapToDouble(rate).sum();
    }

    private void set(String store, Metric metric, double value) {
        series.computeIfAbsent(new Key(store, metric), key -> empty())[SAMPLES_MAX - 1] = value;
    }

    private static double[] empty() {
        double[] values = new double[SAMPLES_MAX];
        Arrays.fill(values, Double.NaN);
        return values;
    }

    Sparkline ofCluster(Metric metric, int samples) {
        return ofStore(CLUSTER, metric, samples);
    }

    /** Returns the chart of the last samples, at most {@link #SAMPLES_MAX}. */
    Sparkline ofStore(String store, Metric metric, int samples) {
        double[] values = series.get(new Key(store, metric));
        int from = Math.max(0, SAMPLES_MAX - samples);
        return new Sparkline(
                Arrays.copyOfRange(values == null ? empty() : values, from, SAMPLES_MAX));
    }
}
