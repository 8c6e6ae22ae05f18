package org.pdtoolkit.member.loop;

import java.util.HashSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.group.History.Origin;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.member.disk.LogScan;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.member.group.MemberCodec;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;

/**
 * Determines a member's history from its store and from the log entries that the store lacks. After
 * a crash the store may be far behind the log. Not thread-safe.
 */
public final class HistoryReader {
    /** PD's key for its cluster id, which identifies data that has no history record. */
    static final Bytes PD_CLUSTER_ID = Bytes.utf8("/pd/cluster_id");

    private final long raftClusterId;
    private Lineage record;
    private long pdClusterId;

    /**
     * Whether the data was changed before a history began. Only a leader of release 0.3.0 or
     * earlier does that, because any other leader begins the history first.
     */
    private boolean oldRelease;

    /** The record in the first uncommitted {@link HistoryEntry} of the log. */
    private Lineage proposal = Lineage.NONE;

    /** The index of that entry, or 0 if there is none. */
    private long proposalIndex;

    /** The index of the last entry that {@link #follow} took the history from. */
    private long decidedIndex;

    private final Set<Long> published = new HashSet<>();

    HistoryReader(OrderedStore.View view, long raftClusterId, long pdClusterId) {
        this.raftClusterId = raftClusterId;
        this.pdClusterId = pdClusterId;
        Bytes stored = view.get(Space.META, Lineage.KEY);
        record = stored == null ? Lineage.NONE : Lineage.decode(stored);
        if (!record.hasBegun()) {
            Membership membership = new Membership(members -> {});
            membership.load(view);
            oldRelease =
                    membership.members().stream().anyMatch(m -> !m.clientUrls().isEmpty())
                            || (stored == null && view.scan(Space.HISTORY, null, null).hasNext());
        }
    }

    /**
     * Returns the history of a stopped member.
     *
     * @throws IllegalArgumentException if a record or an entry is malformed
     */
    public static Lineage read(OrderedStore.View view, LogStore log, long raftClusterId) {
        long pdClusterId = 0;
        if (view.get(Space.META, Lineage.KEY) == null) {
            Iterator<OrderedStore.Pair> pairs = view.scan(Space.HISTORY, null, null);
            while (pairs.hasNext()) {
                OrderedStore.Pair pair = pairs.next();
                KeyValue change = StoredHistory.change(pair);
                if (change.key().equals(PD_CLUSTER_ID)) {
                    pdClusterId = idIn(StoredHistory.value(pair));
                }
            }
        }
        HistoryReader state = new HistoryReader(view, raftClusterId, pdClusterId);
        state.follow(log, view.applied().index(), log.hardState().commit());
        return state.lineage();
    }

    static long idIn(Bytes value) {
        return value.size() == Long.BYTES ? value.toLong() : 0;
    }

    /** Takes the log entries after {@code applied} into account. */
    void follow(LogStore log, long applied, long committed) {
        for (Entry entry : LogScan.after(log, applied)) {
            if (entry.type() == EntryType.NORMAL && entry.data().length > 0) {
                follow(Envelope.decode(entry.data()), entry.index(), committed);
            }
        }
    }

    private void follow(Envelope envelope, long index, long committed) {
        if (envelope.kind() == Envelope.Kind.PUBLISH) {
            published.add(MemberCodec.decode(envelope.payload()).id());
        }
        Optional<Lineage> begun = HistoryEntry.of(envelope);
        if (begun.isPresent()) {
            if (index <= committed) {
                decidedIndex = accept(begun.get()) ? index : decidedIndex;
            } else if (proposalIndex == 0) {
                proposal = begun.get();
                proposalIndex = index;
            }
        } else if (!record.hasBegun() && proposalIndex == 0) {
            if (!oldRelease && envelope.kind() == Envelope.Kind.PUBLISH) {
                oldRelease = true;
                decidedIndex = index;
            }
            if (pdClusterId == 0
                    && envelope.kind() == Envelope.Kind.KV
                    && Command.decode(envelope.payload()) instanceof Command.Write write) {
                pdClusterId = pdClusterIdIn(write.op());
                decidedIndex = pdClusterId == 0 ? decidedIndex : index;
                oldRelease |= pdClusterId != 0;
            }
        }
    }

    private static long pdClusterIdIn(Op op) {
        if (op instanceof Op.Txn txn && !txn.success().isEmpty()) {
            return pdClusterIdIn(txn.success().get(0));
        }
        return op instanceof Op.Put put && put.key().equals(PD_CLUSTER_ID) ? idIn(put.value()) : 0;
    }

    /** Applies a committed {@link HistoryEntry}, and returns whether it replaces the record. */
    boolean accept(Lineage begun) {
        boolean takesEffect =
                switch (begun.origin()) {
                    case FORCED -> true;
                    // A member that skipped the bootstrap entry under release 0.3.0 can only derive
                    // this history, so the others adopt it.
                    case UPGRADE -> !record.hasBegun() || record.origin() == Origin.BOOTSTRAP;
                    case BOOTSTRAP, RESTORE -> !record.hasBegun() && !oldRelease;
                };
        if (takesEffect) {
            record = begun;
        }
        return takesEffect;
    }

    /** Returns the ids of the members that publish their client URLs in the followed entries. */
    Set<Long> published() {
        return Set.copyOf(published);
    }

    Lineage proposal() {
        return proposal;
    }

    long proposalIndex() {
        return proposalIndex;
    }

    long decidedIndex() {
        return decidedIndex;
    }

    /** Returns whether the history has a record, as opposed to being derived or pending. */
    boolean isRecorded() {
        return record.hasBegun();
    }

    Lineage lineage() {
        return oldRelease && !record.hasBegun()
                ? Lineage.upgraded(raftClusterId, pdClusterId)
                : record;
    }

    /**
     * @param before the stamp so far, for the facts that the store does not have
     */
    HistoryStamp stamp(HistoryStamp before) {
        Lineage lineage = lineage();
        if (lineage.hasBegun()) {
            return HistoryStamp.of(lineage, pdClusterId).withOutlived(before.outlivedId());
        }
        return new HistoryStamp(
                lineage,
                pdClusterId,
                before.joining() && lineage.origin() == Origin.BOOTSTRAP,
                before.proposedId(),
                before.proposedTerm());
    }
}
