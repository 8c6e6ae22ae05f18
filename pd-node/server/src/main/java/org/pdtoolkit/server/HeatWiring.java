package org.pdtoolkit.server;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.pdtoolkit.cluster.heat.HeatHistory;
import org.pdtoolkit.cluster.heat.HeatRecorder;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.http.history.HeatEndpoints;

/** Wires up the samples for the heat map and their endpoint. */
record HeatWiring(NodeContext node, ClusterWiring cluster, HistoryWiring stored) implements Wiring {
    private static final LongSupplier CLOCK = SystemClock.INSTANCE::wallMillis;

    @Override
    public List<HttpEndpoints> endpoints() {
        HeatHistory heat = new HeatHistory(stored.history());
        return List.of(new HeatEndpoints(node.config().name(), heat, stored.queries(), CLOCK));
    }

    @Override
    public void start() {
        HeatRecorder recorder =
                new HeatRecorder(
                        cluster.scheduling(), stored.history(), CLOCK, stored.queries().executor());
        node.threads().every(Duration.ofMillis(HeatRecorder.TICK_MILLIS), recorder::tick);
    }
}
