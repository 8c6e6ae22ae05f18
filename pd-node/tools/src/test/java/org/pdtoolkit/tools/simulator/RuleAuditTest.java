package org.pdtoolkit.tools.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.sim.LayoutOracle;
import org.pdtoolkit.schedule.sim.LayoutOracle.Layout;
import org.pdtoolkit.schedule.sim.LayoutOracle.Need;

/** Stores 1 to 3 are in the east and must have two voters; 4 and 5 must have one follower. */
class RuleAuditTest {
    private static final String TRANSFER = "0:{transfer leader from store 1 to store 4}";
    private static final String MOVE = "0:{add peer 9 on store 5}, 1:{remove peer on store 2}";

    private final RuleAudit audit = new RuleAudit(oracle());

    private static LayoutOracle oracle() {
        Map<Long, Map<String, String>> labels = new TreeMap<>();
        for (long store = 1; store <= 5; store++) {
            labels.put(store, Map.of("region", store <= 3 ? "east" : "west"));
        }
        return new LayoutOracle(
                labels,
                List.of(
                        new Need("voter", 2, "region", List.of("east"), ""),
                        new Need("follower", 1, "region", List.of("west"), "")));
    }

    /** Reports voters on these stores, of which the first leads, after a step of an operator. */
    private void observe(String steps, int step, long... stores) {
        Map<Long, Boolean> learners = new TreeMap<>();
        for (long store : stores) {
            learners.put(store, false);
        }
        String operator =
                "status: RUNNING, operator: op%d, createAt:%d, currentStep:%d, steps:[%s]"
                        .formatted(steps.length(), step, step, steps);
        audit.observe(
                1,
                new RuleAudit.State(new Layout(learners, stores[0]), false, Set.of()),
                () -> operator);
    }

    private void moveToTheWest() {
        observe("", 0, 1, 2, 4);
        observe(MOVE, 0, 1, 2, 4, 5);
        observe(MOVE, 1, 1, 4, 5);
    }

    private void assertViolations(int count) {
        assertEquals(count, audit.violations().size(), audit.violations().toString());
    }

    @Test
    void aMoveOutOfTheRulesCountsEvenIfItIsRepaired() {
        moveToTheWest();
        observe("0:{add peer 10 on store 3}", 0, 1, 3, 4, 5);
        assertViolations(1);
    }

    @Test
    void theMiddleOfAMoveDoesNotCount() {
        String steps = TRANSFER + ", 1:{transfer leader from store 4 to store 2}";
        observe("", 0, 1, 2, 4);
        observe(steps, 0, 4, 1, 2);
        observe(steps, 1, 2, 1, 4);
        assertViolations(0);
        assertEquals(1, audit.finished());
    }

    @Test
    void theRestOfACancelledMoveDoesNotCount() {
        observe("", 0, 1, 4, 5);
        observe("0:{add peer 10 on store 2}, 1:{remove peer on store 5}", 0, 1, 2, 4, 5);
        observe("0:{remove peer on store 2}", 0, 1, 4, 5);
        assertViolations(0);
    }

    @Test
    void aLayoutThatWasAlreadyWrongDoesNotCount() {
        observe("", 0, 1, 4, 5);
        observe(TRANSFER, 0, 4, 1, 5);
        assertViolations(0);
    }

    @Test
    void aDrainCountsIfAValidStoreIsLeft() {
        audit.draining.add(2L);
        moveToTheWest();
        assertViolations(1);
    }

    @Test
    void aDrainDoesNotCountIfNoValidLayoutIsLeft() {
        audit.draining.add(2L);
        audit.stopped.add(3L);
        moveToTheWest();
        assertViolations(0);
    }

    @Test
    void anEvictionCountsIfAnotherVoterMayLead() {
        audit.evicted = 1;
        observe("", 0, 1, 2, 4);
        observe(TRANSFER, 0, 4, 1, 2);
        assertViolations(1);
    }

    @Test
    void anEvictionDoesNotCountIfNoOtherVoterMayLead() {
        audit.evicted = 1;
        audit.stopped.add(2L);
        observe("", 0, 1, 2, 4);
        observe(TRANSFER, 0, 4, 1, 2);
        assertViolations(0);
    }

    @Test
    void anElectionDoesNotCount() {
        audit.stopped.add(1L);
        observe("", 0, 1, 2, 4);
        observe(TRANSFER, 0, 4, 1, 2);
        assertViolations(0);
    }
}
