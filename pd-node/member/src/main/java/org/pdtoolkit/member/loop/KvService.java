package org.pdtoolkit.member.loop;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.AuthChange;
import org.pdtoolkit.kv.AuthView;
import org.pdtoolkit.kv.Caller;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.Identity;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.kv.auth.OpAccess;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.lease.LeaseIds;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.kv.machine.Outcome;
import org.pdtoolkit.kv.txn.OpCost;
import org.pdtoolkit.kv.txn.OpValidator;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.MemberChange;
import org.pdtoolkit.raft.ChangeType;
import org.pdtoolkit.raft.ConfChange;

/**
 * This member's replicated store. Writes go through Raft, and reads wait for a read-index barrier.
 *
 * <p>Futures complete on the apply thread, or on the timer thread after a timeout.
 */
public final class KvService implements EtcdKv {
    private static final Logger LOG = LogManager.getLogger(KvService.class);

    /**
     * Client writes are rejected when more committed entries than this are unapplied, as in etcd.
     */
    private static final long APPLY_LAG_MAX = 5_000;

    private final NodeContext context;
    private final ConsensusLoop consensus;
    private final ApplyLoop apply;
    private final KvMachine machine;
    private final GroupState state;

    /**
     * The next request id. Starts at a random value, so that a replayed entry from before a restart
     * cannot match a new request.
     */
    private final AtomicLong nextRequest;

    private final LeaseIds leaseIds;
    private final Deadlines deadlines;

    /**
     * Whether a write waits for a leader to be elected, instead of failing at once when there is
     * none.
     */
    private final boolean waitsForLeader;

    /** The client on whose behalf requests are made, or {@code null} for internal requests. */
    private final Identity client;

    private final AtomicReference<StoreQuota> quota;

    /**
     * The Raft term in which this member must be the leader for a write to succeed, or {@link
     * Proposal#ANY_TERM} for no such condition.
     */
    private final long term;

    private final int requestBytesMax;

    public KvService(
            NodeContext context,
            ConsensusLoop consensus,
            ApplyLoop apply,
            KvMachine machine,
            GroupState state,
            LeaseIds leaseIds) {
        this.context = context;
        this.consensus = consensus;
        this.apply = apply;
        this.machine = machine;
        this.state = state;
        this.leaseIds = leaseIds;
        this.nextRequest = new AtomicLong(context.random().nextLong());
        this.deadlines = new Deadlines(context);
        this.waitsForLeader = false;
        this.client = null;
        this.quota = new AtomicReference<>();
        this.term = Proposal.ANY_TERM;
        this.requestBytesMax = context.options().requestBytesMax();
    }

    private KvService(
            KvService other,
            Identity client,
            boolean waitsForLeader,
            long term,
            int requestBytesMax) {
        this.context = other.context;
        this.consensus = other.consensus;
        this.apply = other.apply;
        this.machine = other.machine;
        this.state = other.state;
        this.leaseIds = other.leaseIds;
        this.nextRequest = other.nextRequest;
        this.deadlines = other.deadlines;
        this.waitsForLeader = waitsForLeader;
        this.client = client;
        this.quota = other.quota;
        this.term = term;
        this.requestBytesMax = requestBytesMax;
    }

    /** Returns a view of this store whose writes wait for a leader. */
    public KvService waitingForLeader() {
        return new KvService(this, null, true, Proposal.ANY_TERM, requestBytesMax);
    }

    @Override
    public KvService as(Identity newClient) {
        return new KvService(this, newClient, true, Proposal.ANY_TERM, requestBytesMax);
    }

    @Override
    public KvService asLeaderOf(long onlyTerm) {
        return new KvService(this, client, waitsForLeader, onlyTerm, requestBytesMax);
    }

    @Override
    public KvService allowingRequestBytes(int bytesMax) {
        return new KvService(
                this, client, waitsForLeader, term, Math.max(bytesMax, requestBytesMax));
    }

    /** Sets the storage quota. Call once, before the node starts. */
    public void setQuota(StoreQuota newQuota) {
        quota.set(newQuota);
    }

    @Override
    public CompletableFuture<OpResult.Range> range(Op.Range range) {
        return checked(() -> read(range.serializable(), range, () -> machine.range(range)), range);
    }

    @Override
    public CompletableFuture<OpResult.Put> put(Op.Put put) {
        return checked(() -> write(put).thenApply(OpResult.Put.class::cast), put);
    }

    @Override
    public CompletableFuture<OpResult.Delete> delete(Op.Delete delete) {
        return checked(() -> write(delete).thenApply(OpResult.Delete.class::cast), delete);
    }

    @Override
    public CompletableFuture<OpResult.Txn> txn(Op.Txn txn) {
        if (!OpValidator.readOnly(txn)) {
            return checked(() -> write(txn).thenApply(OpResult.Txn.class::cast), txn);
        }
        return checked(
                () -> read(OpValidator.serializable(txn), txn, () -> machine.read(txn)), txn);
    }

    @Override
    public CompletableFuture<Lease> leaseGrant(long id, long ttl) {
        try {
            requireSpace(OpCost.LEASE_BYTES);
        } catch (KvException e) {
            return CompletableFuture.failedFuture(e);
        }
        long chosen = id != 0 ? id : leaseIds.next();
        return lease(
                new Command.LeaseGrant(chosen, waitsForLeader ? Math.max(ttl, ttlMin()) : ttl));
    }

    /**
     * Returns the minimum lease TTL for etcd clients in seconds: 1.5 election timeouts, rounded up.
     * Enforced before proposing and not on apply, because members may have different timeouts.
     */
    private long ttlMin() {
        return (3 * context.options().electionTimeoutMillis() + 1_999) / 2_000;
    }

    @Override
    public CompletableFuture<Lease> leaseRevoke(long id) {
        return lease(new Command.LeaseRevoke(id));
    }

    @Override
    public CompletableFuture<Lease> leaseKeepAlive(long id) {
        return asLeader(() -> {
            requireAccess(access -> access.requireLeaseWrite(id));
            return new Lease(id, apply.renewLease(id), machine.revision());
        });
    }

    /**
     * Runs {@code look} on the apply thread. Fails with NOT_LEADER unless a quorum has recently
     * confirmed this member as leader.
     */
    private <T> CompletableFuture<T> asLeader(Supplier<T> look) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        watchDeadline(answer);
        boolean queued =
                apply.offer(() -> {
                    // A leader that has lost its quorum must not keep leases alive.
                    if (!state.fence().holdsAt(context.now())) {
                        answer.completeExceptionally(new KvException(KvError.NOT_LEADER));
                        return;
                    }
                    try {
                        answer.complete(look.get());
                    } catch (KvException e) {
                        answer.completeExceptionally(e);
                    }
                });
        if (!queued) {
            answer.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        }
        return answer;
    }

    @Override
    public void requireWatch(KeyRange range) {
        requireAccess(access -> access.requireRead(range));
    }

    @Override
    public Watch watch(WatchRequest request, WatchListener listener) {
        requireWatch(request.range());
        return machine.watch(request, listener);
    }

    @Override
    public void watchProgress(Collection<? extends Watch> watches, LongConsumer then) {
        machine.watches().progress(watches, then);
    }

    @Override
    public CompletableFuture<Void> barrier() {
        if (state.storageDamage().isPresent() && apply.holdsEveryWrite()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> barrier = consensus.readBarrier();
        watchDeadline(barrier);
        return barrier;
    }

    public CompletableFuture<Void> awaitApplied(long index) {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        watchDeadline(applied);
        apply.awaitIndex(index, applied);
        return applied;
    }

    @Override
    public long revision() {
        return machine.revision();
    }

    @Override
    public CompletableFuture<Long> compact(long revision, boolean physical) {
        CompletableFuture<Long> marked =
                command(new Command.Compact(revision))
                        .thenApply(outcome -> ((Outcome.Compacted) outcome).revision());
        return physical ? marked.thenCompose(this::afterDeletion) : marked;
    }

    @Override
    public CompletableFuture<Long> skipRevisions(long revision) {
        return command(new Command.SkipRevisions(revision))
                .thenApply(outcome -> ((Outcome.Compacted) outcome).revision());
    }

    private CompletableFuture<Long> afterDeletion(long revision) {
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        // No timeout, as in etcd: deleting a million records takes longer than the request timeout.
        deadlines.watchForStop(deleted);
        apply.awaitCompaction(deleted);
        return deleted.thenApply(done -> revision);
    }

    @Override
    public CompletableFuture<LeaseStatus> leaseTimeToLive(long id, boolean withKeys) {
        return asLeader(() -> {
            requireAccess(access -> {
                if (withKeys) {
                    access.requireLeaseRead(id);
                } else {
                    access.requireUser();
                }
            });
            return apply.leaseStatus(id, withKeys);
        });
    }

    @Override
    public List<Long> leases() {
        List<Long> ids = machine.leases().ids();
        requireAccess(access -> {
            access.requireUser();
            ids.forEach(access::requireLeaseRead);
        });
        return ids;
    }

    /**
     * Revokes a lease that expired while this member was the leader of Raft term {@code
     * leaderTerm}. Does nothing after that term, because a later leader may have renewed the lease.
     */
    public void revokeExpired(long id, long leaderTerm) {
        proposeInternal(new Command.LeaseRevoke(id), leaderTerm);
    }

    /**
     * Proposes one of this member's own commands, unless the CORRUPT alarm would reject it on
     * apply. Elections, lease expiry and compaction retry for as long as the alarm is set, and each
     * attempt would be written to the log of every member.
     */
    private CompletableFuture<Outcome> proposeInternal(Command command, long onlyTerm) {
        if (!machine.refusesAsCorrupt(command)) {
            return propose(Envelope.Kind.KV, command.encode(), onlyTerm);
        }
        // The alarm may already be cleared in an entry that this member has not applied.
        return barrier()
                .thenCompose(current ->
                        machine.refusesAsCorrupt(command)
                                ? CompletableFuture.failedFuture(new KvException(KvError.CORRUPT))
                                : propose(Envelope.Kind.KV, command.encode(), onlyTerm));
    }

    /** Proposes an entry of the given kind. */
    public CompletableFuture<Outcome> propose(Envelope.Kind kind, Bytes payload) {
        return propose(kind, payload, term);
    }

    private CompletableFuture<Outcome> propose(Envelope.Kind kind, Bytes payload, long onlyTerm) {
        if (payload.size() + Envelope.HEADER_BYTES > requestBytesMax) {
            return CompletableFuture.failedFuture(new KvException(KvError.REQUEST_TOO_LARGE));
        }
        if (waitsForLeader && state.committedIndex() - state.appliedIndex() > APPLY_LAG_MAX) {
            return CompletableFuture.failedFuture(new KvException(KvError.TOO_MANY_REQUESTS));
        }
        long request = nextRequest.incrementAndGet();
        byte[] data = new Envelope(kind, request, payload).encode();
        Proposal proposal = new Proposal(data, onlyTerm, waitsForLeader, context.now());
        return send(request, proposal);
    }

    private Proposal send(long request, Proposal proposal) {
        if (state.storageDamage().isPresent()) {
            proposal.completeExceptionally(new KvException(KvError.STOPPED));
            return proposal;
        }
        apply.await(request, proposal);
        deadlines.watch(proposal, () -> timeoutError(proposal));
        consensus.propose(proposal);
        return proposal;
    }

    private KvError timeoutError(Proposal proposal) {
        if (!proposal.waitsForLeader()) {
            return KvError.TIMEOUT;
        }
        if (!proposal.proposed()) {
            return KvError.NOT_PROPOSED;
        }
        long electionNanos = context.options().electionTimeoutMillis() * 1_000_000L;
        return state.beganUnderLostLeader(proposal.startNanos(), electionNanos)
                ? KvError.TIMEOUT_LEADER_FAILED
                : KvError.TIMEOUT;
    }

    /** Proposes a membership change. Completes when the change is applied locally or rejected. */
    public CompletableFuture<Outcome> change(
            ChangeType type, long id, Member member, int learnersMax) {
        long request = nextRequest.incrementAndGet();
        byte[] carried = new MemberChange(request, learnersMax, member).encode();
        Proposal proposal = new Proposal(ConfChange.of(type, id, carried), context.now());
        return send(request, proposal).thenApply(KvService::accepted);
    }

    /** Fails the requests whose deadline has passed. Called on the timer thread. */
    public void expire() {
        deadlines.expire();
    }

    /** Fails all pending and future requests with STOPPED. */
    public void stop() {
        deadlines.stop();
    }

    private void watchDeadline(CompletableFuture<?> future) {
        deadlines.watch(future, () -> KvError.TIMEOUT);
    }

    private <T> CompletableFuture<T> checked(Supplier<CompletableFuture<T>> call, Op op) {
        try {
            requireSpace(OpCost.of(op));
            if (client == null) {
                machine.check(op);
            } else {
                OpValidator.check(op, context.options().txnOpsMax());
            }
            return call.get();
        } catch (KvException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private <T> CompletableFuture<T> read(boolean local, Op op, Supplier<T> read) {
        if (local) {
            return CompletableFuture.completedFuture(readNow(op, read));
        }
        return barrier().thenApply(done -> readNow(op, read));
    }

    /** Reads with a permission check, and fails if the permissions changed during the read. */
    private <T> T readNow(Op op, Supplier<T> read) {
        AuthView before = machine.auth();
        requireAccess(access -> access.require(op));
        T result;
        try {
            result = read.get();
        } catch (KvException refusal) {
            throw refusal;
        } catch (RuntimeException e) {
            // The callers report only that the request failed.
            LOG.error("cannot read from the storage backend", e);
            throw e;
        }
        if (client != null && before.enabled() && machine.auth().revision() != before.revision()) {
            throw new KvException(KvError.AUTH_OLD_REVISION);
        }
        return result;
    }

    /** Checks the client's current permissions. Internal requests are always allowed. */
    private void requireAccess(Consumer<OpAccess> check) {
        if (client != null && machine.auth().enabled()) {
            check.accept(machine.access(client.caller()));
        }
    }

    @Override
    public void requireSpace(Op write) {
        StoreQuota limit = quota.get();
        if (limit != null) {
            limit.requireForPd(write);
        }
    }

    /**
     * Rejects an etcd client's request that would exceed the storage quota. PD's own writes are not
     * checked here, because PD calls {@link #requireSpace(Op)} before it writes.
     */
    private void requireSpace(long cost) {
        StoreQuota limit = quota.get();
        if (client != null && limit != null) {
            limit.require(cost);
        }
    }

    private CompletableFuture<OpResult> write(Op op) {
        return command(new Command.Write(op)).thenApply(done -> ((Outcome.Done) done).result());
    }

    private CompletableFuture<Lease> lease(Command command) {
        return command(command).thenApply(leased -> ((Outcome.Leased) leased).lease());
    }

    /**
     * Proposes a command, on behalf of the client if there is one. Fails if the command is
     * rejected.
     */
    public CompletableFuture<Outcome> command(Command command) {
        if (client == null && !addsAuthRecord(command)) {
            return proposeInternal(command, term).thenApply(KvService::accepted);
        }
        Command signed;
        try {
            signed = client == null ? command : new Command.OnBehalf(callerOf(command), command);
        } catch (KvException e) {
            return CompletableFuture.failedFuture(e);
        }
        Bytes payload = signed.encode();
        StoreQuota limit = quota.get();
        if (addsAuthRecord(command) && limit != null && limit.isFull(payload.size())) {
            return CompletableFuture.failedFuture(new KvException(KvError.NO_SPACE));
        }
        return propose(Envelope.Kind.KV, payload).thenApply(KvService::accepted);
    }

    /**
     * Returns whether the command adds a user, role or grant, and so must be rejected when the
     * store is full. The quota is checked before proposing and not on apply, so that entries
     * written by older versions replay unchanged.
     */
    private static boolean addsAuthRecord(Command command) {
        return command instanceof Command.Auth auth
                && switch (auth.change().kind()) {
                    case USER_ADD, USER_GRANT_ROLE, ROLE_ADD, ROLE_GRANT -> true;
                    default -> false;
                };
    }

    /**
     * Returns the user who issues the command. Rejects an unauthenticated client here, to keep its
     * commands out of the log. Permissions are checked later, on apply, because this member's auth
     * state may be stale.
     */
    private Caller callerOf(Command command) {
        boolean login =
                command instanceof Command.Auth auth
                        && auth.change().kind() == AuthChange.Kind.LOGIN;
        AuthView auth = machine.auth();
        if (login || !auth.enabled()) {
            return Caller.ANONYMOUS;
        }
        Caller caller = client.caller();
        auth.requireUser(caller);
        return caller;
    }

    private static Outcome accepted(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected refused) {
            throw new KvException(refused.error());
        }
        return outcome;
    }
}
