package org.pdtoolkit.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.member.fence.InheritedPromise;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.ConsensusLoop;
import org.pdtoolkit.member.loop.HistoryTracker;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.loop.SnapshotTransfer;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.member.peer.PeerHandler;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.raft.Message;

/** Passes the events of the peer transport to the parts of a member. */
final class PeerCallbacks implements PeerHandler {
    /** The parts that can be created only after the transport. */
    record Parts(
            ConsensusLoop consensus,
            InheritedPromise inherited,
            MemberPublisher publication,
            PeerDirectory directory,
            MemberService members,
            SnapshotTransfer snapshots,
            RivalCluster rival) {}

    private final NodeContext context;
    private final NodeOptions options;
    private final long memberId;
    private final GroupState state;
    private final Membership membership;
    private final HistoryTracker history;
    private final RemovalShutdown removal;
    private final ForeignPeers foreign;

    /** {@code null} during the probe that precedes force-new-cluster. */
    private volatile Parts parts;

    PeerCallbacks(
            NodeContext context,
            NodeOptions options,
            long memberId,
            GroupState state,
            Membership membership,
            HistoryTracker history,
            RemovalShutdown removal,
            ForeignPeers foreign) {
        this.history = history;
        this.removal = removal;
        this.foreign = foreign;
        this.memberId = memberId;
        this.context = context;
        this.options = options;
        this.state = state;
        this.membership = membership;
    }

    /** Call before the transport listens or has a peer. */
    void connect(Parts created) {
        parts = created;
    }

    @Override
    public void onMessage(Message message, EntryProof proof) {
        context.peers().received(message, context.now());
        parts.consensus().step(message, proof);
    }

    @Override
    public EntryProof proofFor(long peer) {
        return state.proofFor(peer);
    }

    @Override
    public EntryProof lastCommitted() {
        return state.lastCommitted();
    }

    @Override
    public void onCommitted(long peer, EntryProof entry) {
        if (parts != null) {
            parts.consensus().onPeerCommitted(peer, entry);
        }
    }

    @Override
    public boolean hasLiveLeader() {
        return parts.consensus().hasLiveLeader();
    }

    @Override
    public String nameOf(long member) {
        return membership.nameOf(member);
    }

    @Override
    public void onUnreachable(long peer) {
        parts.consensus().reportUnreachable(peer);
    }

    @Override
    public void onSnapshotSent(long peer, boolean success) {
        parts.consensus().reportSnapshot(peer, success);
    }

    @Override
    public void onAlreadyPublished(long peer) {
        if (parts != null) {
            parts.publication().onAlreadyPublished();
        }
    }

    @Override
    public int promiseMillis() {
        return options.runtime().promiseMillis();
    }

    @Override
    public void onPromise(long peer, int millis) {
        parts.consensus().setPeerPromise(peer, millis);
        parts.inherited().onAnnounced(peer, millis);
    }

    @Override
    public boolean isMember(long id) {
        return membership.find(id) != null;
    }

    @Override
    public boolean shouldRejectAsRemoved(long id) {
        // If this member is a learner, keep accepting connections from a removed member. A
        // learner cannot vote, so the cluster may still need the removed member's vote.
        Member self = membership.find(memberId);
        return membership.isRemoved(id)
                && !parts.directory().isLeaving(id)
                && (self == null || !self.learner());
    }

    @Override
    public void onRemoved(long peer) {
        removal.onConfirmed(peer);
    }

    @Override
    public String versionJson() {
        return options.versionJson();
    }

    @Override
    public List<String> ownUrls() {
        return options.advertisePeerUrls();
    }

    @Override
    public List<Member> members() {
        return membership.members();
    }

    @Override
    public CompletableFuture<List<Member>> promote(long id) {
        return parts.members().promoteLocally(id).thenApply(MemberChanges.Changed::members);
    }

    @Override
    public boolean hasPublished(long id) {
        Member member = membership.find(id);
        return (member != null && !member.clientUrls().isEmpty()) || history.publishedInLog(id);
    }

    @Override
    public HistoryStamp stamp() {
        return state.stamp();
    }

    @Override
    public void onAdmitted(long peer, HistoryStamp theirs) {
        if (isMember(peer)) {
            state.peerStamp(peer, theirs);
        }
    }

    @Override
    public void onForeignPeer(ForeignPeer peer) {
        foreign.onForeignPeer(peer);
        if (parts != null) {
            parts.publication().onForeignPeer(peer);
            parts.rival().onForeignPeer(peer);
        }
    }

    @Override
    public void onRefusedCaller(ForeignPeer caller) {
        parts.rival().onForeignPeer(caller);
    }

    @Override
    public SnapshotSink receiveSnapshot(Message message) {
        return parts.snapshots()
                .sink(message, stored -> parts.consensus().step(stored, EntryProof.NONE));
    }

    @Override
    public SnapshotSource openSnapshot() {
        return parts.snapshots().source();
    }
}
