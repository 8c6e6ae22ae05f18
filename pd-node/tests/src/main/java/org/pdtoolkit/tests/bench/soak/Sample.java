package org.pdtoolkit.tests.bench.soak;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The resources of one member at one time.
 *
 * @param seconds time since the start of the run
 * @param leader whether the member was the PD leader
 */
record Sample(long seconds, String member, long pid, boolean leader, Map<Measure, Double> values) {
    static final String CSV_HEADER =
            Arrays.stream(Measure.values())
                    .map(Measure::label)
                    .collect(Collectors.joining(",", "seconds,member,pid,role,", ""));

    String csv() {
        String head = seconds + "," + member + "," + pid + (leader ? ",leader," : ",follower,");
        return Arrays.stream(Measure.values())
                .map(measure -> String.format(Locale.ROOT, "%.1f", values.get(measure)))
                .collect(Collectors.joining(",", head, ""));
    }
}
