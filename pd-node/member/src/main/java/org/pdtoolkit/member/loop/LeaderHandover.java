package org.pdtoolkit.member.loop;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Fence;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.MemberChange;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Ready;
import org.pdtoolkit.raft.Role;
import org.pdtoolkit.raft.Status;

/**
 * Ends this member's Raft leadership on request, when it is stuck, and when it is removed. The
 * fence closes before any message lets another member lead.
 *
 * <p>Use only on the consensus thread.
 */
final class LeaderHandover {
    private static final Logger LOG = LogManager.getLogger(LeaderHandover.class);

    private final RaftNode raft;
    private final GroupState state;
    private final FollowerProgress followers;
    private final LongFunction<String> names;
    private final int electionTicks;
    private final Consumer<Message> step;

    /** Completes when the running transfer ends; null if there is none. */
    private volatile CompletableFuture<Void> transfer;

    private int ticksLeft;

    /** Whether this member is the leader and its own removal is committed. */
    private boolean leaving;

    /**
     * Whether this leader's removal has taken effect. It may still vote but must not act as leader.
     */
    private boolean removed;

    /** Whether a membership change has just made this member the only voter. */
    private boolean alone;

    LeaderHandover(
            RaftNode raft,
            GroupState state,
            FollowerProgress followers,
            LongFunction<String> names,
            int electionTicks,
            Consumer<Message> step) {
        this.raft = raft;
        this.state = state;
        this.followers = followers;
        this.names = names;
        this.electionTicks = electionTicks;
        this.step = step;
    }

    /** Thread-safe. */
    boolean isTransferring() {
        return transfer != null;
    }

    boolean isRemoved() {
        return removed;
    }

    void tick() {
        if (transfer != null && --ticksLeft <= 0) {
            endTerm();
            transfer.completeExceptionally(new KvException(KvError.TIMEOUT));
            transfer = null;
        }
    }

    void beforeReady(Ready ready) {
        boolean leader = raft.role() == Role.LEADER;
        if (leader && MemberChange.removes(raft.id(), ready.committedEntries())) {
            // Stop serving now: once the removal is announced below, another member may be leader.
            leaving = true;
            closeFence();
        }
    }

    void afterReady() {
        if (leaving
                && raft.role() == Role.LEADER
                && !raft.status().confState().contains(raft.id())) {
            removed = true;
            leave();
        }
        leaving = false;
        if (alone && raft.leader() == 0) {
            // The only voter can campaign at once. It need not wait out its no-vote period
            // (VoterPromise): a removed leader stops serving before it announces its removal.
            raft.campaign();
        }
        alone = false;
    }

    void onSoftState() {
        if (transfer != null && raft.role() != Role.LEADER && raft.leader() != 0) {
            transfer.complete(null);
            transfer = null;
        }
    }

    void onMembersChanged(ConfState members) {
        alone = members.voters().equals(List.of(raft.id())) && members.votersOutgoing().isEmpty();
    }

    /**
     * Steps down by raising the term. A TimeoutNow message may still be in the socket buffer of a
     * paused member, which would campaign when it resumes. The higher term invalidates that
     * message.
     */
    private void endTerm() {
        if (raft.role() == Role.LEADER) {
            // Fake a higher-term message from a current voter, as this member may have been
            // removed.
            long voter = raft.status().confState().voters().get(0);
            step.accept(
                    Message.builder(MessageType.APP_RESP)
                            .from(voter)
                            .to(raft.id())
                            .term(raft.term() + 1)
                            .build());
        }
    }

    void startTransfer(long target, CompletableFuture<Void> done) {
        if (raft.role() != Role.LEADER) {
            done.completeExceptionally(new KvException(KvError.NOT_LEADER));
        } else if (target == raft.id()) {
            done.complete(null);
        } else if (state.isPeerCutOff(target)) {
            done.completeExceptionally(new KvException(KvError.BAD_TRANSFEREE));
        } else {
            raft.transferLeader(target);
            // Check for 0 separately: transferee() also returns 0 when no transfer is in progress.
            if (target == 0 || raft.transferee() != target) {
                done.completeExceptionally(new KvException(KvError.BAD_TRANSFEREE));
                return;
            }
            if (transfer != null) {
                transfer.completeExceptionally(new KvException(KvError.LEADER_CHANGED));
            }
            transfer = done;
            ticksLeft = electionTicks + 1;
            // Stop serving now: once the next Ready sends TimeoutNow, another member may be leader.
            closeFence();
        }
    }

    void closeFence() {
        state.fence(Fence.CLOSED);
    }

    boolean mayLead() {
        return raft.role() == Role.LEADER && transfer == null && !leaving && !removed;
    }

    /** Transfers leadership from this removed leader to its successor. */
    private void leave() {

        Status.PeerProgress heir = followers.heir();
        if (heir == null) {
            endTerm();
            return;
        }
        LOG.info("this leader was removed, transferring leadership: to={}", names.apply(heir.id()));
        startTransfer(heir.id(), new CompletableFuture<>());
        if (transfer == null) {
            // The transfer could not start, so step down directly.
            endTerm();
        }
    }

    /** Transfers leadership away from a stuck member, if a voter would do better. */
    void transferIfStuck(StallDetector stalls) {
        Status.PeerProgress heir = stalls.isStuck() && mayLead() ? followers.steadyHeir() : null;
        if (stalls.isTransferDue(heir == null ? 0 : heir.id())) {
            LOG.warn(
                    "this leader is stuck, transferring leadership: to={}", names.apply(heir.id()));
            startTransfer(heir.id(), new CompletableFuture<>());
        }
    }
}
