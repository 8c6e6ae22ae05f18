package org.pdtoolkit.ctl.command.live;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.model.OperatorText;

/**
 * Polls PD for finished operators and returns each operator only once. PD keeps finished operators
 * for ten minutes, so an operator that starts and ends between two polls is still reported.
 */
final class EndedOperators {
    /** A wall-clock time that is followed by a monotonic one, as in Go's format. */
    private static final Pattern WALL_TIME =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d [\\d:.]+ \\S+ \\S+ (?=m=)");

    /** How long before the newest finish time a reported operator is still remembered. */
    private static final long KEPT_SECONDS = 60;

    /**
     * The finish time of each reported operator, by its description without wall-clock times. PD
     * may derive those again for each response, so they can differ by a millisecond.
     */
    private final Map<String, Long> reported = new HashMap<>();

    private long latest;

    /**
     * Returns the operators that finished since the previous call. The first call returns all that
     * PD has kept.
     */
    List<String> next(PdClient client) {
        List<String> fresh = new ArrayList<>();
        Set<String> listed = new HashSet<>();
        for (String text : read(client)) {
            long end = OperatorText.endSecond(text);
            String key = WALL_TIME.matcher(text).replaceAll("");
            listed.add(key);
            if (reported.put(key, end) == null) {
                fresh.add(text);
            }
            latest = Math.max(latest, end);
        }
        reported.entrySet()
                .removeIf(old ->
                        old.getValue() < latest - KEPT_SECONDS && !listed.contains(old.getKey()));
        return fresh;
    }

    private List<String> read(PdClient client) {
        try {
            return client.get(
                    "get the finished operators",
                    SchedulingApi.FINISHED_OPERATORS.query(latest == 0 ? "" : "from=" + latest));
        } catch (CtlException e) {
            // Treat two errors as "no finished operators": ErrOperatorNotFound, which PD returns
            // instead of an empty list, and a 404 from very old versions that lack the endpoint.
            boolean none = e.is(Reason.NO_OPERATOR);
            if (!none && e.exit() != ExitCode.NOT_FOUND) {
                throw e;
            }
            return List.of();
        }
    }
}
