package org.pdtoolkit.ctl.command.live;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.cli.OperatorWords;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * The operators that PD is done with, each told once. PD keeps them for ten minutes, so that one
 * which took less time than there is between two looks is not missed.
 */
final class EndedOperators {
    private static final String PATH = "/pd/api/v1/operators/records";

    private Set<String> told = Set.of();
    private long latest;

    /** Those that ended since the last call; at the first call, all that PD still knows. */
    List<String> next(PdClient client) {
        List<String> fresh = new ArrayList<>();
        List<String> all = read(client);
        for (String text : all) {
            if (!told.contains(text)) {
                fresh.add(text);
            }
            latest = Math.max(latest, OperatorWords.endSecond(text));
        }
        told = Set.copyOf(all);
        return fresh;
    }

    private List<String> read(PdClient client) {
        List<String> all = new ArrayList<>();
        try {
            String path = PATH + (latest == 0 ? "" : "?from=" + latest);
            Object tree = Json.parse(client.get("get what was done to regions", path).body());
            if (tree instanceof List<?> list) {
                list.forEach(text -> all.add(String.valueOf(text)));
            }
        } catch (CtlException e) {
            // This is how PD says that there are none; one that is very old does not know the path.
            boolean none = e.getMessage().contains("ErrOperatorNotFound");
            if (!none && e.exit() != ExitCode.NOT_FOUND) {
                throw e;
            }
        }
        return all;
    }
}
