package org.pdtoolkit.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.MemberCodec;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.Envelope;
import org.pdtoolkit.member.loop.KvService;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.member.peer.Handshake;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.member.start.StartDecision;

/**
 * Publishes this member's name and client URLs to the cluster. Also detects a wiped data dir: if
 * the data dir is empty but a peer says that this member has published before, the data was lost.
 *
 * <p>The main thread calls {@link #refuseIfWiped}, and the timer thread calls {@link #publish}. The
 * other methods are thread-safe.
 */
final class MemberPublisher {
    private static final Logger LOG = LogManager.getLogger(MemberPublisher.class);
    private static final int PROBE_MILLIS = 1_000;

    private final NodeContext context;
    private final NodeOptions options;
    private final StartDecision decision;
    private final long self;
    private final Membership membership;
    private final GroupState state;
    private final KvService kv;
    private final AtomicBoolean publishing = new AtomicBoolean();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    /**
     * Whether this process has proposed its name and client URLs. Once it has, peers are expected
     * to know them, so that no longer indicates a wiped data dir.
     */
    private volatile boolean published;

    /** Whether the startup check for a wiped data dir has finished. */
    private volatile boolean serving;

    /** Why this member without data must not take part, or {@code null}. */
    private final AtomicReference<NodeStartException> refusal = new AtomicReference<>();

    MemberPublisher(
            NodeContext context,
            NodeOptions options,
            StartDecision decision,
            Membership membership,
            GroupState state,
            KvService kv) {
        this.context = context;
        this.options = options;
        this.decision = decision;
        this.self = decision.identity().memberId();
        this.membership = membership;
        this.state = state;
        this.kv = kv;
    }

    /**
     * Detects a wiped data dir by asking each peer once whether this member has published its name
     * and client URLs before. Call if this member has no data.
     *
     * @throws NodeStartException if a peer says that it has, or holds the data of another cluster
     */
    void refuseIfWiped(PeerNetwork peers) {
        List<Member> members = decision.fresh() ? decision.members() : membership.members();
        if (PeerProbe.probeAll(peers, members, self, PROBE_MILLIS).values().stream()
                .anyMatch(Handshake.Reply::published)) {
            throw wiped();
        }
        serving = true;
        if (refusal.get() != null) {
            throw refusal.get();
        }
    }

    /**
     * Called when a peer reports that this member has already published its name and client URLs.
     */
    void onAlreadyPublished() {
        if ((decision.fresh() && !published) || state.stamp().isEmpty()) {
            refuse(wiped());
        }
    }

    /** Keeps this member from bootstrapping a second cluster beside a peer that has data. */
    void onForeignPeer(ForeignPeer peer) {
        HistoryStamp mine = state.stamp();
        if (peer.dialled() && mine.isEmpty() && !mine.joining() && !peer.stamp().isEmpty()) {
            refuse(
                    new NodeStartException(
                            "cannot bootstrap a cluster: the data dir "
                                    + options.dataDir()
                                    + " is empty, but "
                                    + String.join(",", peer.urls())
                                    + " of --initial-cluster has data ("
                                    + peer.reason().describe()
                                    + "). If this member has lost its data, run 'pdctl recover'"
                                    + " with the client URLs of all members. For a new cluster,"
                                    + " stop that peer or correct --initial-cluster"));
        }
    }

    private void refuse(NodeStartException reason) {
        if (refusal.compareAndSet(null, reason) && serving) {
            context.onFatal().accept(reason);
        }
    }

    private NodeStartException wiped() {
        return new NodeStartException(
                "member "
                        + Long.toHexString(self)
                        + " ("
                        + options.name()
                        + ") has already been bootstrapped: the cluster knows it, but the data dir "
                        + options.dataDir()
                        + " is empty. A member that lost its data cannot vote safely. "
                        + RepairState.ADVICE);
    }

    /**
     * Proposes this member's name and client URLs, unless the member list already has them. Waits
     * for the history, because peers refuse a member that has published and has none.
     */
    void publish() {
        Member known = membership.find(self);
        if (known == null
                || state.stamp().isPending()
                || state.softState().leader() == 0
                || !publishing.compareAndSet(false, true)) {
            return;
        }
        if (known.name().equals(options.name())
                && known.clientUrls().equals(options.advertiseClientUrls())) {
            becomeReady();
            return;
        }
        published = true;
        Member member =
                new Member(
                        self,
                        options.name(),
                        options.advertisePeerUrls(),
                        options.advertiseClientUrls(),
                        false);
        kv.propose(Envelope.Kind.PUBLISH, MemberCodec.encode(member))
                .whenComplete((outcome, failure) -> publishing.set(false));
    }

    /** Marks the member ready once a read barrier shows that it has a quorum and has caught up. */
    private void becomeReady() {
        if (ready.isDone()) {
            publishing.set(false);
            return;
        }
        kv.barrier()
                .whenComplete((done, failure) -> {
                    publishing.set(false);
                    if (failure == null && ready.complete(null)) {
                        LOG.info("ready to serve client requests");
                    }
                });
    }

    /**
     * Completes when this member has published its name and client URLs and caught up with the
     * cluster.
     */
    CompletableFuture<Void> ready() {
        return ready;
    }
}
