package org.pdtoolkit.member.group;

/**
 * Limits on membership changes.
 *
 * @param strict whether to reject a change that would put the quorum at risk
 * @param learnersMax maximum number of learners
 */
public record ReconfigurationRules(boolean strict, int learnersMax) {
    public static final ReconfigurationRules DEFAULT = new ReconfigurationRules(true, 1);
}
