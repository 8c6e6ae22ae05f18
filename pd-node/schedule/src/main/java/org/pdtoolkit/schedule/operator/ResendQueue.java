package org.pdtoolkit.schedule.operator;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Schedules the next check of each running operator, so that its command is resent if its region
 * sends no heartbeat. The delay is measured from the last check. PD measures it from the operator's
 * start, and so resends commands that it has only just sent.
 */
final class ResendQueue {
    private static final long FAST_MILLIS = 2_000;
    private static final long SLOW_MILLIS = 5_000;

    private record Resend(long at, Operator operator) {}

    private final PriorityQueue<Resend> queue =
            new PriorityQueue<>(Comparator.comparingLong(Resend::at));

    /**
     * The latest entry for each region. Older entries in the queue are skipped when they are due.
     */
    private final Map<Long, Resend> last = new HashMap<>();

    /** Schedules the operator's next check, with a shorter delay for fast steps. */
    void schedule(Operator operator, long now) {
        if (!operator.status().ended()) {
            Step step = operator.steps().get(operator.currentStep());
            boolean fast =
                    step instanceof TransferLeader
                            || step instanceof PromoteLearner
                            || step instanceof EnterJoint
                            || step instanceof LeaveJoint;
            Resend resend = new Resend(now + (fast ? FAST_MILLIS : SLOW_MILLIS), operator);
            last.put(operator.regionId(), resend);
            queue.add(resend);
        }
    }

    /** Removes and returns the next running operator that is due, or null if there is none. */
    Operator take(long now) {
        while (!queue.isEmpty() && queue.peek().at() <= now) {
            Resend resend = queue.remove();
            Operator operator = resend.operator();
            if (last.remove(operator.regionId(), resend) && !operator.status().ended()) {
                return operator;
            }
        }
        return null;
    }
}
