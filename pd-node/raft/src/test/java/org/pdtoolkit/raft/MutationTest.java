package org.pdtoolkit.raft;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.pdtoolkit.mutation.PatchedClasses;

/**
 * Verifies that the tests can fail: each injected bug must be caught by its designated test or
 * simulation invariant.
 */
@Tag("slow")
class MutationTest {
    private static final int SEEDS = 1000;

    /**
     * Time limit for a test run with an injected bug. A test that hangs does not count as having
     * caught the bug. The limit is long, because scripts/test runs this class at the lowest
     * priority.
     */
    private static final Duration LIMIT = Duration.ofHours(2);

    @TestFactory
    Stream<DynamicTest> everyPlantedBugIsCaught() {
        return Mutant.all().stream()
                .map(mutant ->
                        DynamicTest.dynamicTest(
                                mutant.name(),
                                () -> assertTimeoutPreemptively(LIMIT, () -> catches(mutant))));
    }

    @Test
    void theUnchangedCorePasses() {
        String text = "final class Raft {";
        PatchedClasses core = Mutant.core(Mutant.patch("Raft.java", text, text));
        assertNull(hunt(core, 3));
        assertTrue(failures(core.named("ElectionTest")).isEmpty());
    }

    private static void catches(Mutant mutant) {
        PatchedClasses core = Mutant.core(mutant.patch());
        if (mutant.witness().equals(Mutant.SIMULATION)) {
            String violation = hunt(core, SEEDS);
            assertNotNull(violation, "no seed finds it");
            assertTrue(violation.contains(mutant.symptom()), violation);
        } else {
            Map<String, Throwable> failures = failures(core.named(mutant.witness()));
            assertTrue(
                    failures.keySet().stream().anyMatch(test -> test.contains(mutant.symptom())),
                    () -> "failed instead: " + failures.keySet());
        }
    }

    private static String hunt(PatchedClasses core, int seeds) {
        return (String) core.call("SimulationTest", "firstViolation", seeds);
    }

    /** Runs the tests of a class, and returns the failures by unique test id. */
    private static Map<String, Throwable> failures(Class<?> tests) {
        Map<String, Throwable> failures = new LinkedHashMap<>();
        List<String> started = new ArrayList<>();
        LauncherDiscoveryRequest request =
                LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests)).build();
        LauncherConfig config =
                LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .enableLauncherSessionListenerAutoRegistration(false)
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .build();
        Launcher launcher = LauncherFactory.create(config);
        launcher.execute(
                request,
                new TestExecutionListener() {
                    @Override
                    public void executionStarted(TestIdentifier test) {
                        started.add(test.getUniqueId());
                    }

                    @Override
                    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                        if (result.getStatus() == Status.FAILED) {
                            failures.put(
                                    test.getUniqueId(),
                                    result.getThrowable().orElseGet(AssertionError::new));
                        }
                    }
                });
        assertTrue(started.size() > 2, "no tests in " + tests);
        return failures;
    }
}
