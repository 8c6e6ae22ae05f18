package org.pdtoolkit.schedule.operator;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;

/** Decides whether operators may start or enter the waiting queue. */
final class OperatorAdmission {
    private final Cluster cluster;
    private final Map<Long, Operator> running;
    private final WaitingOperators waiting;

    OperatorAdmission(Cluster cluster, Map<Long, Operator> running, WaitingOperators waiting) {
        this.cluster = cluster;
        this.running = running;
        this.waiting = waiting;
    }

    /**
     * Returns the first reason to reject one of the operators, or null if all are admitted.
     *
     * @param waited whether the operators come from the waiting queue
     */
    CancelReason rejectReason(List<Operator> operators, boolean waited, OperatorListener watch) {
        for (Operator operator : operators) {
            CancelReason reason = rejectReason(operator, waited);
            if (reason != null) {
                watch.onEvent(operator, event(reason));
                return reason;
            }
        }
        for (Operator operator : operators) {
            if (operator.expired(cluster.now())) {
                watch.onEvent(operator, OperatorEvent.EXPIRED);
                return CancelReason.EXPIRED;
            }
        }
        return null;
    }

    private CancelReason rejectReason(Operator operator, boolean waited) {
        Region region = cluster.regions().get(operator.regionId());
        if (region == null) {
            return CancelReason.REGION_NOT_FOUND;
        }
        if (!region.epoch().equals(operator.epoch())) {
            return CancelReason.EPOCH_NOT_MATCH;
        }
        if (!operator.layoutChange().allowed() && TargetCheck.chosenByPd(operator)) {
            return CancelReason.BREAKS_RULES;
        }
        Operator old = running.get(operator.regionId());
        if (old != null && old.priority().compareTo(operator.priority()) >= 0) {
            return CancelReason.ALREADY_EXIST;
        }
        if (operator.status() != Operator.Status.CREATED) {
            return CancelReason.NOT_IN_CREATE_STATUS;
        }
        long waitingMax = cluster.settings().count(Setting.SCHEDULER_MAX_WAITING_OPERATOR);
        return !waited && waiting.count(operator.description()) >= waitingMax
                ? CancelReason.EXCEED_WAIT_LIMIT
                : null;
    }

    private static OperatorEvent event(CancelReason reason) {
        return switch (reason) {
            case REGION_NOT_FOUND -> OperatorEvent.NOT_FOUND;
            case EPOCH_NOT_MATCH -> OperatorEvent.EPOCH_NOT_MATCH;
            case ALREADY_EXIST -> OperatorEvent.ALREADY_HAVE;
            case EXCEED_WAIT_LIMIT -> OperatorEvent.EXCEED_MAX_WAITING;
            case BREAKS_RULES -> OperatorEvent.UNSAFE;
            default -> OperatorEvent.UNEXPECTED_STATUS;
        };
    }
}
