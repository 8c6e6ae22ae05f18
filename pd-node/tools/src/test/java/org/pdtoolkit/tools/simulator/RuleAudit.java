package org.pdtoolkit.tools.simulator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.schedule.sim.LayoutOracle;
import org.pdtoolkit.schedule.sim.LayoutOracle.Layout;

/**
 * Finds the operators that take a region from a layout that meets the rules to one that does not.
 *
 * <p>The layouts come from the stores, and the verdict from {@link LayoutOracle}. PD's description
 * of an operator serves only to tell where a move begins and ends. An operator that does not reach
 * its last step is not judged. Surplus peers break no rule, because a repair may add a peer with
 * one operator and remove another with the next.
 */
final class RuleAudit {

    /** The name and epoch identify an operator. pd-node's createAt can vary between responses. */
    private static final Pattern RUNNING =
            Pattern.compile("status: RUNNING, operator: (.*?), createAt:.*?currentStep:(\\d+)");

    private static final Pattern STEP = Pattern.compile("(\\d+):\\{([^}]*)");

    /** The indexes in {@link LayoutOracle#distance} of the leader's faults and of extra peers. */
    private static final int LEADER = 3;

    private static final int SURPLUS = 4;

    /**
     * The state of a region in a heartbeat.
     *
     * @param pending the stores whose peers have not caught up
     */
    record State(Layout layout, boolean joint, Set<Long> pending) {}

    /**
     * An operator, and the state of its region before its first step.
     *
     * @param resumed whether that state is the middle of an earlier move
     */
    private record Move(String operator, State from, boolean resumed) {}

    final Set<Long> stopped = new TreeSet<>();
    final Set<Long> draining = new TreeSet<>();

    /** The store whose leaders are evicted, or 0. */
    long evicted;

    private final LayoutOracle oracle;
    private final Map<Long, State> states = new HashMap<>();
    private final Map<Long, Move> moves = new HashMap<>();
    private final Set<Long> unfinished = new TreeSet<>();
    private final List<String> violations = new ArrayList<>();
    private int finished;

    RuleAudit(LayoutOracle oracle) {
        this.oracle = oracle;
    }

    /** Returns a description of each operator that broke a rule. */
    List<String> violations() {
        return List.copyOf(violations);
    }

    /** Returns the number of operators that reached their last step. */
    int finished() {
        return finished;
    }

    /**
     * Takes a region's state before PD learns of it, so that the operator that caused a change is
     * still at that step.
     *
     * @param operator fetches PD's description of the region's operator
     */
    void observe(long region, State state, Supplier<String> operator) {
        State last = states.put(region, state);
        if (last == null
                || (last.layout().equals(state.layout()) && last.joint() == state.joint())) {
            return;
        }
        Move move = moves.remove(region);
        if (stopped.contains(last.layout().leader())) {
            // The stores have elected a leader without PD.
            return;
        }
        boolean resumed = !unfinished.add(region);
        String description = operator.get();
        Matcher running = RUNNING.matcher(description);
        if (!running.find()) {
            return;
        }
        if (move == null || !move.operator().equals(running.group(1))) {
            move = new Move(running.group(1), last, resumed);
        }
        moves.put(region, move);
        boolean transfer = last.layout().leader() != state.layout().leader();
        if (!state.joint() && isLastStep(description, running.group(2), transfer)) {
            finished++;
            moves.remove(region);
            unfinished.remove(region);
            if (!move.resumed() && breaksRule(move.from(), state.layout())) {
                violations.add(describe(move, state.layout()));
            }
        }
    }

    /** The kind of the step is compared too, in case another operator has just taken over. */
    private static boolean isLastStep(String description, String current, boolean transfer) {
        boolean last = false;
        for (Matcher step = STEP.matcher(description); step.find(); ) {
            last =
                    step.group(1).equals(current)
                            && step.group(2).startsWith("transfer leader") == transfer;
        }
        return last;
    }

    private boolean breaksRule(State from, Layout to) {
        return !from.joint()
                && meets(from.layout(), SURPLUS)
                && !meets(to, SURPLUS)
                && !isUnavoidable(from, to);
    }

    /** Returns whether the layout has none of the oracle's first kinds of fault. */
    private boolean meets(Layout layout, int kinds) {
        return Arrays.stream(oracle.distance(layout), 0, kinds).allMatch(faults -> faults == 0);
    }

    private boolean isUnavoidable(State from, Layout to) {
        Layout before = from.layout();
        List<Long> usable = oracle.labels().keySet().stream().filter(this::isUsable).toList();
        if (oracle.anyValid(usable, evicted) == null || to.equals(before.without(stopped))) {
            return true;
        }
        // A leader that must leave its store need not wait for data to be moved.
        return !mayLead(before.leader())
                && meets(to, LEADER)
                && before.learners().keySet().stream()
                        .filter(store -> mayLead(store) && !from.pending().contains(store))
                        .noneMatch(store -> meets(before.ledBy(store), SURPLUS));
    }

    private boolean isUsable(long store) {
        return !stopped.contains(store) && !draining.contains(store);
    }

    private boolean mayLead(long store) {
        return isUsable(store) && store != evicted;
    }

    private String describe(Move move, Layout to) {
        return "%s): from %s to %s, with the faults %s; evicted %d, draining %s, stopped %s"
                .formatted(
                        move.operator(),
                        move.from().layout(),
                        to,
                        Arrays.toString(oracle.distance(to)),
                        evicted,
                        draining,
                        stopped);
    }
}
