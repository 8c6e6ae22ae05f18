package org.pdtoolkit.schedule.operator;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Schedules the next check of each running operator, and decides when its command is repeated if
 * its region sends no heartbeat. The delay is measured from the last check. PD measures it from the
 * operator's start, and so resends commands that it has only just sent.
 *
 * <p>The delay between the repeats of one command doubles. A store's gRPC library buffers every
 * command, so repeats would keep a slow store from ever catching up. A command is therefore
 * repeated only if the store has executed a later one, or as the single probe of a store that has
 * executed none for a while. That time belongs to the store, and outlasts the operators. A store's
 * newest command has no later one to go by, so its first repeat needs no probe.
 */
final class ResendQueue {
    private static final long FAST_MILLIS = 2_000;
    private static final long SLOW_MILLIS = 5_000;
    private static final long REPEAT_MILLIS_MAX = 30_000;
    private static final long PROBE_MILLIS_MIN = 250;

    private record Resend(long at, Operator operator) {}

    /**
     * An operator's last command, and how long after it the same one may follow.
     *
     * @param first the number that the command had when it was first sent
     * @param latest the number of its last repeat
     */
    private record Sent(
            int step, long storeId, long at, long delayMillis, long first, long latest) {}

    /** How a store keeps up with its commands, which are numbered in the order of sending. */
    private static final class Progress {
        /** The highest number of a command that the store is known to have executed. */
        long executed;

        /** The number of the last command that was not a repeat. */
        long newest;

        /** The time of the last executed command or probe. */
        long at;

        long probeMillis;
    }

    private final PriorityQueue<Resend> queue =
            new PriorityQueue<>(Comparator.comparingLong(Resend::at));

    /**
     * The latest entry for each region. Older entries in the queue are skipped when they are due.
     */
    private final Map<Long, Resend> last = new HashMap<>();

    private final Map<Long, Sent> sent = new HashMap<>();
    private final Map<Long, Progress> stores = new HashMap<>();
    private long commands;

    /** Schedules the operator's next check, with a shorter delay for fast steps. */
    void schedule(Operator operator, long now) {
        if (!operator.status().ended()) {
            Resend resend = new Resend(now + interval(operator), operator);
            last.put(operator.regionId(), resend);
            queue.add(resend);
        }
    }

    private static long interval(Operator operator) {
        Step step = operator.steps().get(operator.currentStep());
        boolean fast =
                step instanceof TransferLeader
                        || step instanceof PromoteLearner
                        || step instanceof EnterJoint
                        || step instanceof LeaveJoint;
        return fast ? FAST_MILLIS : SLOW_MILLIS;
    }

    /** Returns whether the store was sent the current step's command too recently to repeat it. */
    boolean tooSoon(Operator operator, long storeId, long now) {
        Sent before = sameCommand(operator, storeId);
        if (before == null) {
            return false;
        }
        Progress store = progress(storeId);
        return now - before.at < before.delayMillis
                || (store.executed < before.latest
                        && store.newest != before.latest
                        && now - store.at < store.probeMillis);
    }

    private Progress progress(long storeId) {
        return stores.computeIfAbsent(storeId, id -> new Progress());
    }

    /** Records that the operator's last command has taken effect. */
    void onStepFinished(Operator operator, long now) {
        Sent done = sent.remove(operator.regionId());
        if (done != null) {
            Progress store = progress(done.storeId);
            store.executed = Math.max(store.executed, done.first);
            store.at = now;
            store.probeMillis = now - done.at <= FAST_MILLIS ? 0 : store.probeMillis / 2;
        }
    }

    /**
     * Records that the current step's command was sent to a store.
     *
     * @param reported whether it answers a heartbeat, which does not lengthen the delay
     */
    void onSent(Operator operator, long storeId, long now, boolean reported) {
        Sent before = sameCommand(operator, storeId);
        long delay =
                before == null
                        ? interval(operator)
                        : Math.min(REPEAT_MILLIS_MAX, before.delayMillis * (reported ? 1 : 2));
        Progress store = progress(storeId);
        if (before != null && !reported && store.executed < before.latest) {
            store.at = now;
            store.probeMillis =
                    Math.min(REPEAT_MILLIS_MAX, Math.max(PROBE_MILLIS_MIN, 2 * store.probeMillis));
        }
        commands++;
        long first = before == null ? commands : before.first;
        store.newest = Math.max(store.newest, first);
        sent.put(
                operator.regionId(),
                new Sent(operator.currentStep(), storeId, now, delay, first, commands));
    }

    private Sent sameCommand(Operator operator, long storeId) {
        Sent before = sent.get(operator.regionId());
        return before != null && before.step == operator.currentStep() && before.storeId == storeId
                ? before
                : null;
    }

    /** Forgets the commands of an operator that has ended. */
    void onEnded(Operator operator) {
        sent.remove(operator.regionId());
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
