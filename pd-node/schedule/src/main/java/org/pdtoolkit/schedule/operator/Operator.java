package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.units.GoDuration;

/**
 * A sequence of steps that changes a region. {@link OperatorBuilder} and {@link OperatorFactory}
 * create operators, and {@link OperatorController} runs them.
 *
 * <p>Status transitions: CREATED becomes STARTED, CANCELED or EXPIRED; STARTED becomes SUCCESS,
 * CANCELED, REPLACED or TIMEOUT; all other statuses are final.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class Operator {
    /** An operator expires if it has not started within this time. */
    public static final long EXPIRE_MILLIS = 3_000;

    /** The timestamp of an event that has not happened yet. */
    public static final long NOT_YET = Long.MIN_VALUE;

    /** The key in {@link #info()} that says how the operator breaks the placement rules. */
    public static final String WARNING = "warning";

    /** Starts the list of keys that ends the brief of a split. */
    static final String KEYS_PREFIX = " and keys [";

    /** The status of an operator. The order matches the numeric values in PD's API. */
    public enum Status {
        CREATED,
        STARTED,
        SUCCESS,
        CANCELED,
        REPLACED,
        EXPIRED,
        TIMEOUT;

        public boolean ended() {
            return ordinal() > STARTED.ordinal();
        }
    }

    private final long regionId;
    private final Epoch epoch;
    private final long sizeMib;
    private final String brief;
    private final long timeoutMillis;
    private final long createdAt;
    private final Set<OperatorKind> kinds = EnumSet.noneOf(OperatorKind.class);
    private final Map<String, String> info = new TreeMap<>();
    private List<Step> steps;
    private String description;
    private Priority priority;
    private Status status = Status.CREATED;
    private long startedAt = NOT_YET;
    private long stepStartedAt = NOT_YET;
    private long endedAt = NOT_YET;
    private int currentStep;
    private final int votersMin;
    private OperatorKind countedAs;
    private Operator partner;
    private Influence total;
    private boolean preempts;
    private LayoutChange layoutChange = LayoutChange.NONE;

    Operator(
            String description,
            String brief,
            Region region,
            Set<OperatorKind> kinds,
            List<Step> steps,
            long now) {
        this(description, brief, region, kinds, steps, now, timeout(steps, region));
    }

    private Operator(
            String description,
            String brief,
            Region region,
            Set<OperatorKind> kinds,
            List<Step> steps,
            long now,
            long timeoutMillis) {
        this.description = description;
        this.brief = brief;
        this.regionId = region.id();
        this.epoch = region.epoch();
        this.sizeMib = region.sizeMib();
        this.steps = List.copyOf(steps);
        this.timeoutMillis = timeoutMillis;
        this.createdAt = now;
        this.votersMin = Hazards.votersMin(region, steps);
        this.kinds.addAll(kinds);
        this.priority = kinds.contains(OperatorKind.ADMIN) ? Priority.URGENT : Priority.MEDIUM;
    }

    private static long timeout(List<Step> steps, Region region) {
        return steps.stream().mapToLong(s -> s.timeoutMillis(region.sizeMib())).sum();
    }

    /**
     * Creates the companion operator for the target region of a merge. That operator sends no
     * commands and has the same timeout as this one.
     */
    Operator partner(Region region, Step step) {
        List<Step> passive = List.of(step);
        partner =
                new Operator(description, brief, region, kinds, passive, createdAt, timeoutMillis);
        partner.partner = this;
        return partner;
    }

    /** Returns the region id, which is unsigned. */
    public long regionId() {
        return regionId;
    }

    /** Returns the region's epoch at the time the operator was created. */
    public Epoch epoch() {
        return epoch;
    }

    /** Returns the region's size at the time the operator was created. */
    public long sizeMib() {
        return sizeMib;
    }

    /** Returns the operator's origin or purpose, for example {@code add-rule-peer}. */
    public String description() {
        return description;
    }

    public Operator description(String changed) {
        description = changed;
        return this;
    }

    /** Returns a summary of the change, for example {@code mv peer: store [1] to [4]}. */
    public String brief() {
        return brief;
    }

    /** Returns {@link #brief} without the keys of a split, which are user data. */
    public String briefWithoutKeys() {
        int keys = brief.indexOf(KEYS_PREFIX);
        return keys < 0 ? brief : brief.substring(0, keys);
    }

    /** Returns why the operator was canceled, with the details if any; empty if it was not. */
    public String cancelReason() {
        String reason = info.getOrDefault("cancel-reason", "");
        String detail = info.getOrDefault("hazard", info.get("stale-reason"));
        return detail == null ? reason : reason + " (" + detail + ")";
    }

    public Set<OperatorKind> kinds() {
        return Collections.unmodifiableSet(kinds);
    }

    public Operator addKind(OperatorKind kind) {
        kinds.add(kind);
        return this;
    }

    public Priority priority() {
        return priority;
    }

    public Operator priority(Priority changed) {
        priority = changed;
        return this;
    }

    /** Returns additional key-value pairs for logging, such as scores and reasons. */
    public Map<String, String> info() {
        return Collections.unmodifiableMap(info);
    }

    public Operator info(String name, String value) {
        info.put(name, value);
        return this;
    }

    /** Returns the operator's effect under the placement rules at its creation. */
    public LayoutChange layoutChange() {
        return layoutChange;
    }

    Operator layoutChange(LayoutChange change) {
        layoutChange = change;
        return change.allowed() ? this : info(WARNING, change.warning());
    }

    /**
     * Returns this operator, for a caller that has other choices if admission would refuse it.
     *
     * @throws OperatorRefused if the operator breaks the placement rules
     */
    public Operator withinRules() {
        if (!layoutChange.allowed()) {
            throw new OperatorRefused(layoutChange.warning());
        }
        return this;
    }

    public List<Step> steps() {
        return steps;
    }

    /** Replaces the steps with equal ones whose new peers have their final ids. */
    void steps(List<Step> changed) {
        steps = changed;
    }

    <T extends Step> List<T> stepsOf(Class<T> type) {
        return steps.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the index of the current step, which is the number of finished steps. */
    public int currentStep() {
        return currentStep;
    }

    /** Returns the other operator of a merge, or null if this is not a merge operator. */
    public Operator partner() {
        return partner;
    }

    public Status status() {
        return status;
    }

    /** Returns the creation time. All times in this class are monotonic milliseconds. */
    public long createdAt() {
        return createdAt;
    }

    /** Returns the start time, or {@link #NOT_YET} if the operator has not started. */
    public long startedAt() {
        return startedAt;
    }

    /**
     * Returns the start time of the current step, or {@link #NOT_YET} if the operator has not
     * started.
     */
    public long stepStartedAt() {
        return stepStartedAt;
    }

    /** Returns the end time, or {@link #NOT_YET} until the status is final. */
    public long endedAt() {
        return endedAt;
    }

    /** Returns the timeout, measured from the start. It is the sum of the step timeouts. */
    public long timeoutMillis() {
        return timeoutMillis;
    }

    /**
     * Returns the influence of all steps. The result is computed once, so it does not change if the
     * region later grows or disappears.
     *
     * @param region null if the region no longer exists
     */
    public Influence influence(Region region) {
        Influence copy = new Influence();
        if (total == null && region != null) {
            total = new Influence();
            steps.forEach(step -> step.influence(region, total));
        }
        if (total != null) {
            copy.add(total);
        }
        return copy;
    }

    /** Returns the influence of the unfinished steps. */
    public Influence unfinishedInfluence(Region region) {
        Influence ahead = new Influence();
        for (Step step : steps.subList(currentStep, steps.size())) {
            if (!step.finished(region)) {
                step.influence(region, ahead);
            }
        }
        return ahead;
    }

    /** Returns the minimum number of voters that must remain after each step. */
    int votersMin() {
        return votersMin;
    }

    /**
     * Returns the operator kind whose schedule limit this operator counts against, or null if there
     * is none. The kind is fixed when the operator starts.
     */
    OperatorKind countedAs() {
        return countedAs;
    }

    /**
     * The move of a leader or a peer from one store to another.
     *
     * @param leader true for a leader transfer, false for a peer move
     */
    public record Move(boolean leader, long from, long to) {}

    /** Returns the moves, leader transfers first. PD's API shows them as the operator history. */
    public List<Move> moves() {
        List<Move> moves = new ArrayList<>();
        for (TransferLeader transfer : stepsOf(TransferLeader.class)) {
            moves.add(new Move(true, transfer.from(), transfer.to()));
        }
        List<AddLearner> added = stepsOf(AddLearner.class);
        List<RemovePeer> removed = stepsOf(RemovePeer.class);
        for (int i = 0; i < Math.min(added.size(), removed.size()); i++) {
            long from = removed.get(i).peer().storeId();
            moves.add(new Move(false, from, added.get(i).peer().storeId()));
        }
        return moves;
    }

    /**
     * Returns the time from start to end, or null if the operator has not started or not ended. For
     * an unsuccessful operator, the time is measured from the start of the failed step.
     */
    public Long durationMillis() {
        if (startedAt == NOT_YET || endedAt == NOT_YET) {
            return null;
        }
        return endedAt - (status == Status.SUCCESS ? startedAt : stepStartedAt);
    }

    boolean start(long now) {
        if (status != Status.CREATED) {
            return false;
        }
        status = Status.STARTED;
        startedAt = now;
        stepStartedAt = now;
        countedAs = OperatorKind.counted(kinds);
        return true;
    }

    /** Cancels the operator. Returns false if it had already ended. */
    boolean cancel(CancelReason reason, long now) {
        info.putIfAbsent("cancel-reason", reason.text());
        return end(Status.CANCELED, now);
    }

    /** Records that this operator has replaced one whose last command may still take effect. */
    void markPreempting() {
        preempts = true;
    }

    /**
     * Returns whether the operator continues after a configuration change that it did not make. An
     * eviction must outlast the command of the operator that it replaced. Otherwise, on a slow
     * store, the two would cancel each other for ever.
     */
    boolean survivesConfChange() {
        return preempts && steps.stream().allMatch(TransferLeader.class::isInstance);
    }

    boolean replace(long now) {
        return status == Status.STARTED && end(Status.REPLACED, now);
    }

    /** Returns whether the operator has waited too long to start, and if so marks it as expired. */
    boolean expired(long now) {
        return status == Status.EXPIRED
                || (status == Status.CREATED
                        && now - createdAt >= EXPIRE_MILLIS
                        && end(Status.EXPIRED, now));
    }

    private boolean end(Status last, long now) {
        if (status.ended()) {
            return false;
        }
        status = last;
        endedAt = now;
        return true;
    }

    /**
     * Skips finished steps, and ends the operator after the last step or on timeout.
     *
     * @return the current step, or null if the operator has ended
     */
    Step advance(Region region, long now) {
        if (status != Status.STARTED) {
            return null;
        }
        while (currentStep < steps.size() && steps.get(currentStep).finished(region)) {
            currentStep++;
            stepStartedAt = now;
        }
        if (currentStep == steps.size()) {
            end(Status.SUCCESS, now);
            return null;
        }
        if (now - startedAt >= timeoutMillis) {
            end(Status.TIMEOUT, now);
            return null;
        }
        return steps.get(currentStep);
    }

    /**
     * Returns whether the region is the source of this merge and has applied PrepareMerge, which
     * raises both parts of its epoch by one. TiKV then either commits the merge or rolls it back,
     * and a rollback raises the version again.
     */
    public boolean mergePrepared(Region region) {
        return status == Status.STARTED
                && steps.get(currentStep) instanceof MergeRegion merge
                && !merge.passive()
                && region.span().equals(merge.source().span())
                && region.epoch().version() == epoch.version() + 1
                && region.epoch().confVer() == epoch.confVer() + confVerGrowth(region) + 1;
    }

    /**
     * Returns how much the steps up to and including the current one have increased the region's
     * conf_ver.
     */
    long confVerGrowth(Region region) {
        int until = Math.min(currentStep + 1, steps.size());
        return steps.subList(0, until).stream().mapToLong(s -> s.confVerGrowth(region)).sum();
    }

    /**
     * Formats the operator as PD's API does.
     *
     * @param time formats one of this operator's timestamps in Go's format
     */
    public String text(LongFunction<String> time) {
        StringBuilder text = new StringBuilder(description);
        text.append(" {").append(brief).append("} (kind:").append(OperatorKind.text(kinds));
        text.append(", region:").append(Long.toUnsignedString(regionId));
        text.append('(').append(Long.toUnsignedString(epoch.version())).append(", ");
        text.append(Long.toUnsignedString(epoch.confVer())).append("), createAt:");
        text.append(time.apply(createdAt)).append(", startAt:");
        text.append(startedAt == NOT_YET ? "0001-01-01 00:00:00 +0000 UTC" : time.apply(startedAt));
        text.append(", currentStep:").append(currentStep).append(", size:").append(sizeMib);
        text.append(", steps:[");
        for (int i = 0; i < steps.size(); i++) {
            text.append(i == 0 ? "" : ", ").append(i).append(":{");
            text.append(steps.get(i).text()).append('}');
        }
        text.append("], timeout:[").append(timeoutText()).append("])");
        if (status == Status.SUCCESS) {
            text.append(" finished");
        }
        return status == Status.TIMEOUT ? text.append(" timeout").toString() : text.toString();
    }

    /** Formats the timeout as a Go duration in whole seconds, for example {@code 1h0m30s}. */
    public String timeoutText() {
        return GoDuration.formatWholeSeconds(timeoutMillis);
    }

    @Override
    public String toString() {
        return text(millis -> millis + "ms");
    }
}
