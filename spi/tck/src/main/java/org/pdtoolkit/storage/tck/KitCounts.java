package org.pdtoolkit.storage.tck;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * Counters for the summary of a kit run. Thread-safe, but static, so only one test class may run at
 * a time.
 */
final class KitCounts {
    private static final Pattern RULE = Pattern.compile("(?:PRV|STO|LOG|ORD|SNP|RGN)_\\d\\d");

    /** Number of tests that were not skipped, counting each parameterized invocation. */
    private static final AtomicLong TESTS = new AtomicLong();

    /** Number of injected faults: power losses, I/O errors and full disks. */
    static final AtomicLong FAULTS = new AtomicLong();

    /** Number of storages opened on simulated disks. */
    static final AtomicLong OPENS = new AtomicLong();

    /** Number of flipped bits. */
    static final AtomicLong FLIPS = new AtomicLong();

    /** Number of truncated files. */
    static final AtomicLong TRUNCATIONS = new AtomicLong();

    /** Number of storages that were checked after a real process was killed. */
    static final AtomicLong KILLS = new AtomicLong();

    /** The reason for skipping a test that needs the simulated disk. */
    static final String NOT_SIMULATED = "the backend cannot run on the simulated disk";

    private static final AtomicLong[] ALL = {TESTS, FAULTS, OPENS, FLIPS, TRUNCATIONS, KILLS};

    /** The guarantees that only the simulated disk can check, by the tests that check them. */
    private static final Map<Class<?>, String> GUARANTEES =
            Map.of(
                    CrashRules.class,
                    "power loss; a kill keeps the page cache, so a missing fsync goes unnoticed",
                    FaultRules.class,
                    "I/O errors, a full disk and a read-only disk",
                    DamageRules.class,
                    "detection of corrupt and truncated files",
                    SpaceRules.class,
                    "the disk space of snapshot installs that a kill interrupts",
                    ClockRules.class,
                    "steps of the wall clock",
                    UnchangedRules.class,
                    "that a refused directory stays unchanged, and that lost files are noticed",
                    RegionCrashRules.class,
                    "region metadata under power loss, corruption and disk errors");

    /** The rules of the tests that were not skipped. */
    private static final Set<String> TESTED = new ConcurrentSkipListSet<>();

    /** The rules of the tests that were skipped for {@link #NOT_SIMULATED}, by guarantee. */
    private static final Map<String, Set<String>> UNCHECKED = new ConcurrentSkipListMap<>();

    private static volatile String backend;

    /** Records which tests ran, and which guarantees the skipped tests leave unchecked. */
    static final class Recorder implements AfterTestExecutionCallback {
        @Override
        public void afterTestExecution(ExtensionContext context) {
            backend = ((KitSubject) context.getRequiredTestInstance()).provider().name();
            Method test = context.getRequiredTestMethod();
            Throwable failure = context.getExecutionException().orElse(null);
            if (!(failure instanceof TestAbortedException)) {
                TESTS.incrementAndGet();
                TESTED.addAll(rulesOf(test));
            } else if (String.valueOf(failure.getMessage()).endsWith(NOT_SIMULATED)) {
                UNCHECKED
                        .computeIfAbsent(
                                GUARANTEES.get(test.getDeclaringClass()),
                                guarantee -> new ConcurrentSkipListSet<>())
                        .addAll(rulesOf(test));
            }
        }
    }

    private KitCounts() {}

    static void reset() {
        for (AtomicLong count : ALL) {
            count.set(0);
        }
        TESTED.clear();
        UNCHECKED.clear();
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

    static boolean hasUnchecked() {
        return !UNCHECKED.isEmpty();
    }

    static String summary() {
        StringBuilder text = new StringBuilder();
        text.append(
                "storage kit, %s: %s of %s rules, %s tests, "
                        .formatted(backend, TESTED.size(), rules().size(), TESTS));
        if (UNCHECKED.isEmpty()) {
            text.append(
                    "%s fault points, %s opens, %s flips, %s truncations"
                            .formatted(FAULTS, OPENS, FLIPS, TRUNCATIONS));
            return text.toString();
        }
        text.append(KILLS).append(" recoveries after kill -9");
        text.append("\nNOT CHECKED, because ").append(NOT_SIMULATED).append(':');
        UNCHECKED.forEach((guarantee, rules) ->
                text.append("\n- ")
                        .append(guarantee)
                        .append("\n  skipped tests of ")
                        .append(String.join(" ", rules)));
        return text.toString();
    }
}
