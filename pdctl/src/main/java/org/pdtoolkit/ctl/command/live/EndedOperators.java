package org.pdtoolkit.ctl.command.live;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.cli.OperatorText;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * Polls PD for finished operators and returns each operator only once. PD keeps finished operators
 * for ten minutes, so an operator that starts and ends between two polls is still reported.
 */
final class EndedOperators {
    private static final String PATH = "/pd/api/v1/operators/records";

    private Set<String> reported = Set.of();
    private long latest;

    /**
     * Returns the operators that finished since the previous call. The first call returns all that
     * PD has kept.
     */
    List<String> next(PdClient client) {
        List<String> fresh = new ArrayList<>();
        List<String> all = read(client);
        for (String text : all) {
            if (!reported.contains(text)) {
                fresh.add(text);
            }
            latest = Math.max(latest, OperatorText.endSecond(text));
        }
        reported = Set.copyOf(all);
        return fresh;
    }

    private List<String> read(PdClient client) {
        List<String> all = new ArrayList<>();
        try {
            String path = PATH + (latest == 0 ? "" : "?from=" + latest);
            Object tree = Json.parse(client.get("get the finished operators", path).body());
            if (tree instanceof List<?> list) {
                list.forEach(text -> all.add(String.valueOf(text)));
            }
        } catch (CtlException e) {
            // Treat two errors as "no finished operators": ErrOperatorNotFound, which PD returns
            // instead of an empty list, and a 404 from very old versions that lack the endpoint.
            boolean none = e.getMessage().contains("ErrOperatorNotFound");
            if (!none && e.exit() != ExitCode.NOT_FOUND) {
                throw e;
            }
        }
        return all;
    }
}
