package org.pdtoolkit.schedule.rule;

import java.nio.charset.StandardCharsets;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Limits on placement rules, rule groups and region label rules. They apply to requests; a record
 * that is already stored loads whatever its size.
 */
public final class RuleLimits {
    /** Placement rules in a cluster; also rule groups, label rules and affinity groups. */
    public static final int RULES_MAX = 500_000;

    /** Key ranges of all label rules together. */
    public static final int LABEL_RANGES_MAX = 1_000_000;

    /** Placement rules that contain one key. Every check of a region there reads all of them. */
    public static final int OVERLAP_MAX = 1_024;

    /** Replicas that one rule asks for. */
    public static final int COUNT_MAX = 1_024;

    /** Characters of an id, a label key or a label value. */
    public static final int NAME_CHARS_MAX = 4_096;

    /** Bytes of a start or end key. TiKV's keys have 8 KiB at most, before they are encoded. */
    public static final int KEY_BYTES_MAX = 16 * 1_024;

    /** Constraints or location labels of a placement rule; labels of a label rule. */
    public static final int LABELS_MAX = 128;

    /** Values in all constraints of a placement rule. */
    public static final int VALUES_MAX = 4_096;

    private RuleLimits() {}

    /**
     * @param what the name of the quantity, for the message
     * @throws RuleRefused if {@code value} is above {@code max}
     */
    static void check(RuleRefused.Kind kind, String what, long value, long max) {
        if (value > max) {
            throw new RuleRefused(kind, what + " is " + value + ", expected at most " + max);
        }
    }

    /** Checks a total. One that is already above its limit may stay there or shrink. */
    static void checkTotal(RuleRefused.Kind kind, String what, long old, long value, long max) {
        if (value > old) {
            check(kind, "the number of " + what, value, max);
        }
    }

    static void checkName(RuleRefused.Kind kind, String what, String name) {
        check(kind, "the length of " + what, name.length(), NAME_CHARS_MAX);
    }

    /** Returns a stored id as its UTF-8 key has it: an unpaired surrogate is a question mark. */
    public static String wellFormed(String id) {
        return new String(id.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    static void checkKeys(RuleRefused.Kind kind, KeySpan span) {
        check(kind, "the length of start_key in bytes", span.start().size(), KEY_BYTES_MAX);
        check(kind, "the length of end_key in bytes", span.end().size(), KEY_BYTES_MAX);
    }
}
