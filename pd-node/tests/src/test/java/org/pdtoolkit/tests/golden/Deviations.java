package org.pdtoolkit.tests.golden;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The recorded test cases in which this implementation intentionally differs from PD or etcd.
 *
 * <p>Each line of a {@code *-deviations.txt} resource is {@code [SET:]CASE reason}. A reason that
 * starts with "sometimes" marks a difference that depends on timing, so the case may also match.
 * One that starts with "stderr only" still compares the exit code and standard output.
 */
final class Deviations {
    private final Map<String, String> reasons = new TreeMap<>();

    Deviations(String set, List<String> lines) {
        for (String line : lines) {
            String[] parts = line.split(" ", 2);
            if (parts.length < 2 || parts[1].isBlank()) {
                throw new IllegalArgumentException("deviation without a reason: " + line);
            }
            if (!parts[0].contains(":") || parts[0].startsWith(set + ":")) {
                reasons.put(parts[0].substring(parts[0].indexOf(':') + 1), parts[1]);
            }
        }
    }

    static Deviations of(RecordingSet set) throws IOException {
        List<String> lines = new ArrayList<>(resourceLines(set.id() + "-deviations.txt"));
        if (set == RecordingSet.CTL) {
            // Also load the known HTTP API differences, because pdctl prints the server's HTTP
            // response.
            lines.addAll(resourceLines("http-deviations.txt"));
        }
        return new Deviations(set.id(), lines);
    }

    /** Returns the lines of a resource in this package, without comments and blank lines. */
    static List<String> resourceLines(String name) throws IOException {
        try (InputStream in = Deviations.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    Set<String> cases() {
        return reasons.keySet();
    }

    /**
     * Returns an error message for each difference that is not a listed deviation, and for each
     * listed deviation that did not occur.
     *
     * @param differences the difference from the recording, by case id; an empty string if the case
     *     matches
     */
    List<String> check(Map<String, String> differences) {
        List<String> problems = new ArrayList<>();
        differences.forEach((id, difference) -> {
            String reason = reasons.get(id);
            if (reason == null && !difference.isEmpty()) {
                problems.add(id + " differs from the recording: " + difference);
            } else if (reason != null
                    && reason.startsWith("stderr only")
                    && !difference
                            .lines()
                            .skip(1)
                            .limit(1)
                            .allMatch(line -> line.startsWith("stderr: "))) {
                // After the title, the player lists the exit code, stdout and then stderr.
                problems.add(id + " differs in more than standard error: " + difference);
            } else if (reason != null && difference.isEmpty() && !reason.startsWith("sometimes")) {
                problems.add(id + " matches the recording; remove it from the deviations");
            }
        });
        return problems;
    }
}
