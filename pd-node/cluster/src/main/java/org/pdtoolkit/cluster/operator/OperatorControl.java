package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Lists and cancels operators. {@link RegionRequests} starts them.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class OperatorControl {
    private final PdScheduling cluster;
    private final LongFunction<String> formatTime;

    /**
     * An operator in PD's text format.
     *
     * @param endedAt the end time in monotonic milliseconds; valid only if the operator has ended
     * @param durationMillis the time from start to end, or 0 if the operator has not both started
     *     and ended
     */
    public record Summary(String text, Operator.Status status, long endedAt, long durationMillis) {}

    /**
     * @param formatTime formats a monotonic timestamp in milliseconds as Go does
     */
    public OperatorControl(PdScheduling cluster, LongFunction<String> formatTime) {
        this.cluster = cluster;
        this.formatTime = formatTime;
    }

    /**
     * Returns the operators of the given kinds.
     *
     * @param kinds any of admin, leader, region and waiting; empty selects all running operators
     */
    public CompletableFuture<List<OperatorInfo>> list(List<String> kinds) {
        return cluster.query(
                state -> select(state.operators(), kinds).stream().map(OperatorInfo::of).toList());
    }

    /** Like {@link #list}, but returns PD's text format. */
    public CompletableFuture<List<Summary>> summaries(List<String> kinds) {
        return cluster.query(state -> summarize(select(state.operators(), kinds)));
    }

    /** Returns the region's running or recently ended operator; fails if there is none. */
    public CompletableFuture<Summary> summary(long regionId) {
        return cluster.query(state -> {
            Operator operator = find(state, regionId);
            if (operator == null) {
                throw new ApiException(RequestErrors.OPERATOR_NOT_FOUND);
            }
            return summarize(operator);
        });
    }

    /** Returns the operators that have ended since a monotonic time in milliseconds. */
    public CompletableFuture<List<Summary>> endedSince(long millis) {
        return cluster.query(state -> summarize(state.operators().records(millis)));
    }

    /** Cancels the region's running operator; fails if there is none. */
    public CompletableFuture<Void> cancel(long regionId) {
        return cluster.query(state -> {
            if (!state.operators().cancel(regionId, CancelReason.ADMIN_STOP)) {
                throw new ApiException(RequestErrors.OPERATOR_NOT_FOUND);
            }
            return null;
        });
    }

    public CompletableFuture<Void> cancelAll() {
        return cluster.query(state -> {
            state.operators().cancelAll(CancelReason.ADMIN_STOP);
            return null;
        });
    }

    static Operator find(Scheduling state, long regionId) {
        Operator running = state.operators().get(regionId);
        return running == null ? state.operators().record(regionId) : running;
    }

    private List<Summary> summarize(List<Operator> operators) {
        return operators.stream().map(this::summarize).toList();
    }

    private Summary summarize(Operator operator) {
        Long duration = operator.durationMillis();
        return new Summary(
                operator.text(formatTime),
                operator.status(),
                operator.endedAt(),
                duration == null ? 0 : duration);
    }

    private static List<Operator> select(OperatorController operators, List<String> kinds) {
        List<Operator> found = new ArrayList<>();
        if (kinds.isEmpty()) {
            found.addAll(operators.running());
        }
        for (String kind : kinds) {
            switch (kind) {
                case "admin" -> addRunning(OperatorKind.ADMIN, operators, found);
                case "leader" -> addRunning(OperatorKind.LEADER, operators, found);
                case "region" -> addRunning(OperatorKind.REGION, operators, found);
                case "waiting" -> found.addAll(operators.waiting());
                default -> {}
            }
        }
        return found;
    }

    private static void addRunning(
            OperatorKind kind, OperatorController operators, List<Operator> found) {
        operators.running().stream()
                .filter(operator -> operator.kinds().contains(kind))
                .forEach(found::add);
    }
}
