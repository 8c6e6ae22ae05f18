package org.pdtoolkit.member.group;

import java.nio.ByteBuffer;
import java.util.Collections;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.History.Origin;

/**
 * The description of a member's data that peers compare before they exchange Raft messages. ADR
 * 0015 gives the reasons for the rules.
 *
 * @param pdClusterId the stored PD cluster id, or 0
 * @param joining whether the member was added to a running cluster and has no history yet
 * @param proposedId the id in the log entry that begins the history, committed or not; 0 if none
 * @param proposedTerm the term of that entry
 * @param outlivedId the id of a restore that began while the member's cluster was serving, as long
 *     as it has no outage; otherwise 0
 */
public record HistoryStamp(
        Lineage lineage,
        long pdClusterId,
        boolean joining,
        long proposedId,
        long proposedTerm,
        long outlivedId) {
    private static final int HEADER_BYTES = 1 + 3 * Long.BYTES;

    public HistoryStamp(
            Lineage lineage,
            long pdClusterId,
            boolean joining,
            long proposedId,
            long proposedTerm) {
        this(lineage, pdClusterId, joining, proposedId, proposedTerm, 0);
    }

    public static HistoryStamp of(Lineage lineage, long pdClusterId) {
        return new HistoryStamp(lineage, pdClusterId, false, lineage.id(), lineage.term());
    }

    /** Returns whether the member waits for the first leader of a bootstrap or a restore. */
    public boolean isPending() {
        return !lineage.hasBegun() && lineage.origin() != Origin.UPGRADE;
    }

    /** Returns whether the member has no data. */
    public boolean isEmpty() {
        return !lineage.hasBegun() && lineage.origin() == Origin.BOOTSTRAP;
    }

    /** Returns this stamp with the history that the log proposes, unless one has begun. */
    public HistoryStamp withProposal(Lineage proposed) {
        return isPending()
                ? new HistoryStamp(lineage, pdClusterId, joining, proposed.id(), proposed.term())
                : this;
    }

    public HistoryStamp withOutlived(long restoreId) {
        return new HistoryStamp(lineage, pdClusterId, joining, proposedId, proposedTerm, restoreId);
    }

    /** Returns whether {@code other} was restored while this member's cluster kept serving. */
    public boolean hasOutlived(HistoryStamp other) {
        return outlivedId != 0 && outlivedId == other.lineage.id();
    }

    /** Returns whether empty members have begun this history after {@code other} had begun. */
    public boolean isBootstrappedAfter(HistoryStamp other) {
        return lineage.hasBegun()
                && lineage.origin() == Origin.BOOTSTRAP
                && other.lineage.hasBegun()
                && !accepts(other)
                && other.lineage.startedMillis() < lineage.startedMillis();
    }

    /** Returns whether the logs of the two members begin different histories. Symmetric. */
    public boolean hasOtherProposal(HistoryStamp other) {
        return proposedTerm != 0 && other.proposedTerm != 0 && proposedId != other.proposedId;
    }

    /** Returns whether the two members may exchange Raft messages. Symmetric. */
    public boolean accepts(HistoryStamp other) {
        Lineage theirs = other.lineage;
        if (joining || other.joining || (lineage.hasBegun() && lineage.id() == theirs.id())) {
            return true;
        }
        if (lineage.origin() == Origin.UPGRADE && theirs.origin() == Origin.UPGRADE) {
            return pdClusterId == 0 || other.pdClusterId == 0 || pdClusterId == other.pdClusterId;
        }
        if (lineage.origin() == Origin.UPGRADE || theirs.origin() == Origin.UPGRADE) {
            return isEmpty()
                    || other.isEmpty()
                    || skippedBootstrapOf(other)
                    || other.skippedBootstrapOf(this);
        }
        // A term has one leader, which proposes one id. Raft would take two logs with different
        // ids in the same term for equal.
        boolean rivals = hasOtherProposal(other) && proposedTerm == other.proposedTerm;
        return (isPending() || other.isPending())
                && lineage.origin() == theirs.origin()
                && lineage.source() == theirs.source()
                && !rivals;
    }

    /**
     * Returns whether this member has the log of {@code other}, but skipped its history entry under
     * release 0.3.0. A bootstrap chooses a random PD cluster id, so no other cluster has that id.
     */
    private boolean skippedBootstrapOf(HistoryStamp other) {
        return lineage.origin() == Origin.UPGRADE
                && lineage.hasBegun()
                && other.lineage.origin() == Origin.BOOTSTRAP
                && other.lineage.hasBegun()
                && pdClusterId != 0
                && pdClusterId == other.pdClusterId;
    }

    /** Returns whether an operator has begun this history to replace {@code other}. */
    public boolean supersedes(HistoryStamp other) {
        Lineage theirs = other.lineage;
        if (!lineage.hasBegun() || !theirs.hasBegun() || lineage.id() == theirs.id()) {
            return false;
        }
        if (lineage.ancestors().contains(theirs.id())) {
            return true;
        }
        // A backup may be older than the history that it replaces, or have no history at all.
        boolean related =
                (pdClusterId != 0 && pdClusterId == other.pdClusterId)
                        || !Collections.disjoint(lineage.ancestors(), theirs.ancestors());
        return lineage.origin() == Origin.RESTORE
                && related
                && !theirs.ancestors().contains(lineage.id())
                && lineage.startedMillis() > theirs.startedMillis();
    }

    public Bytes encode() {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).put((byte) (joining ? 1 : 0));
        header.putLong(pdClusterId).putLong(proposedId).putLong(proposedTerm);
        return Bytes.wrap(header.array()).concat(lineage.encode()).concat(Bytes.ofLong(outlivedId));
    }

    /**
     * @throws IllegalArgumentException if the stamp is malformed
     */
    public static HistoryStamp decode(byte[] bytes) {
        if (bytes.length < HEADER_BYTES) {
            throw new IllegalArgumentException("the peer's history is truncated");
        }
        Lineage lineage = Lineage.decode(Bytes.copyOf(bytes, HEADER_BYTES, bytes.length));
        ByteBuffer in = ByteBuffer.wrap(bytes);
        boolean joining = in.get() != 0;
        int end = HEADER_BYTES + lineage.encode().size();
        if (bytes.length > end && bytes.length < end + Long.BYTES) {
            throw new IllegalArgumentException("the peer's history is truncated");
        }
        // The stamp of release 0.10.0 ends after the lineage.
        long outlivedId = bytes.length == end ? 0 : in.getLong(end);
        return new HistoryStamp(
                lineage, in.getLong(), joining, in.getLong(), in.getLong(), outlivedId);
    }
}
