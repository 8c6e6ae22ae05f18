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
import org.pdtoolkit.ctl.model.RegionRepairs;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.text.Words;

/** Notes for the views that rest on region heartbeats, about what those cannot show. */
public final class HealthNotes {
    private static final String INCOMPLETE = "the list may be incomplete: ";

    private HealthNotes() {}

    /**
     * Says what the lists of these checks cannot show yet, so that an empty one is no all-clear.
     *
     * @param noted whether the caller has said that some regions have not reported
     */
    public static void afterChecks(Invocation call, Set<String> checks, boolean noted) {
        if (Set.of("not-reported").containsAll(checks)) {
            return;
        }
        boolean ofPeers =
                Stream.of("down-peer", "pending-peer", "miss-peer").anyMatch(checks::contains);
        boolean ofStores = ofPeers || checks.contains("no-quorum") || checks.contains("no-leader");
        attempt(
                call,
                client -> {
                    StoreLiveness stores = ofStores ? StoreLiveness.read(client) : null;
                    if (ofPeers && !stores.in(StoreLiveness.State.SILENT).isEmpty()) {
                        call.note(unreportedPeers(stores.in(StoreLiveness.State.SILENT)));
                    } else if (!noted) {
                        noteNewLeader(call, client, stores);
                    }
                });
    }

    /**
     * Like {@link #afterChecks} for pd-ctl's output, which gets a note only about unreported
     * regions.
     */
    public static void afterRawCheck(Invocation call) {
        Cancellation.orElse(
                () -> {
                    noteNewLeader(call, call.failFastClient(), null);
                    return true;
                },
                false);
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

    /** {@code stores} is null for checks that do not depend on the stores' heartbeats. */
    private static void noteNewLeader(Invocation call, PdClient client, StoreLiveness stores) {
        if (stores != null && !stores.in(StoreLiveness.State.UNKNOWN).isEmpty()) {
            call.note(
                    INCOMPLETE
                            + "the PD leader has no heartbeat yet of some stores; try"
                            + " again in a minute");
            return;
        }
        RegionRepairs known = RegionRepairs.read(client, "none");
        if (known.unreported() > 0) {
            call.note(INCOMPLETE + known.unreportedText() + "; '--check not-reported' lists them");
        } else if (known.guessed()
                && (call.isForPeople() || call.settings().format() == Format.TABLE)) {
            call.note(RegionRepairs.GUESSED);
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
