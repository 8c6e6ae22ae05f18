package org.pdtoolkit.tests.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A history of concurrent calls on one register, with a linearizability checker (the Wing and Gong
 * search with Lowe's memoization).
 *
 * <p>Writers choose the values, and each value is written once. The register starts as {@link
 * #ABSENT}. Not thread-safe.
 */
public final class RegisterHistory {
    public static final int ABSENT = 0;

    /**
     * A wildcard for the register's value. As a call's precondition, it matches any value. As a
     * call's result, it means that the call does not change the register.
     */
    public static final int ANY = -1;

    /**
     * The end time of a call without a response. Such a call may take effect at any time, or never.
     */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * A recorded call.
     *
     * @param requires the value that the register must have before the call takes effect
     * @param leaves the value that the register has afterwards
     */
    private record Call(long start, long end, int requires, int leaves) {
        boolean known() {
            return end != NEVER;
        }
    }

    /** The start or end of a call, as a node in a list ordered by time. */
    private static final class Point {
        private final int call;
        private final boolean begin;
        private final long time;
        private Point previous;
        private Point next;
        private Point end;

        Point(int call, boolean begin, long time) {
            this.call = call;
            this.begin = begin;
            this.time = time;
        }

        void lift() {
            previous.next = next;
            if (next != null) {
                next.previous = previous;
            }
        }

        void putBack() {
            previous.next = this;
            if (next != null) {
                next.previous = this;
            }
        }
    }

    private record State(BitSet done, int value) {}

    private record Choice(Point begin, int valueBefore) {}

    private final List<Call> calls = new ArrayList<>();

    /** Records a read, or a failed compare-and-set that returned the current value. */
    public void read(long start, long end, int value) {
        calls.add(new Call(start, end, value, ANY));
    }

    /** Records a write. Pass {@link #NEVER} as the end if there was no response. */
    public void write(long start, long end, int value) {
        calls.add(new Call(start, end, ANY, value));
    }

    /**
     * Records a successful compare-and-set. Pass {@link #NEVER} as the end if there was no
     * response.
     */
    public void compareAndSet(long start, long end, int expected, int value) {
        calls.add(new Call(start, end, expected, value));
    }

    public int size() {
        return calls.size();
    }

    /** Returns whether some order of the calls respects real time and explains every response. */
    public boolean isLinearizable() {
        List<Call> relevant = relevant();
        long open = relevant.stream().filter(Call::known).count();
        Point head = points(relevant);
        BitSet done = new BitSet(relevant.size());
        Set<State> seen = new HashSet<>();
        Deque<Choice> choices = new ArrayDeque<>();
        int value = ABSENT;
        Point at = head.next;
        while (open > 0) {
            if (at != null && at.begin) {
                Call call = relevant.get(at.call);
                boolean fits = call.requires() == ANY || call.requires() == value;
                int after = call.leaves() == ANY ? value : call.leaves();
                if (fits && seen.add(stateAfter(done, at.call, after))) {
                    choices.push(new Choice(at, value));
                    done.set(at.call);
                    value = after;
                    open -= call.known() ? 1 : 0;
                    at.lift();
                    at.end.lift();
                    at = head.next;
                } else {
                    at = at.next;
                }
                continue;
            }
            // Reached the end of a call that is not linearized yet, so backtrack.
            if (choices.isEmpty()) {
                return false;
            }
            Choice last = choices.pop();
            done.clear(last.begin().call);
            value = last.valueBefore();
            open += relevant.get(last.begin().call).known() ? 1 : 0;
            last.begin().end.putBack();
            last.begin().putBack();
            at = last.begin().next;
        }
        return true;
    }

    private static State stateAfter(BitSet done, int call, int value) {
        BitSet after = (BitSet) done.clone();
        after.set(call);
        return new State(after, value);
    }

    /**
     * Returns the calls to check. Omits writes that got no response and whose value no client
     * observed, because no other call can depend on them.
     */
    private List<Call> relevant() {
        Set<Integer> required = new HashSet<>(List.of(ABSENT));
        calls.forEach(call -> required.add(call.requires()));
        return calls.stream()
                .filter(call -> call.known() || required.contains(call.leaves()))
                .toList();
    }

    private static Point points(List<Call> calls) {
        List<Point> points = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            Point begin = new Point(i, true, calls.get(i).start());
            begin.end = new Point(i, false, calls.get(i).end());
            points.add(begin);
            points.add(begin.end);
        }
        // Sort starts before ends, so that calls with a common instant count as concurrent.
        points.sort(
                Comparator.<Point>comparingLong(point -> point.time)
                        .thenComparing(point -> !point.begin));
        Point head = new Point(-1, true, Long.MIN_VALUE);
        Point last = head;
        for (Point point : points) {
            point.previous = last;
            last.next = point;
            last = point;
        }
        return head;
    }
}
