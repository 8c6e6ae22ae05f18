package org.pdtoolkit.member.loop;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.member.group.MemberChange;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.RaftNode;

/**
 * Buffers proposals forwarded by peers during a leader transfer, or while a membership change must
 * wait for a pending one. The core would drop these proposals silently and their senders would time
 * out. They are passed to the current leader as soon as it accepts proposals.
 *
 * <p>Not thread-safe; use only on the consensus thread.
 */
final class ForwardedProposals {
    private record Kept(Message message, long sinceNanos) {}

    private final NodeContext context;
    private final RaftNode raft;
    private final ProposalQueue own;
    private final int keptMax;
    private final Queue<Kept> kept = new ArrayDeque<>();

    /**
     * @param own the local proposal queue, which knows whether a leader accepts proposals
     * @param keptMax maximum number of buffered messages; further messages are dropped
     */
    ForwardedProposals(NodeContext context, RaftNode raft, ProposalQueue own, int keptMax) {
        this.context = context;
        this.raft = raft;
        this.own = own;
        this.keptMax = keptMax;
    }

    /** Buffers {@code message} and returns true if it is a proposal that cannot be accepted now. */
    boolean bufferIfBlocked(Message message) {
        if (message.type() != MessageType.PROP || isAcceptedNow(message)) {
            return false;
        }
        if (kept.size() < keptMax) {
            kept.add(new Kept(message, context.now()));
        }
        return true;
    }

    /** Returns the oldest buffered proposal if it can be accepted now, otherwise {@code null}. */
    Message next() {
        long timeout = TimeUnit.MILLISECONDS.toNanos(context.options().requestTimeoutMillis());
        // Drop proposals whose request has already timed out on the sender.
        kept.removeIf(one -> context.now() - one.sinceNanos() > timeout);
        return !kept.isEmpty() && isAcceptedNow(kept.peek().message())
                ? kept.remove().message()
                : null;
    }

    private boolean isAcceptedNow(Message proposal) {
        return own.acceptsProposals()
                && !(MemberChange.anyIn(proposal.entries()) && raft.changePending());
    }
}
