package org.pdtoolkit.ctl.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The members of a cluster and the state that each reports about itself. Needs no quorum.
 *
 * <p>The list comes from etcd's serializable {@code MemberList} and the state from {@code Status}.
 * If a member rejects these calls, as with etcd authentication enabled, PD's health endpoint and
 * the member's metrics are read instead; they lack the peer URLs and the term.
 *
 * @param members all members, sorted by name
 */
public record MemberStates(List<Member> members) {
    private static final long PROBE_MILLIS_MIN = 5_000;
    private static final long PROBE_MILLIS_MAX = 15_000;

    /** A member's part in Raft, as the member itself reports it. */
    public enum Role {
        LEADER,
        FOLLOWER,
        LEARNER,
        /** A voter that knows no leader: an election is running, or the quorum is lost. */
        LEADERLESS,
        /** The member responds to a ping but does not report its state. */
        UNKNOWN,
        UNREACHABLE
    }

    /**
     * A member's Raft and storage state. A number is 0 if the member did not report it.
     *
     * @param leaderId the Raft leader's member id as an unsigned decimal; empty if not known
     * @param commitIndex the index of the last log entry that the member knows to be committed
     * @param errors etcd's status errors, such as {@code memberID:7 alarm:NOSPACE}; {@code null} if
     *     the member rejected the status call
     */
    public record Status(
            Role role,
            String leaderId,
            long term,
            long commitIndex,
            long appliedIndex,
            List<String> errors) {
        private static Status of(Role role) {
            return new Status(role, "", 0, 0, 0, null);
        }
    }

    /**
     * A member.
     *
     * @param id the member id as an unsigned decimal
     * @param name empty if the member has never started
     * @param probe the result of the ping; {@code null} if the member is unreachable
     * @param failure why the member is unreachable or its role unknown; otherwise {@code null}
     */
    public record Member(
            String id,
            String name,
            List<String> peerUrls,
            List<String> clientUrls,
            boolean learner,
            Status status,
            Probe probe,
            CtlException failure) {
        public boolean reachable() {
            return probe != null;
        }

        public Role role() {
            return status.role();
        }

        /** Returns the name, or the id of a member that has never started. */
        public String label() {
            return name.isEmpty() ? id : name;
        }

        /** Returns the client URLs that are valid addresses. */
        public List<Endpoint> endpoints() {
            List<Endpoint> endpoints = new ArrayList<>();
            for (String url : clientUrls) {
                try {
                    endpoints.addAll(Endpoint.parseList(url));
                } catch (CtlException e) {
                    // Skip a URL that pdctl cannot dial, such as a Unix socket.
                }
            }
            return endpoints;
        }

        private Member with(Status state, Probe ping, CtlException why) {
            boolean isLearner = learner || state.role() == Role.LEARNER;
            return new Member(id, name, peerUrls, clientUrls, isLearner, state, ping, why);
        }
    }

    public MemberStates {
        members = List.copyOf(members);
    }

    /**
     * Lists the members through the first endpoint that responds, then asks all members in
     * parallel. Each request gets half of the connection's timeout, within 5 to 15 seconds, and
     * never more than that timeout.
     *
     * @throws CtlException if no endpoint returns the member list
     */
    public static MemberStates read(Connection connection) {
        long millis = connection.timeout().toMillis();
        long limit = Math.max(PROBE_MILLIS_MIN, Math.min(millis / 2, PROBE_MILLIS_MAX));
        Connection quick =
                millis > limit ? connection.withTimeout(Duration.ofMillis(limit)) : connection;
        List<Member> listed = list(connection, quick);
        listed.sort(Comparator.comparing(Member::name).thenComparing(Member::id));
        return new MemberStates(ParallelReads.map(listed, member -> ask(member, quick)));
    }

    /** Returns the members that vote, including those that have never started. */
    public List<Member> voters() {
        return members.stream().filter(member -> !member.learner()).toList();
    }

    public List<Member> reachable() {
        return members.stream().filter(Member::reachable).toList();
    }

    /** Returns whether a majority of the voters responds to pdctl. */
    public boolean majorityReachable() {
        return 2 * voters().stream().filter(Member::reachable).count() > voters().size();
    }

    /**
     * Returns the reachable member that reports to be the Raft leader, with the highest term. A
     * leader that has lost its quorum keeps that role for up to two election timeouts.
     */
    public Optional<Member> raftLeader() {
        return members.stream()
                .filter(member -> member.role() == Role.LEADER)
                .max(Comparator.comparingLong(member -> member.status().term()));
    }

    private static List<Member> list(Connection connection, Connection quick) {
        for (Endpoint endpoint : connection.endpoints()) {
            try {
                List<Member> members = new ArrayList<>();
                for (ProtoMessage m : call(quick, endpoint, "Cluster/MemberList").messages(2)) {
                    String id = Long.toUnsignedString(m.number(1));
                    members.add(listed(id, m.text(2), m.texts(3), m.texts(4), m.number(5) != 0));
                }
                return members;
            } catch (CtlException e) {
                // The health request below reports the failure if no endpoint works.
                Cancellation.check();
            }
        }
        String body =
                new PdClient(connection).getLocal("get the members", "/pd/api/v1/health").body();
        List<Member> members = new ArrayList<>();
        for (Object item : Json.parse(body) instanceof List<?> list ? list : List.of()) {
            List<String> urls =
                    Json.list(item, "client_urls").stream().map(String::valueOf).toList();
            String id = Json.text(item, "member_id");
            members.add(listed(id, Json.text(item, "name"), List.of(), urls, false));
        }
        return members;
    }

    private static Member listed(
            String id, String name, List<String> peers, List<String> clients, boolean learner) {
        Status status = Status.of(Role.UNREACHABLE);
        return new Member(id, name, peers, clients, learner, status, null, null);
    }

    private static ProtoMessage call(Connection connection, Endpoint endpoint, String method) {
        return new GrpcCall(connection)
                .ask(
                        "get the member state",
                        endpoint,
                        "etcdserverpb." + method,
                        new ProtoMessage());
    }

    private static Member ask(Member member, Connection connection) {
        String why = member.name().isEmpty() ? "has never started" : "has no usable client URL";
        CtlException failure =
                new CtlException(ExitCode.CANNOT_CONNECT, member.label() + " " + why, "");
        for (Endpoint endpoint : member.endpoints()) {
            try {
                return ask(member, Probe.of(endpoint, connection), endpoint, connection);
            } catch (CtlException e) {
                Cancellation.check();
                failure = e;
            }
        }
        return member.with(Status.of(Role.UNREACHABLE), null, failure);
    }

    private static Member ask(Member member, Probe probe, Endpoint at, Connection connection) {
        ProtoMessage status;
        try {
            status = call(connection, at, "Maintenance/Status");
        } catch (CtlException e) {
            Cancellation.check();
            Status measured = fromMetrics(connection.withEndpoints(List.of(at)));
            return member.with(measured, probe, measured.role() == Role.UNKNOWN ? e : null);
        }
        long self = status.message(1).number(2);
        if (!Long.toUnsignedString(self).equals(member.id())) {
            throw new CtlException(
                    ExitCode.CANNOT_CONNECT,
                    at + " is served by another member, with id " + Long.toUnsignedString(self),
                    "check advertise-client-urls and the data directory of " + member.label());
        }
        long leader = status.number(4);
        Status state =
                new Status(
                        role(status.number(10) != 0, leader == self, leader != 0),
                        leader == 0 ? "" : Long.toUnsignedString(leader),
                        status.number(6),
                        status.number(5),
                        status.number(7),
                        status.texts(8));
        return member.with(state, probe, null);
    }

    private static Status fromMetrics(Connection connection) {
        Metrics metrics;
        try {
            metrics = Metrics.read(new PdClient(connection));
        } catch (CtlException e) {
            Cancellation.check();
            return Status.of(Role.UNKNOWN);
        }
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
