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

/**
 * Steps that take a region from where it is to where it should be. {@link OperatorBuilder} and
 * {@link Orders} make operators, {@link Operators} runs them.
 *
 * <p>Status: CREATED becomes STARTED, CANCELED or EXPIRED; STARTED becomes SUCCESS, CANCELED,
 * REPLACED or TIMEOUT; all others are final.
 *
 * <p>Thread: the owner of the cluster.
 */
public final class Operator {
    /** One that has not started after this long never will. */
    public static final long EXPIRE_MILLIS = 3_000;

    /** Instead of a time: it has not happened. */
    public static final long NOT_YET = Long.MIN_VALUE;

    /** The order is that of the numbers in PD's API. */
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
    private final List<Step> steps;
    private final long timeoutMillis;
    private final long createdAt;
    private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    private final Map<String, String> info = new TreeMap<>();
    private String description;
    private Priority priority;
    private Status status = Status.CREATED;
    private long startedAt = NOT_YET;
    private long stepStartedAt = NOT_YET;
    private long endedAt = NOT_YET;
    private int currentStep;
    private final int votersMin;
    private Kind countedAs;
    private Operator partner;
    private Influence total;

    Operator(
            String description,
            String brief,
            Region region,
            Set<Kind> kinds,
            List<Step> steps,
            long now) {
        this(description, brief, region, kinds, steps, now, timeout(steps, region));
    }

    private Operator(
            String description,
            String brief,
            Region region,
            Set<Kind> kinds,
            List<Step> steps,
            long now,
            long timeoutMillis) {
        this.description = description;
        this.brief = brief;
        this.regionId = region.id();
        this.epoch = region.epoch();
        this.sizeMib = region.flow().sizeMib();
        this.steps = List.copyOf(steps);
        this.timeoutMillis = timeoutMillis;
        this.createdAt = now;
        this.votersMin = Hazards.votersMin(region, steps);
        this.kinds.addAll(kinds);
        this.priority = kinds.contains(Kind.ADMIN) ? Priority.URGENT : Priority.MEDIUM;
    }

    private static long timeout(List<Step> steps, Region region) {
        return steps.stream().mapToLong(s -> s.timeoutMillis(region.flow().sizeMib())).sum();
    }

    /** For the other region of a merge: it waits as long as this operator may run. */
    Operator partner(Region region, Step step) {
        List<Step> passive = List.of(step);
        partner =
                new Operator(description, brief, region, kinds, passive, createdAt, timeoutMillis);
        partner.partner = this;
        return partner;
    }

    /** Unsigned. */
    public long regionId() {
        return regionId;
    }

    /** The region's when the operator was made. */
    public Epoch epoch() {
        return epoch;
    }

    /** The region's when the operator was made. */
    public long sizeMib() {
        return sizeMib;
    }

    /** Who wants what: {@code add-rule-peer}. */
    public String description() {
        return description;
    }

    public Operator description(String changed) {
        description = changed;
        return this;
    }

    /** What changes: {@code mv peer: store [1] to [4]}. */
    public String brief() {
        return brief;
    }

    public Set<Kind> kinds() {
        return Collections.unmodifiableSet(kinds);
    }

    public Operator addKind(Kind kind) {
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

    /** Further facts for logs, by name: scores, reasons. */
    public Map<String, String> info() {
        return Collections.unmodifiableMap(info);
    }

    public Operator info(String name, String value) {
        info.put(name, value);
        return this;
    }

    public List<Step> steps() {
        return steps;
    }

    <T extends Step> List<T> stepsOf(Class<T> type) {
        return steps.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** The number of steps that are done. */
    public int currentStep() {
        return currentStep;
    }

    /** The other operator of a merge; null when this is none. */
    public Operator partner() {
        return partner;
    }

    public Status status() {
        return status;
    }

    /** Monotonic milliseconds, as are all times. */
    public long createdAt() {
        return createdAt;
    }

    /** {@link #NOT_YET} while it waits. */
    public long startedAt() {
        return startedAt;
    }

    /** When the current step became the current one; {@link #NOT_YET} while it waits. */
    public long stepStartedAt() {
        return stepStartedAt;
    }

    /** {@link #NOT_YET} until the status is final. */
    public long endedAt() {
        return endedAt;
    }

    /** From its start; the sum of what the steps may take. */
    public long timeoutMillis() {
        return timeoutMillis;
    }

    /**
     * What the whole operator changes and costs. Counted once: a region that grows or vanishes
     * later changes nothing about it.
     *
     * @param region null when it is gone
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

    /** What the steps that are not finished will still change. */
    public Influence ahead(Region region) {
        Influence ahead = new Influence();
        for (Step step : steps.subList(currentStep, steps.size())) {
            if (!step.finished(region)) {
                step.influence(region, ahead);
            }
        }
        return ahead;
    }

    /** So many voters have to be left after each step. */
    int votersMin() {
        return votersMin;
    }

    /** Under which kind it was counted at its start; null when under none. */
    Kind countedAs() {
        return countedAs;
    }

    /**
     * A leader or a peer that goes from one store to another.
     *
     * @param leader else it is a peer
     */
    public record Move(boolean leader, long from, long to) {}

    /** What moves, leaders first: PD's API has it as the history of operators. */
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
     * From its start to its end; for one that failed, from the start of the step it failed at. Null
     * when it never started or has not ended.
     */
    public Long lastedMillis() {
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
        countedAs = Kind.counted(kinds);
        return true;
    }

    /** Returns whether it was still waiting or running. */
    boolean cancel(CancelReason reason, long now) {
        info.putIfAbsent("cancel-reason", reason.text());
        return end(Status.CANCELED, now);
    }

    boolean replace(long now) {
        return status == Status.STARTED && end(Status.REPLACED, now);
    }

    /** Whether it has waited too long for its start; it ends then. */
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
     * Passes over the steps that are finished, and ends the operator after the last one or when its
     * time is up.
     *
     * @return the step to work on; null when the operator has ended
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
    boolean mergePrepared(Region region) {
        return status == Status.STARTED
                && steps.get(currentStep) instanceof MergeRegion merge
                && !merge.passive()
                && region.span().equals(merge.source().span())
                && region.epoch().version() == epoch.version() + 1
                && region.epoch().confVer() == epoch.confVer() + confVerGrowth(region) + 1;
    }

    /** By how much the steps up to the current one have raised the region's conf_ver. */
    long confVerGrowth(Region region) {
        int until = Math.min(currentStep + 1, steps.size());
        return steps.subList(0, until).stream().mapToLong(s -> s.confVerGrowth(region)).sum();
    }

    /**
     * All about the operator, as PD's API writes it.
     *
     * @param time writes a time of this operator the way Go does
     */
    public String text(LongFunction<String> time) {
        StringBuilder text = new StringBuilder(description);
        text.append(" {").append(brief).append("} (kind:").append(Kind.text(kinds));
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

    /** {@code 1h0m30s}, as Go writes whole seconds. */
    public String timeoutText() {
        long seconds = timeoutMillis / 1_000;
        String minutes = seconds < 60 ? "" : seconds / 60 % 60 + "m";
        return (seconds < 3_600 ? "" : seconds / 3_600 + "h") + minutes + seconds % 60 + "s";
    }

    @Override
    public String toString() {
        return text(millis -> millis + "ms");
    }
}
