package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Spans;
import org.pdtoolkit.schedule.store.Store;

/**
 * Runs operators, at most one per region. An operator starts immediately ({@link #add}) or enters
 * the waiting queue ({@link #offer}). Each region heartbeat then advances the operator, and the
 * next command is sent in response. Commands are resent if no heartbeat arrives, at growing
 * intervals.
 *
 * <p>This corresponds to PD's operator controller (pkg/schedule/operator/operator_controller.go).
 * Unlike PD, it also cancels an operator when a store needed by any remaining step is removed or
 * unreachable, and when the next command is unsafe ({@link Hazards}).
 *
 * <p>Not thread-safe; use only on the "regions" thread. Time comes from {@link Cluster#now()}.
 */
public final class OperatorController {
    /** How long a step may wait for pending peers that make its command unsafe. */
    private static final long PENDING_WAIT_MILLIS = 30_000;

    private final Cluster cluster;
    private final Map<Long, Operator> running = new LinkedHashMap<>();
    private final Map<OperatorKind, Integer> counts = new EnumMap<>(OperatorKind.class);
    private final WaitingOperators waiting = new WaitingOperators();
    private final OperatorRecords records = new OperatorRecords();
    private final InfluenceSums influence = new InfluenceSums();
    private final ResumableReplacements replacements;
    private final OperatorAdmission admission;
    private final StaleOperatorCheck staleCheck;
    private final StoreCosts costs;
    private final ResendQueue resends = new ResendQueue();
    private final OperatorBackoff backoff = new OperatorBackoff();
    private OperatorListener watch = OperatorListener.NONE;
    private List<Command> commands = new ArrayList<>();

    public OperatorController(Cluster cluster) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        admission = new OperatorAdmission(cluster, running, waiting);
        replacements = new ResumableReplacements(cluster);
        staleCheck = new StaleOperatorCheck(cluster);
        costs = new StoreCosts(cluster);
    }

    /** Adds a listener for operator events. */
    public void watch(OperatorListener another) {
        watch = watch.and(another);
    }

    /** Starts all of the operators immediately, or none of them; see {@link #add(List)}. */
    public boolean add(Operator... operators) {
        return add(List.of(operators));
    }

    /**
     * Starts all of the operators immediately, or none of them. Rejected operators are canceled,
     * with the reason in {@link Operator#info()}.
     */
    public boolean add(List<Operator> operators) {
        if (exceedsLimits(operators)) {
            refuse(operators, CancelReason.EXCEED_STORE_LIMIT, OperatorEvent.EXCEED_LIMIT);
            return false;
        }
        CancelReason against = admission.rejectReason(operators, false, watch);
        if (against != null) {
            operators.forEach(operator -> cancelUnstarted(operator, against));
            return false;
        }
        if (!ProvisionalIds.allocate(cluster, operators)) {
            operators.forEach(operator -> cancelUnstarted(operator, CancelReason.RETRY_LATER));
            return false;
        }
        operators.forEach(this::start);
        return true;
    }

    /** Returns whether {@link #add(List)} would start the operators. */
    public boolean admits(List<Operator> operators) {
        return !exceedsLimits(operators)
                && admission.rejectReason(operators, false, OperatorListener.NONE) == null;
    }

    /** Returns why the operator would be canceled before its first command, or null. */
    public String firstObstacle(Operator operator) {
        Region region = cluster.regions().get(operator.regionId());
        Step step =
                operator.steps().stream()
                        .filter(one -> !one.finished(region))
                        .findFirst()
                        .orElse(null);
        if (step == null) {
            return null;
        }
        String stale = step.staleReason(cluster, region);
        CancelReason against = staleCheck.cancelReason(operator, step, region, false);
        if (stale != null || against != null) {
            return stale != null ? stale : against.text();
        }
        Command.Action action = TargetCheck.command(cluster, operator, step, region);
        if (action == null
                || region.leader() == null
                || Hazards.onlyPending(cluster, region, action, operator.votersMin())) {
            return null;
        }
        Hazards.Hazard hazard = Hazards.of(cluster, region, action, operator.votersMin());
        return hazard == null ? null : hazard.text();
    }

    /** Returns whether {@link #offer} drops the operator because it keeps failing on its region. */
    public boolean backsOff(Operator operator) {
        return backoff.delays(operator, cluster.now());
    }

    /** Adds operators to the waiting queue; see {@link #offer(List)}. */
    public int offer(Operator... operators) {
        return offer(List.of(operators));
    }

    /**
     * Adds operators to the waiting queue. For each one added, starts one operator from the queue,
     * which may be a different one. The two operators of a merge must be adjacent in the list. An
     * operator may be substituted by one that resumes an interrupted peer replacement ({@link
     * ResumableReplacements}). An operator that keeps failing is dropped without an event or a
     * record ({@link OperatorBackoff}).
     *
     * @return the number of operators added to the queue
     */
    public int offer(List<Operator> operators) {
        int taken = 0;
        int entries = 0;
        for (int i = 0; i < operators.size(); i++) {
            List<Operator> entry = List.of(replacements.resumeOrKeep(operators.get(i)));
            Operator partner = operators.get(i).partner();
            if (partner != null) {
                boolean paired = i + 1 < operators.size() && operators.get(i + 1) == partner;
                if (!paired) {
                    throw new IllegalArgumentException(
                            "a merge operator must be followed by its partner operator");
                }
                entry = List.of(operators.get(i), partner);
                i++;
            }
            if (!accept(entry)) {
                continue;
            }
            waiting.put(entry);
            watch.onEvent(entry.get(0), OperatorEvent.PUT);
            watch.onEvent(entry.get(0), OperatorEvent.PROMOTE_ADD);
            taken += entry.size();
            entries++;
        }
        for (int i = 0; i < entries; i++) {
            startWaiting();
        }
        return taken;
    }

    /** Returns whether the entry may enter the waiting queue, and cancels it otherwise. */
    private boolean accept(List<Operator> entry) {
        if (!backsOff(entry.get(0))) {
            // An administrator's own operators are not queued; shuffles only have their kind.
            boolean allowed = entry.get(0).layoutChange().allowed();
            CancelReason against =
                    allowed
                            ? admission.rejectReason(entry, false, watch)
                            : CancelReason.BREAKS_RULES;
            if (!allowed) {
                backoff.failed(entry.get(0), cluster.now());
            }
            if (against != null) {
                entry.forEach(operator -> cancelUnstarted(operator, against));
                return false;
            }
            if (ProvisionalIds.allocate(cluster, entry)) {
                return true;
            }
        }
        entry.forEach(operator -> operator.cancel(CancelReason.RETRY_LATER, cluster.now()));
        return false;
    }

    /**
     * Starts the next waiting operator that passes the admission checks. Waiting operators that
     * fail the checks along the way are canceled.
     */
    private void startWaiting() {
        for (List<Operator> next = waiting.take(cluster.random());
                next != null;
                next = waiting.take(cluster.random())) {
            watch.onEvent(next.get(0), OperatorEvent.GET);
            if (exceedsLimits(next)) {
                refuse(next, CancelReason.EXCEED_STORE_LIMIT, OperatorEvent.EXCEED_LIMIT);
                continue;
            }
            CancelReason against = admission.rejectReason(next, true, watch);
            if (against == null) {
                next.forEach(this::start);
                return;
            }
            refuse(next, against, OperatorEvent.CHECK_FAILED);
        }
    }

    private void refuse(List<Operator> operators, CancelReason reason, OperatorEvent event) {
        for (Operator operator : operators) {
            watch.onEvent(operator, event);
            cancelUnstarted(operator, reason);
        }
    }

    /** Returns whether the operators would exceed a store limit. Urgent operators are exempt. */
    public boolean exceedsLimits(List<Operator> operators) {
        return costs.exceedLimits(operators);
    }

    private void start(Operator operator) {
        Operator partner = operator.partner();
        if (partner != null && partner.status().ended()) {
            cancelUnstarted(operator, CancelReason.RELATED_MERGE_REGION);
            return;
        }
        Operator old = running.get(operator.regionId());
        if (old != null) {
            old.replace(cluster.now());
            operator.markPreempting();
            end(old);
        }
        running.put(operator.regionId(), operator);
        operator.start(cluster.now());
        count(operator, 1);
        costs.take(operator);
        watch.onEvent(operator, OperatorEvent.START);
        dispatch(operator, cluster.regions().get(operator.regionId()), false);
        watch.onEvent(operator, OperatorEvent.CREATE);
    }

    private void count(Operator operator, int more) {
        if (operator.countedAs() != null) {
            counts.merge(operator.countedAs(), more, Integer::sum);
        }
    }

    /**
     * Advances the region's operator after a region heartbeat. The heartbeat must already have been
     * applied to {@link Cluster#regions()}.
     */
    public void onHeartbeat(Region region) {
        Operator operator = running.get(region.id());
        if (operator != null) {
            dispatch(operator, region, true);
            if (operator.status().ended()) {
                startWaiting();
            }
        }
    }

    /** Expires waiting operators and resends commands. Call this about every 500 ms. */
    public void tick() {
        long now = cluster.now();
        waiting.takeExpired(now)
                .forEach(operator -> cancelUnstarted(operator, CancelReason.EXPIRED));
        for (Operator operator = resends.take(now);
                operator != null;
                operator = resends.take(now)) {
            Region region = cluster.regions().get(operator.regionId());
            if (region == null) {
                watch.onEvent(operator, OperatorEvent.DISAPPEAR);
                cancel(operator, CancelReason.REGION_NOT_FOUND);
            } else {
                dispatch(operator, region, false);
            }
            if (operator.status().ended()) {
                startWaiting();
            }
        }
        records.removeExpired(now);
        replacements.removeExpired(now);
        backoff.removeExpired(now);
    }

    private static boolean isOlder(Operator operator, Region region) {
        return Long.compareUnsigned(region.epoch().version(), operator.epoch().version()) > 0;
    }

    /**
     * Skips finished steps, then sends the command of the current step.
     *
     * @param reported whether {@code region} comes from a heartbeat that was just received
     */
    private void dispatch(Operator operator, Region region, boolean reported) {
        int done = operator.currentStep();
        long since = operator.stepStartedAt();
        Step step = operator.advance(region, cluster.now());
        if (operator.currentStep() > done) {
            resends.onStepFinished(operator, cluster.now());
        }
        for (int i = done; i < operator.currentStep(); i++) {
            long millis = i == done ? cluster.now() - since : 0;
            watch.onStepFinished(operator, operator.steps().get(i), millis);
            if (operator.steps().get(i) instanceof AddLearner add) {
                target(add).ifPresent(Store::onPeerCaughtUp);
            }
        }
        if (operator.status() == Operator.Status.SUCCESS) {
            // Without a heartbeat, the operator has finished at its start and changed nothing.
            if (reported) {
                backoff.succeeded(operator);
            } else {
                backoff.failed(operator, cluster.now());
            }
            influence.done(operator, region, cluster.now());
            watch.onEvent(operator, OperatorEvent.PROMOTE_SUCCESS);
            end(operator);
        } else if (operator.status() == Operator.Status.TIMEOUT) {
            if (operator.steps().get(operator.currentStep()) instanceof AddLearner add) {
                target(add).ifPresent(target -> target.onCopyTimeout(cluster.now()));
            }
            watch.onEvent(operator, OperatorEvent.PROMOTE_TIMEOUT);
            cancel(operator, CancelReason.TIMEOUT);
        } else if (operator.mergePrepared(region)) {
            // The source region has applied PrepareMerge and is about to disappear, so keep
            // waiting. Canceling the operator would let its neighbors choose it as a merge target.
            resends.schedule(operator, cluster.now());
        } else if (operator.partner() != null && isOlder(operator, region)) {
            // The region has split, or TiKV has rolled the merge back.
            watch.onEvent(operator, OperatorEvent.DISAPPEAR);
            cancel(operator, CancelReason.EPOCH_NOT_MATCH);
        } else {
            watch.onEvent(operator, OperatorEvent.CHECK);
            influence.update(operator, region);
            CancelReason against = staleCheck.cancelReason(operator, step, region, reported);
            if (against == null) {
                send(operator, step, region, reported);
                resends.schedule(operator, cluster.now());
            } else {
                boolean away = against == CancelReason.STORE_UNAVAILABLE;
                watch.onEvent(
                        operator, away ? OperatorEvent.UNAVAILABLE : OperatorEvent.PROMOTE_STALE);
                cancel(operator, against);
            }
        }
    }

    private void send(Operator operator, Step step, Region region, boolean reported) {
        Command.Action action = TargetCheck.command(cluster, operator, step, region);
        if (action == null || region.leader() == null) {
            return;
        }
        Hazards.Hazard hazard = Hazards.of(cluster, region, action, operator.votersMin());
        long storeId = region.leader().storeId();
        if (hazard == null) {
            if (reported || !resends.tooSoon(operator, storeId, cluster.now())) {
                commands.add(new Command(region, action));
                resends.onSent(operator, storeId, cluster.now(), reported);
                if (step instanceof AddLearner add) {
                    target(add).ifPresent(target -> target.onPeerSent(cluster.now()));
                }
            }
        } else if (cluster.now() - operator.stepStartedAt() >= PENDING_WAIT_MILLIS
                || !Hazards.onlyPending(cluster, region, action, operator.votersMin())) {
            operator.info("hazard", hazard.text());
            watch.onEvent(operator, OperatorEvent.UNSAFE);
            cancel(operator, CancelReason.UNSAFE);
        }
    }

    private Optional<Store> target(AddLearner add) {
        return Optional.ofNullable(cluster.stores().get(add.peer().storeId()));
    }

    /**
     * Cancels the region's operator and its merge partner. Returns false if no operator was
     * running.
     */
    public boolean cancel(long regionId, CancelReason reason) {
        Operator operator = running.get(regionId);
        if (operator == null) {
            return false;
        }
        cancel(operator, reason);
        startWaiting();
        return true;
    }

    /** Cancels all running operators. */
    public void cancelAll(CancelReason reason) {
        for (Operator operator : List.copyOf(running.values())) {
            if (!operator.status().ended()) {
                cancel(operator, reason);
            }
        }
    }

    private void cancel(Operator operator, CancelReason reason) {
        // A timeout takes at least a minute, so it cannot repeat quickly.
        if (reason != CancelReason.ADMIN_STOP && reason != CancelReason.TIMEOUT) {
            backoff.failed(operator, cluster.now());
        }
        operator.cancel(reason, cluster.now());
        end(operator);
    }

    /** Removes an operator whose status is final. */
    private void end(Operator operator) {
        running.remove(operator.regionId());
        count(operator, -1);
        resends.onEnded(operator);
        influence.remove(operator);
        costs.release(operator);
        watch.onEvent(operator, OperatorEvent.REMOVE);
        record(operator);
        replacements.ended(operator);
        Operator partner = operator.partner();
        if (partner != null && running.get(partner.regionId()) == partner) {
            cancel(partner, CancelReason.RELATED_MERGE_REGION);
        }
    }

    /** Cancels and records an operator that never started. */
    private void cancelUnstarted(Operator operator, CancelReason reason) {
        operator.cancel(reason, cluster.now());
        record(operator);
    }

    private void record(Operator operator) {
        OperatorEvent event =
                switch (operator.status()) {
                    case CREATED, STARTED -> OperatorEvent.UNEXPECTED_STATUS;
                    case SUCCESS -> OperatorEvent.FINISH;
                    case CANCELED -> OperatorEvent.CANCEL;
                    case REPLACED -> OperatorEvent.REPLACE;
                    case EXPIRED -> OperatorEvent.EXPIRE;
                    case TIMEOUT -> OperatorEvent.TIMEOUT;
                };
        watch.onEvent(operator, event);
        records.put(operator);
    }

    /** Returns the region's running operator, or null if there is none. */
    public Operator get(long regionId) {
        return running.get(regionId);
    }

    /** Returns the running operators in start order. */
    public Collection<Operator> running() {
        return Collections.unmodifiableCollection(running.values());
    }

    /** Returns the operators in the waiting queue. */
    public List<Operator> waiting() {
        return waiting.all();
    }

    /**
     * Returns the number of running operators of a kind. Each operator counts under one kind only.
     */
    public int count(OperatorKind kind) {
        return counts.getOrDefault(kind, 0);
    }

    /**
     * Returns the region's most recently ended operator, or null if none ended in the past ten
     * minutes.
     */
    public Operator record(long regionId) {
        return records.get(regionId, cluster.now());
    }

    /** Returns each region's last operator that ended at or after {@code from}, oldest first. */
    public List<Operator> records(long from) {
        return records.since(from, cluster.now());
    }

    /** Returns the remaining influence of the running operators on a store. */
    public StoreInfluence influence(long storeId) {
        return influence.running(storeId);
    }

    /**
     * Like {@link #influence(long)}, but for all stores and only for regions inside {@code span}.
     */
    public Influence influence(KeySpan span) {
        return influence(List.of(span));
    }

    /** Like {@link #influence(KeySpan)}, for the regions within the union of several ranges. */
    public Influence influence(List<KeySpan> spans) {
        List<KeySpan> union = Spans.union(spans);
        Influence sum = new Influence();
        for (Operator operator : running.values()) {
            Region region = cluster.regions().get(operator.regionId());
            if (region != null && Spans.minus(region.span(), union).isEmpty()) {
                sum.add(operator.unfinishedInfluence(region));
            }
        }
        return sum;
    }

    /** Returns the influence of operators that finished since the store's last heartbeat. */
    public StoreInfluence recentInfluence(long storeId) {
        return influence.recent(storeId, cluster.stores(), cluster.now());
    }

    /** Sends a command that temporarily disables size-based and load-based splits of the region. */
    public void disableAutoSplit(Region region) {
        if (region.leader() != null) {
            commands.add(new Command(region, new Command.DisableAutoSplit()));
        }
    }

    /** Removes and returns the pending commands, in the order in which they must be sent. */
    public List<Command> takeCommands() {
        List<Command> taken = commands;
        commands = new ArrayList<>();
        return taken;
    }
}
