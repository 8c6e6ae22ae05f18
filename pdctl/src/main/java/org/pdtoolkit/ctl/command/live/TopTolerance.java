package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.List;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.model.Outages;
import org.pdtoolkit.schedule.outage.FaultTolerance;

/**
 * The fault tolerance line of {@code top}. Computing it scans all regions, so the line is cached
 * until a store changes its state or the line expires. Not thread-safe.
 */
final class TopTolerance {
    private static final Duration KEEP_MIN = Duration.ofSeconds(10);

    /** A line is kept this many times as long as its scan took, to limit the load on PD. */
    private static final int KEEP_FACTOR = 20;

    /** Downloading more regions than this would stall the screen. */
    private static final long DOWNLOAD_REGIONS_MAX = 100_000;

    private final PdClient client;
    private List<String> storeStates = List.of();
    private long expiresNanos;
    private String line = "";

    TopTolerance(PdClient client) {
        this.client = client;
    }

    /** Returns the line, or an empty string if the cluster has no stores. */
    String line(ClusterState state) {
        List<String> states =
                state.stores().stream().map(store -> store.id() + store.state()).sorted().toList();
        long start = System.nanoTime();
        if (!states.equals(storeStates) || start - expiresNanos >= 0) {
            line = states.isEmpty() ? "" : "fault tolerance: " + read(state.regions());
            long end = System.nanoTime();
            expiresNanos = end + Math.max(KEEP_MIN.toNanos(), KEEP_FACTOR * (end - start));
            storeStates = states;
        }
        return line;
    }

    private String read(long regions) {
        try {
            Outages outages = new Outages(client);
            FaultTolerance tolerance =
                    regions > DOWNLOAD_REGIONS_MAX
                            ? outages.serverTolerance()
                            : outages.tolerance();
            return tolerance == null
                    ? "not checked for so many regions; run 'pdctl doctor'"
                    : tolerance.summary();
        } catch (CtlException e) {
            Cancellation.check();
            return "not checked: " + e.getMessage();
        }
    }
}
