package org.pdtoolkit.member.loop;

import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.group.History.Origin;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.disk.LogScan;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.HistoryFormat;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.member.start.StartDecision;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;

/**
 * Stores this member's history and publishes it in {@link GroupState#stamp}. After the start, call
 * only on the apply thread, unless a method's comment says otherwise.
 */
public final class HistoryTracker {
    private static final Logger LOG = LogManager.getLogger(HistoryTracker.class);

    private final Environment environment;
    private final OrderedStore store;
    private final KvMachine machine;
    private final GroupState state;
    private final StartDecision decision;
    private final AtomicBoolean proposing = new AtomicBoolean();

    /** The id of a history that this process begins. Only one of its proposals can take effect. */
    private final long newId;

    /** The store does not show the history that was read from the log until it has this index. */
    private long replayIndex;

    /** Whether the log has, or had, the entry that begins the history of a bootstrap. */
    private boolean bootstrapLogged;

    /** Whether a restore has asked for {@link Lineage#SKIP_REVISIONS}. */
    private volatile boolean skipsRevisions;

    private long proposalIndex;
    private volatile boolean recorded;
    private volatile Set<Long> publishedInLog = Set.of();

    public HistoryTracker(
            NodeContext context,
            StartDecision decision,
            OrderedStore store,
            KvMachine machine,
            GroupState state) {
        this.environment = context.environment();
        this.decision = decision;
        this.store = store;
        this.machine = machine;
        this.state = state;
        long seed = context.random().nextLong() ^ environment.wallMillis();
        this.newId = new SplittableRandom(seed).nextLong() | 1;
    }

    /**
     * Returns the entries that begin the history of force-new-cluster at the given index. Call
     * after {@link #load}.
     */
    public List<byte[]> forcedEntries(LogStore log, long index) {
        HistoryReader reader = reader();
        reader.follow(log, store.applied().index(), log.lastIndex());
        // PD skips revisions together with its ids and timestamps.
        boolean skips = state.stamp().pdClusterId() == 0;
        return begin(
                reader.lineage().successor(Origin.FORCED, skips ? index + 1 : index), 0, skips);
    }

    /** The skip comes first, so that a history that has begun never reuses a lost revision. */
    private List<byte[]> begin(Lineage pending, long term, boolean skips) {
        long now = environment.wallMillis();
        byte[] entry = HistoryEntry.encode(pending.begin(newId, now, term));
        if (!skips) {
            return List.of(entry);
        }
        Command skip = new Command.SkipRevisions(now * Command.SkipRevisions.PER_MILLI);
        return List.of(new Envelope(Envelope.Kind.KV, 0, skip.encode()).encode(), entry);
    }

    /** Reads the history at the start, before any peer can connect. */
    public void load(LogStore log) {
        HistoryReader reader = reader();
        reader.follow(log, store.applied().index(), log.hardState().commit());
        try (OrderedStore.View view = store.view()) {
            skipsRevisions = view.get(Space.META, Lineage.SKIP_REVISIONS) != null;
        }
        replayIndex = reader.decidedIndex();
        publishedInLog = reader.published();
        recorded = reader.isRecorded();
        Lineage lineage = reader.lineage();
        bootstrapLogged = lineage.origin() == Origin.UPGRADE && beginsWithBootstrap(log);
        if (replayIndex == 0 && recorded && replacesLoggedHistory(lineage)) {
            // Repeat the compaction that follows the entry, in case a crash has prevented it.
            long index =
                    lineage.origin() == Origin.FORCED ? lineage.source() : store.applied().index();
            if (index >= log.firstIndex() && index <= log.lastIndex()) {
                store.sync();
                log.compact(index);
            }
        }
        boolean joining = decision.kind() != StartDecision.Kind.FOUND && log.lastIndex() == 0;
        HistoryStamp stamp = reader.stamp(new HistoryStamp(Lineage.NONE, 0, joining, 0, 0));
        proposalIndex = stamp.isPending() ? reader.proposalIndex() : 0;
        state.updateStamp(none -> stamp.withProposal(reader.proposal()));
    }

    private static boolean beginsWithBootstrap(LogStore log) {
        for (Entry entry : LogScan.after(log, 0)) {
            if (entry.type() == EntryType.NORMAL && entry.data().length > 0) {
                return HistoryEntry.of(entry)
                        .filter(first -> first.origin() == Origin.BOOTSTRAP)
                        .isPresent();
            }
        }
        return false;
    }

    /** Returns whether the log may begin another history before this one. */
    private boolean replacesLoggedHistory(Lineage lineage) {
        return lineage.origin() == Origin.FORCED
                || (lineage.origin() == Origin.UPGRADE && bootstrapLogged);
    }

    /** Returns the index of the uncommitted history entry that {@link #load} found, or 0. */
    long proposalIndex() {
        return proposalIndex;
    }

    /**
     * Returns whether a member published its client URLs in an entry that the store lacked at the
     * start. Peers connect before that entry is applied again. Thread-safe.
     */
    public boolean publishedInLog(long member) {
        return publishedInLog.contains(member);
    }

    /** Returns the entries with which a leader begins a pending history. Thread-safe. */
    List<byte[]> firstEntries(long term) {
        return begin(state.stamp().lineage(), term, skipsRevisions);
    }

    /**
     * Proposes the record for data of an old release, so that backups carry the history. Call once
     * this member has caught up. Thread-safe.
     */
    public void recordUpgrade(KvService kv) {
        Lineage lineage = state.stamp().lineage();
        if (!recorded && lineage.origin() == Origin.UPGRADE && !proposing.getAndSet(true)) {
            kv.propose(Envelope.Kind.PUBLISH, HistoryEntry.payload(lineage))
                    .whenComplete((outcome, failure) -> proposing.set(false));
        }
    }

    /** Applies a {@link HistoryEntry}, and returns whether the log must be compacted up to it. */
    boolean apply(Lineage begun, AppliedState at) {
        Batch batch = new Batch();
        HistoryReader reader = reader();
        bootstrapLogged |=
                begun.origin() == Origin.BOOTSTRAP
                        || (reader.isRecorded() && reader.lineage().origin() == Origin.BOOTSTRAP);
        boolean takesEffect = reader.accept(begun);
        if (takesEffect) {
            batch.put(Space.META, Lineage.KEY, begun.encode());
            if (begun.origin() != Origin.BOOTSTRAP) {
                batch.delete(Space.META, Lineage.SKIP_REVISIONS);
            }
        }
        store.commit(batch, at);
        if (takesEffect) {
            // Sync before peers learn of the history: the commit index may not be on disk yet.
            store.sync();
            LOG.info("history begun: {}", HistoryFormat.describe(begun.history()));
            refresh();
        }
        return takesEffect && replacesLoggedHistory(begun);
    }

    /** Called after entries were applied. */
    void onApplied() {
        if (!state.stamp().lineage().hasBegun()) {
            refresh();
        }
    }

    /** Reads the history and the PD cluster id from the store again. */
    public void refresh() {
        if (store.applied().index() < replayIndex) {
            return;
        }
        HistoryReader reader = reader();
        recorded = reader.isRecorded();
        state.updateStamp(reader::stamp);
    }

    /** Returns whether the data has PD's record of the bootstrap by the first store. */
    public boolean hasStores() {
        String key = "/pd/" + Long.toUnsignedString(state.stamp().pdClusterId()) + "/raft";
        return machine.range(Op.Range.of(Bytes.utf8(key))).first() != null;
    }

    private HistoryReader reader() {
        KeyValue stored = machine.range(Op.Range.of(HistoryReader.PD_CLUSTER_ID)).first();
        long pdClusterId = stored == null ? 0 : HistoryReader.idIn(stored.value());
        try (OrderedStore.View view = store.view()) {
            return new HistoryReader(view, decision.identity().clusterId(), pdClusterId);
        }
    }
}
