package org.pdtoolkit.ctl.model;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.api.EtcdApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.MemberHealth;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.MemberIdentity.History;
import org.pdtoolkit.ctl.model.MemberReport.Listed;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.MemberStates.Status;

/**
 * The responses of the given addresses, and of every client URL in the member lists that they
 * return. Needs no quorum.
 *
 * <p>The list comes from etcd's serializable {@code MemberList} and the state from {@code Status}.
 * If a member rejects these calls, as with etcd authentication enabled, PD's health endpoint and
 * the member's metrics are read instead; they lack the peer URLs and the term.
 */
public record Discovery(List<MemberReport> reports, List<NoResponse> silent) {
    private static final long PROBE_MILLIS_MIN = 5_000;
    private static final long PROBE_MILLIS_MAX = 15_000;

    private static final Pattern SERVER_ID =
            Pattern.compile("etcd_server_id\\{server_id=\"([0-9a-f]{1,16})\"");
    private static final Pattern CLUSTER_ID =
            Pattern.compile("pd_cluster_metadata\\{type=\"cluster([1-9]\\d*)\"");

    /** The outcome for one address; one of the fields is {@code null}. */
    private record Outcome(MemberReport report, NoResponse silence) {}

    /**
     * Returns the connection for a request to one member. It has half of the timeout, within 5 to
     * 15 seconds, and never more than the timeout.
     */
    public static Connection quick(Connection connection) {
        long millis = connection.timeout().toMillis();
        long limit = Math.max(PROBE_MILLIS_MIN, Math.min(millis / 2, PROBE_MILLIS_MAX));
        return millis > limit ? connection.withTimeout(Duration.ofMillis(limit)) : connection;
    }

    /**
     * Asks all addresses in parallel.
     *
     * @param stored further client URLs, such as those in an inspected data directory
     */
    public static Discovery read(Connection connection, List<String> stored) {
        return read(connection, stored, false);
    }

    /**
     * With {@code needsState}, ignores the member list of an address that reports no Raft state.
     */
    static Discovery read(Connection connection, List<String> stored, boolean needsState) {
        Connection quick = quick(connection);
        List<MemberReport> reports = new ArrayList<>();
        List<NoResponse> silent = new ArrayList<>();
        Set<Endpoint> asked = new HashSet<>();
        Set<String> listed = new HashSet<>(stored);
        List<Endpoint> next = new ArrayList<>(connection.endpoints());
        next.addAll(MemberReport.endpoints(stored));
        while (!next.isEmpty()) {
            List<Endpoint> round = next.stream().filter(asked::add).toList();
            next.clear();
            for (Outcome outcome :
                    ParallelReads.map(round, endpoint -> ask(endpoint, quick, needsState))) {
                if (outcome.report() == null) {
                    silent.add(outcome.silence());
                    continue;
                }
                reports.add(outcome.report());
                for (Listed member : outcome.report().members()) {
                    listed.addAll(member.addresses());
                    next.addAll(MemberReport.endpoints(member.clientUrls()));
                }
            }
        }
        for (MemberReport report : List.copyOf(reports)) {
            if (report.members().isEmpty() && !listed.contains(report.source())) {
                reports.remove(report);
                silent.add(withoutList(report));
            }
        }
        if (reports.stream().anyMatch(r -> !r.identity().history().id().isEmpty())) {
            reports = ParallelReads.map(reports, report -> recheckHistory(report, quick));
        }
        return new Discovery(confirmQuorums(reports, quick), silent);
    }

    /**
     * Reads a missing history again, after all member lists. A member publishes its client URLs
     * once it has stored its history, so one that was just starting would look as if it had lost
     * its data.
     */
    private static MemberReport recheckHistory(MemberReport report, Connection connection) {
        if (!report.identity().history().id().isEmpty()) {
            return report;
        }
        MemberIdentity later =
                identity(connection.withEndpoints(Endpoint.parseList(report.source())));
        return later == null ? report : report.withIdentity(later);
    }

    private static NoResponse withoutList(MemberReport report) {
        CtlException failure = report.failure();
        return new NoResponse(
                report.source(),
                NoResponse.Evidence.RUNNING,
                failure == null ? report.source() + " returns no members" : failure.getMessage(),
                failure == null ? "" : failure.hint());
    }

    /**
     * Tries a read where no majority responds: the other members may be cut off from pdctl only.
     */
    private static List<MemberReport> confirmQuorums(List<MemberReport> all, Connection quick) {
        List<MemberReport> doubtful =
                HistoryGroup.of(all).stream()
                        .filter(group -> !group.hasQuorum())
                        .flatMap(group -> group.reports().stream())
                        .filter(report -> report.status().role() != Role.LEADERLESS)
                        .toList();
        return ParallelReads.map(
                all, report -> doubtful.contains(report) ? tryRead(report, quick) : report);
    }

    private static MemberReport tryRead(MemberReport report, Connection connection) {
        return readsLinearizably(connection.withEndpoints(Endpoint.parseList(report.source())))
                ? report.afterLinearizableRead()
                : report;
    }

    /**
     * Returns whether a read succeeds that the member can serve only with a leader and a quorum.
     */
    static boolean readsLinearizably(Connection member) {
        return Cancellation.orElse(
                () ->
                        new PdClient(member)
                                .callLocal("confirm the quorum", EtcdApi.LINEARIZABLE_READ)
                                .ok(),
                false);
    }

    private static Outcome ask(Endpoint endpoint, Connection connection, boolean needsState) {
        Probe probe;
        try {
            probe = Probe.of(endpoint, connection);
        } catch (CtlException e) {
            if (e.exit() != ExitCode.CANNOT_CONNECT && e.exit() != ExitCode.UNKNOWN_OUTCOME) {
                throw e;
            }
            return new Outcome(null, NoResponse.of(endpoint, e));
        }
        return new Outcome(
                report(probe, connection.withEndpoints(List.of(endpoint)), needsState), null);
    }

    private static MemberReport report(Probe probe, Connection member, boolean needsState) {
        ProtoMessage response = null;
        CtlException failure = null;
        try {
            response = call(member, "Maintenance/Status");
        } catch (CtlException e) {
            Cancellation.check();
            failure = e;
        }
        MemberIdentity identity = identity(member);
        Metrics metrics = response == null || identity == null ? metrics(member) : null;
        Status status = response == null ? status(metrics) : status(response);
        return new MemberReport(
                member.endpoints().get(0).base(),
                identity == null ? identity(response, metrics) : identity,
                status,
                false,
                needsState && status.role() == Role.UNKNOWN ? List.of() : members(member),
                probe,
                status.role() == Role.UNKNOWN ? failure : null);
    }

    private static ProtoMessage call(Connection member, String method) {
        return new GrpcCall(member)
                .askAny("get the member state", "etcdserverpb." + method, new ProtoMessage());
    }

    /** Returns {@code null} if the server lacks the route or refuses the request. */
    private static MemberIdentity identity(Connection member) {
        return Cancellation.orElse(() -> MemberIdentity.readLocal(new PdClient(member)), null);
    }

    private static MemberIdentity identity(ProtoMessage status, Metrics metrics) {
        String hex = find(metrics, SERVER_ID);
        String id = hex.isEmpty() ? "" : new BigInteger(hex, 16).toString();
        return new MemberIdentity(
                "",
                status == null ? id : unsigned(status.message(1).number(2)),
                status == null ? "" : unsigned(status.message(1).number(1)),
                find(metrics, CLUSTER_ID),
                History.UNKNOWN,
                List.of(),
                List.of());
    }

    private static String unsigned(long id) {
        return id == 0 ? "" : Long.toUnsignedString(id);
    }

    private static String find(Metrics metrics, Pattern series) {
        return metrics.lines().stream()
                .map(series::matcher)
                .filter(Matcher::lookingAt)
                .map(matcher -> matcher.group(1))
                .findFirst()
                .orElse("");
    }

    private static Metrics metrics(Connection member) {
        return Cancellation.orElse(
                () -> Metrics.read(new PdClient(member)), new Metrics(List.of()));
    }

    /** Returns a member's own list of the members; empty if it cannot be read. */
    public static List<Listed> members(Connection member) {
        try {
            return call(member, "Cluster/MemberList").messages(2).stream().map(Listed::of).toList();
        } catch (CtlException e) {
            Cancellation.check();
        }
        return Cancellation.orElse(
                        () -> new PdClient(member).getLocal("get the members", MemberApi.HEALTH),
                        List.<MemberHealth>of())
                .stream()
                .map(one -> new Listed(one.id(), one.name(), List.of(), one.clientUrls(), false))
                .toList();
    }

    private static Status status(ProtoMessage status) {
        long leader = status.number(4);
        return new Status(
                role(status.number(10) != 0, leader == status.message(1).number(2), leader != 0),
                unsigned(leader),
                status.number(6),
                status.number(5),
                status.number(7),
                status.texts(8));
    }

    private static Status status(Metrics metrics) {
        double hasLeader = metrics.sum("etcd_server_has_leader", "");
        if (hasLeader < 0) {
            return Status.of(Role.UNKNOWN);
        }
        return new Status(
                role(
                        metrics.sum("etcd_server_is_learner", "") > 0,
                        metrics.sum("etcd_server_is_leader", "") > 0,
                        hasLeader > 0),
                "",
                0,
                (long) Math.max(0, metrics.sum("etcd_server_proposals_committed_total", "")),
                (long) Math.max(0, metrics.sum("etcd_server_proposals_applied_total", "")),
                null);
    }

    private static Role role(boolean learner, boolean leader, boolean hasLeader) {
        if (learner) {
            return Role.LEARNER;
        }
        if (leader) {
            return Role.LEADER;
        }
        return hasLeader ? Role.FOLLOWER : Role.LEADERLESS;
    }
}
