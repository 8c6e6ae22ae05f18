package org.pdtoolkit.member;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.JoinIds;
import org.pdtoolkit.kv.group.JoinRequest;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.group.MembershipRules;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.loop.ConsensusLoop;
import org.pdtoolkit.member.loop.KvService;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.raft.ChangeType;

/**
 * Handles membership requests: checks the cluster's health as seen from this member, then proposes
 * the change. {@link MembershipRules} validates the change against the member list once it is
 * committed.
 */
final class MemberService implements MemberChanges {

    /**
     * How many learners a join may add beyond max-learners. Neither simultaneous joins nor the
     * remains of failed ones should keep a new member out.
     */
    private static final int JOINERS_MAX = 8;

    private static final Set<String> SCHEMES = Set.of("http", "https", "unix", "unixs");

    private final NodeContext context;
    private final ReconfigurationRules rules;
    private final NodeOptions options;
    private final long self;
    private final Membership membership;
    private final GroupState state;
    private final PeerDirectory network;
    private final KvService kv;
    private final ConsensusLoop consensus;
    private volatile Handover handover;

    MemberService(
            NodeContext context,
            NodeOptions options,
            GroupView view,
            Membership membership,
            GroupState state,
            PeerDirectory network,
            KvService kv,
            ConsensusLoop consensus) {
        this.context = context;
        this.options = options;
        this.rules = options.reconfiguration();
        this.self = view.memberId();
        this.membership = membership;
        this.state = state;
        this.network = network;
        this.kv = kv;
        this.consensus = consensus;
    }

    @Override
    public CompletableFuture<List<Member>> list(boolean linearizable) {
        return linearizable
                ? kv.barrier().thenApply(done -> listed())
                : CompletableFuture.completedFuture(listed());
    }

    /**
     * Returns the members, this one with its name and client URLs even if it has not published them
     * yet. etcd's Go client replaces its endpoints with the listed URLs, and never recovers if
     * there are none, as just after a restore or a migration.
     */
    private List<Member> listed() {
        return membership.members().stream()
                .map(member ->
                        member.id() == self
                                ? new Member(
                                        self,
                                        options.name(),
                                        member.peerUrls(),
                                        options.advertiseClientUrls(),
                                        member.learner())
                                : member)
                .toList();
    }

    @Override
    public CompletableFuture<Changed> add(List<String> asked, boolean learner) {
        List<String> peerUrls = asked.stream().map(MemberUrl::normalize).toList();
        KvError refusal = valid(peerUrls) ? checkAdd(learner) : KvError.MEMBER_URLS_INVALID;
        if (refusal != null) {
            return refused(refusal);
        }
        long seconds = TimeUnit.MILLISECONDS.toSeconds(context.environment().wallMillis());
        long id = ClusterIdentity.memberId(peerUrls, Long.toString(seconds));
        Member member = new Member(id, "", peerUrls.stream().sorted().toList(), List.of(), learner);
        ChangeType type = learner ? ChangeType.ADD_LEARNER_NODE : ChangeType.ADD_NODE;
        return change(type, id, member);
    }

    @Override
    public CompletableFuture<Changed> join(JoinRequest request) {
        if (!valid(request.peerUrls())) {
            return refused(KvError.MEMBER_URLS_INVALID);
        }
        // No health check: a learner is not part of the quorum, and its promotion is checked.
        return kv.barrier().thenCompose(done -> admit(request));
    }

    private CompletableFuture<Changed> admit(JoinRequest request) {
        List<Member> leftovers = membership.members().stream().filter(request::isLeftover).toList();
        for (Member leftover : leftovers) {
            if (network.connectedMillis(leftover.id()) >= 0) {
                return refused(KvError.MEMBER_EXISTS);
            }
            // With another data dir, the node may lack entries that this id has acknowledged.
            if (leftover.id() != request.previousId()) {
                return remove(leftover.id()).thenCompose(removed -> admit(request));
            }
        }
        if (!leftovers.isEmpty()) {
            return update(request.previousId(), request.peerUrls());
        }
        String time = Long.toString(context.environment().wallMillis());
        long id = JoinIds.of(ClusterIdentity.memberId(request.peerUrls(), time));
        Member member = new Member(id, "", request.peerUrls(), List.of(), true);
        return kv.change(ChangeType.ADD_LEARNER_NODE, id, member, rules.learnersMax() + JOINERS_MAX)
                .thenApply(done -> new Changed(member, membership.members()));
    }

    @Override
    public List<PeerStatus> peers() {
        return membership.members().stream().map(member -> network.status(member, self)).toList();
    }

    @Override
    public void redirect(Map<Long, List<String>> peerUrls) {
        if (!peerUrls.values().stream().allMatch(MemberService::valid)) {
            throw new KvException(KvError.MEMBER_URLS_INVALID);
        }
        Map<Long, List<String>> others = new HashMap<>(peerUrls);
        others.remove(self);
        network.redirect(others);
    }

    void handOverWith(Handover planned) {
        handover = planned;
    }

    @Override
    public boolean plansHandovers() {
        return handover != null;
    }

    /** A stuck thread could not run the handover. */
    private boolean mayHandOver() {
        return handover != null && state.leading() && !state.isSlow();
    }

    @Override
    public CompletableFuture<Void> moveLeader(long target) {
        Member member = membership.find(target);
        boolean electable = member != null && !member.learner() && !state.isPeerCutOff(target);
        // Raft refuses any other target, which must not cost the PD leader its term.
        return mayHandOver() && electable && target != self
                ? handover.moveTo(member).exceptionallyCompose(MemberService::moveFailure)
                : consensus.transferLeader(target);
    }

    private static CompletableFuture<Void> moveFailure(Throwable failure) {
        return KvException.unwrapped(failure).getCause() instanceof KvException cause
                ? CompletableFuture.failedFuture(cause)
                : refused(KvError.NOT_LEADER);
    }

    @Override
    public CompletableFuture<Boolean> handOverBeforeRemoval(long id) {
        if (id != self || !mayHandOver() || checkRemove(id) != null) {
            return CompletableFuture.completedFuture(false);
        }
        // Ask first: a failed transfer ends the term, and only a leader can ask.
        return hasQuorumWithout(id)
                .thenCompose(
                        quorum -> quorum ? handover.beforeRemoval() : refused(KvError.UNHEALTHY))
                .handle((done, failure) -> failure == null || !state.leading());
    }

    /** The connection to a member that hangs stays open for seconds, so the leader also asks. */
    private CompletableFuture<Boolean> hasQuorumWithout(long id) {
        Member member = membership.find(id);
        return rules.strict() && state.leading() && member != null && !member.learner()
                ? consensus.hasQuorumWithout(id)
                : CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<Changed> remove(long id) {
        KvError refusal = checkRemove(id);
        if (refusal != null) {
            return refused(refusal);
        }
        Member before = membership.find(id);
        return hasQuorumWithout(id)
                .thenCompose(quorum ->
                        quorum
                                ? change(ChangeType.REMOVE_NODE, id, null)
                                : refused(KvError.UNHEALTHY))
                .thenApply(changed -> new Changed(before, changed.members()));
    }

    @Override
    public CompletableFuture<Changed> update(long id, List<String> asked) {
        List<String> peerUrls = asked.stream().map(MemberUrl::normalize).toList();
        if (!valid(peerUrls)) {
            return refused(KvError.MEMBER_URLS_INVALID);
        }
        Member member = new Member(id, "", peerUrls.stream().sorted().toList(), List.of(), false);
        return change(ChangeType.UPDATE_NODE, id, member);
    }

    @Override
    public CompletableFuture<Changed> promote(long id) {
        long timeout = TimeUnit.MILLISECONDS.toNanos(context.options().requestTimeoutMillis());
        return promote(id, context.now() + timeout);
    }

    /** Promotes a learner on the leader, and retries after a leader change until the deadline. */
    private CompletableFuture<Changed> promote(long id, long deadlineNanos) {
        return promoteLocally(id)
                .exceptionallyCompose(failure -> forwardPromotion(id, failure))
                .exceptionallyCompose(failure -> retryPromotion(id, deadlineNanos, failure));
    }

    /** Forwards the promotion to the leader if the local attempt failed with NOT_LEADER. */
    private CompletableFuture<Changed> forwardPromotion(long id, Throwable failure) {
        long leader = state.softState().leader();
        if (!isNotLeader(failure) || leader == 0 || leader == self) {
            return CompletableFuture.failedFuture(KvException.unwrapped(failure));
        }
        // The leader's response means that the promotion is committed. Then use a read barrier to
        // wait until this member has applied it too.
        return network.promote(leader, id)
                .thenCompose(done -> kv.barrier())
                .thenApply(done -> new Changed(membership.find(id), membership.members()));
    }

    private CompletableFuture<Changed> retryPromotion(
            long id, long deadlineNanos, Throwable failure) {
        if (!isNotLeader(failure) || context.now() - deadlineNanos >= 0) {
            return CompletableFuture.failedFuture(KvException.unwrapped(failure));
        }
        // Before retrying, use a read barrier to wait until there is a leader again.
        return kv.barrier()
                .exceptionallyCompose(none ->
                        state.softState().leader() == 0
                                ? refused(KvError.NO_LEADER)
                                : CompletableFuture.failedFuture(none))
                .thenCompose(done -> promote(id, deadlineNanos));
    }

    private static boolean isNotLeader(Throwable failure) {
        return KvException.unwrapped(failure) instanceof KvException refused
                && refused.error() == KvError.NOT_LEADER;
    }

    /**
     * Promotes the learner if this member is the leader. Only the leader knows a learner's
     * progress.
     */
    CompletableFuture<Changed> promoteLocally(long id) {
        return consensus
                .caughtUp(id)
                .thenCompose(ready -> {
                    KvError refusal = checkPromote(id);
                    return refusal == null
                            ? change(ChangeType.ADD_NODE, id, null)
                            : refused(refusal);
                });
    }

    private CompletableFuture<Changed> change(ChangeType type, long id, Member member) {
        // Joining learners do not count, or a failed join would make a repair add a voter.
        long joiners = membership.members().stream().filter(Member::isJoining).count();
        return kv.change(type, id, member, rules.learnersMax() + (int) joiners)
                .thenApply(done -> new Changed(membership.find(id), membership.members()));
    }

    // ---- health checks (etcd's strict reconfiguration check)

    private KvError checkAdd(boolean learner) {
        if (!rules.strict()) {
            return null;
        }
        List<Member> voters = voters();
        long started = started(voters);
        boolean first = voters.size() == 1 && started == 1;
        if (!learner && !first && started < quorum(voters.size() + 1)) {
            return KvError.NOT_ENOUGH_STARTED;
        }
        boolean healthy = voters.size() == 1 || healthy(voters) >= quorum(voters.size() + 1);
        return healthy ? null : KvError.UNHEALTHY;
    }

    private KvError checkRemove(long id) {
        Member member = membership.find(id);
        if (!rules.strict() || (member != null && member.learner())) {
            return null;
        }
        List<Member> voters = voters();
        List<Member> left = voters.stream().filter(m -> m.id() != id).toList();
        if (started(left) < quorum(left.size())) {
            return KvError.NOT_ENOUGH_STARTED;
        }
        if (id != self && network.connectedMillis(id) < 0) {
            return null;
        }
        return healthy(voters) - 1 < quorum(voters.size() - 1) ? KvError.UNHEALTHY : null;
    }

    private KvError checkPromote(long id) {
        if (!rules.strict()) {
            return null;
        }
        // The leader's record of the progress outlives a learner that has died since.
        Member member = membership.find(id);
        if (member != null && member.learner() && !network.status(member, self).isLinked()) {
            return KvError.LEARNER_NOT_READY;
        }
        List<Member> voters = voters();
        return started(voters) + 1 >= quorum(voters.size() + 1) ? null : KvError.NOT_ENOUGH_STARTED;
    }

    private List<Member> voters() {
        return membership.members().stream().filter(m -> !m.learner()).toList();
    }

    private static long started(List<Member> members) {
        return members.stream().filter(m -> !m.name().isEmpty()).count();
    }

    private long healthy(List<Member> members) {
        return members.stream().filter(m -> network.status(m, self).stable()).count();
    }

    private static int quorum(int size) {
        return size / 2 + 1;
    }

    /**
     * Validates the number and length of peer URLs. As in etcd, each has a scheme, a host and a
     * port, and no path.
     */
    private static boolean valid(List<String> urls) {
        return !urls.isEmpty()
                && urls.size() <= Member.URLS_MAX
                && urls.stream().allMatch(MemberService::valid);
    }

    private static boolean valid(String text) {
        if (text.length() > Member.URL_LENGTH_MAX || !MemberUrl.isValid(text)) {
            return false;
        }
        MemberUrl url = MemberUrl.of(text);
        return SCHEMES.contains(url.scheme()) && url.port() > 0;
    }

    private static <T> CompletableFuture<T> refused(KvError error) {
        return CompletableFuture.failedFuture(new KvException(error));
    }
}
