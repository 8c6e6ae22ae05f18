package org.pdtoolkit.schedule.rule;

/**
 * The configuration of a rule group, which orders its rules relative to other groups.
 *
 * @param index groups with a lower index come first; ties are ordered by id
 * @param override whether this group's rules disable the rules of all earlier groups in their key
 *     ranges
 */
public record RuleGroup(String id, long index, boolean override) {
    /** Returns a group with the default configuration. */
    public static RuleGroup plain(String id) {
        return new RuleGroup(id, 0, false);
    }

    /**
     * Returns whether the configuration is the default. Such a group exists only while it has
     * rules.
     */
    public boolean plain() {
        return index == 0 && !override;
    }
}
