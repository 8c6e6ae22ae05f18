package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.model.ClusterTolerance;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.Outages;
import org.pdtoolkit.schedule.outage.FaultTolerance;

/**
 * The fault tolerance line of {@code top}. Computing it scans all regions, so the line is cached
 * until a store or member changes its state or the line expires. Not thread-safe.
 */
final class TopTolerance {
    private static final Duration KEEP_MIN = Duration.ofSeconds(10);

    /** A line is kept this many times as long as its scan took, to limit the load on PD. */
    private static final int KEEP_FACTOR = 20;

    /** Downloading more regions than this would stall the screen. */
    private static final long DOWNLOAD_REGIONS_MAX = 100_000;

    private final PdClient client;
    private List<String> knownStates = List.of();
    private long expiresNanos;
    private String line = "";

    TopTolerance(PdClient client) {
        this.client = client;
    }

    /** Returns the line, or an empty string if the cluster has no stores. */
    String line(ClusterState state, List<Member> members) {
        List<String> states =
                Stream.concat(
                                state.stores().stream().map(store -> store.id() + store.state()),
                                members.stream().map(member -> member.id() + member.healthy()))
                        .sorted()
                        .toList();
        long start = System.nanoTime();
        if (!states.equals(knownStates) || start - expiresNanos >= 0) {
            line =
                    state.stores().isEmpty()
                            ? ""
                            : "fault tolerance: " + read(state.regions(), members);
            long end = System.nanoTime();
            expiresNanos = end + Math.max(KEEP_MIN.toNanos(), KEEP_FACTOR * (end - start));
            knownStates = states;
        }
        return line;
    }

    private String read(long regions, List<Member> members) {
        try {
            Outages outages = new Outages(client);
            FaultTolerance tolerance =
                    regions > DOWNLOAD_REGIONS_MAX
                            ? outages.serverTolerance()
                            : outages.tolerance();
            return tolerance == null
                    ? "not checked for so many regions; run 'pdctl doctor'"
                    : ClusterTolerance.read(client, tolerance, members).summary();
        } catch (CtlException e) {
            Cancellation.check();
            return "not checked: " + e.getMessage();
        }
    }
}
