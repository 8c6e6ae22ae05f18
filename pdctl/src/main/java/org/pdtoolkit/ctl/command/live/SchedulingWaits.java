package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.SchedulingApi.Finding;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.Explanation;
import org.pdtoolkit.ctl.model.RegionQuorum;
import org.pdtoolkit.ctl.model.RegionRepairs;
import org.pdtoolkit.ctl.model.RegionRepairs.State;
import org.pdtoolkit.ctl.model.SchedulingBlock;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.model.UnregisteredStores;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;

/** {@code wait idle} and {@code wait store}: wait for scheduling to finish. */
final class SchedulingWaits {
    private static final List<String> STATES = List.of("Up", "Offline", "Tombstone");
    private static final Duration REFRESH = Duration.ofSeconds(5);
    private static final Duration ESTIMATE_MAX = Duration.ofDays(365);
    private static final String RECOVER =
            "start these stores; if their data is lost for good, run 'pdctl recover'";

    private String subject = "";
    private String diagnosis = "";
    private long diagnosedAt;
    private long leftBefore = -1;
    private boolean ignoresBlocked;
    private boolean guessed;

    static CommandNode idleNode() {
        return WaitCommand.limited(
                        "idle",
                        "Waits until no operator runs and no region needs repair.",
                        SchedulingWaits::idle,
                        "pdctl wait idle --wait 1h")
                .about(
                        "A region needs repair if it has no quorum, breaks a placement"
                                + " rule, has a peer that is down, surplus or on an Offline"
                                + " store, or awaits a split or a move to a better location."
                                + " Every region must have reported to this PD leader. If PD"
                                + " cannot repair a region, the command prints why and keeps"
                                + " waiting.",
                        "Balancing is no repair; see 'wait balanced'.");
    }

    private static void idle(Invocation call) {
        SchedulingWaits waits = new SchedulingWaits();
        WaitCommand.await(call, waits::whyNotIdle);
        if (waits.guessed) {
            call.note(RegionRepairs.GUESSED);
        }
    }

    static CommandNode storeNode() {
        return WaitCommand.limited(
                        "store",
                        "Waits until a store reaches a state.",
                        SchedulingWaits::store,
                        "pdctl store delete 4 && pdctl wait store 4 Tombstone")
                .about(
                        "While a store is drained, prints what is left and why it is stuck.",
                        "A store stays Up for 20 s after its last heartbeat; use 'wait restart' to"
                                + " prove a restart.")
                .argument("ID", "the store id", CompletionSource.STORES)
                .argument("STATE", "Up, Offline or Tombstone", STATES);
    }

    private static void store(Invocation call) {
        String id = Ids.decimal(call.argument(0), "store id", "pdctl wait store 4 Tombstone");
        String state =
                STATES.stream()
                        .filter(call.argument(1)::equalsIgnoreCase)
                        .findFirst()
                        .orElse(call.argument(1));
        if (!STATES.contains(state)) {
            throw CtlException.invalid(
                    state, "state", "Up, Offline or Tombstone", "pdctl wait store 4 Tombstone");
        }
        SchedulingWaits waits = new SchedulingWaits();
        WaitCommand.await(call, client -> waits.whyNotInState(client, id, state));
    }

    private String whyNotInState(PdClient client, String id, String wanted) {
        StoreStatus store;
        try {
            store = StoreStatus.read(client, id);
        } catch (CtlException e) {
            return UnregisteredStores.awaited(client, Long.parseUnsignedLong(id), e);
        }
        String state = store.state();
        if (state.equals(wanted)) {
            // A new PD leader calls a store Up before it has heard from it.
            return state.equals("Up")
                            && !store.hasStatistics()
                            && StoreLiveness.read(client).states().get(store.id())
                                    != StoreLiveness.State.LIVE
                    ? "store " + id + " has sent no heartbeat to this PD leader yet"
                    : "";
        }
        String head = "store " + id + " is " + state;
        return state.equals("Offline") && wanted.equals("Tombstone")
                ? cached(head, () -> head + drain(client, store))
                : head;
    }

    /** Describes what is left on an Offline store, and why it does not move. */
    private String drain(PdClient client, StoreStatus store) {
        String id = store.idText();
        long left = store.regionCount();
        boolean stalled = left == leftBefore;
        leftBefore = left;
        Explanation explanation = Explanation.read(client, "store", id);
        List<Finding> remaining = explanation.withCause("remaining");
        if (remaining.isEmpty()) {
            if (left == 0) {
                return "";
            }
            List<Finding> causes = withoutExplain(client);
            return ": "
                    + Words.count(left, "region")
                    + " left"
                    + (causes.isEmpty() ? timeLeft(client, id) : describe(causes));
        }
        List<Finding> causes = explanation.blocking();
        if (causes.isEmpty() && stalled) {
            causes =
                    explanation.findings().stream()
                            .filter(finding -> finding.who().equals("drain"))
                            .filter(finding -> !finding.cause().matches("remaining|moving"))
                            .toList();
        }
        return ": " + remaining.get(0).reason() + describe(causes);
    }

    /** Returns PD's estimate for a store that is being added or removed, if it has one. */
    private static String timeLeft(PdClient client, String id) {
        try {
            double seconds =
                    client.get("get the progress", StoreApi.PROGRESS.query("id=" + id))
                            .leftSeconds();
            return seconds > 0 && seconds < ESTIMATE_MAX.toSeconds()
                    ? ", about "
                            + Times.span(Duration.ofSeconds((long) Math.ceil(seconds)))
                            + " to go"
                    : "";
        } catch (CtlException e) {
            // PD returns an error until it has measured the progress.
            Cancellation.check();
            return "";
        }
    }

    /** Returns the causes of a stuck drain that an original PD reveals. */
    private static List<Finding> withoutExplain(PdClient client) {
        List<Finding> causes = new ArrayList<>(SchedulingStops.inSettings(client));
        causes.addAll(pausedRepair(client));
        RegionQuorum quorum = RegionQuorum.read(client);
        if (quorum.lost() > 0) {
            causes.add(Finding.of("quorum", noQuorum(quorum), "no-quorum", true, RECOVER));
        }
        return causes;
    }

    private static List<Finding> pausedRepair(PdClient client) {
        return SchedulingStops.stopping(
                SchedulingBlock.Work.REPAIR, SchedulingStops.pauses(client));
    }

    private String whyNotIdle(PdClient client) {
        int busy = client.operators().size();
        return whyNotRepaired(client, busy);
    }

    /**
     * Returns why a region needs repair, whatever operators run, or an empty string. A region that
     * has all its peers does not count if PD cannot place them better.
     */
    String whyNotRepaired(PdClient client) {
        ignoresBlocked = true;
        return whyNotRepaired(client, 0);
    }

    private String whyNotRepaired(PdClient client, int busy) {
        RegionQuorum quorum = RegionQuorum.read(client);
        if (quorum.lost() > 0) {
            return noQuorum(quorum) + "; next step: " + RECOVER;
        }
        if (busy > 0) {
            return busy + (busy == 1 ? " operator is running" : " operators are running");
        }
        if (!quorum.settled()) {
            return "the new PD leader has not received a heartbeat from every store yet";
        }
        List<Finding> stops = SchedulingStops.all(client, quorum.stores());
        for (Finding stop : stops) {
            if (stop.cause().equals(SchedulingStops.NOT_PREPARED)) {
                return stop.reason();
            }
        }
        for (StoreStatus store : quorum.stores().stores().values()) {
            if (store.isOffline() && store.regionCount() > 0) {
                String head = store.name() + " is Offline";
                return cached(head, () -> head + drain(client, store));
            }
        }
        String repair = cached("repairs", () -> pendingRepair(client, stops));
        return !repair.isEmpty() || quorum.degraded() == 0
                ? repair
                : have(quorum.degraded())
                        + " a peer on a store that sends no heartbeats"
                        + describe(stops);
    }

    /** Describes the repairs that are due although no operator runs. */
    private String pendingRepair(PdClient client, List<Finding> stops) {
        RegionRepairs repairs = RegionRepairs.read(client, "all");
        guessed = repairs.guessed();
        List<Long> due =
                ignoresBlocked
                        ? repairs.except(State.DEFERRED, State.BLOCKED)
                        : repairs.except(State.DEFERRED);
        if (!due.isEmpty()) {
            return (repairs.complete() ? "" : "at least ")
                    + Words.count(due.size(), "region")
                    + (due.size() == 1 ? " needs" : " need")
                    + " repair"
                    + describe(
                            stops.isEmpty()
                                    ? why(client, Long.toUnsignedString(due.get(0)))
                                    : stops);
        }
        if (repairs.unreported() > 0) {
            return repairs.unreportedText();
        }
        return guessed || !repairs.in(State.BLOCKED).isEmpty()
                ? inLists(client, stops)
                : repairs.holes() ? "no region covers some keys" : "";
    }

    /** Looks for repairs in the lists of pd-server. */
    private static String inLists(PdClient client, List<Finding> stops) {
        for (String kind : List.of("miss-peer", "down-peer", "extra-peer")) {
            RegionApi.Regions page = client.get("check the regions", RegionApi.CHECK.at(kind));
            long count = page.count();
            if (count > 0) {
                List<RegionApi.RegionInfo> regions = page.regions();
                return have(count)
                        + (kind.startsWith("e") ? " an " : " a ")
                        + kind
                        + describe(
                                stops.isEmpty() && !regions.isEmpty()
                                        ? why(
                                                client,
                                                Long.toUnsignedString(regions.getFirst().id()))
                                        : stops);
            }
        }
        return "REPLICATED"
                        .equals(
                                client.get(
                                        "check the regions",
                                        RegionApi.REPLICATED.query("startKey=&endKey=")))
                ? ""
                : "some regions do not satisfy their placement rules" + describe(stops);
    }

    /** Returns why a region is not repaired now. */
    private static List<Finding> why(PdClient client, String region) {
        List<Finding> causes =
                Explanation.read(client, "region", region).findings().stream()
                        .filter(one ->
                                one.blocks() || one.cause().matches("store-silent|peer-down"))
                        .toList();
        return causes.isEmpty() ? pausedRepair(client) : causes;
    }

    /**
     * Returns the result of a diagnosis, which is repeated only after {@link #REFRESH} or for
     * another subject. This limits both the load on PD and the number of progress lines. An
     * all-clear is never reused.
     */
    private String cached(String newSubject, Supplier<String> diagnose) {
        if (diagnosis.isEmpty()
                || !newSubject.equals(subject)
                || System.nanoTime() - diagnosedAt > REFRESH.toNanos()) {
            diagnosis = diagnose.get();
            subject = newSubject;
            diagnosedAt = System.nanoTime();
        }
        return diagnosis;
    }

    /** Describes the regions without a quorum. */
    static String noQuorum(RegionQuorum quorum) {
        List<String> stores = quorum.failedStores().stream().map(Long::toUnsignedString).toList();
        return have(quorum.lost()) + " no quorum: no heartbeat from " + Words.allStores(stores);
    }

    static String describe(List<Finding> causes) {
        StringBuilder text = new StringBuilder();
        for (Finding cause : causes) {
            text.append(cause.blocks() ? "; stuck: " : "; waiting: ");
            text.append(cause.reason());
            if (!cause.nextStep().isEmpty()) {
                text.append("; next step: ").append(cause.nextStep());
            }
        }
        return text.toString();
    }

    private static String have(long regions) {
        return Words.count(regions, "region") + (regions == 1 ? " has" : " have");
    }
}
