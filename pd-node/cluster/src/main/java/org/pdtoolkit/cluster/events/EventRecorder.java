package org.pdtoolkit.cluster.events;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorEvent;
import org.pdtoolkit.schedule.region.Region;

/**
 * Records the events of one PD leader term. An exception in recording is reported to the cluster's
 * failures and never reaches scheduling.
 *
 * <p>Not thread-safe; use only on the "regions" thread. No method waits for a write.
 */
public final class EventRecorder {
    private static final String SOURCE = "events";

    private final Scheduling scheduling;
    private final Cluster cluster;
    private final Supplier<Records> records;
    private final EventSink sink;
    private final OperatorEvents operators;
    private final RangeEvents ranges;
    private final ReplicationEvents replication;
    private final QuorumEvents quorums;
    private final StoreEvents stores;
    private final StoreConditionEvents conditions;
    private final History history;
    private boolean resumed;

    /** The metadata records at the last check of the stores. */
    private Records checked = Records.NONE;

    /**
     * Starts recording.
     *
     * @param records returns the current metadata records, or {@link Records#NONE} until they are
     *     loaded
     */
    public EventRecorder(
            Scheduling scheduling,
            Supplier<Records> records,
            History history,
            EventLog log,
            LongSupplier wallMillis) {
        this.scheduling = scheduling;
        this.records = records;
        this.history = history;
        cluster = scheduling.cluster();
        sink = new EventSink(history, log, cluster::now, wallMillis);
        operators = new OperatorEvents(cluster, sink);
        ranges = new RangeEvents(cluster, sink);
        replication = new ReplicationEvents(cluster, sink);
        quorums = new QuorumEvents(cluster, sink);
        stores = new StoreEvents(cluster, sink, quorums::setLostStores);
        conditions = new StoreConditionEvents(scheduling, sink);
        scheduling.operators().watch(this::onOperatorEvent);
        scheduling.refusedStores().listener(refusal -> contain(() -> stores.onRefused(refusal)));
        scheduling.splitListener(ranges::onSplitApproved);
    }

    private void onOperatorEvent(Operator operator, OperatorEvent event) {
        if (event == OperatorEvent.START) {
            contain(() -> onOperatorStart(operator));
        } else if (event == OperatorEvent.REMOVE) {
            contain(() -> operators.onEnd(operator));
        }
    }

    private void onOperatorStart(Operator operator) {
        // A store change since the last tick may be the operator's cause, so record it first.
        if (records.get() != checked) {
            checkStores();
        }
        operators.onStart(operator);
    }

    /**
     * Runs the periodic checks. Call this before each scheduling tick, so that a store's new state
     * is recorded before the operators that it causes.
     *
     * @param now the current time in monotonic milliseconds
     */
    public void tick(long now) {
        cluster.now(now);
        contain(() -> {
            checkStores();
            quorums.tick();
            ranges.tick();
            sink.tick();
        });
    }

    private void checkStores() {
        Records before = checked;
        checked = records.get();
        if (checked == Records.NONE) {
            return;
        }
        if (!resumed) {
            resumed = true;
            OpenIncidents incidents = new OpenIncidents(history.replicated());
            stores.resume(incidents);
            conditions.resume(incidents);
            quorums.resume(incidents);
        }
        stores.check();
        conditions.check(checked != before);
        replication.check();
    }

    /** Handles a processed region heartbeat. Allocates nothing unless there is an event. */
    public void onHeartbeat(RegionChange change) {
        if (change.refused() || !change.region().reported()) {
            return;
        }
        try {
            quorums.onHeartbeat(change);
            ranges.onHeartbeat(change);
        } catch (RuntimeException e) {
            cluster.failures().report(SOURCE, e);
        }
    }

    /** Handles a region that was dropped from the cache without a heartbeat. */
    public void onRegionRemoved(Region region) {
        contain(() -> quorums.onRemoved(region));
    }

    /** Ends the term: records the buffered events, and an end for each running operator. */
    public void stop() {
        contain(() -> {
            quorums.flush();
            ranges.flush();
            scheduling.operators().running().forEach(operators::onEnd);
            sink.flush();
        });
    }

    private void contain(Runnable task) {
        cluster.failures().contain(SOURCE, task);
    }
}
