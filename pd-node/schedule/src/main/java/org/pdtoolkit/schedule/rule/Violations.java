package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * How far a layout is from its placement rules, as {@link LayoutJudge} finds. The components are in
 * the order of importance, and less is better.
 *
 * @param missingVoters the voters that the rules ask for and that no peer can be, within the label
 *     constraints and the isolation level
 * @param missingLearners the same for learners
 * @param failing the peers that the rules need although they are failing
 * @param roles the voters that must become learners, and the reverse
 * @param leader 1 if a rule with the role {@code leader} lacks the leader, and 1 more if the
 *     leader's own rule forbids it to lead
 * @param extra the peers that serve no rule
 */
public record Violations(
        int missingVoters, int missingLearners, int failing, int roles, int leader, int extra)
        implements Comparable<Violations> {
    public static final Violations NONE = new Violations(0, 0, 0, 0, 0, 0);

    private static final Comparator<Violations> ORDER =
            Comparator.comparingInt(Violations::missingVoters)
                    .thenComparingInt(Violations::missingLearners)
                    .thenComparingInt(Violations::failing)
                    .thenComparingInt(Violations::roles)
                    .thenComparingInt(Violations::leader)
                    .thenComparingInt(Violations::extra);

    @Override
    public int compareTo(Violations other) {
        return ORDER.compare(this, other);
    }

    public boolean worseThan(Violations other) {
        return compareTo(other) > 0;
    }

    /** Returns the number of peers that a repair must add or replace. */
    public int wanted() {
        return missingVoters + missingLearners + failing;
    }

    /** Describes the violations, or returns an empty string if there are none. */
    public String text() {
        List<String> parts = new ArrayList<>();
        add(parts, missingVoters, "voter", "missing in an allowed location");
        add(parts, missingLearners, "learner", "missing in an allowed location");
        add(parts, failing, "peer", "unhealthy or leaving");
        add(parts, roles, "peer", "in the wrong role");
        if (leader > 0) {
            parts.add("the leader on a store where the rules do not want it");
        }
        add(parts, extra, "peer", "serving no rule");
        return String.join(", ", parts);
    }

    private static void add(List<String> parts, int count, String noun, String state) {
        if (count > 0) {
            parts.add(count + " " + noun + (count == 1 ? " " : "s ") + state);
        }
    }
}
