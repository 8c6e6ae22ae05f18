package org.pdtoolkit.kv.machine;

import java.util.Iterator;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.AuthChange;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.kv.Caller;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.StoreHash;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.kv.auth.AlarmTable;
import org.pdtoolkit.kv.auth.AuthState;
import org.pdtoolkit.kv.auth.AuthStore;
import org.pdtoolkit.kv.auth.OpAccess;
import org.pdtoolkit.kv.lease.LeaseTable;
import org.pdtoolkit.kv.mvcc.HistoryHash;
import org.pdtoolkit.kv.mvcc.HistorySize;
import org.pdtoolkit.kv.mvcc.IndexSize;
import org.pdtoolkit.kv.mvcc.LeaseMove;
import org.pdtoolkit.kv.mvcc.MvccState;
import org.pdtoolkit.kv.mvcc.MvccStore;
import org.pdtoolkit.kv.mvcc.RangeReader;
import org.pdtoolkit.kv.mvcc.WriteTxn;
import org.pdtoolkit.kv.txn.OpExecutor;
import org.pdtoolkit.kv.txn.OpValidator;
import org.pdtoolkit.kv.watch.WatchHub;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;

/**
 * The replicated key-value state machine with etcd's semantics: revisions, transactions, leases,
 * watches, auth and alarms.
 *
 * <p>{@link #apply}, {@link #advance}, {@link #install} and {@link #reload} run on the apply
 * thread, which is the store's only writer. All other methods may be called from any thread. A
 * {@link org.pdtoolkit.storage.StorageException} propagates to the caller; if the storage was full,
 * the same command may be applied again.
 */
public final class KvMachine {
    private final OrderedStore store;
    private final KvLimits limits;
    private final MvccStore mvcc;
    private final LeaseTable leases = new LeaseTable();
    private final WatchHub watches;
    private final AuthStore auth;
    private final AlarmTable alarms;
    private final Admission admission;

    /**
     * The number of puts since the state machine was loaded. Written only by the "apply" thread,
     * like {@link #deletes}.
     */
    private volatile long puts;

    private volatile long deletes;
    private volatile long leasesGranted;
    private volatile long leasesRevoked;

    /** The uncommitted changes of one command. */
    private static final class Staging implements AutoCloseable {
        private final Batch batch = new Batch();
        private final WriteTxn txn;
        private long compactRevision;
        private Command.LeaseGrant granted;
        private Command.LeaseRevoke revoked;
        private AuthState authAfter;
        private List<Alarm> alarmsAfter;

        Staging(MvccStore mvcc) {
            txn = mvcc.begin();
            compactRevision = txn.compactRevision();
        }

        @Override
        public void close() {
            txn.close();
        }
    }

    public KvMachine(OrderedStore store) {
        this(store, KvLimits.DEFAULT);
    }

    /**
     * Loads the key index, leases and revision from {@code store}. Values are not loaded into
     * memory.
     */
    public KvMachine(OrderedStore store, KvLimits limits) {
        this.store = store;
        this.limits = limits;
        mvcc = new MvccStore(store, limits.compactionStepRecords());
        watches = new WatchHub(mvcc);
        LeaseRecords.load(store, mvcc.state().index(), leases);
        auth = new AuthStore(store);
        alarms = new AlarmTable(store);
        admission = new Admission(auth, alarms, leases);
    }

    /**
     * Applies a committed command with exactly one store commit, even if the command is rejected.
     * On return, the result is visible to readers and the watches have been notified.
     *
     * @param at the command's position in the Raft log
     */
    public Outcome apply(AppliedState at, Command command) {
        Staging staging = new Staging(mvcc);
        Outcome outcome;
        try {
            outcome = execute(staging, at, command);
        } catch (KvException e) {
            staging.close();
            staging = new Staging(mvcc);
            outcome = new Outcome.Rejected(e.error());
        }
        commit(staging, at);
        return outcome;
    }

    /**
     * Advances the applied index for a Raft entry without a command, and runs one compaction step,
     * as every command does. An idle node may also call this with the unchanged applied state, to
     * continue compaction while {@link #compactionDue} is true.
     */
    public void advance(AppliedState at) {
        commit(new Staging(mvcc), at);
    }

    private Outcome execute(Staging staging, AppliedState at, Command command) {
        if (command instanceof Command.OnBehalf request) {
            admission.require(request.command(), request.caller());
            return dispatch(staging, at, request.command());
        }
        admission.require(command, null);
        return dispatch(staging, at, command);
    }

    private Outcome dispatch(Staging staging, AppliedState at, Command command) {
        return switch (command.kind()) {
            case WRITE -> {
                Op op = ((Command.Write) command).op();
                yield new Outcome.Done(OpExecutor.execute(staging.txn, op, leases::exists));
            }
            case LEASE_GRANT -> grant(staging, (Command.LeaseGrant) command);
            case LEASE_REVOKE -> revoke(staging, (Command.LeaseRevoke) command);
            case COMPACT -> compact(staging, ((Command.Compact) command).revision());
            case SKIP_REVISIONS -> skip(staging, ((Command.SkipRevisions) command).revision());
            case AUTH -> changeAuth(staging, at, ((Command.Auth) command).change());
            case ALARM_SET -> setAlarm(staging, ((Command.AlarmSet) command).alarm());
            case ALARM_CLEAR -> clearAlarm(staging, (Command.AlarmClear) command);
            case ON_BEHALF ->
                    throw new IllegalArgumentException(
                            "a command sent on behalf of a client (ON_BEHALF) cannot"
                                    + " wrap another such command");
        };
    }

    private Outcome changeAuth(Staging staging, AppliedState at, AuthChange change) {
        staging.authAfter = auth.stage(change, staging.batch);
        String token =
                change instanceof AuthChange.Login login
                        ? login.tokenPrefix() + "." + Long.toUnsignedString(at.index())
                        : "";
        return new Outcome.AuthChanged(
                new AuthControl.Changed(
                        staging.txn.revision(), staging.authAfter.revision(), token));
    }

    private Outcome setAlarm(Staging staging, Alarm alarm) {
        Alarm old = alarms.find(alarm.memberId(), alarm.type());
        if (old != null && (alarm.automatic() || !old.automatic())) {
            return new Outcome.Alarmed(List.of(old));
        }
        staging.alarmsAfter = alarms.stageSet(alarm, staging.batch);
        return new Outcome.Alarmed(List.of(alarm));
    }

    private Outcome clearAlarm(Staging staging, Command.AlarmClear clear) {
        Alarm old = alarms.find(clear.memberId(), clear.type());
        if (old == null || (clear.automaticOnly() && !old.automatic())) {
            return new Outcome.Alarmed(List.of());
        }
        staging.alarmsAfter = alarms.stageRemove(old, staging.batch);
        return new Outcome.Alarmed(List.of(old));
    }

    private Outcome grant(Staging staging, Command.LeaseGrant grant) {
        if (grant.ttl() > KvLimits.LEASE_TTL_SECONDS_MAX) {
            throw new KvException(KvError.LEASE_TTL_TOO_LARGE);
        }
        if (leases.exists(grant.id())) {
            throw new KvException(KvError.LEASE_EXISTS);
        }
        long ttl = Math.max(grant.ttl(), limits.leaseTtlSecondsMin());
        LeaseRecords.stageGrant(staging.batch, grant.id(), ttl);
        staging.granted = new Command.LeaseGrant(grant.id(), ttl);
        return new Outcome.Leased(new ReplicatedKv.Lease(grant.id(), ttl, staging.txn.revision()));
    }

    private Outcome revoke(Staging staging, Command.LeaseRevoke revoke) {
        if (!leases.exists(revoke.id())) {
            throw new KvException(KvError.LEASE_NOT_FOUND);
        }
        for (Bytes key : leases.keys(revoke.id())) {
            staging.txn.delete(KeyRange.single(key), (same, last) -> {});
        }
        LeaseRecords.stageRevoke(staging.batch, revoke.id());
        staging.revoked = revoke;
        return new Outcome.Leased(new ReplicatedKv.Lease(revoke.id(), 0, staging.txn.revision()));
    }

    private Outcome compact(Staging staging, long revision) {
        MvccState state = mvcc.state();
        if (revision > state.revision()) {
            throw new KvException(KvError.FUTURE_REVISION);
        }
        if (revision <= Math.max(0, state.compactRevision())) {
            throw new KvException(KvError.COMPACTED);
        }
        staging.compactRevision = revision;
        return new Outcome.Compacted(state.revision());
    }

    private static Outcome skip(Staging staging, long revision) {
        if (revision > staging.txn.revision()) {
            staging.txn.skipTo(revision);
            staging.compactRevision = revision;
        }
        return new Outcome.Compacted(staging.txn.revision());
    }

    private void commit(Staging staging, AppliedState at) {
        MvccStore.Staged staged;
        try (staging) {
            staged = mvcc.stage(staging.txn, staging.compactRevision, staging.batch);
            store.commit(staging.batch, at);
        }
        if (staging.granted != null) {
            leases.grant(staging.granted.id(), staging.granted.ttl());
            long granted = leasesGranted + 1;
            leasesGranted = granted;
        }
        for (LeaseMove move : staging.txn.leaseMoves()) {
            leases.move(move.key(), move.from(), move.to());
        }
        if (staging.revoked != null) {
            leases.revoke(staging.revoked.id());
            long revoked = leasesRevoked + 1;
            leasesRevoked = revoked;
        }
        if (staging.authAfter != null) {
            auth.publish(staging.authAfter);
        }
        if (staging.alarmsAfter != null) {
            alarms.publish(staging.alarmsAfter);
        }
        mvcc.publish(staged);
        count(staging.txn);
        if (staging.txn.skips()) {
            // The watches must look for the skipped revisions in the history, where they find the
            // compaction. That includes idle watches and those that start in the future.
            watches.onReplaced();
        } else if (!staging.txn.changes().isEmpty()) {
            watches.onPublished(staged.revision(), staging.txn.changes());
        }
    }

    private void count(WriteTxn txn) {
        long putsNow = puts + txn.puts();
        long deletesNow = deletes + txn.deletes();
        puts = putsNow;
        deletes = deletesNow;
    }

    /**
     * Reads from the locally applied state. May block on disk I/O.
     *
     * @throws KvException COMPACTED, FUTURE_REVISION, ANSWER_TOO_LARGE
     */
    public OpResult.Range range(Op.Range range) {
        return mvcc.read(view -> RangeReader.read(view.limit(limits.responseBytesMax()), range));
    }

    /**
     * Runs a read-only transaction on the locally applied state; see {@link OpValidator#readOnly}.
     * May block on disk I/O.
     *
     * @throws KvException COMPACTED, FUTURE_REVISION, ANSWER_TOO_LARGE
     * @throws IllegalArgumentException if {@code txn} is not read-only
     */
    public OpResult.Txn read(Op.Txn txn) {
        return mvcc.read(view -> OpExecutor.read(view.limit(limits.responseBytesMax()), txn));
    }

    /**
     * Returns the checksum of the local key space. Blocks while scanning the whole store.
     *
     * @param revision the revision to hash, or 0 for the current revision
     * @throws KvException COMPACTED, FUTURE_REVISION
     */
    public StoreHash hash(long revision) {
        return mvcc.read(view -> HistoryHash.of(view, revision));
    }

    /**
     * Like {@link #hash}, but includes the history. Members compare this checksum with each other.
     */
    public StoreHash historyHash(long revision) {
        return mvcc.read(view -> HistoryHash.ofHistory(view, revision));
    }

    /**
     * Validates a request. Call before proposing or executing it.
     *
     * @throws KvException KEY_EMPTY, VALUE_PROVIDED, LEASE_PROVIDED, TOO_MANY_OPS, DUPLICATE_KEY
     */
    public void check(Op op) {
        OpValidator.check(op, limits.txnOpsMax());
    }

    /** Returns the current revision, which is 1 in a new store. */
    public long revision() {
        return mvcc.state().revision();
    }

    /** Returns the oldest readable revision, or -1 before the first compaction. */
    public long compactRevision() {
        return mvcc.state().compactRevision();
    }

    /** Returns the number of live keys. */
    public int keys() {
        return mvcc.state().index().liveCount(KeyRange.prefix(Bytes.EMPTY));
    }

    /** Returns the size of the in-memory key index. */
    public IndexSize indexSize() {
        return mvcc.size();
    }

    /** Returns how much space compaction can free, and has freed. Thread-safe. */
    public HistorySize historySize() {
        return mvcc.historySize();
    }

    /** Returns whether the CORRUPT alarm is set and forbids the command. Thread-safe. */
    public boolean refusesAsCorrupt(Command command) {
        return alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.CORRUPT)
                && Admission.touchesKeys(command);
    }

    /** Returns the number of leases granted since the state machine was loaded. */
    public long leasesGranted() {
        return leasesGranted;
    }

    /** Returns the number of leases revoked or expired since the state machine was loaded. */
    public long leasesRevoked() {
        return leasesRevoked;
    }

    /** Returns the number of puts since the state machine was loaded. */
    public long puts() {
        return puts;
    }

    /** Returns the number of deletes since the state machine was loaded, including no-ops. */
    public long deletes() {
        return deletes;
    }

    /** Returns whether compacted records remain to be deleted. Call only on the "apply" thread. */
    public boolean compactionDue() {
        return mvcc.compactionDue();
    }

    public LeaseTable leases() {
        return leases;
    }

    /** Returns the locally applied users, roles and permissions. */
    public AuthState auth() {
        return auth.state();
    }

    /** Returns the locally applied alarms, sorted by type and member. */
    public List<Alarm> alarms() {
        return alarms.alarms();
    }

    /** Returns a permission checker for {@code caller} on the current auth state. */
    public OpAccess access(Caller caller) {
        return new OpAccess(auth.state(), caller, leases::keys);
    }

    /** Opens a watch on the locally applied state; see {@link WatchHub}. */
    public ReplicatedKv.Watch watch(WatchRequest request, WatchListener listener) {
        return watches.watch(request, listener);
    }

    /** Returns the watch hub. The caller must run {@link WatchHub#work} to deliver events. */
    public WatchHub watches() {
        return watches;
    }

    /**
     * Replaces the store's content with a snapshot and loads it. Reads block meanwhile. Watches
     * continue from their next undelivered revision.
     *
     * @param writes the full content of the storage's {@code HISTORY} and {@code META} key spaces
     */
    public void install(Iterator<Batch.Write> writes, AppliedState at) {
        mvcc.replace(() -> store.replace(writes, at));
        afterReplace();
    }

    /**
     * Reloads a store whose content was replaced externally. No read may run between the
     * replacement and this call, because the index would not match the store. A serving node uses
     * {@link #install} instead.
     */
    public void reload() {
        mvcc.replace(() -> {});
        afterReplace();
    }

    private void afterReplace() {
        leases.reset();
        LeaseRecords.load(store, mvcc.state().index(), leases);
        auth.load(store);
        alarms.load(store);
        watches.onReplaced();
    }
}
