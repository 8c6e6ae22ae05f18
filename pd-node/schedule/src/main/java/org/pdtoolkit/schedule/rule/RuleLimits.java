package org.pdtoolkit.schedule.rule;

import java.nio.charset.StandardCharsets;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Limits on placement rules, rule groups and region label rules. The limits apply only to requests;
 * stored records are loaded regardless of their size.
 */
public final class RuleLimits {
    /**
     * The maximum number of placement rules. Also limits rule groups, label rules and affinity
     * groups.
     */
    public static final int RULES_MAX = 500_000;

    /** The maximum total number of key ranges in all label rules. */
    public static final int LABEL_RANGES_MAX = 1_000_000;

    /**
     * The maximum number of placement rules that may overlap at any key. This bounds the cost of
     * checking a region, which reads all of them.
     */
    public static final int OVERLAP_MAX = 1_024;

    /** The maximum replica count of one rule. */
    public static final int COUNT_MAX = 1_024;

    /** The maximum length of an id, a label key or a label value. */
    public static final int NAME_CHARS_MAX = 4_096;

    /** The maximum size of a start or end key. TiKV's keys are at most 8 KiB before encoding. */
    public static final int KEY_BYTES_MAX = 16 * 1_024;

    /**
     * The maximum number of constraints or location labels in a placement rule, or of labels in a
     * label rule.
     */
    public static final int LABELS_MAX = 128;

    /** The maximum total number of values in the constraints of a placement rule. */
    public static final int VALUES_MAX = 4_096;

    private RuleLimits() {}

    /**
     * Checks a value against its limit.
     *
     * @param what the name of the quantity, for the message
     * @throws RuleRefused if {@code value} is above {@code max}
     */
    static void check(RuleRefused.Kind kind, String what, long value, long max) {
        if (value > max) {
            throw new RuleRefused(kind, what + " is " + value + ", expected at most " + max);
        }
    }

    /**
     * Checks a total, such as the number of rules, against its limit. A total above the limit is
     * rejected only if it has grown since {@code old}.
     */
    static void checkTotal(RuleRefused.Kind kind, String what, long old, long value, long max) {
        if (value > old) {
            check(kind, "the number of " + what, value, max);
        }
    }

    static void checkName(RuleRefused.Kind kind, String what, String name) {
        check(kind, "the length of " + what, name.length(), NAME_CHARS_MAX);
    }

    /**
     * Returns the id as it appears in its UTF-8 storage key, with unpaired surrogates replaced by
     * question marks.
     */
    public static String wellFormed(String id) {
        return new String(id.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    static void checkKeys(RuleRefused.Kind kind, KeySpan span) {
        check(kind, "the length of start_key in bytes", span.start().size(), KEY_BYTES_MAX);
        check(kind, "the length of end_key in bytes", span.end().size(), KEY_BYTES_MAX);
    }
}
