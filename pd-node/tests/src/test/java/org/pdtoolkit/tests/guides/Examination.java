package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.support.Await;

/** Runs {@code pdctl doctor} on a {@link FaultyHost}, and follows its advice. */
final class Examination {
    /** The checks that judge the machine on which the test runs. */
    private static final Set<String> OF_THE_MACHINE = Set.of("disk", "swap");

    /** The host's stores have zones that no rule uses, which these checks always report. */
    private static final Set<String> OF_THE_ZONES = Set.of("tolerance", "labels");

    /** A run of doctor is expensive for the members, which share their cores with other tests. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final FaultyHost lab;

    /** A finding that is not ok. */
    record Problem(
            String check, String verdict, String finding, String step, List<String> commands) {
        boolean is(String checkAndVerdict, String phrase) {
            return checkAndVerdict.equals(check + " " + verdict) && finding.contains(phrase);
        }
    }

    Examination(FaultyHost lab) {
        this.lab = lab;
    }

    /** Runs doctor once, checks its exit code, and returns the problems. */
    List<Problem> problems() {
        Pdctl.Output output = lab.attempt("doctor -o json");
        assertFalse(output.out().isEmpty(), output::toString);
        List<Problem> problems = new ArrayList<>();
        try {
            for (JsonNode row : FaultyHost.JSON.readTree(output.out())) {
                List<String> commands = new ArrayList<>();
                row.get("commands").forEach(command -> commands.add(command.asText()));
                problems.add(
                        new Problem(
                                row.get("check").asText(),
                                row.get("verdict").asText(),
                                row.get("finding").asText(),
                                row.get("next_step").asText(),
                                commands));
            }
        } catch (IOException e) {
            throw new AssertionError(output.toString(), e);
        }
        boolean failed = problems.stream().anyMatch(problem -> problem.verdict().equals("failed"));
        assertEquals(failed ? 9 : 0, output.exitCode(), output::toString);
        problems.removeIf(problem ->
                problem.verdict().equals("ok")
                        || OF_THE_MACHINE.contains(problem.check())
                        || OF_THE_ZONES.contains(problem.check()));
        return problems;
    }

    /** Repeats doctor until its problems meet a condition, and returns them. */
    List<Problem> await(String what, Predicate<List<Problem>> condition) {
        return Await.value(what, PAUSE, this::problems, condition);
    }

    /**
     * Waits until doctor reports a problem, and returns it.
     *
     * @param checkAndVerdict such as {@code stores failed}
     * @param phrase a part of the finding
     */
    Problem find(String checkAndVerdict, String phrase) {
        Predicate<Problem> wanted = problem -> problem.is(checkAndVerdict, phrase);
        return await(checkAndVerdict + ": " + phrase, all -> all.stream().anyMatch(wanted)).stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow();
    }

    /** Runs the commands of a problem as printed. */
    void follow(Problem problem) {
        assertFalse(problem.commands().isEmpty(), () -> "no command for " + problem);
        for (String command : problem.commands()) {
            if (command.startsWith("pdctl ")) {
                lab.pdctl(command.substring("pdctl ".length()));
            } else {
                lab.host().run(command);
            }
        }
    }

    void awaitHealthy() {
        await("no problem", List::isEmpty);
    }
}
