package org.pdtoolkit.schedule.operator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.pdtoolkit.schedule.store.Priority;

/**
 * The operators that are waiting to start, in one queue per priority. Higher priorities are chosen
 * more often, but no priority starves. The two operators of a merge form one entry.
 */
final class WaitingOperators {
    private static final Map<Priority, Integer> WEIGHTS =
            new EnumMap<>(
                    Map.of(
                            Priority.LOW, 1,
                            Priority.MEDIUM, 4,
                            Priority.HIGH, 9,
                            Priority.URGENT, 16));

    private final Map<Priority, Deque<List<Operator>>> queues = new EnumMap<>(Priority.class);
    private final Map<String, Integer> counts = new HashMap<>();

    WaitingOperators() {
        for (Priority priority : Priority.values()) {
            queues.put(priority, new ArrayDeque<>());
        }
    }

    /**
     * Adds an entry to the queue.
     *
     * @param operators one operator, or the two operators of a merge
     */
    void put(List<Operator> operators) {
        queues.get(operators.get(0).priority()).add(operators);
        counts.merge(operators.get(0).description(), 1, Integer::sum);
    }

    /**
     * Picks a priority at random, favoring higher priorities, then removes and returns the oldest
     * entry of its queue. Returns null if all queues are empty.
     */
    List<Operator> take(RandomGenerator random) {
        int total = 0;
        for (Priority priority : Priority.values()) {
            total += queues.get(priority).isEmpty() ? 0 : WEIGHTS.get(priority);
        }
        int drawn = total == 0 ? 0 : random.nextInt(total);
        for (Priority priority : Priority.values()) {
            Deque<List<Operator>> queue = queues.get(priority);
            if (!queue.isEmpty()) {
                drawn -= WEIGHTS.get(priority);
                if (drawn < 0) {
                    return taken(queue.remove());
                }
            }
        }
        return null;
    }

    private List<Operator> taken(List<Operator> operators) {
        counts.computeIfPresent(
                operators.get(0).description(), (name, count) -> count == 1 ? null : count - 1);
        return operators;
    }

    /** Removes and returns the operators that have waited too long. */
    List<Operator> takeExpired(long now) {
        List<Operator> expired = new ArrayList<>();
        for (Deque<List<Operator>> queue : queues.values()) {
            while (!queue.isEmpty() && queue.peek().get(0).expired(now)) {
                expired.addAll(taken(queue.remove()));
            }
        }
        return expired;
    }

    /** Returns the number of waiting entries with the description. A merge pair counts once. */
    int count(String description) {
        return counts.getOrDefault(description, 0);
    }

    List<Operator> all() {
        return queues.values().stream().flatMap(Deque::stream).flatMap(List::stream).toList();
    }
}
