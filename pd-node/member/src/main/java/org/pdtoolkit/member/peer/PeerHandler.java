package org.pdtoolkit.member.peer;

import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.Snapshot;

/**
 * Callbacks from the transport to the node. They run on the network thread and must not block,
 * unless noted otherwise.
 */
public interface PeerHandler {
    /** Returns the response body for {@code /version} on the peer port. */
    String versionJson();

    /** Delivers a Raft message addressed to this member, with the sender's proof. */
    void onMessage(Message message, EntryProof proof);

    /** Returns the proof to send with a message to {@code peer}. */
    EntryProof proofFor(long peer);

    EntryProof lastCommitted();

    /** Reports the last committed entry of a peer that has accepted this member's connection. */
    default void onCommitted(long peer, EntryProof entry) {}

    /** Returns whether this member leads a quorum, or has just heard from its leader. */
    boolean hasLiveLeader();

    /** Returns a member's name for log messages. */
    String nameOf(long member);

    /** Reports that messages to {@code peer} are being dropped. */
    void onUnreachable(long peer);

    /** Reports whether a snapshot was delivered to {@code peer}. */
    void onSnapshotSent(long peer, boolean success);

    /**
     * Reports that, according to {@code peer}, this member has already published its name and
     * client URLs.
     */
    void onAlreadyPublished(long peer);

    /**
     * Returns how long this member withholds its vote after hearing from a leader, in milliseconds
     * on its own clock. Derived from the election timeout, with a safety margin.
     */
    int promiseMillis();

    /**
     * Reports how long {@code peer} refuses to vote after hearing from a leader (its {@link
     * #promiseMillis}). Called before any of that peer's messages are delivered.
     */
    void onPromise(long peer, int millis);

    boolean isMember(long id);

    /**
     * Returns whether connections from member {@code id} should be rejected because it was removed.
     * Always false if the local member is a learner. On a voter, the result becomes true only after
     * a grace period, during which the removed member may still be needed.
     */
    boolean shouldRejectAsRemoved(long id);

    /**
     * Reports that {@code peer} has rejected a connection because this member was removed from the
     * cluster.
     */
    void onRemoved(long peer);

    /** Returns this member's peer URLs, for peers that do not know it yet. */
    List<String> ownUrls();

    /** Returns the local member list in id order. */
    List<Member> members();

    /**
     * Promotes a learner if this member is the leader. Fails with the errors of {@code
     * MemberChanges}.
     */
    CompletableFuture<List<Member>> promote(long id);

    /** Returns whether the member has ever published its name and client URLs. */
    boolean hasPublished(long id);

    /** Returns this member's history. The instance changes only when its value does. */
    HistoryStamp stamp();

    /** Reports the history of a peer, before the messages that it has sent with that history. */
    default void onAdmitted(long peer, HistoryStamp theirs) {}

    /** Reports a connection that was refused by either side, except for a removal. */
    void onForeignPeer(ForeignPeer peer);

    /** Reports a caller that expects another cluster or member at this address. */
    default void onRefusedCaller(ForeignPeer caller) {}

    /**
     * Receives the data of an incoming snapshot. Called on the "snapshot-in" thread, and may block.
     */
    interface SnapshotSink extends AutoCloseable {
        OutputStream stream();

        /** Persists the fully received snapshot, then passes its message to Raft. */
        void complete();

        /** Discards the snapshot unless it is complete. */
        @Override
        void close();
    }

    SnapshotSink receiveSnapshot(Message message);

    /**
     * Supplies the data of a snapshot to send. Called on the "snapshot-out" thread, and may block.
     */
    interface SnapshotSource extends AutoCloseable {
        /**
         * Returns the snapshot's metadata, which is at least as new as the snapshot that Raft
         * requested.
         */
        Snapshot snapshot();

        /** Returns the next chunk, or {@code null} at the end. */
        byte[] next();

        @Override
        void close();
    }

    SnapshotSource openSnapshot();
}
