package org.pdtoolkit.member;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.StopMarker;

/**
 * Shuts down this member after its removal from the cluster. The member stops serving at once but
 * keeps voting: the others may not know yet that the removal is committed, and may need its vote to
 * elect a leader. It exits when a majority of the remaining voters have confirmed the removal,
 * whether or not it has applied the removal itself.
 *
 * <p>The timer thread calls {@link #poll}. The other methods are thread-safe.
 */
final class RemovalShutdown {
    private static final Logger LOG = LogManager.getLogger(RemovalShutdown.class);

    /**
     * How long a removed member waits before it exits if no peer confirms the removal. This can
     * happen when all the peers that it knows have been replaced.
     */
    private static final long UNTOLD_NANOS = TimeUnit.MINUTES.toNanos(10);

    /**
     * The maximum number of election timeouts that a removed member waits after the first peer
     * confirms the removal. That peer is a voter, and within this time it has either become leader
     * or informed the others.
     */
    private static final int TOLD_ELECTIONS = 10;

    private final NodeContext context;
    private final NodeOptions options;
    private final long self;
    private final Membership membership;
    private final Runnable stopServing;

    /** When this member learned of its removal, or 0. */
    private final AtomicLong sinceNanos = new AtomicLong();

    /** When the first peer confirmed the removal, or 0. */
    private final AtomicLong toldNanos = new AtomicLong();

    private final Set<Long> told = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> known = new CompletableFuture<>();

    /**
     * Whether the wait for confirmations of the removal has been logged. Only the timer thread
     * accesses this field and the next.
     */
    private boolean lingering;

    private boolean ended;
    private boolean marked;

    /** Why this member must exit without waiting for confirmations, or {@code null}. */
    private volatile String superseded;

    /**
     * @param stopServing fails pending requests and rejects new ones
     */
    RemovalShutdown(
            NodeContext context,
            NodeOptions options,
            ClusterIdentity identity,
            Membership membership,
            Runnable stopServing) {
        this.context = context;
        this.options = options;
        this.self = identity.memberId();
        this.membership = membership;
        this.stopServing = stopServing;
    }

    private MemberRemovedException exception() {
        return new MemberRemovedException(options, self, reason());
    }

    private String reason() {
        return superseded == null ? MemberRemovedException.REMOVED : superseded;
    }

    /**
     * @throws MemberRemovedException if an earlier run has stored this member's removal
     */
    static void requireNotRemoved(NodeOptions options, long self) {
        Optional<String> reason = StopMarker.REMOVED.read(options.dataDir(), self);
        if (reason.isPresent()) {
            throw new MemberRemovedException(options, self, reason.get());
        }
    }

    /**
     * Stores a removal that a peer has reported before the start.
     *
     * @throws MemberRemovedException if there is one
     */
    void requireNoReport() {
        if (sinceNanos.get() != 0) {
            mark();
            throw exception();
        }
    }

    /** Called when this member has met the history that replaces its own, and needs no vote. */
    void onSuperseded(String reason) {
        superseded = reason;
        onRemoved();
    }

    /**
     * Stores the removal. Do not call while it is unconfirmed: after a restart the member's vote
     * may still be needed, and its log then shows the removal again.
     */
    private void mark() {
        if (!marked) {
            marked = true;
            try {
                StopMarker.REMOVED.write(options.dataDir(), self, reason());
            } catch (IOException e) {
                LOG.error(
                        "cannot store the removal; do not start this member again: {}",
                        e.toString());
            }
        }
    }

    /** Called when this member has applied its own removal. */
    void onRemoved() {
        if (sinceNanos.compareAndSet(0, context.now() | 1)) {
            LOG.error("{}", exception().getMessage());
            known.complete(null);
        }
    }

    /** Returns a future that completes when this member learns of its removal. */
    CompletableFuture<Void> known() {
        return known;
    }

    /** Called when a peer confirms that it has applied the removal. */
    void onConfirmed(long peer) {
        told.add(peer);
        toldNanos.compareAndSet(0, context.now() | 1);
        onRemoved();
    }

    /** Shuts this member down once its vote is no longer needed. */
    void poll() {
        long since = sinceNanos.get();
        if (since == 0 || ended) {
            return;
        }
        stopServing.run();
        long now = context.now();
        long election = context.options().electionTimeoutMillis() * 1_000_000L;
        long firstTold = toldNanos.get();
        if (firstTold != 0) {
            mark();
        }
        if (superseded == null && now - since < election / 2) {
            return;
        }
        boolean longTold = firstTold != 0 && now - firstTold > TOLD_ELECTIONS * election;
        boolean forgotten = now - since > UNTOLD_NANOS;
        if (superseded != null || mostKnow() || longTold || forgotten) {
            mark();
            ended = true;
            context.onFatal().accept(exception());
        } else if (!lingering) {
            lingering = true;
            LOG.info(
                    "this member was removed; it keeps voting until a majority confirms"
                            + " the removal");
        }
    }

    private boolean mostKnow() {
        // Exclude this member, which is still in the local member list if it has not applied its
        // removal yet.
        List<Member> voters =
                membership.members().stream().filter(m -> !m.learner() && m.id() != self).toList();
        long know = voters.stream().filter(m -> told.contains(m.id())).count();
        // Do not wait for a majority if the removal was confirmed by a member that is not in the
        // local list. That shows that the cluster already uses a newer configuration.
        boolean later = told.stream().anyMatch(id -> membership.find(id) == null);
        return later || know > voters.size() / 2;
    }
}
