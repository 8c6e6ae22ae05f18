package org.pdtoolkit.ctl.command.doctor;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.Metrics;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreMaintenance;
import org.pdtoolkit.ctl.text.Words;

/** What several checks need to know about the cluster, and the clients to ask for more. */
final class ClusterView {

    /** Some region checks make the leader scan all regions. */
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(60);

    /** A little more than the 20 s after which PD calls a store disconnected. */
    private static final Duration HEARTBEAT_WAIT = Duration.ofSeconds(25);

    private static final long POLL_MILLIS = 500;

    private final Connection connection;
    private final PdClient client;
    private final MemberStates states;
    private final Members members;
    private final String leaderFailure;
    private final Map<String, Object> responses = new HashMap<>();
    private Map<MemberStates.Member, Reply<Metrics>> metrics;
    private ServerProgram program;
    private ClusterHealth health;

    /**
     * The outcome of a request to one member.
     *
     * @param value {@code null} if the request failed
     */
    record Reply<T>(T value, CtlException failure) {}

    private ClusterView(
            Invocation call, MemberStates states, Members members, String leaderFailure) {
        this.states = states;
        this.members = members;
        this.leaderFailure = leaderFailure;
        connection = call.settings().connection();
        client = new PdClient(preferReachable(call.client(SCAN_TIMEOUT).connection(), states));
    }

    /**
     * Reads the members. If a majority is reachable, waits up to the request timeout for an
     * election to end, so that a leader change is not reported as a fault.
     *
     * @throws CtlException if no member responds
     */
    static ClusterView read(Invocation call) {
        Connection connection = call.settings().connection();
        long end = System.nanoTime() + connection.timeout().toNanos();
        for (int round = 0; ; round++) {
            MemberStates states = MemberStates.read(connection);
            PdClient client = new PdClient(preferReachable(connection, states));
            long leaderless =
                    states.members().stream()
                            .filter(m -> m.role() == MemberStates.Role.LEADERLESS)
                            .count();
            Members members = null;
            String failure = "";
            if (leaderless == 0 || leaderless < states.reachable().size()) {
                try {
                    members = client.get("get the leader", MemberApi.MEMBERS);
                } catch (CtlException e) {
                    Cancellation.check();
                    if (e.exit() == ExitCode.PERMISSION) {
                        throw e;
                    }
                    failure = e.getMessage();
                }
            }
            ClusterView view = new ClusterView(call, states, members, failure);
            // A damaged member stays without a leader.
            int damaged = states.damaged().size();
            if (view.hasLeader() && leaderless <= damaged
                    || !canElect(states)
                    || states.leaderLoad()
                                    .filter(MemberIdentity.RegionLoad::servesTimestamps)
                                    .isPresent()
                            && round > 0
                    || connection.isOffline()
                    || System.nanoTime() - end > 0) {
                return view;
            }
            if (round == 1) {
                call.note("waiting for a leader election to end");
            }
            client.pause(POLL_MILLIS);
        }
    }

    /** Returns false if waiting is futile: the CORRUPT alarm also blocks the PD leader's writes. */
    private static boolean canElect(MemberStates states) {
        long voting =
                states.voters().stream()
                        .filter(member -> member.reachable() && !member.identity().isDamaged())
                        .count();
        return 2 * voting > states.voters().size()
                && states.members().stream()
                        .noneMatch(member ->
                                String.valueOf(member.status().errors()).contains("CORRUPT"));
    }

    /** Avoids the timeouts of members that are known not to respond. */
    private static Connection preferReachable(Connection connection, MemberStates states) {
        List<Endpoint> endpoints = states.endpoints();
        return endpoints.isEmpty() ? connection : connection.withEndpoints(endpoints);
    }

    /** Reads the stores, after a new PD leader has had the time to receive their heartbeats. */
    StoreLiveness awaitStores(Invocation call) {
        long end = System.nanoTime() + HEARTBEAT_WAIT.toNanos();
        for (int round = 0; ; round++) {
            StoreLiveness stores = StoreLiveness.read(client);
            List<Long> unknown = stores.in(StoreLiveness.State.UNKNOWN);
            if (unknown.isEmpty() || connection.isOffline() || System.nanoTime() - end > 0) {
                return stores;
            }
            if (round == 1) {
                call.note(
                        "the PD leader is new; waiting for a heartbeat of "
                                + Words.stores(unknown));
            }
            client.pause(POLL_MILLIS);
        }
    }

    Connection connection() {
        return connection;
    }

    PdClient client() {
        return client;
    }

    /** Returns the program of the members; empty if none reports it. */
    Optional<ServerProgram> program() {
        if (program == null) {
            PdClient own = new PdClient(preferReachable(connection, states));
            program = Cancellation.orElse(() -> ServerProgram.of(own), null);
        }
        return Optional.ofNullable(program);
    }

    /** Returns true only if the members are known to run the given program. */
    boolean runs(ServerProgram expected) {
        return program().filter(expected::equals).isPresent();
    }

    /** Reports a check for which the members provide no data. */
    void notReported(CheckReport report, String check, String data, String step) {
        String who = runs(ServerProgram.PD_SERVER) ? "pd-server does" : "the members do";
        report.warning(check, "not checked: " + who + " not report " + data, step);
    }

    MemberStates states() {
        return states;
    }

    /** Returns the members' states together with what they say of each other. */
    ClusterHealth health() {
        if (health == null) {
            health = ClusterHealth.of(connection, states);
        }
        return health;
    }

    /** Returns whether a PD leader serves requests. */
    boolean hasLeader() {
        return members != null && !members.leader().isEmpty();
    }

    /** Returns the leader's member list. Call only if {@link #hasLeader}. */
    Members members() {
        return members;
    }

    /** Returns why the request to the leader failed, or an empty string. */
    String leaderFailure() {
        return leaderFailure;
    }

    /** Returns the response of an endpoint under {@link #API}, which is requested only once. */
    @SuppressWarnings("unchecked")
    <T> T cached(String what, Route<T> route) {
        return (T) responses.computeIfAbsent(route.path(), unseen -> get(what, route));
    }

    /** Requests an endpoint under {@link #API} from the leader. */
    <T> T get(String what, Route<T> route) {
        return client.get("get " + what, route);
    }

    /** Like {@link #get}, but returns empty if the server lacks the endpoint or the object. */
    <T> Optional<T> find(String what, Route<T> route) {
        return CtlException.tolerating(CtlException::isMissing, () -> get(what, route));
    }

    /** Returns the stores in maintenance, by id. */
    Map<Long, StoreMaintenance.Entry> storesInMaintenance() {
        return StoreMaintenance.listIfPossible(client);
    }

    /** Returns the scheduling settings. */
    ConfigApi.Schedule schedule() {
        return cached("the scheduling settings", ConfigApi.SCHEDULE);
    }

    ConfigApi.Replication replication() {
        return cached("the replication settings", ConfigApi.REPLICATION);
    }

    long maxReplicas() {
        return replication().maxReplicas();
    }

    /** Sends a request to all reachable members in parallel. */
    <T> Map<MemberStates.Member, Reply<T>> askEach(Function<PdClient, T> request) {
        List<MemberStates.Member> reachable = states.reachable();
        List<Reply<T>> all =
                ParallelReads.map(
                        reachable,
                        member -> {
                            try {
                                return new Reply<T>(request.apply(clientOf(member)), null);
                            } catch (CtlException e) {
                                return new Reply<T>(null, e);
                            }
                        });
        Cancellation.check();
        Map<MemberStates.Member, Reply<T>> byMember = new LinkedHashMap<>();
        for (int i = 0; i < all.size(); i++) {
            byMember.put(reachable.get(i), all.get(i));
        }
        return byMember;
    }

    PdClient clientOf(MemberStates.Member member) {
        return new PdClient(connection.withEndpoints(member.endpoints()));
    }

    /** Returns the outcome of reading the metrics of each reachable member. */
    Map<MemberStates.Member, Reply<Metrics>> metricResponses() {
        if (metrics == null) {
            metrics = askEach(Metrics::read);
        }
        return metrics;
    }

    /** Returns the metrics of the members that serve them. */
    Map<MemberStates.Member, Metrics> metrics() {
        Map<MemberStates.Member, Metrics> served = new LinkedHashMap<>();
        metricResponses()
                .forEach((member, response) -> {
                    if (response.value() != null) {
                        served.put(member, response.value());
                    }
                });
        return served;
    }

    /** Returns the PD leader, if there is one and this machine reaches it. */
    Optional<MemberStates.Member> leader() {
        return states.reachable().stream()
                .filter(member -> hasLeader() && member.name().equals(members.leader()))
                .findFirst();
    }
}
