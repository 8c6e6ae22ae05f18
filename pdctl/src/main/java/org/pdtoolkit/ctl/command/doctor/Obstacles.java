package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.api.SchedulingApi.Finding;
import org.pdtoolkit.ctl.cli.CheckReport;

/**
 * The blocking findings in responses of the explain endpoints: conditions that last until an
 * administrator acts.
 */
final class Obstacles {
    private final Set<String> reasons = new LinkedHashSet<>();
    private final Set<String> steps = new LinkedHashSet<>();

    /**
     * Adds the findings of one response, which is {@code null} if the server has no such endpoint.
     */
    void addAll(List<Finding> explanation) {
        for (Finding finding : explanation) {
            if (finding.blocks()) {
                add(finding.reason(), finding.nextStep());
            }
        }
    }

    void add(String reason, String step) {
        reasons.add(reason);
        steps.add(step);
    }

    boolean isEmpty() {
        return reasons.isEmpty();
    }

    /** Reports a warning that ends in the reasons, with the server's steps. */
    void warn(CheckReport report, String check, String finding, Commands commands) {
        List<String> prose = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (String step : steps) {
            List<String> command = commands.inStep(step);
            command.stream().filter(line -> !lines.contains(line)).forEach(lines::add);
            String text = command.isEmpty() ? step : step.replaceFirst("(^|: )pdctl .*", "");
            if (!text.isEmpty()) {
                prose.add(text);
            }
        }
        report.add(
                check,
                CheckReport.Verdict.WARNING,
                finding + ": " + String.join("; ", reasons),
                prose.isEmpty() ? "remove the cause" : String.join(". Also: ", prose),
                lines);
    }
}
