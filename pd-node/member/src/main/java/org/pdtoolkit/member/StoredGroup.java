package org.pdtoolkit.member;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.disk.LogScan;
import org.pdtoolkit.member.group.MemberChange;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.EntryCheck;
import org.pdtoolkit.member.loop.HistoryReader;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.raft.Change;
import org.pdtoolkit.raft.ChangeType;
import org.pdtoolkit.raft.ConfChange;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;

/**
 * Reads a member's persisted Raft state, for tools that inspect the data dir of a stopped node.
 * Call only on the thread that owns the storage.
 */
public final class StoredGroup {
    private StoredGroup() {}

    /**
     * Returns the cluster and member id in the log, or empty for a new log.
     *
     * @throws IllegalArgumentException if this version cannot decode the identity
     */
    public static Optional<ClusterIdentity> identity(LogStore log) {
        try {
            return log.metadata().map(ClusterIdentity::decode);
        } catch (NodeStartException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Returns the members in id order, as of the applied state.
     *
     * @throws IllegalArgumentException if a member record is malformed
     */
    public static List<Member> members(OrderedStore.View view) {
        Membership membership = new Membership(members -> {});
        membership.load(view);
        return membership.members();
    }

    /**
     * Returns whether a log entry that the store has not applied promotes the member. After a power
     * loss, the applied state may be far behind the log.
     *
     * @throws IllegalArgumentException if an entry is malformed
     */
    public static boolean isPromotedInLog(OrderedStore.View view, LogStore log, long memberId) {
        Change promotion = new Change(ChangeType.ADD_NODE, memberId);
        for (Entry entry : LogScan.after(log, view.applied().index())) {
            if (entry.type() != EntryType.NORMAL
                    && ConfChange.decode(entry).changes().contains(promotion)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the member's history, as its next start would find it.
     *
     * @throws IllegalArgumentException if a record or an entry is malformed
     */
    public static History history(OrderedStore.View view, LogStore log, ClusterIdentity identity) {
        return HistoryReader.read(view, log, identity.clusterId()).history();
    }

    /** Returns whether the member has stored or applied its own removal. */
    public static boolean isRemoved(OrderedStore.View view, Path dataDir, long memberId) {
        Membership membership = new Membership(members -> {});
        membership.load(view);
        return membership.isRemoved(memberId)
                || StopMarker.REMOVED.read(dataDir, memberId).isPresent();
    }

    /**
     * Checks that this version can apply a log entry.
     *
     * @throws IllegalArgumentException if it cannot
     */
    public static void requireReadable(LogRecord record) {
        Entry entry = LogScan.entry(record);
        if (entry.type() == EntryType.NORMAL) {
            if (record.data().size() > 0 && !EntryCheck.isReadable(entry)) {
                throw new IllegalArgumentException("no command that this version can decode");
            }
            return;
        }
        MemberChange.of(ConfChange.decode(entry));
    }
}
