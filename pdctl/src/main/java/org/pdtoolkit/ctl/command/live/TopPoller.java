package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.command.live.TopSample.Alert;
import org.pdtoolkit.ctl.command.live.TopSample.MemberRow;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.model.Explanation;
import org.pdtoolkit.ctl.model.LeaderEvictions;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.Reconnector;
import org.pdtoolkit.ctl.model.RegionQuorum;
import org.pdtoolkit.ctl.model.ReplicationStatus;
import org.pdtoolkit.ctl.model.SchedulingBlock;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.TemporarySettings;
import org.pdtoolkit.ctl.model.TsoMeter;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.schedule.replication.DrState;

/**
 * Reads the samples of {@code top}. If the PD leader does not respond, asks each member instead.
 *
 * <p>Not thread-safe.
 */
final class TopPoller {
    // How long the TSO rate is sampled before the first screen is drawn.
    private static final long FIRST_COUNT_MILLIS = 250;
    private static final int DRAINS_MAX = 3;

    /** Asking every member costs more than the rest of a poll, above all on pd-server. */
    private static final Duration ASSESSMENT_INTERVAL = Duration.ofSeconds(5);

    private final Reconnector reconnector;
    private volatile Connection connection;

    /** Says which member is used instead of the given one; empty while that is used. */
    private String rerouted = "";

    /** Does not wait for a leader, so that the screen shows when there is none. */
    private PdClient client;

    private final TsoMeter meter;
    private TopTolerance tolerance;
    private List<MemberRow> known = List.of();
    private Optional<ClusterHealth> health = Optional.empty();
    private ClusterState assessed;
    private long assessedAt;

    TopPoller(Connection connection) {
        this.connection = connection;
        client = new PdClient(connection);
        tolerance = new TopTolerance(client);
        meter = new TsoMeter(connection);
        reconnector =
                new Reconnector(connection, note -> rerouted = note.replaceFirst("^note: ", ""));
    }

    /** Returns the addresses that are in use. Thread-safe. */
    List<Endpoint> endpoints() {
        return connection.endpoints();
    }

    /** Reads the state, from another member if the present one is gone or cut off. */
    private ClusterState read() {
        try {
            return ClusterState.read(client);
        } catch (CtlException e) {
            Cancellation.check();
            Connection other = reconnector.route(reconnector.given());
            if (other.equals(connection)) {
                throw e;
            }
            connection = other;
            client = new PdClient(other);
            tolerance = new TopTolerance(client);
            return ClusterState.read(client);
        }
    }

    /** Returns a sample, also if no member responds. Throws only if the poll is cancelled. */
    TopSample poll() {
        ClusterState state;
        try {
            state = read();
            reconnector.learn(state.members());
        } catch (CtlException e) {
            Cancellation.check();
            assessed = null;
            return withoutLeader(e);
        }
        if (known.isEmpty()) {
            rate(state);
            client.pause(FIRST_COUNT_MILLIS);
        }
        double rate = rate(state);
        assess(state);
        known = members(state);
        List<Alert> alerts = new ArrayList<>();
        List<MemberStates.Member> members = health.map(ClusterHealth::members).orElse(List.of());
        for (MemberStates.Member member : members) {
            if (member.responds() && !member.problem().isEmpty()) {
                alerts.add(new Alert(false, member.label() + ": " + member.problem()));
            }
        }
        Set<String> evicted = new HashSet<>();
        String sites = "";
        try {
            if (!state.stores().isEmpty()) {
                addSchedulingAlerts(state, alerts);
                addEvictions(alerts, evicted);
                ReplicationStatus replication = ReplicationStatus.read(client);
                if (replication.mode().degraded()) {
                    alerts.add(
                            new Alert(
                                    replication.mode().is(DrState.ASYNC_WAIT),
                                    replication.summary()));
                } else if (replication.mode().enabled()) {
                    sites = "dr-auto-sync: sync; ";
                }
            }
        } catch (CtlException e) {
            Cancellation.check();
            alerts.add(new Alert(false, "alerts may be missing: " + e.getMessage()));
        }
        if (!rerouted.isEmpty()) {
            alerts.add(new Alert(false, rerouted));
        }
        return new TopSample(
                now(),
                state,
                null,
                known,
                rate,
                alerts,
                evicted,
                sites + tolerance.line(state, members));
    }

    private static LocalTime now() {
        return LocalTime.now().truncatedTo(ChronoUnit.SECONDS);
    }

    /** Assesses the members if that is due, or if the poll shows a change among them. */
    private void assess(ClusterState state) {
        if (assessed == null
                || !assessed.members().equals(state.members())
                || !assessed.unhealthy().equals(state.unhealthy())
                || System.nanoTime() - assessedAt > ASSESSMENT_INTERVAL.toNanos()) {
            health = ClusterHealth.readIfReported(connection);
            assessed = state;
            assessedAt = System.nanoTime();
        }
    }

    private List<MemberRow> members(ClusterState state) {
        List<MemberRow> rows = new ArrayList<>();
        for (MemberApi.Member member : state.members().members()) {
            boolean healthy =
                    health.flatMap(all -> all.find(member.id()))
                            .map(MemberStates.Member::healthy)
                            .orElse(!state.unhealthy().contains(member.name()));
            boolean leads =
                    !member.name().isEmpty() && member.name().equals(state.members().leader());
            rows.add(
                    new MemberRow(
                            member.name().isEmpty() ? "(not started)" : member.name(),
                            healthy ? TopSample.HEALTHY : "UNHEALTHY",
                            leads ? "leader" : healthy ? "follower" : "-",
                            Long.toString(member.leaderPriority()),
                            member.clientUrls()));
        }
        rows.sort(Comparator.comparing(MemberRow::name));
        return rows;
    }

    private void addSchedulingAlerts(ClusterState state, List<Alert> alerts) {
        StoreLiveness stores = StoreLiveness.read(client);
        RegionQuorum quorum = RegionQuorum.read(client, stores);
        if (quorum.lost() > 0) {
            alerts.add(new Alert(true, SchedulingWaits.noQuorum(quorum) + "; run 'pdctl recover'"));
        }
        if (!stores.stalled().isEmpty()) {
            alerts.add(new Alert(true, "Raft has stalled on " + Words.stores(stores.stalled())));
        }
        List<SchedulingBlock> blocks =
                SchedulingStops.blocksInSettings(client, TemporarySettings.read(client));
        for (SchedulingApi.Finding stop : SchedulingStops.all(client, stores, blocks)) {
            alerts.add(new Alert(false, stop.reason()));
        }
        // The conditions above also stop every drain.
        if (alerts.isEmpty()) {
            addStuckDrains(state, alerts);
        }
        SchedulingStops.others(blocks).forEach(text -> alerts.add(new Alert(false, text)));
    }

    private void addStuckDrains(ClusterState state, List<Alert> alerts) {
        state.stores().stream()
                .filter(store -> store.state().equals("Offline"))
                .map(ClusterState.Store::id)
                .limit(DRAINS_MAX)
                .filter(id -> !Explanation.read(client, "store", id).blocking().isEmpty())
                .map("the drain of store %1$s is stuck; run 'pdctl explain store %1$s'"::formatted)
                .forEach(text -> alerts.add(new Alert(false, text)));
    }

    private void addEvictions(List<Alert> alerts, Set<String> evicted) {
        Map<String, List<String>> byCause = new LinkedHashMap<>();
        for (LeaderEvictions.Eviction each :
                LeaderEvictions.read(
                        client,
                        client.schedulers(),
                        name -> alerts.add(new Alert(false, name + ": evicted stores unknown")))) {
            evicted.add(each.store());
            byCause.computeIfAbsent(
                            each.scheduler() + " (" + each.cause() + ")", key -> new ArrayList<>())
                    .add(each.store());
        }
        byCause.forEach((cause, stores) -> {
            String which = Words.allStores(stores);
            alerts.add(new Alert(false, which + ": leaders evicted by " + cause));
        });
    }

    private TopSample withoutLeader(CtlException failure) {
        List<Alert> alerts = new ArrayList<>();
        List<MemberRow> rows;
        try {
            MemberStates states = MemberStates.read(connection.withEndpoints(allEndpoints()));
            ClusterHealth now = ClusterHealth.of(connection, states);
            rows = states.members().stream().map(m -> row(m, now)).toList();
            if (!states.majorityReachable()) {
                long alive =
                        states.voters().stream().filter(MemberStates.Member::reachable).count();
                String text =
                        "PD HAS NO QUORUM: %s of %s voting members reachable; run 'pdctl recover'"
                                .formatted(alive, states.voters().size());
                // A member that follows a leader has a quorum, even if pdctl cannot reach it.
                boolean led =
                        states.members().stream()
                                .anyMatch(member -> member.role() == MemberStates.Role.FOLLOWER);
                if (!led) {
                    alerts.add(new Alert(true, text));
                }
            }
            known = rows.isEmpty() ? known : rows;
        } catch (CtlException e) {
            Cancellation.check();
            rows =
                    known.stream()
                            .map(row -> new MemberRow(row.name(), "UNKNOWN", "-", "-", row.urls()))
                            .toList();
        }
        alerts.add(new Alert(true, "stores and regions are unknown: " + failure.getMessage()));
        return new TopSample(now(), null, failure, rows, -1, alerts, Set.of(), "");
    }

    /** Returns the given endpoints and those of the known members, in case the former are down. */
    private List<Endpoint> allEndpoints() {
        Set<Endpoint> all = new LinkedHashSet<>(connection.endpoints());
        for (MemberRow member : known) {
            try {
                all.addAll(Endpoint.parseList(String.join(",", member.urls())));
            } catch (CtlException e) {
                // The member has no URL that pdctl can dial.
            }
        }
        return List.copyOf(all);
    }

    private static MemberRow row(MemberStates.Member member, ClusterHealth health) {
        String state =
                switch (health.find(member.id()).orElseThrow().contact()) {
                    case SILENT -> "NO REPLY";
                    case CUT_OFF -> "NO LEADER";
                    case IN_CONTACT, PINGED, UNCONFIRMED -> TopSample.RESPONDS;
                };
        String role =
                switch (member.role()) {
                    case LEADER -> "leader";
                    case FOLLOWER -> "follower";
                    case LEARNER -> "learner";
                    default -> "-";
                };
        return new MemberRow(member.label(), state, role, "-", member.clientUrls());
    }

    private double rate(ClusterState state) {
        for (MemberApi.Member member : state.members().members()) {
            if (member.name().equals(state.members().leader()) && !member.clientUrls().isEmpty()) {
                try {
                    return meter.rate(member.clientUrls());
                } catch (CtlException e) {
                    // Show the TSO rate as unknown. The leader's URL may be reachable only from
                    // inside the cluster's network.
                    return -1;
                }
            }
        }
        return -1;
    }
}
