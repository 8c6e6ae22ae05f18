package org.pdtoolkit.ctl.model;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.RaftState;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.model.MemberReport.Listed;

/**
 * The members of a cluster and the state that each reports about itself. Needs no quorum.
 *
 * @param members all members, sorted by name
 * @param hasQuorum see {@link HistoryGroup#hasQuorum}
 * @param foreign the members of other histories that respond at a given or stored address
 * @param refusals see {@link HistoryGroup#refusals}
 * @param onlyCopies see {@link HistoryGroup#onlyCopies}; includes those of the other histories
 * @param newVoters see {@link HistoryGroup#newVoters}
 */
public record MemberStates(
        List<Member> members,
        boolean hasQuorum,
        List<HistoryGroup> foreign,
        List<String> refusals,
        List<OnlyCopy> onlyCopies,
        Map<String, Long> newVoters) {
    /** A follower that is further behind the leader cannot acknowledge new entries at once. */
    public static final long LAG_ENTRIES_MAX = 1_000;

    /** Whether a member responds, and whether it reaches the leader. */
    public enum Contact {
        /** The member is the leader of a quorum, or is in contact with that leader. */
        IN_CONTACT,
        /** The member responds to another member's ping, but pdctl cannot read its state. */
        PINGED,
        /** Like {@link #PINGED}, but no member that pdctl can read has a leader. */
        UNCONFIRMED,
        /** The member runs without contact to a leader. */
        CUT_OFF,
        /** The member responds neither to pdctl nor to the member that pdctl asked about it. */
        SILENT
    }

    /** A member's part in Raft, as the member itself reports it. */
    public enum Role {
        LEADER,
        FOLLOWER,
        LEARNER,
        /** A voter that knows no leader: an election is running, or the quorum is lost. */
        LEADERLESS,
        /**
         * A voter that names a leader which no quorum confirms. A leader and its followers keep
         * their roles for a few election timeouts after they have lost the quorum.
         */
        UNCONFIRMED,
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
        static Status of(Role role) {
            return new Status(role, "", 0, 0, 0, null);
        }

        boolean namesLeader() {
            return role == Role.LEADER || role == Role.FOLLOWER;
        }

        Contact contact() {
            return switch (role) {
                case LEADER, FOLLOWER, LEARNER -> Contact.IN_CONTACT;
                case LEADERLESS, UNCONFIRMED -> Contact.CUT_OFF;
                case UNKNOWN -> Contact.PINGED;
                case UNREACHABLE -> Contact.SILENT;
            };
        }

        boolean agreesWith(Status other) {
            return !leaderId.isEmpty() && leaderId.equals(other.leaderId) && term == other.term;
        }

        Status unconfirmed() {
            return namesLeader()
                    ? new Status(
                            Role.UNCONFIRMED, leaderId, term, commitIndex, appliedIndex, errors)
                    : this;
        }
    }

    /**
     * The one view of a member: its entry in the member list, and what it reports itself.
     *
     * @param id the member id as an unsigned decimal
     * @param name empty if the member has never started
     * @param address the URL at which the member responds; empty if it is unreachable
     * @param probe the result of the ping; {@code null} if the member is unreachable
     * @param failure why the member does not respond at its stored client URLs, or why its role is
     *     unknown; otherwise {@code null}
     * @param identity {@link MemberIdentity#UNKNOWN} if the member is unreachable
     * @param contact by the member's own word; {@link ClusterHealth} also asks the others
     * @param lag the number of committed log entries that the member lacks; {@code null} if unknown
     * @param raft {@code null} except after {@link #withRaftStates}, on pd-node
     */
    public record Member(
            String id,
            String name,
            List<String> peerUrls,
            List<String> clientUrls,
            boolean learner,
            String address,
            Status status,
            Probe probe,
            CtlException failure,
            MemberIdentity identity,
            Contact contact,
            Long lag,
            RaftState raft) {
        /** Creates a member of which no more is known than its status. */
        public Member(
                String id, String name, List<String> clientUrls, String address, Status status) {
            this(
                    id,
                    name,
                    List.of(),
                    clientUrls,
                    status.role() == Role.LEARNER,
                    address,
                    status,
                    null,
                    null,
                    MemberIdentity.UNKNOWN,
                    status.contact(),
                    null,
                    null);
        }

        Member with(Contact known, Long behind) {
            return with(known, behind, raft);
        }

        private Member with(Contact known, Long behind, RaftState state) {
            return new Member(
                    id,
                    name,
                    peerUrls,
                    clientUrls,
                    learner,
                    address,
                    status,
                    probe,
                    failure,
                    identity,
                    known,
                    behind,
                    state);
        }

        /** Returns the member with its whole Raft state, if it reports one. */
        public Member withRaft(Connection connection) {
            if (!reachable()) {
                return with(contact, lag, null);
            }
            PdClient client = new PdClient(connection.withEndpoints(endpoints()));
            Supplier<RaftState> read = () -> client.getLocal("get the Raft state", RaftApi.STATE);
            return with(contact, lag, Cancellation.orElse(read, null));
        }

        /** Returns whether the member has reported its role, term and indexes. */
        public boolean hasState() {
            return raft != null || reachable() && role() != Role.UNKNOWN;
        }

        /** Returns the role as text. Only {@link #raft} shows whether it is a candidate. */
        public String roleName() {
            return raft == null ? role().name().toLowerCase(Locale.ROOT) : raft.role();
        }

        /** Returns the Raft term, or 0 if it is unknown. */
        public long term() {
            return raft == null ? status.term() : raft.term();
        }

        /** Returns why the member has no {@linkplain #hasState state}, or an empty string. */
        public String whyUnread() {
            return hasState() || failure == null ? "" : failure.getMessage();
        }

        public boolean healthy() {
            return contact == Contact.IN_CONTACT || contact == Contact.PINGED;
        }

        public boolean responds() {
            return contact != Contact.SILENT;
        }

        /** Returns whether the member reaches the leader, or empty if that is unknown. */
        public Optional<Boolean> reachesLeader() {
            return contact == Contact.IN_CONTACT || contact == Contact.CUT_OFF
                    ? Optional.of(contact == Contact.IN_CONTACT)
                    : Optional.empty();
        }

        public boolean isBehind() {
            return lag != null && lag > LAG_ENTRIES_MAX;
        }

        /** Returns what is wrong with the member, or an empty string. */
        public String problem() {
            return switch (contact) {
                case SILENT -> name.isEmpty() ? "never started" : "no response";
                case CUT_OFF -> "no contact to a leader";
                case UNCONFIRMED -> "state unknown";
                case IN_CONTACT, PINGED -> isBehind() ? lag + " entries behind" : "";
            };
        }

        public boolean reachable() {
            return !address.isEmpty();
        }

        /** Returns whether the member responds, but at none of its stored client URLs. */
        public boolean respondsElsewhere() {
            return reachable()
                    && !clientUrls.isEmpty()
                    && !MemberReport.endpoints(clientUrls).containsAll(endpoints());
        }

        public boolean usesTls() {
            return Stream.of(List.of(address), clientUrls, peerUrls)
                    .flatMap(List::stream)
                    .anyMatch(url -> url.startsWith("https:"));
        }

        public Role role() {
            return status.role();
        }

        /** Returns the name, or the id of a member that has never started. */
        public String label() {
            return name.isEmpty() ? id : name;
        }

        /** Returns the address at which the member responds, or else its valid client URLs. */
        public List<Endpoint> endpoints() {
            return MemberReport.endpoints(reachable() ? List.of(address) : clientUrls);
        }
    }

    public MemberStates {
        Optional<Member> leader = raftLeader(members);
        members =
                members.stream()
                        .map(member -> member.with(member.contact(), lag(member, leader)))
                        .toList();
    }

    /** Creates the states of members that report no damage. */
    public MemberStates(
            List<Member> members,
            boolean hasQuorum,
            List<HistoryGroup> foreign,
            List<String> refusals) {
        this(members, hasQuorum, foreign, refusals, List.of(), Map.of());
    }

    /** Creates the states of members whose quorum was not checked. */
    public MemberStates(List<Member> members) {
        this(members, false, List.of(), List.of());
    }

    /**
     * Reads the cluster at the connection's endpoints. If they belong to several histories, prefers
     * one that can serve, and then the earlier endpoint.
     *
     * @throws CtlException if no endpoint returns the member list
     */
    public static MemberStates read(Connection connection) {
        return choose(connection, Discovery.read(connection, List.of()))
                .orElseThrow(() -> noMemberList(connection));
    }

    /** Like {@link #read}, but returns empty unless an endpoint reports its Raft state. */
    static Optional<MemberStates> readIfReported(Connection connection) {
        return choose(connection, Discovery.read(connection, List.of(), true));
    }

    private static Optional<MemberStates> choose(Connection connection, Discovery found) {
        List<HistoryGroup> groups = HistoryGroup.of(found.reports());
        return connection.endpoints().stream()
                .flatMap(e -> groups.stream().filter(group -> respondsAt(group, e.base())))
                .max(Comparator.comparing(group -> group.hasQuorum() && !group.isContested()))
                .map(chosen -> of(chosen, groups, found));
    }

    private static MemberStates of(
            HistoryGroup chosen, List<HistoryGroup> groups, Discovery found) {
        List<HistoryGroup> foreign = groups.stream().filter(g -> !g.equals(chosen)).toList();
        return new MemberStates(
                chosen.members().stream().map(listed -> member(listed, chosen, found)).toList(),
                chosen.hasQuorum(),
                foreign,
                chosen.refusals(),
                groups.stream().flatMap(group -> group.onlyCopies().stream()).toList(),
                chosen.newVoters());
    }

    /** Also reads each member's whole Raft state, and returns the members sorted by label. */
    public List<Member> withRaftStates(Connection connection) {
        return ParallelReads.map(members, member -> member.withRaft(connection)).stream()
                .sorted(Comparator.comparing(Member::label))
                .toList();
    }

    /** Returns the label of the Raft leader that a member names, or an empty string. */
    public String leaderOf(Member member) {
        return member.raft != null
                ? member.raft.raftLeader()
                : members.stream()
                        .filter(other -> other.id.equals(member.status.leaderId()))
                        .map(Member::label)
                        .findFirst()
                        .orElse("");
    }

    /** Returns the only copy that runs under the member's name, in whichever history. */
    public Optional<OnlyCopy> onlyCopyOf(Member member) {
        return onlyCopies.stream().filter(copy -> copy.name().equals(member.name())).findFirst();
    }

    /** Returns the seconds until a running TiDB knows one of these voters; 0 if it does. */
    public long secondsUntilKnown(List<Member> voters) {
        long millis =
                voters.stream()
                        .mapToLong(voter -> newVoters.getOrDefault(voter.id(), 0L))
                        .min()
                        .orElse(0);
        return (millis + 999) / 1_000;
    }

    private static boolean respondsAt(HistoryGroup group, String url) {
        return group.reports().stream().anyMatch(report -> report.source().equals(url));
    }

    private static CtlException noMemberList(Connection connection) {
        try {
            new PdClient(connection).getLocal("get the members", MemberApi.HEALTH);
        } catch (CtlException e) {
            return e;
        }
        return CtlException.cannotConnect(
                "cannot get the members: no address returned a member list",
                "retry when a member has finished starting");
    }

    private static Member member(Listed listed, HistoryGroup group, Discovery found) {
        MemberReport report = group.reportOf(listed).orElse(null);
        boolean atStoredUrl = report != null && listed.addresses().contains(report.source());
        Status status = report == null ? Status.of(Role.UNREACHABLE) : group.statusOf(report);
        return new Member(
                listed.id(),
                listed.name(),
                listed.peerUrls(),
                listed.clientUrls(),
                group.isLearner(listed),
                report == null ? "" : report.source(),
                status,
                report == null ? null : report.probe(),
                atStoredUrl ? report.failure() : failureOf(listed, found),
                report == null ? MemberIdentity.UNKNOWN : report.identity(),
                status.contact(),
                null,
                null);
    }

    private static CtlException failureOf(Listed member, Discovery found) {
        String label = member.name().isEmpty() ? member.id() : member.name();
        for (MemberReport other : found.reports()) {
            if (member.addresses().contains(other.source())) {
                return CtlException.cannotConnect(
                                other.source()
                                        + " is served by another member, with id "
                                        + other.identity().memberId(),
                                "check advertise-client-urls and the data directory of " + label)
                        .because(Reason.OTHER_MEMBER);
            }
        }
        for (NoResponse silence : found.silent()) {
            if (member.addresses().contains(silence.url())) {
                return silence.failure()
                        .reworded(ExitCode.CANNOT_CONNECT, silence.message(), silence.hint());
            }
        }
        String why = member.name().isEmpty() ? "has never started" : "has no usable client URL";
        return CtlException.cannotConnect(label + " " + why, "");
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

    /** Returns the reachable member that reports to be the Raft leader, with the highest term. */
    public Optional<Member> raftLeader() {
        return raftLeader(members);
    }

    private static Optional<Member> raftLeader(List<Member> members) {
        return members.stream()
                .filter(member -> member.role() == Role.LEADER)
                .max(Comparator.comparingLong(member -> member.status().term()));
    }

    /** Returns the addresses that respond: the leader's first, and those without a leader last. */
    public List<Endpoint> endpoints() {
        return reachable().stream()
                .sorted(
                        Comparator.comparing((Member m) -> !m.status().namesLeader())
                                .thenComparingLong(m -> -m.status().term())
                                .thenComparing(Member::role))
                .flatMap(member -> member.endpoints().stream())
                .toList();
    }

    private static Long lag(Member member, Optional<Member> leader) {
        return member.role() == Role.UNREACHABLE
                        || member.role() == Role.UNKNOWN
                        || leader.isEmpty()
                ? null
                : Math.max(0, leader.get().status().commitIndex() - member.status().commitIndex());
    }

    /** Returns the load of the Raft leader's regions, unless it has ended. */
    public Optional<MemberIdentity.RegionLoad> leaderLoad() {
        return raftLeader().flatMap(leader -> leader.identity().load());
    }

    public List<Member> damaged() {
        return members.stream().filter(member -> member.identity().isDamaged()).toList();
    }

    /** Lists the labels of members, separated by commas. */
    public static String names(List<Member> members) {
        return members.stream().map(Member::label).collect(Collectors.joining(", "));
    }
}
