package org.pdtoolkit.schedule.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.store.Priority;

class WaitingOperatorsTest {
    private final WaitingOperators waiting = new WaitingOperators();
    private final SplittableRandom chance = new SplittableRandom(7);

    private static Operator operator(Priority priority, String description, long now) {
        Step step = new TransferLeader(1, 2, List.of());
        return new Operator(
                        description,
                        "",
                        Fixture.region(1, "{1*,2}"),
                        Set.of(OperatorKind.LEADER),
                        List.of(step),
                        now)
                .priority(priority);
    }

    @Test
    void urgentOperatorsAreTakenMoreOftenButNotAlways() {
        Map<Priority, Integer> taken = new EnumMap<>(Priority.class);
        for (Priority priority : Priority.values()) {
            waiting.put(List.of(operator(priority, "x", 0)));
        }
        for (int i = 0; i < 30_000; i++) {
            List<Operator> next = waiting.take(chance);
            taken.merge(next.get(0).priority(), 1, Integer::sum);
            waiting.put(next);
        }
        assertEquals(1_000, taken.get(Priority.LOW), 150);
        assertEquals(4_000, taken.get(Priority.MEDIUM), 300);
        assertEquals(9_000, taken.get(Priority.HIGH), 400);
        assertEquals(16_000, taken.get(Priority.URGENT), 400);
    }

    @Test
    void theOldestOfAPriorityComesFirst() {
        Operator first = operator(Priority.LOW, "a", 0);
        Operator second = operator(Priority.LOW, "b", 0);
        waiting.put(List.of(first));
        waiting.put(List.of(second));
        assertEquals(1, waiting.count("b"));
        assertEquals(List.of(first), waiting.take(chance));
        assertEquals(List.of(second), waiting.take(chance));
        assertEquals(0, waiting.count("b"));
        assertNull(waiting.take(chance));
    }

    @Test
    void waitingOperatorsExpireAfterThreeSeconds() {
        Operator old = operator(Priority.HIGH, "a", 0);
        Operator young = operator(Priority.HIGH, "a", 1_000);
        waiting.put(List.of(old));
        waiting.put(List.of(young));
        assertEquals(List.of(old), waiting.takeExpired(Operator.EXPIRE_MILLIS));
        assertEquals(Operator.Status.EXPIRED, old.status());
        assertEquals(List.of(young), waiting.all());
    }
}
