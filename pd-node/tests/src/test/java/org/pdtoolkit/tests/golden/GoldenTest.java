package org.pdtoolkit.tests.golden;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.opentest4j.TestAbortedException;
import org.pdtoolkit.tests.golden.RecordingSet.Scenario;

/**
 * Replays every recorded scenario against pd-node, each on a new cluster.
 *
 * <p>A scenario passes if its cases differ from the recording exactly where {@link Deviations} says
 * so. The logs of a failed scenario stay in {@code target/golden}.
 *
 * <p>System properties:
 *
 * <ul>
 *   <li>{@code golden}: the sets or scenarios to run, separated by commas, with {@code *} as a
 *       wildcard; for example {@code etcd,grpc/operator-*,store-write}. By default, CI runs all but
 *       {@code http}, and the release check runs that set.
 *   <li>{@code golden.jobs}: the number of scenarios that run concurrently.
 *   <li>{@code golden.shared}: the folder with the recordings; the default is {@code shared} beside
 *       the repository.
 * </ul>
 */
class GoldenTest {
    private static final String SELECTION = System.getProperty("golden", "*");

    /**
     * The number of scenarios that run concurrently. A scenario mostly waits, so several can share
     * a core.
     */
    private static final int JOBS =
            Integer.getInteger(
                    "golden.jobs", Math.min(8, 3 * Runtime.getRuntime().availableProcessors()));

    private final ExecutorService pool = Executors.newFixedThreadPool(JOBS);

    private final Map<RecordingSet, List<Replay.Result>> results =
            new EnumMap<>(RecordingSet.class);

    @TestFactory
    Stream<DynamicTest> scenarios() throws Exception {
        // A selection may name any set.
        return replay(set -> set != RecordingSet.HTTP || System.getProperty("golden") != null);
    }

    /** The set "ctl" sends most of the same requests through pdctl. */
    @Tag("long")
    @TestFactory
    Stream<DynamicTest> scenariosWithoutPdctl() throws Exception {
        assumeTrue(
                System.getProperty("golden") == null,
                "not applicable: -Dgolden selects the scenarios");
        return replay(set -> set == RecordingSet.HTTP);
    }

    private Stream<DynamicTest> replay(Predicate<RecordingSet> sets) throws Exception {
        List<DynamicTest> tests = new ArrayList<>();
        for (RecordingSet set : RecordingSet.values()) {
            if (sets.test(set)) {
                tests.addAll(start(set));
            }
        }
        assertFalse(tests.isEmpty(), "no scenario matches -Dgolden=" + SELECTION);
        // The stream is lazy: the skipped cases are known only after the scenarios have run.
        return Stream.concat(
                tests.stream(), Stream.of(results).flatMap(all -> skippedCases().stream()));
    }

    /**
     * Starts the selected scenarios of a recording set in the background, and returns dynamic tests
     * that wait for their results.
     */
    private List<DynamicTest> start(RecordingSet set) throws Exception {
        boolean present = Files.isDirectory(set.folder());
        List<Scenario> scenarios =
                present
                        ? set.scenarios().stream().filter(GoldenTest::isSelected).toList()
                        : List.of();
        if (present && scenarios.isEmpty()) {
            return List.of();
        }
        Tools tools;
        try {
            tools = Tools.assumeInstalled(set);
        } catch (TestAbortedException e) {
            String reason = e.getMessage() + " (all " + set.id() + " scenarios)";
            return List.of(dynamicTest(set.id(), () -> abort(reason)));
        }
        Deviations deviations = Deviations.of(set);
        assertEquals(
                List.of(),
                set.unknownCases(deviations.cases()),
                "deviations that name no recorded case");
        List<DynamicTest> tests = new ArrayList<>();
        for (Scenario scenario : scenarios) {
            Replay replay = new Replay(scenario, tools, deviations);
            Future<Replay.Result> result = pool.submit(replay::run);
            tests.add(dynamicTest(scenario.toString(), () -> verify(scenario, result.get())));
        }
        return tests;
    }

    private static boolean isSelected(Scenario scenario) {
        for (String name : SELECTION.split(",", -1)) {
            boolean isSet = Stream.of(RecordingSet.values()).anyMatch(set -> set.id().equals(name));
            String pattern = isSet ? name + "/*" : name.contains("/") ? name : "*/" + name;
            if (scenario.toString().matches(pattern.replace("*", ".*"))) {
                return true;
            }
        }
        return false;
    }

    private void verify(Scenario scenario, Replay.Result result) {
        results.computeIfAbsent(scenario.set(), set -> new ArrayList<>()).add(result);
        assertTrue(
                result.problems().isEmpty(),
                scenario + ": " + String.join("\n", result.problems()));
    }

    /** Returns a skipped test for each case that was not compared, so that reports list it. */
    private List<DynamicTest> skippedCases() {
        return results.values().stream()
                .flatMap(List::stream)
                .flatMap(result -> result.skipped().entrySet().stream())
                .map(skip -> dynamicTest(skip.getKey(), () -> abort(skip.getValue())))
                .toList();
    }

    /** Prints the case counts, and saves them for the report at the end of scripts/test. */
    @AfterEach
    void summarize() throws IOException {
        pool.shutdownNow();
        List<String> lines = new ArrayList<>();
        results.forEach((set, all) -> lines.add(summary(set, all)));

        lines.forEach(System.out::println);
        Files.write(
                Files.createDirectories(Replay.OUTPUT).resolve("summary.txt"),
                lines,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private static String summary(RecordingSet set, List<Replay.Result> all) {
        List<String> differences =
                all.stream().flatMap(result -> result.differences().values().stream()).toList();
        long matching = differences.stream().filter(String::isEmpty).count();
        return "%s: %d scenarios, %d cases run (%d match, %d differ), %d skipped"
                .formatted(
                        set.id(),
                        all.stream().filter(result -> !result.differences().isEmpty()).count(),
                        differences.size(),
                        matching,
                        differences.size() - matching,
                        all.stream().mapToInt(result -> result.skipped().size()).sum());
    }
}
