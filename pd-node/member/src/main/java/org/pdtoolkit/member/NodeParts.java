package org.pdtoolkit.member;

import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.lease.LeaseIds;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.member.disk.DiskFullBackoff;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.fence.InheritedPromise;
import org.pdtoolkit.member.fence.VoterPromise;
import org.pdtoolkit.member.group.GroupState;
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
import org.pdtoolkit.member.loop.StoreQuota;
import org.pdtoolkit.member.loop.Timings;
import org.pdtoolkit.member.loop.WatchLoop;
import org.pdtoolkit.member.loop.Workers;
import org.pdtoolkit.member.peer.PeerIdentity;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.ForcedCluster;
import org.pdtoolkit.member.start.LostDataGuard;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.member.start.StartDecision;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;

/** Builds and connects the components of one member. {@link NodeRuntime} starts and stops them. */
final class NodeParts {
    private static final Logger LOG = LogManager.getLogger(NodeParts.class);

    final NodeContext context;
    final NodeOptions options;
    final Storage storage;
    final ClusterIdentity identity;
    final StartDecision decision;
    final InheritedPromise inherited;
    final GroupState state = new GroupState();
    final StorageGuard guard;
    final PeerDirectory directory;
    final Membership membership;
    final RaftLog log;
    final KvMachine machine;
    final PeerNetwork transport;
    final ApplyLoop apply;
    final ConsensusLoop consensus;
    final WatchLoop watches;
    final KvService kv;
    final KvService etcd;
    final MemberPublisher publication;
    final RemovalShutdown removal;
    final HistoryTracker history;
    final ForeignPeers foreign;
    final RivalCluster rival;
    final MemberService members;
    final SelfPromotion promotion;
    final GroupView view;
    final HistoryCompaction compaction;
    final CorruptionCheck corruption;
    final NodeMaintenance maintenance;
    private final SnapshotTransfer snapshots;
    final StoreQuota quota;
    final Workers workers;

    NodeParts(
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
        rival = new RivalCluster(context, state, history);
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
        maintenance =
                new NodeMaintenance(
                        ordered, machine, state, apply, options.storage().encryption().isOn());
        corruption.connect(kv);
        publication = new MemberPublisher(context, options, decision, membership, state, kv);
        quota = storeQuota(ordered);
        kv.setQuota(quota);
        compaction = new HistoryCompaction(numbers.compaction(), context.now(), machine, kv, quota);
        view = groupView();
        members =
                new MemberService(
                        context, options, view, membership, state, directory, etcd, consensus);
        promotion = new SelfPromotion(context, options.dataDir(), identity.memberId(), members);
        callbacks.connect(
                new PeerCallbacks.Parts(
                        consensus, inherited, publication, directory, members, snapshots, rival));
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
                new RoundTrips());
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
                    this::checkForce,
                    index -> history.forcedEntries(stored, index));
            history.load(stored);
            return new RaftLog(stored, applied);
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
    }

    /**
     * Asks the peers whether this member may be forced, and whether it was removed or superseded
     * while it was down. Afterwards it would dial nobody, and serve old data beside their cluster.
     */
    private void checkForce(List<Member> logged, Set<Long> voters) {
        history.load(storage.log());
        List<Member> peers;
        try (OrderedStore.View stored = storage.ordered().view()) {
            peers = Stream.concat(StoredGroup.members(stored).stream(), logged.stream()).toList();
        }
        ForceCheck.require(transport, peers, voters, identity.memberId(), storage.log());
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
     * Stops serving requests after this member was removed. The queued entries are applied first,
     * so that the request that removed the member still gets a response.
     */
    private void stopServing() {
        apply.offer(kv::stop);
    }

    void onMembers(List<Member> members) {
        directory.update(members);
        if (membership.isRemoved(identity.memberId())) {
            removal.onRemoved();
        }
    }

    private GroupView groupView() {
        return new GroupView(
                identity.memberId(),
                state,
                membership,
                consensus,
                publication.ready(),
                removal.known());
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
}
