package org.pdtoolkit.schedule.rule;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.TreeSet;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Checks that the rules which apply to each key allow exactly one leader. Sweeps over the given key
 * ranges only, and maintains the active rules incrementally instead of listing them for each
 * segment.
 *
 * <p>Not thread-safe; an instance is used for one sweep.
 */
final class RuleValidator {
    private final Boundaries boundaries;

    /** The rules that overlap the key ranges being validated, ordered by start key. */
    private final List<RankedRule> rules;

    private int next;
    private int open;

    /**
     * The rules that contain the current key of the sweep and have an end key, ordered by end key.
     */
    private final PriorityQueue<RankedRule> ending =
            new PriorityQueue<>(Comparator.comparing(rule -> rule.span().end()));

    private final NavigableSet<RankedRule> leaders = new TreeSet<>();
    private final NavigableSet<RankedRule> voters = new TreeSet<>();
    private final NavigableSet<RankedRule> overriding = new TreeSet<>();
    private final NavigableSet<RankedRule> inOverridingGroups = new TreeSet<>();

    private RuleValidator(Boundaries boundaries, List<RankedRule> rules) {
        this.boundaries = boundaries;
        this.rules = rules;
    }

    /**
     * Validates the placement rules in {@code spans}, one segment (the keys between two adjacent
     * rule boundaries) at a time. As in PD, the keys before the first rule need no rule.
     *
     * @throws RuleRefused for the first segment without rules, without a voter or with two leaders
     */
    static void validate(
            SpanIndex<RankedRule> index, Boundaries boundaries, Collection<KeySpan> spans) {
        Bytes first = boundaries.first();
        if (first == null) {
            throw new RuleRefused(RuleRefused.Kind.LIST, "no rule left");
        }
        RuleValidator sweep = new RuleValidator(boundaries, index.overlapping(spans));
        for (KeySpan span : Spans.union(spans)) {
            if (span.start().compareTo(first) >= 0) {
                sweep.check(span);
            } else if (Spans.before(first, span.end())) {
                sweep.check(new KeySpan(first, span.end()));
            }
        }
    }

    private void check(KeySpan span) {
        check(span.start());
        boundaries.splitKeys(span).forEach(this::check);
    }

    private void check(Bytes key) {
        while (next < rules.size() && rules.get(next).span().start().compareTo(key) <= 0) {
            RankedRule rule = rules.get(next++);
            update(rule, true);
            if (!rule.span().end().isEmpty()) {
                ending.add(rule);
            }
        }
        while (!ending.isEmpty() && !Spans.before(key, ending.peek().span().end())) {
            update(ending.poll(), false);
        }
        String problem = open == 0 ? "no rule" : problem(applied(leaders, 2), applied(voters, 1));
        if (!problem.isEmpty()) {
            KeySpan span = boundaries.segment(key);
            throw new RuleRefused(
                    RuleRefused.Kind.LIST,
                    problem + " for range {" + hex(span.start()) + ", " + hex(span.end()) + "}");
        }
    }

    private void update(RankedRule ranked, boolean opens) {
        open += opens ? 1 : -1;
        Rule rule = ranked.rule();
        if (rule.role().mayLead()) {
            update(rule.role() == Rule.Role.LEADER ? leaders : voters, ranked, opens);
        }
        if (rule.override()) {
            update(overriding, ranked, opens);
        }
        if (ranked.group().override()) {
            update(inOverridingGroups, ranked, opens);
        }
    }

    private static void update(NavigableSet<RankedRule> set, RankedRule rule, boolean opens) {
        if (opens) {
            set.add(rule);
        } else {
            set.remove(rule);
        }
    }

    /** Sums the replica counts of the rules that are not overridden, stopping at {@code enough}. */
    private long applied(NavigableSet<RankedRule> candidates, int enough) {
        RankedRule cutoff =
                inOverridingGroups.isEmpty() ? null : inOverridingGroups.last().groupStart();
        long count = 0;
        RankedRule rule = candidates.isEmpty() ? null : candidates.last();
        while (rule != null && count < enough && (cutoff == null || rule.compareTo(cutoff) >= 0)) {
            RankedRule later = overriding.higher(rule);
            boolean overridden = later != null && later.inGroupOf(rule);
            count += overridden ? 0 : rule.rule().count();
            rule = candidates.lower(overridden ? rule.groupStart() : rule);
        }
        return count;
    }

    /**
     * Returns whether the rules that apply to a key, after resolving overrides, are valid together.
     */
    static boolean isValid(List<Rule> applied) {
        long leaders = 0;
        long voters = 0;
        for (Rule rule : applied) {
            leaders += rule.role() == Rule.Role.LEADER ? rule.count() : 0;
            voters += rule.role() == Rule.Role.VOTER ? rule.count() : 0;
        }
        return problem(leaders, voters).isEmpty();
    }

    private static String problem(long leaders, long voters) {
        if (leaders > 1) {
            return "multiple leader replicas";
        }
        return leaders + voters < 1 ? "needs at least one leader or voter" : "";
    }

    private static String hex(Bytes key) {
        return key.toHex().toUpperCase(Locale.ROOT);
    }
}
