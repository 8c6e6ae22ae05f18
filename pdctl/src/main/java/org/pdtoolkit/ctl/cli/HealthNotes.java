package org.pdtoolkit.ctl.cli;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.RegionQuorum;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.text.Words;

/** Notes for the views that rest on region heartbeats, about what those cannot show. */
public final class HealthNotes {
    private HealthNotes() {}

    /**
     * Says what the lists of these checks cannot show yet, so that an empty one is no all-clear.
     */
    public static void afterChecks(Invocation call, Set<String> checks) {
        boolean ofPeers =
                Stream.of("down-peer", "pending-peer", "miss-peer").anyMatch(checks::contains);
        if (!ofPeers && !checks.contains("no-quorum") && !checks.contains("no-leader")) {
            return;
        }
        attempt(
                call,
                client -> {
                    StoreLiveness stores = StoreLiveness.read(client);
                    List<Long> silent = stores.in(StoreLiveness.State.SILENT);
                    if (ofPeers && !silent.isEmpty()) {
                        call.note(unreportedPeers(silent));
                    } else {
                        noteNewLeader(call, client, stores);
                    }
                });
    }

    /** Says whether a table or picture that sums up regions includes some that do not serve. */
    public static void afterSummary(Invocation call) {
        if (!call.isForPeople() && call.settings().format() != Format.TABLE) {
            return;
        }
        attempt(
                call,
                client -> {
                    RegionQuorum quorum = RegionQuorum.read(client);
                    if (quorum.lost() > 0) {
                        call.note(
                                "the cluster has no quorum in "
                                        + Words.count(quorum.lost(), "region")
                                        + ", whose figures are old; see 'pdctl region --check"
                                        + " no-quorum'");
                    } else if (quorum.degraded() > 0) {
                        call.note(
                                "the cluster has "
                                        + Words.count(quorum.degraded(), "region")
                                        + " with a peer on a dead store; see 'pdctl doctor'");
                    }
                });
    }

    private static String unreportedPeers(List<Long> silent) {
        return ("PD has no heartbeat from %s. TiKV reports a down peer only after ten minutes, and"
                        + " never for a region without a quorum; see 'pdctl region --store %s' and"
                        + " 'pdctl region --check no-quorum'")
                .formatted(
                        Words.stores(silent),
                        silent.stream()
                                .map(Long::toUnsignedString)
                                .collect(Collectors.joining(",")));
    }

    private static void noteNewLeader(Invocation call, PdClient client, StoreLiveness stores) {
        // A region on silent stores may never report, so waiting would not help.
        if (!stores.in(StoreLiveness.State.UNKNOWN).isEmpty()
                || (stores.in(StoreLiveness.State.SILENT).isEmpty()
                        && !RegionScan.sample(client).stream().allMatch(RegionScan::isReported))) {
            call.note(
                    "the list may be incomplete: the PD leader has no heartbeat yet of some stores"
                            + " or regions; try again in a minute");
        }
    }

    private static void attempt(Invocation call, Consumer<PdClient> notes) {
        try {
            notes.accept(call.failFastClient());
        } catch (CtlException e) {
            Cancellation.check();
            call.note("the regions may be worse than this shows: " + e.getMessage());
        }
    }
}
