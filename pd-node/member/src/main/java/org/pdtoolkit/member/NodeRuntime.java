package org.pdtoolkit.member;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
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
import org.pdtoolkit.kv.group.RaftState;
import org.pdtoolkit.kv.lease.LeaseIds;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.member.disk.DiskFullBackoff;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.fence.InheritedPromise;
import org.pdtoolkit.member.fence.VoterPromise;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.HistoryFormat;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.group.MembershipRules;
import org.pdtoolkit.member.loop.ApplyLoop;
import org.pdtoolkit.member.loop.ConsensusLoop;
import org.pdtoolkit.member.loop.CorruptionCheck;
import org.pdtoolkit.member.loop.Environment;
import org.pdtoolkit.member.loop.HistoryTracker;
import org.pdtoolkit.member.loop.KvService;
import org.pdtoolkit.member.loop.LogCompactor;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.loop.NodeMaintenance;
import org.pdtoolkit.member.loop.RoundTrips;
import org.pdtoolkit.member.loop.SnapshotTransfer;
import org.pdtoolkit.member.loop.StallDetector;
import org.pdtoolkit.member.loop.StoreQuota;
import org.pdtoolkit.member.loop.Timings;
import org.pdtoolkit.member.loop.WatchLoop;
import org.pdtoolkit.member.loop.Workers;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.member.peer.PeerIdentity;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.peer.PeerTraffic;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.ForcedCluster;
import org.pdtoolkit.member.start.LostDataGuard;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.member.start.StartDecision;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Role;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;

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

    private final NodeContext context;
    private final NodeOptions options;
    private final Storage storage;
    private final ClusterIdentity identity;
    private final StartDecision decision;
    private final InheritedPromise inherited;
    private final GroupState state = new GroupState();
    private final StorageGuard guard;
    private final PeerDirectory directory;
    private final Membership membership;
    private final RaftLog log;
    private final KvMachine machine;
    private final PeerNetwork transport;
    private final ApplyLoop apply;
    private final ConsensusLoop consensus;
    private final WatchLoop watches;
    private final KvService kv;
    private final KvService etcd;
    private final MemberPublisher publication;
    private final RemovalShutdown removal;
    private final HistoryTracker history;
    private final ForeignPeers foreign;
    private final MemberService members;
    private final SelfPromotion promotion;
    private final GroupView view;
    private final HistoryCompaction compaction;
    private final CorruptionCheck corruption;
    private final NodeMaintenance maintenance;
    private final SnapshotTransfer snapshots;
    private final StoreQuota quota;
    private final Workers workers;
    private Runnable consensusEnd = () -> {};
    private Runnable applyEnd = () -> {};
    private Runnable watchesEnd = () -> {};
    private Runnable corruptionEnd = () -> {};
    private Runnable guardEnd = () -> {};
    private final List<Runnable> damageListeners = new CopyOnWriteArrayList<>();

    private NodeRuntime(
            NodeOptions options,
            CheckedStorage checked,
            Environment environment,
            Timings timings,
            Consumer<Throwable> exit) {
        this.options = options;
        storage = checked.storage();
        decision = checked.decision();
        identity = decision.identity();
        machine = checked.machine();
        workers = environment.workers();
        guard = new StorageGuard(options.dataDir(), storage, identity, state, exit);
        checked.ordered().onDamage(guard::onDamage);
        context = context(environment, timings);
        OrderedStore ordered = checked.ordered();
        AppliedState applied = StartDecision.repairLog(storage.log(), ordered.applied());
        RuntimeOptions numbers = options.runtime();
        history = new HistoryTracker(context, decision, ordered, machine, state);
        watches = new WatchLoop(context, machine.watches());
        PeerIdentity self = new PeerIdentity(identity.clusterId(), identity.memberId());
        membership = new Membership(this::onMembers);
        removal = new RemovalShutdown(context, options, identity, membership, this::stopServing);
        foreign = new ForeignPeers(context, options.dataDir(), state, membership, removal);
        PeerCallbacks callbacks = callbacks();
        transport = environment.network(self, callbacks, options);
        log = openLog(applied);
        directory = new PeerDirectory(context, transport, options.advertisePeerUrls());
        RaftNode raft = RaftSetup.create(context, identity.memberId(), log, applied.index());
        snapshots = new SnapshotTransfer(ordered, storage.snapshots(), diskFullBackoff());
        corruption = new CorruptionCheck(context, decision, machine, membership, state);
        apply =
                new ApplyLoop(
                        context,
                        ordered,
                        machine,
                        membership,
                        state,
                        log,
                        snapshots,
                        corruption,
                        history,
                        new LogCompactor(
                                context, ordered, log, state, this::offerToConsensus, this::quota));
        inherited =
                new InheritedPromise(
                        context, options.dataDir(), self.memberId(), state, membership);
        VoterPromise promise = inherited.promise();
        MembershipRules rules = new MembershipRules();
        consensus = new ConsensusLoop(context, raft, log, transport, apply, state, promise, rules);
        LeaseIds leaseIds = new LeaseIds(identity.memberId(), environment.wallMillis());
        kv = new KvService(context, consensus, apply, machine, state, leaseIds);
        etcd = kv.waitingForLeader();
        maintenance = new NodeMaintenance(ordered, machine, state, apply);
        corruption.connect(kv);
        publication = new MemberPublisher(context, options, decision, membership, state, kv);
        quota = storeQuota(ordered);
        kv.setQuota(quota);
        compaction = new HistoryCompaction(numbers.compaction(), context.now(), machine, kv, quota);
        view = new GroupView(identity.memberId(), state, membership, consensus);
        members =
                new MemberService(
                        context, options, view, membership, state, directory, etcd, consensus);
        promotion = new SelfPromotion(context, options.dataDir(), identity.memberId(), members);
        callbacks.connect(
                new PeerCallbacks.Parts(
                        consensus, inherited, publication, directory, members, snapshots));
        prepare(raft, rules, applied);
    }

    private NodeContext context(Environment environment, Timings timings) {
        long self = identity.memberId();
        return new NodeContext(
                options.runtime(),
                environment,
                new SplittableRandom(environment.seed() ^ self),
                LostDataGuard.writing(options.dataDir(), self, guard::onFatal),
                timings,
                new RoundTrips(timings.roundTrips()));
    }

    private PeerCallbacks callbacks() {
        long self = identity.memberId();
        return new PeerCallbacks(
                context, options, self, state, membership, history, removal, foreign);
    }

    private void prepare(RaftNode raft, MembershipRules rules, AppliedState applied) {
        switch (decision.kind()) {
            case FOUND ->
                    RaftSetup.bootstrap(raft, decision.members(), membership, options.runtime());
            case JOIN ->
                    LOG.info(
                            "joining an existing cluster of {} members", decision.members().size());
            case RESTART -> restart(raft, rules, applied);
        }
    }

    private RaftLog openLog(AppliedState applied) {
        LogStore stored = storage.log();
        try {
            ForcedCluster.onStart(
                    options,
                    stored,
                    applied,
                    identity.memberId(),
                    this::refuseIfReplaced,
                    index -> history.forcedEntry(stored, index));
            StopMarker.onAbsent(options.dataDir());
            history.load(stored);
            return new RaftLog(stored, applied);
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
    }

    /**
     * Asks the peers whether this member was removed or superseded while it was down. After
     * force-new-cluster it would dial nobody, and serve old data beside their cluster.
     */
    private void refuseIfReplaced(List<Member> logged) {
        history.load(storage.log());
        List<Member> peers;
        try (OrderedStore.View stored = storage.ordered().view()) {
            peers = Stream.concat(StoredGroup.members(stored).stream(), logged.stream()).toList();
        }
        PeerProbe.probeAll(transport, peers, identity.memberId());
        removal.requireNoReport();
    }

    private void restart(RaftNode raft, MembershipRules rules, AppliedState applied) {
        try (OrderedStore.View stored = storage.ordered().view()) {
            membership.load(stored);
            view.onRestart(publication.ready(), isPromotedInLog(stored));
        }
        rules.reset(membership.members(), membership.removed());
        if (ConfStateCodec.decode(applied.confState())
                .voters()
                .equals(List.of(identity.memberId()))) {
            raft.campaign();
        }
    }

    private boolean isPromotedInLog(OrderedStore.View stored) {
        Member self = membership.find(identity.memberId());
        return (self == null || self.learner())
                && StoredGroup.isPromotedInLog(stored, storage.log(), identity.memberId());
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
            return new NodeRuntime(options, checked, environment, timings, onFatal);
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
        for (InetSocketAddress address : options.peerListen()) {
            transport.listen(address);
        }
        if (state.stamp().isEmpty()) {
            publication.refuseIfWiped(transport);
            removal.requireNoReport();
        }
        if (storage.log().metadata().isEmpty()) {
            storage.log().initialize(identity.encode());
        }
        inherited.start(decision.fresh(), storage.log().hardState().commit());
        onMembers(membership.members());
        for (Member peer : decision.members()) {
            transport.addPeer(peer.id(), PeerDirectory.urls(peer));
        }
        LOG.info(
                "starting member: name={} id={} cluster={} storage={} start={} applied={}"
                        + " history=\"{}\"",
                options.name(),
                Long.toHexString(identity.memberId()),
                Long.toHexString(identity.clusterId()),
                options.storage().backend(),
                decision.kind(),
                state.appliedIndex(),
                HistoryFormat.describe(history()));
        guard.start(() -> log.last().index(), this::leaveCluster);
        consensusEnd = workers.start("consensus", consensus);
        applyEnd = workers.start("apply", apply);
        watchesEnd = workers.start("watch", watches);
        guardEnd = workers.start("storage-guard", guard);
        startTimer();
    }

    /**
     * Starts the timer. The periodic tasks run together with the Raft tick to save wake-ups. If the
     * tick interval is too long for them, they get their own schedule.
     */
    private void startTimer() {
        NoLeaderWarning notice =
                new NoLeaderWarning(context, identity.memberId(), membership, state, members);
        PeerUrlCheck urls = new PeerUrlCheck(context, identity.memberId(), members);
        PeriodicTasks chores =
                new PeriodicTasks(context::now)
                        .every(HOUSEKEEPING_MILLIS, this::runHousekeeping)
                        .every(LEADER_CHECK_MILLIS, notice::poll)
                        .every(HISTORY_CHECK_MILLIS, this::checkHistory)
                        .every(LEADER_CHECK_MILLIS, urls::poll)
                        .every(FILE_CHECK_MILLIS, guard::checkFiles)
                        .every(QUOTA_CHECK_MILLIS, quota::check)
                        .every(LEASE_CHECK_MILLIS, this::revokeExpired)
                        .every(COMPACTION_CHECK_MILLIS, this::compactHistory);
        if (options.runtime().corruptCheckMillis() > 0) {
            corruptionEnd = workers.start("corrupt-check", corruption);
            chores.every(CORRUPT_CHECK_LOOK_MILLIS, corruption::poll);
        }
        int tickMillis = options.runtime().tickMillis();
        if (tickMillis > HOUSEKEEPING_MILLIS) {
            workers.every(tickMillis, consensus::tick);
            workers.every(HOUSEKEEPING_MILLIS, chores);
        } else {
            workers.every(
                    tickMillis,
                    () -> {
                        consensus.tick();
                        chores.run();
                    });
        }
    }

    /**
     * Stops serving requests after this member was removed. The queued entries are applied first,
     * so that the request that removed the member still gets a response.
     */
    private void stopServing() {
        apply.offer(kv::stop);
    }

    /** Handles a fatal error of a thread above this member, like those of its own threads. */
    public void onFatal(Throwable failure) {
        guard.onFatal(failure);
    }

    /** Adds a listener that runs when damaged storage makes this member leave the cluster. */
    public void onStorageDamage(Runnable listener) {
        damageListeners.add(listener);
    }

    /** Returns the membership API. */
    public MemberChanges members() {
        return members;
    }

    public ReplicatedKv kv() {
        return kv;
    }

    /** Returns the store as etcd clients see it. */
    public EtcdKv etcd() {
        return etcd;
    }

    /** Returns the maintenance API of this member. */
    public Maintenance maintenance() {
        return maintenance;
    }

    /** Adds a thread without whose progress this member cannot lead; see {@link StallDetector}. */
    public void watchThread(String name, LongSupplier steps) {
        consensus.stalls().watch(name, steps);
    }

    public void onStuckTransfer(StallDetector.TransferListener listener) {
        consensus.stalls().onTransfer(listener);
    }

    /** Returns whether the consensus, apply and watched threads have made progress in this time. */
    public boolean isAlive(long withinMillis) {
        // The service manager must not kill a damaged member, whose memory may hold the only copy.
        return state.storageDamage().isPresent()
                || consensus.isAlive(TimeUnit.MILLISECONDS.toNanos(withinMillis));
    }

    /** Returns the object on which listeners for disk and peer latencies are registered. */
    public Timings timings() {
        return context.timings();
    }

    /** Returns the peer traffic counters. */
    public PeerTraffic peerTraffic() {
        return transport.traffic();
    }

    /** Returns the API for users, roles and permissions. */
    public AuthControl auth() {
        return new AccessService.Auth(etcd, machine);
    }

    public AlarmControl alarms() {
        return new AccessService.Alarms(etcd, machine);
    }

    /** Sets the listener for user changes and logins. Call before {@link #start}. */
    public void onAuthChange(AuthListener listener) {
        apply.authListener(listener);
    }

    /**
     * Sets the listener that runs when this member campaigns and when it becomes leader. The
     * listener must not block.
     */
    public void onElection(Runnable listener) {
        consensus.onElection(listener);
    }

    /** Completes when this member has applied {@code index}, or fails after the request timeout. */
    public CompletableFuture<Void> awaitApplied(long index) {
        return kv.awaitApplied(index);
    }

    public Consensus consensus() {
        return view;
    }

    /** Returns the state machine, for metrics and local reads. */
    public KvMachine machine() {
        return machine;
    }

    /** Returns the term and index of the last persisted log entry. */
    public RaftLog.Position lastLogEntry() {
        return log.last();
    }

    public RaftState raftState() {
        return view.raftState(log, context.now());
    }

    /** Sets what this member reports to the leader about its regions. Must not block. */
    public void reportRegions(BooleanSupplier held) {
        state.holdsRegions(held);
    }

    public long appliedIndex() {
        return state.appliedIndex();
    }

    /** Returns the size on disk at which client writes are rejected. */
    public long quotaBytes() {
        return quota.quotaBytes();
    }

    /** Returns the local region store, which stays open until this member is closed. */
    public RegionStore regionStore() {
        return storage.regions();
    }

    public RuntimeOptions options() {
        return options.runtime();
    }

    /** Returns the history of this member's data. */
    public History history() {
        return view.history();
    }

    public long raftClusterId() {
        return identity.clusterId();
    }

    /**
     * Completes when this member has published its name and client URLs and caught up with the
     * cluster.
     */
    public CompletableFuture<Void> ready() {
        return publication.ready().thenCompose(published -> promotion.done());
    }

    /** Returns a member's name for log messages, or its id if it has not published a name. */
    public String memberName(long id) {
        return membership.nameOf(id);
    }

    /** Returns whether this member has applied its own removal. */
    public boolean isRemoved() {
        return membership.isRemoved(identity.memberId());
    }

    public int peersUp() {
        return transport.peersUp();
    }

    /** Returns the PD cluster id on this member's disk, or 0. */
    public long storedPdClusterId() {
        return state.stamp().pdClusterId();
    }

    /** Returns the peers of other clusters or histories that this member has just met. */
    public List<ForeignPeer> foreignPeers() {
        return foreign.list();
    }

    private void checkHistory() {
        apply.offer(history::refresh);
        if (publication.ready().isDone()) {
            history.recordUpgrade(kv);
        }
    }

    private void onMembers(List<Member> members) {
        directory.update(members);
        if (isRemoved()) {
            removal.onRemoved();
        }
    }

    /** Runs the periodic maintenance tasks in one call, to save timer wake-ups. */
    private void runHousekeeping() {
        kv.expire();
        publication.publish();
        foreign.poll();
        promotion.poll(apply::offer);
        inherited.poll(apply::offer);
        removal.poll();
        guard.updateMark();
        disconnectRemovedPeers();
    }

    private void disconnectRemovedPeers() {
        if (directory.hasExpiredPeer()) {
            apply.offer(() -> directory.update(membership.members()));
        }
    }

    private void revokeExpired() {
        apply.offer(
                () -> {
                    long term = apply.leasesTerm();
                    apply.expiredLeases().forEach(id -> kv.revokeExpired(id, term));
                });
    }

    private void compactHistory() {
        compaction.poll(context.now(), state.leading());
        apply.offer(apply::continueCompaction);
    }

    private StoreQuota storeQuota(OrderedStore ordered) {
        return new StoreQuota(
                identity.memberId(),
                options.runtime().store(),
                ordered,
                machine,
                kv,
                maintenance,
                diskFullBackoff());
    }

    private DiskFullBackoff diskFullBackoff() {
        return new DiskFullBackoff(context::now, () -> options.dataDir().toFile().getUsableSpace());
    }

    private boolean offerToConsensus(Runnable task) {
        return consensus.offer(task);
    }

    private long quota() {
        return quota.quotaBytes();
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
        guard.stop();
        guardEnd.run();
        apply.stop();
        applyEnd.run();
        watches.stop();
        watchesEnd.run();
        corruption.stop();
        corruptionEnd.run();
        transport.close();
    }

    private void stopConsensus() {
        kv.stop();
        workers.stopTimer();
        consensus.stop();
        consensusEnd.run();
    }

    /** Leaves like a process that exits, so that the peers elect another leader at once. */
    private void leaveCluster() {
        damageListeners.forEach(Runnable::run);
        stopConsensus();
        transport.close();
    }

    /** Closes the storage, after {@link #stop}. */
    public void closeStorage() {
        storage.close();
        guard.unlock();
    }

    /** Transfers the leadership, if this member leads, to the best member that takes it. */
    public void resign() {
        if (state.softState().role() != Role.LEADER) {
            return;
        }
        Stream<Member> all = membership.members().stream();
        for (Member member : Stream.concat(state.successors().stream(), all).distinct().toList()) {
            if (member.id() == identity.memberId() || !view.recentlyActive(member.id())) {
                continue;
            }
            try {
                consensus
                        .transferLeader(member.id())
                        .get(options.runtime().electionTimeoutMillis(), TimeUnit.MILLISECONDS);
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
