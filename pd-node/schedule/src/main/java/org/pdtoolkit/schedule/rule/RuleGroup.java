package org.pdtoolkit.schedule.rule;

/**
 * How the rules of one group stand to those of others.
 *
 * @param index groups with a lower one come first; equal ones follow their ids
 * @param override where this group has rules, those of all groups before it do not count
 */
public record RuleGroup(String id, long index, boolean override) {
    /** A group that exists only because rules name it. */
    public static RuleGroup plain(String id) {
        return new RuleGroup(id, 0, false);
    }

    /** Whether there is nothing to keep: the group lasts as long as it has rules. */
    public boolean plain() {
        return index == 0 && !override;
    }
}
