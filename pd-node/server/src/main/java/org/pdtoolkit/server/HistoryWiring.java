package org.pdtoolkit.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.events.AllocatorEvents;
import org.pdtoolkit.cluster.history.FileHistory;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.cluster.history.ReplicatedHistory;
import org.pdtoolkit.cluster.history.StoredClusterId;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.history.EventEndpoints;
import org.pdtoolkit.pdapi.metrics.HistoryMetrics;
import org.pdtoolkit.placement.tso.OutageDetector;

/** Wires up this member's history and the endpoint for its events. */
final class HistoryWiring implements Wiring {
    private static final Logger LOG = LogManager.getLogger(HistoryWiring.class);

    private final NodeContext node;
    private final FileHistory files;
    private final History history;
    private final BackgroundPool replication = new BackgroundPool("history-write", 1, 2);
    private final BackgroundPool queries = new BackgroundPool("history-read", 2, 32);

    private final Supplier<OutageDetector.State> timestamps;
    private final Thread outages = new Thread(this::watchOutages, "outage-detector");

    HistoryWiring(NodeContext node, PlacementWiring placement) {
        this.timestamps = placement.driver()::timestampState;
        this.node = node;
        NodeConfig config = node.config();
        files =
                new FileHistory(
                        config.dataDir(),
                        node.runtime().cipher(),
                        new FileHistory.Limits(
                                config.historySizeBytes(), config.historyRetentionMillis()),
                        new StoredClusterId(node.runtime().kv()),
                        SystemClock.INSTANCE);
        HistoryMetrics.register(node.metrics(), files.stats(), config.historySizeBytes());
        history =
                config.historySizeBytes() == 0
                        ? files
                        : new ReplicatedHistory(
                                files,
                                config.name(),
                                node.runtime().consensus().memberId(),
                                placement.store(),
                                // A task is rejected only after close(), and then dropped.
                                task -> replication.execute(task, new CompletableFuture<>()),
                                placement.driver()::clusterId);
        AllocatorEvents allocators =
                new AllocatorEvents(
                        history,
                        config.name(),
                        node.runtime()::memberName,
                        SystemClock.INSTANCE::wallMillis);
        placement.setEventListener(allocators::onEvent);
    }

    History history() {
        return history;
    }

    /** Returns the pool for {@link History#scan}. */
    BackgroundPool queries() {
        return queries;
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        String name = node.config().name();
        return List.of(
                new EventEndpoints(name, history, queries, SystemClock.INSTANCE::wallMillis));
    }

    @Override
    public void start() {
        record("started");
        files.start();
        if (history instanceof ReplicatedHistory replicated) {
            node.threads()
                    .every(Duration.ofMillis(ReplicatedHistory.RETRY_MILLIS), replicated::flush);
        }
        outages.setDaemon(true);
        outages.start();
    }

    private void watchOutages() {
        OutageDetector detector = new OutageDetector();
        try {
            while (true) {
                detector.check(timestamps.get(), SystemClock.INSTANCE.monotonicMillis())
                        .ifPresent(this::recordOutage);
                Thread.sleep(OutageDetector.CHECK_MILLIS);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void recordOutage(OutageDetector.Outage outage) {
        HistoryEvent event =
                HistoryEvent.ofOutage(
                        SystemClock.INSTANCE.wallMillis(),
                        node.config().name(),
                        outage.millis(),
                        outage.cause());
        LOG.warn("{}", event.text());
        history.record(event);
    }

    @Override
    public void stop() {
        record("stopped");
    }

    private void record(String change) {
        long now = SystemClock.INSTANCE.wallMillis();
        history.record(HistoryEvent.ofMember(now, node.config().name(), change));
    }

    /** Stops last, so that the events at the end of the leader's term are stored. */
    @Override
    public void close() {
        outages.interrupt();
        replication.close();
        files.stop();
        queries.close();
    }
}
