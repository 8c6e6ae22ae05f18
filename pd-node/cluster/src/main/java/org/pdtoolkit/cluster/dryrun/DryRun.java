package org.pdtoolkit.cluster.dryrun;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
import org.pdtoolkit.cluster.store.RecoveryRequests;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.forecast.ClusterStatus;
import org.pdtoolkit.schedule.forecast.Outcome;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * A dry run. It stands in for the running cluster and the KV store, so the classes that handle the
 * real request validate it unchanged. Reads see the real state; writes are collected instead of
 * stored.
 *
 * <p>{@link #query} cannot intercept changes to state that is not persisted. Requests that make
 * such changes must use the methods of this class for operators and pauses, or must not run on it.
 *
 * <p>A dry run can span several requests that change stores, settings or rules: after {@link
 * #assumeApplied}, reads see the collected writes.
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
    private final List<String> warnings = new CopyOnWriteArrayList<>();

    /** The paths that the reported requests have written. */
    private final Set<String> paths = ConcurrentHashMap.newKeySet();

    /** The records of the running cluster against which the first change was validated. */
    private volatile Records stored = Records.NONE;

    /** The records before the reported requests. */
    private volatile Records before = Records.NONE;

    private volatile ClusterStatus status;

    /** Null until the writes of a request are assumed to be applied. */
    private volatile AssumedState assumed;

    /** The unsafe recovery that the request would start, or null. */
    private volatile UnsafeRecovery.Request recovery;

    /** Creates a dry run. {@code timer} schedules the retries of {@link #addOperator}. */
    public DryRun(PdScheduling cluster, PdKv kv, ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.kv = kv;
        this.operators = new RegionRequests(cluster, timer);
    }

    @Override
    public <T> CompletableFuture<T> change(Function<Scheduling, Change<T>> decision) {
        if (assumed != null) {
            return assumed.query(state -> collect(decision.apply(state)).apply(state));
        }
        return cluster.change(state -> {
            stored = cluster.records();
            before = stored;
            status = ClusterStatus.of(state);
            return new Change<>(Map.of(), collect(decision.apply(state)));
        });
    }

    /** Collects the writes of a change, and returns the function that computes its result. */
    private <T> Function<Scheduling, T> collect(Change<T> change) {
        validate(change.writes());
        writes.putAll(change.writes());
        paths.addAll(change.writes().keySet());
        // The result function of a recovery would start it in the running cluster.
        return recovery == null ? change.result() : state -> null;
    }

    /**
     * Makes later requests see the writes so far. Loads all rules, so do not call it on an event
     * loop or the "regions" thread; later requests are handled on their caller's thread.
     *
     * @param reported whether {@link #preview} lists the changes so far. Its forecast covers them
     *     in either case
     */
    public void assumeApplied(boolean reported) {
        if (!writes.isEmpty()) {
            AssumedState next = assumed == null ? new AssumedState(stored, status) : assumed;
            next.apply(writes);
            assumed = next;
            writes.clear();
        }
        if (!reported) {
            before = records();
            paths.clear();
            effects.clear();
            unchecked.clear();
            warnings.clear();
        }
    }

    /** Checks that an unsafe recovery could start. */
    public CompletableFuture<Void> startRecovery(UnsafeRecovery.Request request) {
        recovery = request;
        return new RecoveryRequests(this, new StoreDirectory(this), () -> 0).start(request);
    }

    /** Collects the writes of the settings that are stored outside the cluster metadata. */
    @Override
    public CompletableFuture<OpResult.Txn> write(Op.Txn txn) {
        if (txn.success().size() != 1 || !(txn.success().get(0) instanceof Op.Put put)) {
            throw new IllegalArgumentException("a dry run supports only a single put");
        }
        return kv.read(Op.Range.of(put.key()))
                .thenApply(found -> {
                    KeyValue old = found.first();
                    effects.addAll(
                            put.key().equals(ControllerSettings.KEY)
                                    ? RecordDiff.settings(
                                            ControllerSettings.document(old),
                                            ConfigDocument.ofSection(
                                                    ControllerSettings.SECTION, put.value()))
                                    : RecordDiff.settings(
                                            ConfigDocument.of(old == null ? null : old.value()),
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
            if (!operator.layoutChange().allowed()) {
                warnings.add(operator.layoutChange().warning());
            }
            String obstacle = state.operators().firstObstacle(operator);
            if (obstacle != null) {
                warnings.add("PD cancels this operator before its first step: " + obstacle);
            }
            reportOperator(
                    operator.regionId(), state.operators().get(operator.regionId()), operator);
        }
    }

    /** Checks that the region has a running operator to cancel. */
    public CompletableFuture<Void> cancelOperator(long regionId) {
        return cluster.query(state -> {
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
        return cluster.query(state -> {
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
                report(new Effect("scheduler " + one, pause((left + 999) / 1_000), pause(seconds)));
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
        Records after = (assumed == null ? before : assumed.records()).with(writes);
        List<Effect> changes =
                new ArrayList<>(RecordDiff.between(before, after, new TreeSet<>(paths)));
        changes.addAll(effects);
        changes.removeIf(effect -> Objects.equals(effect.before(), effect.after()));
        Outcome outcome = Outcome.NONE;
        if (recovery != null) {
            outcome = RegionForecast.ofRecovery(recovery.lostStores(), stored, status, regions());
        } else if (!paths.isEmpty()) {
            Preview moves = RegionForecast.of(stored, before, after, status, regions());
            changes.addAll(moves.changes());
            outcome = moves.outcome();
        }
        List<String> unknown = new ArrayList<>(unchecked);
        unknown.addAll(outcome.unchecked());
        List<String> risks = new ArrayList<>(outcome.warnings());
        risks.addAll(warnings);
        return new Preview(changes, new Outcome(outcome.regions(), risks, unknown, outcome.plan()));
    }

    @Override
    public <T> CompletableFuture<T> query(Function<Scheduling, T> question) {
        return assumed == null ? cluster.query(question) : assumed.query(question);
    }

    @Override
    public void validate(Map<String, Optional<Bytes>> changed) {
        if (assumed == null) {
            cluster.validate(changed);
        } else {
            assumed.validate(changed);
        }
    }

    @Override
    public Records records() {
        return assumed == null ? cluster.records() : assumed.records();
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
