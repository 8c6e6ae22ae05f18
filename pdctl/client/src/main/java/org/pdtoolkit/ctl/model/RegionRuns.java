package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/**
 * Reads the size and load of regions, summed by key prefix. pd-node computes the sums; for other
 * servers and for a bundle, this class downloads the regions and runs the same code.
 */
public final class RegionRuns {
    private static final long PROGRESS_REGIONS = 200_000;

    private RegionRuns() {}

    /** Returns the runs that overlap a span, in key order. */
    public static List<RegionRun> read(
            PdClient client, KeySpan span, int prefixBytes, Consumer<String> progress) {
        List<RegionRun> runs = new ArrayList<>();
        String query =
                "prefix_bytes="
                        + prefixBytes
                        + "&start_key="
                        + RegionScan.escaped(span.start())
                        + "&end_key="
                        + RegionScan.escaped(span.end());
        try {
            client.read(
                    "get the region statistics",
                    RegionApi.RANGE_STATS.query(query),
                    body -> {
                        runs.clear();
                        RegionApi.forEachRun(body, runs::add);
                    });
            return runs;
        } catch (CtlException e) {
            if (!e.isMissingRoute() && !e.is(Reason.NOT_IN_BUNDLE)) {
                throw e;
            }
        }
        long[] count = {0};
        RegionScan.in(
                client,
                span,
                region -> {
                    RegionRun next = RegionRun.of(region, RegionScan.isReported(region));
                    RegionRun joined =
                            runs.isEmpty() ? null : runs.getLast().join(next, prefixBytes);
                    if (joined == null) {
                        runs.add(next);
                    } else {
                        runs.set(runs.size() - 1, joined);
                    }
                    if (++count[0] % PROGRESS_REGIONS == 0) {
                        progress.accept("read " + count[0] + " regions");
                    }
                });
        return runs;
    }

    /** Returns whether runs leave no hole in the spans. Both lists are in key order. */
    public static boolean cover(List<RegionRun> runs, List<KeySpan> spans) {
        int next = 0;
        KeySpan covered = null;
        for (RegionRun run : runs) {
            boolean adjacent = covered != null && run.span().start().compareTo(covered.end()) <= 0;
            covered = adjacent ? new KeySpan(covered.start(), run.span().end()) : run.span();
            while (next < spans.size() && covered.covers(spans.get(next))) {
                next++;
            }
        }
        return next == spans.size();
    }
}
