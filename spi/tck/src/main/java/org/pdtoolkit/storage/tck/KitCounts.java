package org.pdtoolkit.storage.tck;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counters for the summary line of a kit run. Thread-safe, but static, so only one test class may
 * run at a time.
 */
final class KitCounts {
    private static final Pattern RULE = Pattern.compile("(?:PRV|STO|LOG|ORD|SNP|RGN)_\\d\\d");

    /** Number of finished tests, counting each parameterized invocation. */
    static final AtomicLong TESTS = new AtomicLong();

    /** Number of injected faults: power losses, I/O errors and full disks. */
    static final AtomicLong FAULTS = new AtomicLong();

    /** Number of storages opened on simulated disks. */
    static final AtomicLong OPENS = new AtomicLong();

    /** Number of flipped bits. */
    static final AtomicLong FLIPS = new AtomicLong();

    /** Number of truncated files. */
    static final AtomicLong TRUNCATIONS = new AtomicLong();

    private static final AtomicLong[] ALL = {TESTS, FAULTS, OPENS, FLIPS, TRUNCATIONS};

    private KitCounts() {}

    static void reset() {
        for (AtomicLong count : ALL) {
            count.set(0);
        }
    }

    /** Returns the IDs of all rules that the kit tests, such as {@code STO-01}. */
    static Set<String> rules() {
        Set<String> rules = new TreeSet<>();
        for (Method method : StorageKit.class.getMethods()) {
            rules.addAll(rulesOf(method));
        }
        return rules;
    }

    /** Returns the rule IDs in the name of a test method. */
    static Set<String> rulesOf(Method method) {
        Set<String> rules = new TreeSet<>();
        Matcher matcher = RULE.matcher(method.getName());
        while (matcher.find()) {
            rules.add(matcher.group().replace('_', '-'));
        }
        return rules;
    }

    static String summary(String subject) {
        return "storage kit, "
                + subject
                + ": "
                + rules().size()
                + " rules, "
                + TESTS
                + " tests, "
                + FAULTS
                + " fault points, "
                + OPENS
                + " opens, "
                + FLIPS
                + " flips, "
                + TRUNCATIONS
                + " truncations";
    }
}
