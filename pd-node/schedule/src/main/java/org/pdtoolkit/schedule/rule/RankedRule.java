package org.pdtoolkit.schedule.rule;

import org.pdtoolkit.schedule.region.KeySpan;

/**
 * A placement rule with its group. The natural order is the order in which rules apply: by group
 * index, group id, rule index and rule id.
 *
 * @param serial a version number that changes whenever the rule or its group changes; comparable
 *     only between {@link RuleSet}s that were derived from one another
 */
record RankedRule(Rule rule, RuleGroup group, long serial) implements Comparable<RankedRule> {
    /** Returns a search key that sorts before every rule of the same group. */
    RankedRule groupStart() {
        Rule first = Rule.of(group.id(), "", Rule.Role.VOTER, 1).withOrder(Long.MIN_VALUE, false);
        return new RankedRule(first, group, 0);
    }

    KeySpan span() {
        return rule.span();
    }

    boolean inGroupOf(RankedRule other) {
        return group.id().equals(other.group.id());
    }

    @Override
    public int compareTo(RankedRule other) {
        int order = Long.compare(group.index(), other.group.index());
        order = order != 0 ? order : group.id().compareTo(other.group.id());
        order = order != 0 ? order : Long.compare(rule.index(), other.rule.index());
        return order != 0 ? order : rule.id().compareTo(other.rule.id());
    }
}
