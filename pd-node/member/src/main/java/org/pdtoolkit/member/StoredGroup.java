package org.pdtoolkit.member;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.MemberChange;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.ApplyLoop;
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
    private static final EntryType[] TYPES = EntryType.values();
    private static final long READ_BYTES_MAX = 4 << 20;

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
     * Returns whether the member is a learner as of the applied state, and no later entry promotes
     * it. After a power loss, the applied state may be far behind the log.
     *
     * @throws IllegalArgumentException if a record or an entry is malformed
     */
    public static boolean isLearner(OrderedStore.View view, LogStore log, long memberId) {
        if (members(view).stream().noneMatch(m -> m.id() == memberId && m.learner())) {
            return false;
        }
        Change promotion = new Change(ChangeType.ADD_NODE, memberId);
        long next = Math.max(view.applied().index() + 1, log.firstIndex());
        while (next <= log.lastIndex()) {
            for (LogRecord record : log.read(next, log.lastIndex() + 1, READ_BYTES_MAX)) {
                if (record.kind() != EntryType.NORMAL.ordinal()
                        && ConfChange.decode(entry(record)).changes().contains(promotion)) {
                    return false;
                }
                next = record.index() + 1;
            }
        }
        return true;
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
        Entry entry = entry(record);
        if (entry.type() == EntryType.NORMAL) {
            if (record.data().size() > 0 && !ApplyLoop.isReadable(entry)) {
                throw new IllegalArgumentException("no command that this version can decode");
            }
            return;
        }
        MemberChange.of(ConfChange.decode(entry));
    }

    private static Entry entry(LogRecord record) {
        if (record.kind() >= TYPES.length) {
            throw new IllegalArgumentException("unknown entry type " + record.kind());
        }
        return new Entry(
                record.term(), record.index(), TYPES[record.kind()], record.data().toArray());
    }
}
