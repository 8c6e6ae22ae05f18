package org.pdtoolkit.member;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.AlarmControl;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.kv.AuthListener;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.Maintenance;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.kv.group.RaftState;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.group.HistoryFormat;
import org.pdtoolkit.member.loop.Environment;
import org.pdtoolkit.member.loop.RoundTrips;
import org.pdtoolkit.member.loop.StallDetector;
import org.pdtoolkit.member.loop.Timings;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.member.peer.PeerTraffic;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.raft.Role;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.encryption.RecordCipher;

/**
 * One member of the Raft group with its replicated store. Opens the storage, connects to the peers
 * and runs the threads.
 *
 * <p>The main thread calls {@link #start} and {@link #close}. The other methods are thread-safe.
 */
public final class NodeRuntime implements AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(NodeRuntime.class);
    private static final int LEASE_CHECK_MILLIS = 200;
    private static final int HOUSEKEEPING_MILLIS = 100;
    private static final int LEADER_CHECK_MILLIS = 1_000;
    private static final int HISTORY_CHECK_MILLIS = 1_000;
    private static final int FILE_CHECK_MILLIS = 1_000;
    private static final int QUOTA_CHECK_MILLIS = 500;
    private static final int COMPACTION_CHECK_MILLIS = 1_000;
    private static final int CORRUPT_CHECK_LOOK_MILLIS = 1_000;

    private final NodeParts parts;
    private Runnable consensusEnd = () -> {};
    private Runnable applyEnd = () -> {};
    private Runnable watchesEnd = () -> {};
    private Runnable corruptionEnd = () -> {};
    private Runnable guardEnd = () -> {};
    private final CompletableFuture<Void> damaged = new CompletableFuture<>();

    private NodeRuntime(NodeParts parts) {
        this.parts = parts;
    }

    /**
     * Opens the data dir and decides whether to bootstrap, join or restart.
     *
     * @throws NodeStartException with the cause and the next step
     */
    public static NodeRuntime open(
            NodeOptions options, ColdStart coldStart, Consumer<Throwable> onFatal) {
        return open(options, coldStart, onFatal, Environment.real());
    }

    /** Opens a node in the given environment, such as a simulation. */
    public static NodeRuntime open(
            NodeOptions options,
            ColdStart coldStart,
            Consumer<Throwable> onFatal,
            Environment environment) {
        Timings timings = new Timings();
        CheckedStorage checked = CheckedStorage.open(options, coldStart, environment, timings);
        try {
            return new NodeRuntime(new NodeParts(options, checked, environment, timings, onFatal));
        } catch (RuntimeException e) {
            checked.storage().close();
            throw RepairState.withAdvice(e);
        }
    }

    /**
     * Listens for peers, checks that this member has not lost its data dir, and starts the threads.
     *
     * @throws BindException if a peer address is in use
     * @throws NodeStartException if the data dir is empty but the cluster already knows this member
     */
    public void start() throws BindException {
        for (InetSocketAddress address : parts.options.peerListen()) {
            parts.transport.listen(address);
        }
        if (parts.state.stamp().isEmpty()) {
            parts.publication.refuseIfWiped(parts.transport);
            parts.removal.requireNoReport();
        }
        if (parts.storage.log().metadata().isEmpty()) {
            parts.storage.log().initialize(parts.identity.encode());
        }
        parts.inherited.start(parts.decision.fresh(), parts.storage.log().hardState().commit());
        parts.onMembers(parts.membership.members());
        for (Member peer : parts.decision.members()) {
            parts.transport.addPeer(peer.id(), PeerDirectory.urls(peer));
        }
        LOG.info(
                "starting member: name={} id={} cluster={} storage={} start={} applied={}"
                        + " history=\"{}\"",
                parts.options.name(),
                Long.toHexString(parts.identity.memberId()),
                Long.toHexString(parts.identity.clusterId()),
                parts.options.storage().backend(),
                parts.decision.kind(),
                parts.state.appliedIndex(),
                HistoryFormat.describe(history()));
        parts.guard.start(
                () -> parts.log.last().index(),
                () -> {
                    damaged.complete(null);
                    leaveCluster();
                });
        consensusEnd = parts.workers.start("consensus", parts.consensus);
        applyEnd = parts.workers.start("apply", parts.apply);
        watchesEnd = parts.workers.start("watch", parts.watches);
        guardEnd = parts.workers.start("storage-guard", parts.guard);
        startTimer();
    }

    /**
     * Starts the timer. The periodic tasks run together with the Raft tick to save wake-ups. If the
     * tick interval is too long for them, they get their own schedule.
     */
    private void startTimer() {
        NoLeaderWarning notice =
                new NoLeaderWarning(
                        parts.context,
                        parts.identity.memberId(),
                        parts.membership,
                        parts.state,
                        parts.members);
        PeerUrlCheck urls =
                new PeerUrlCheck(parts.context, parts.identity.memberId(), parts.members);
        PeriodicTasks chores =
                new PeriodicTasks(parts.context::now)
                        .every(HOUSEKEEPING_MILLIS, this::runHousekeeping)
                        .every(LEADER_CHECK_MILLIS, notice::poll)
                        .every(HISTORY_CHECK_MILLIS, this::checkHistory)
                        .every(LEADER_CHECK_MILLIS, urls::poll)
                        .every(FILE_CHECK_MILLIS, parts.guard::checkFiles)
                        .every(QUOTA_CHECK_MILLIS, parts.quota::check)
                        .every(LEASE_CHECK_MILLIS, this::revokeExpired)
                        .every(COMPACTION_CHECK_MILLIS, this::compactHistory);
        if (parts.options.runtime().corruptCheckMillis() > 0) {
            corruptionEnd = parts.workers.start("corrupt-check", parts.corruption);
            chores.every(CORRUPT_CHECK_LOOK_MILLIS, parts.corruption::poll);
        }
        int tickMillis = parts.options.runtime().tickMillis();
        if (tickMillis > HOUSEKEEPING_MILLIS) {
            parts.workers.every(tickMillis, parts.consensus::tick);
            parts.workers.every(HOUSEKEEPING_MILLIS, chores);
        } else {
            parts.workers.every(
                    tickMillis,
                    () -> {
                        parts.consensus.tick();
                        chores.run();
                    });
        }
    }

    /** Handles a fatal error of a thread above this member, like those of its own threads. */
    public void onFatal(Throwable failure) {
        parts.guard.onFatal(failure);
    }

    /** Adds a listener that runs once this member is damaged or removed. It must not block. */
    public void onLeaving(Runnable listener) {
        CompletableFuture<Void> unused = damaged.runAfterEither(parts.removal.known(), listener);
    }

    /**
     * Sets the listener that runs when this member enters or leaves {@link MemberState#CONTESTED}.
     * It must not block.
     */
    public void onContest(Runnable listener) {
        parts.rival.onChange(listener);
    }

    /** Enters {@link MemberState#STOPPING}. */
    public void onStopping() {
        parts.view.onStopping();
    }

    /** Sets the handover that precedes etcd's MoveLeader and the removal of the leader. */
    public void handOverWith(MemberChanges.Handover planned) {
        parts.members.handOverWith(planned);
    }

    public RoundTrips roundTrips() {
        return parts.context.peers();
    }

    /** Returns the membership API. */
    public MemberChanges members() {
        return parts.members;
    }

    public ReplicatedKv kv() {
        return parts.kv;
    }

    /** Returns the store as etcd clients see it. */
    public EtcdKv etcd() {
        return parts.etcd;
    }

    /** Returns the maintenance API of this member. */
    public Maintenance maintenance() {
        return parts.maintenance;
    }

    /** Adds a thread without whose progress this member cannot lead; see {@link StallDetector}. */
    public void watchThread(String name, LongSupplier steps) {
        parts.consensus.stalls().watch(name, steps);
    }

    public void onStuckTransfer(StallDetector.TransferListener listener) {
        parts.consensus.stalls().onTransfer(listener);
    }

    /** Returns whether the consensus, apply and watched threads have made progress in this time. */
    public boolean isAlive(long withinMillis) {
        return parts.view.memberState().actionFor(MemberState.Call.WATCHDOG)
                        == MemberState.Action.EXEMPT
                || parts.consensus.isAlive(TimeUnit.MILLISECONDS.toNanos(withinMillis));
    }

    /** Returns the object on which listeners for disk and peer latencies are registered. */
    public Timings timings() {
        return parts.context.timings();
    }

    /** Returns the peer traffic counters. */
    public PeerTraffic peerTraffic() {
        return parts.transport.traffic();
    }

    /** Returns the API for users, roles and permissions. */
    public AuthControl auth() {
        return new AccessService.Auth(parts.etcd, parts.machine);
    }

    public AlarmControl alarms() {
        return new AccessService.Alarms(parts.etcd, parts.machine);
    }

    /** Sets the listener for user changes and logins. Call before {@link #start}. */
    public void onAuthChange(AuthListener listener) {
        parts.apply.authListener(listener);
    }

    /**
     * Sets the listener that runs when this member campaigns and when it becomes leader. The
     * listener must not block.
     */
    public void onElection(Runnable listener) {
        parts.consensus.onElection(listener);
    }

    /** Completes when this member has applied {@code index}, or fails after the request timeout. */
    public CompletableFuture<Void> awaitApplied(long index) {
        return parts.kv.awaitApplied(index);
    }

    public Consensus consensus() {
        return parts.view;
    }

    /** Returns the state machine, for metrics and local reads. */
    public KvMachine machine() {
        return parts.machine;
    }

    /** Returns the term and index of the last persisted log entry. */
    public RaftLog.Position lastLogEntry() {
        return parts.log.last();
    }

    public RaftState raftState() {
        return parts.view.raftState(parts.log, parts.context.now());
    }

    /**
     * Connects the region cache. Neither supplier may block.
     *
     * @param held what this member reports to the leader
     * @param state LOADING, CATCHING_UP or SERVING
     */
    public void reportRegions(BooleanSupplier held, Supplier<MemberState> state) {
        parts.state.holdsRegions(held);
        parts.view.reportRegions(state);
    }

    public long appliedIndex() {
        return parts.state.appliedIndex();
    }

    /** Returns the size on disk at which client writes are rejected. */
    public long quotaBytes() {
        return parts.quota.quotaBytes();
    }

    /** Returns the local region store, which stays open until this member is closed. */
    public RegionStore regionStore() {
        return parts.storage.regions();
    }

    /** Returns the cipher for the files that this member keeps beside its storage. */
    public RecordCipher cipher() {
        return RecordCipher.of(parts.storage);
    }

    public RuntimeOptions options() {
        return parts.options.runtime();
    }

    /** Returns the history of this member's data. */
    public History history() {
        return parts.view.history();
    }

    public long raftClusterId() {
        return parts.identity.clusterId();
    }

    /**
     * Completes when this member has published its name and client URLs and caught up with the
     * cluster.
     */
    public CompletableFuture<Void> ready() {
        return parts.publication.ready().thenCompose(published -> parts.promotion.done());
    }

    /** Returns a member's name for log messages, or its id if it has not published a name. */
    public String memberName(long id) {
        return parts.membership.nameOf(id);
    }

    /** Returns whether this member has applied its own removal, or learned of it from a peer. */
    public boolean isRemoved() {
        return parts.removal.known().isDone();
    }

    public int peersUp() {
        return parts.transport.peersUp();
    }

    /** Returns the PD cluster id on this member's disk, or 0. */
    public long storedPdClusterId() {
        return parts.state.stamp().pdClusterId();
    }

    /** Returns the peers of other clusters or histories that this member has just met. */
    public List<ForeignPeer> foreignPeers() {
        return parts.foreign.list();
    }

    private void checkHistory() {
        parts.apply.offer(parts.history::refresh);
        if (parts.publication.ready().isDone()) {
            parts.history.recordUpgrade(parts.kv);
        }
    }

    /** Runs the periodic maintenance tasks in one call, to save timer wake-ups. */
    private void runHousekeeping() {
        parts.kv.expire();
        parts.publication.publish();
        parts.foreign.poll();
        if (parts.rival.isDue()) {
            parts.apply.offer(parts.rival::update);
        }
        parts.promotion.poll(parts.apply::offer);
        parts.inherited.poll(parts.apply::offer);
        parts.removal.poll();
        parts.guard.updateMark();
        disconnectRemovedPeers();
    }

    private void disconnectRemovedPeers() {
        if (parts.directory.hasExpiredPeer()) {
            parts.apply.offer(() -> parts.directory.update(parts.membership.members()));
        }
    }

    private void revokeExpired() {
        parts.apply.offer(() -> {
            long term = parts.apply.leasesTerm();
            parts.apply.expiredLeases().forEach(id -> parts.kv.revokeExpired(id, term));
        });
    }

    private void compactHistory() {
        parts.compaction.poll(parts.context.now(), parts.state.leading());
        parts.apply.offer(parts.apply::continueCompaction);
    }

    /** Transfers leadership if possible, then stops all threads and closes the storage. */
    @Override
    public void close() {
        stop();
        closeStorage();
    }

    /** Like {@link #close}, but leaves the storage open for the reads that are still running. */
    public void stop() {
        resign();
        stopConsensus();
        parts.guard.stop();
        guardEnd.run();
        parts.apply.stop();
        applyEnd.run();
        parts.watches.stop();
        watchesEnd.run();
        parts.corruption.stop();
        corruptionEnd.run();
        parts.transport.close();
    }

    private void stopConsensus() {
        parts.kv.stop();
        parts.workers.stopTimer();
        parts.consensus.stop();
        consensusEnd.run();
    }

    /** Leaves like a process that exits, so that the peers elect another leader at once. */
    public void leaveCluster() {
        stopConsensus();
        parts.transport.close();
    }

    /** Closes the storage, after {@link #stop}. */
    public void closeStorage() {
        parts.storage.close();
        parts.guard.unlock();
    }

    /** Transfers the leadership, if this member leads, to the best member that takes it. */
    public void resign() {
        if (parts.state.softState().role() != Role.LEADER) {
            return;
        }
        Stream<Member> all = parts.membership.members().stream();
        for (Member member :
                Stream.concat(parts.state.successors().stream(), all).distinct().toList()) {
            if (member.id() == parts.identity.memberId()
                    || !parts.view.recentlyActive(member.id())) {
                continue;
            }
            try {
                parts.consensus
                        .transferLeader(member.id())
                        .get(
                                parts.options.runtime().electionTimeoutMillis(),
                                TimeUnit.MILLISECONDS);
                return;
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("leader transfer failed: to={} cause={}", member.name(), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
