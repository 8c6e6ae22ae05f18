package org.pdtoolkit.cluster.dryrun;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.OperatorRequests;
import org.pdtoolkit.cluster.operator.RegionRequests;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * The dry run of one request. It stands in for the running cluster and the KV store, so the classes
 * that handle the real request validate it unchanged. Reads see the real state; writes are
 * collected instead of stored.
 *
 * <p>{@link #query} cannot intercept changes to state that is not persisted. Requests that make
 * such changes must use the methods of this class for operators and pauses, or must not run on it.
 *
 * <p>The storage quota is not checked, because that check can raise the NOSPACE alarm.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class DryRun implements PdScheduling, PdKv {
    private final PdScheduling cluster;
    private final PdKv kv;
    private final RegionRequests operators;
    private final Map<String, Optional<Bytes>> writes = new ConcurrentHashMap<>();
    private final List<Effect> effects = new CopyOnWriteArrayList<>();
    private final List<String> unchecked = new CopyOnWriteArrayList<>();

    /** The records against which the request was validated. */
    private volatile Records before = Records.NONE;

    /** Creates a dry run. {@code timer} schedules the retries of {@link #addOperator}. */
    public DryRun(PdScheduling cluster, PdKv kv, ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.kv = kv;
        this.operators = new RegionRequests(cluster, timer);
    }

    @Override
    public <T> CompletableFuture<T> change(Function<Scheduling, Change<T>> decision) {
        return cluster.change(
                state -> {
                    Change<T> change = decision.apply(state);
                    cluster.validate(change.writes());
                    before = cluster.records();
                    writes.putAll(change.writes());
                    return new Change<>(Map.of(), change.result());
                });
    }

    /** Collects the writes of the settings that are stored outside the cluster metadata. */
    @Override
    public CompletableFuture<OpResult.Txn> write(Op.Txn txn) {
        if (txn.success().size() != 1 || !(txn.success().get(0) instanceof Op.Put put)) {
            throw new IllegalArgumentException("a dry run supports only a single put");
        }
        return kv.read(Op.Range.of(put.key()))
                .thenApply(
                        found -> {
                            KeyValue old = found.first();
                            effects.addAll(
                                    put.key().equals(ControllerSettings.KEY)
                                            ? RecordDiff.settings(
                                                    ControllerSettings.document(old),
                                                    ConfigDocument.ofSection(
                                                            ControllerSettings.SECTION,
                                                            put.value()))
                                            : RecordDiff.settings(
                                                    ConfigDocument.of(
                                                            old == null ? null : old.value()),
                                                    ConfigDocument.of(put.value())));
                            return new OpResult.Txn(found.revision(), true, List.of());
                        });
    }

    /** Reports a change that the caller has skipped. */
    public void report(Effect effect) {
        effects.add(effect);
    }

    /** Builds the operators of a request and checks that they could start. */
    public CompletableFuture<Void> addOperator(OperatorRequests.Request request) {
        return operators.runWithPeerIds(state -> plan(state, request));
    }

    private void plan(Scheduling state, OperatorRequests.Request request) {
        List<Operator> planned = request.plan(state);
        if (planned.isEmpty()) {
            unchecked.add("the target stores, which are chosen when the operator is added");
        } else if (!state.operators().admits(planned)) {
            throw new ApiException(RequestErrors.OPERATOR_EXISTS);
        }
        for (Operator operator : planned) {
            reportOperator(
                    operator.regionId(), state.operators().get(operator.regionId()), operator);
        }
    }

    /** Checks that the region has a running operator to cancel. */
    public CompletableFuture<Void> cancelOperator(long regionId) {
        return query(
                state -> {
                    Operator running = state.operators().get(regionId);
                    if (running == null) {
                        throw new ApiException(RequestErrors.OPERATOR_NOT_FOUND);
                    }
                    reportOperator(regionId, running, null);
                    return null;
                });
    }

    private void reportOperator(long regionId, Operator old, Operator next) {
        report(
                new Effect(
                        "operator of region " + Long.toUnsignedString(regionId),
                        steps(old),
                        steps(next)));
    }

    private static String steps(Operator operator) {
        return operator == null
                ? null
                : operator.steps().stream().map(Step::text).collect(Collectors.joining("; "));
    }

    /** Checks that a scheduler can be paused, or resumed if {@code seconds} is 0. */
    public CompletableFuture<Void> pauseScheduler(String name, long seconds) {
        return query(
                state -> {
                    Schedulers schedulers = state.schedulers();
                    List<String> names =
                            name.equals(Schedulers.ALL)
                                    ? schedulers.names()
                                    : List.of(schedulers.get(name).name());
                    Map<String, Schedulers.Pause> paused = schedulers.paused();
                    for (String one : names) {
                        long left =
                                paused.containsKey(one)
                                        ? paused.get(one).until() - state.cluster().now()
                                        : 0;
                        report(
                                new Effect(
                                        "scheduler " + one,
                                        pause((left + 999) / 1_000),
                                        pause(seconds)));
                    }
                    return null;
                });
    }

    private static String pause(long seconds) {
        return seconds > 0 ? "paused for " + GoDuration.formatMillis(seconds * 1_000) : "running";
    }

    /**
     * Returns the effect of the collected writes. May visit every region, so do not call it on an
     * event loop or the "regions" thread.
     */
    public Preview preview() {
        Records after = before.with(writes);
        List<Effect> changes =
                new ArrayList<>(RecordDiff.between(before, after, new TreeSet<>(writes.keySet())));
        changes.addAll(effects);
        changes.removeIf(effect -> Objects.equals(effect.before(), effect.after()));
        Preview moves = RegionForecast.of(before, after, writes.keySet(), cluster.regions());
        changes.addAll(moves.changes());
        List<String> unknown = new ArrayList<>(unchecked);
        unknown.addAll(moves.unchecked());
        return new Preview(changes, moves.regions(), moves.warnings(), unknown);
    }

    @Override
    public <T> CompletableFuture<T> query(Function<Scheduling, T> question) {
        return cluster.query(question);
    }

    @Override
    public void validate(Map<String, Optional<Bytes>> changed) {
        cluster.validate(changed);
    }

    @Override
    public Records records() {
        return cluster.records();
    }

    @Override
    public RegionReader regions() {
        return cluster.regions();
    }

    @Override
    public void submitHeartbeat(Region region) {
        throw new UnsupportedOperationException("a dry run takes no heartbeats");
    }

    @Override
    public void whenQueueHasCapacity(Runnable next) {
        cluster.whenQueueHasCapacity(next);
    }

    @Override
    public Bytes key(String path) {
        return kv.key(path);
    }

    @Override
    public CompletableFuture<OpResult.Range> read(Op.Range range) {
        return kv.read(range);
    }
}
