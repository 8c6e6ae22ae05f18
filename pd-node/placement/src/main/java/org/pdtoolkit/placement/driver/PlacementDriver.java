package org.pdtoolkit.placement.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.placement.AllocatorPeers;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.OwnerExecutor;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PdDatacentres.Registration;
import org.pdtoolkit.placement.PdDatacentres.SyncResult;
import org.pdtoolkit.placement.PdIds;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdLeadership.MemberDetails;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.placement.PdRestore.ResetResult;
import org.pdtoolkit.placement.PdTimestamps;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.Succession;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.WriteDrain;
import org.pdtoolkit.placement.cluster.ClusterIdLoader;
import org.pdtoolkit.placement.election.CrossThreadService;
import org.pdtoolkit.placement.election.ElectionHistory;
import org.pdtoolkit.placement.election.LeaderService;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.id.IdPool;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.OutageDetector;
import org.pdtoolkit.schedule.cluster.PeerIds;

/**
 * The placement layer of one member: PD leader election, timestamps, ids and cluster bootstrap.
 *
 * <p>The interface methods, {@link #start} and {@link #stop} are thread-safe; {@link #tick} must be
 * called on the "cluster" thread. Only that thread modifies state. Other threads read it through
 * two volatile references: the {@link Services}, and the {@link ServingTerm} while this member is
 * leader.
 */
public final class PlacementDriver
        implements PdLeadership,
                PdTimestamps,
                PdDatacentres,
                PdIds,
                PdCluster,
                PdKv,
                PdRestore,
                MemberChanges.Handover {
    /** The time that clients get to notice a new leader. */
    private static final long LEADER_CHANGE_NANOS = 30_000_000_000L;

    private final PlacementConfig config;
    private final OwnerThreadKv kv;
    private final Consensus consensus;
    private final TimeSource time;
    private final OwnerExecutor owner;
    private final EventSink events;
    private final AllocatorPeers peers;
    private final ClusterIdLoader identity;
    private final WriteDrain writes = new WriteDrain();
    private final ReplicatedKv store;
    private final IdPool idPool = new IdPool();
    private final ConfirmationWait confirmation;

    /**
     * The service that the leader runs once the cluster is bootstrapped. Set before {@link #start}.
     */
    private volatile LeaderService scheduling = LeaderService.NONE;

    /**
     * Additional services that must be ready before the leader serves. Set before {@link #start}.
     */
    private volatile List<LeaderService> others = List.of();

    private boolean stopped;

    /** Until when clients may still take this member for the leader that it was. */
    private volatile long changingUntilNanos = Long.MIN_VALUE;

    /** Runs between loading the cluster id and the election; null before that. */
    private RecoveryStep recovery;

    /**
     * The components that depend on the cluster id; null until the id is known. Written only by the
     * "cluster" thread.
     */
    private volatile Services services;

    /**
     * The state for serving clients; null unless this member is PD leader and has finished
     * initializing. Written only by the "cluster" thread.
     */
    private volatile ServingTerm servingTerm;

    /** Like {@link #servingTerm}, but also set while the leader loads its regions. */
    private volatile ServingTerm timestampTerm;

    private volatile long endedTerms;

    private volatile CompletableFuture<Void> endOfLoad = CompletableFuture.completedFuture(null);

    /**
     * @param peers client for the Local TSO calls to other members
     */
    public PlacementDriver(
            PlacementConfig config,
            ReplicatedKv kv,
            Consensus consensus,
            TimeSource time,
            OwnerExecutor owner,
            EventSink events,
            AllocatorPeers peers) {
        this.config = config;
        this.kv = new OwnerThreadKv(kv, owner);
        this.consensus = consensus;
        this.time = time;
        this.owner = owner;
        this.events = events;
        this.peers = peers;
        this.store = kv;
        this.confirmation = new ConfirmationWait(time, owner);
        this.identity =
                new ClusterIdLoader(
                        this.kv, consensus, time, config.entropy(), events, this::onClusterId);
    }

    /**
     * Sets the service that the leader starts, before serving, if the cluster is bootstrapped. Call
     * before {@link #start}. The service is called on the "cluster" thread and may complete on any
     * thread.
     */
    public void setClusterService(LeaderService whenBootstrapped) {
        scheduling = new CrossThreadService(whenBootstrapped, owner);
    }

    /**
     * Adds a service that the leader always starts before serving. Call before {@link #start}. The
     * service is called on the "cluster" thread and may complete on any thread.
     */
    public void addLeaderService(LeaderService always) {
        List<LeaderService> more = new ArrayList<>(others);
        more.add(new CrossThreadService(always, owner));
        others = List.copyOf(more);
    }

    /** Starts loading the cluster id, followed by leader election. Call only once. */
    public void start() {
        owner.execute(() -> {
            if (!stopped) {
                identity.start();
            }
        });
    }

    /** Runs periodic work. Called on the "cluster" thread about every 10 ms. */
    public void tick() {
        if (stopped) {
            return;
        }
        Services current = services;
        if (current != null) {
            current.tick();
            confirmation.poll();
        } else if (recovery != null) {
            recovery.tick();
        } else {
            identity.tick();
        }
    }

    /** Hands over the leadership and stops. The future completes when the driver has stopped. */
    public CompletableFuture<Void> stop() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Runnable end =
                () -> {
                    stopped = true;
                    identity.stop();
                    confirmation.poll();
                    done.complete(null);
                };
        owner.execute(() -> {
            if (services == null) {
                end.run();
            } else {
                CompletableFuture<Void> unused = services.stop().thenRun(end);
            }
        });
        return done;
    }

    private void onClusterId(long clusterId) {
        recovery =
                new RecoveryStep(
                        store,
                        kv,
                        consensus,
                        time,
                        new KeyPath(clusterId),
                        config,
                        events,
                        sink -> startServices(clusterId, sink));
        recovery.tick();
    }

    private void startServices(long clusterId, EventSink sink) {
        if (stopped) {
            return;
        }
        Services built =
                new Services(
                        clusterId,
                        config,
                        kv,
                        consensus,
                        time,
                        sink,
                        owner,
                        peers,
                        idPool,
                        writes,
                        scheduling,
                        others,
                        this::publish);

        services = built;
        consensus.rankSuccessorsWith(built.election.successors()::ranking);
        built.start();
    }

    private void publish(ServingTerm opened) {
        changingUntilNanos = time.monotonicNanos() + LEADER_CHANGE_NANOS;
        servingTerm = opened != null && opened.hasRegions() ? opened : null;
        CompletableFuture<Void> ended = endOfLoad;
        if (opened != null && !opened.hasRegions()) {
            endOfLoad = new CompletableFuture<>();
        }
        if (opened == null && timestampTerm != null) {
            endedTerms++;
        }
        timestampTerm = opened;
        ended.complete(null);
    }

    @Override
    public long endedTerms() {
        return endedTerms;
    }

    @Override
    public CompletableFuture<Void> endOfLoad() {
        return endOfLoad;
    }

    @Override
    public boolean bootstrappedWithoutRegions() {
        return !endOfLoad.isDone() || bootstrapped();
    }

    /** Returns the count of the HTTP writes that a planned change of leader waits for. */
    public WriteDrain writes() {
        return writes;
    }

    /** Returns the state of the possible successors. Fails with NOT_LEADER. */
    public CompletableFuture<Succession> succession() {
        return whileServing(current -> current.priorities.succession());
    }

    @Override
    public MemberState memberState() {
        return consensus.memberState();
    }

    @Override
    public boolean isChangingLeader() {
        return !promoted()
                && (consensus.leaderId() == consensus.memberId()
                        || time.monotonicNanos() < changingUntilNanos);
    }

    @Override
    public long clusterId() {
        Services current = services;
        return current == null ? 0 : current.clusterId;
    }

    @Override
    public Optional<Member> leader() {
        if (isBypassed()) {
            return raftLeader();
        }
        Services current = services;
        long id = current == null ? 0 : current.election.knownLeaderId();
        if (id == 0 || (id == consensus.memberId() && !serving())) {
            return Optional.empty();
        }
        return member(id);
    }

    @Override
    public boolean serving() {
        ServingTerm current = servingTerm;
        return current != null && current.serving();
    }

    @Override
    public Optional<Member> loadingLeader() {
        ServingTerm current = timestampTerm;
        return current != null && !current.hasRegions() && current.serving()
                ? member(consensus.memberId())
                : Optional.empty();
    }

    @Override
    public boolean promoted() {
        return servingTerm != null && !isBypassed();
    }

    @Override
    public boolean promotedWithoutRegions() {
        return timestampTerm != null && !isBypassed();
    }

    /** Stores the reason of a handover. Needs no "cluster" thread, which may be stuck. */
    public void noteStuckTransfer(long heir, String thread, long stalledMillis) {
        kv.putAndForget(
                ElectionHistory.stuckNote(new KeyPath(clusterId()), heir, thread, stalledMillis));
    }

    /** Returns whether this member serves timestamps now. Thread-safe. */
    public OutageDetector.State timestampState() {
        ServingTerm current = timestampTerm;
        if (current == null) {
            return OutageDetector.State.NOT_LEADER;
        }
        if (!current.serving()) {
            return OutageDetector.State.UNCONFIRMED;
        }
        return current.oracle().isExhausted()
                ? OutageDetector.State.EXHAUSTED
                : OutageDetector.State.SERVING;
    }

    @Override
    public boolean isBypassed() {
        if (!consensus.isSlow()) {
            return false;
        }
        long leader = consensus.leaderId();
        return leader != 0 && leader != consensus.memberId();
    }

    @Override
    public long allocateTimestamps(long count) {
        ServingTerm current = timestampTerm;
        if (current == null) {
            throw new PlacementException(PlacementError.NOT_LEADER, "not leader");
        }
        long timestamp = current.allocate(count);
        ServingTerm after = timestampTerm;
        if (after == null || after.term() != current.term()) {
            throw new PlacementException(
                    PlacementError.NOT_LEADER_ANYMORE,
                    "this member stepped down as leader during the request");
        }
        return timestamp;
    }

    /**
     * Returns an upper bound of the global timestamps allocated so far, which advances with the TSO
     * clock. Thread-safe, and needs no Local TSO allocator.
     *
     * @throws PlacementException NOT_LEADER
     */
    public long lastTimestamp() {
        ServingTerm current = timestampTerm;
        if (current == null) {
            throw new PlacementException(PlacementError.NOT_LEADER, "not leader");
        }
        return current.oracle().last();
    }

    @Override
    public CompletableFuture<Long> allocateGlobalTimestamps(long count) {
        try {
            return CompletableFuture.completedFuture(allocateTimestamps(count));
        } catch (PlacementException refused) {
            return refused.error() == PlacementError.TSO_SHARED
                    ? whileLeading(current -> current.allocators.allocateGlobal(count))
                    : CompletableFuture.failedFuture(refused);
        }
    }

    @Override
    public boolean localTsoEnabled() {
        return config.localTso();
    }

    @Override
    public long allocateTimestamps(String datacentre, long count) {
        Services current = services;
        if (current == null) {
            throw new PlacementException(PlacementError.DATACENTRE_NOT_FOUND, datacentre);
        }
        return current.allocators.local.allocate(datacentre, count);
    }

    @Override
    public Map<String, Optional<Member>> allocators() {
        Services current = services;
        SortedMap<String, Optional<Member>> leaders = new TreeMap<>();
        if (current != null) {
            current.allocators
                    .local
                    .holders()
                    .forEach((name, holder) -> leaders.put(name, member(holder)));
        }
        return leaders;
    }

    @Override
    public Map<Long, String> locations() {
        Services current = services;
        return current == null ? Map.of() : current.allocators.local.locations();
    }

    @Override
    public CompletableFuture<Void> transferAllocator(String datacentre, String memberName) {
        return onOwner(current ->
                memberNamed(memberName)
                        .map(member -> current.allocators.transfer(datacentre, member))
                        .orElseGet(() -> memberNotFound(memberName)));
    }

    @Override
    public CompletableFuture<SyncResult> syncMaxTimestamp(long timestamp) {
        return onOwner(current -> current.allocators.local.pass(timestamp));
    }

    @Override
    public CompletableFuture<Registration> registerAllocator(String datacentre) {
        return whileLeading(current -> current.allocators.register(datacentre));
    }

    @Override
    public PeerIds idPool() {
        return idPool;
    }

    @Override
    public CompletableFuture<Long> allocateIds(int count) {
        return whileLeading(current -> current.ids.allocate(count));
    }

    @Override
    public CompletableFuture<ResetResult> resetTimestamp(long timestamp, long aheadMillis) {
        return whileServing(current -> current.timestamps.reset(timestamp, aheadMillis));
    }

    @Override
    public CompletableFuture<Void> advanceIdsPast(long id) {
        return whileServing(current -> current.ids.advancePast(id));
    }

    @Override
    public boolean bootstrapped() {
        Services current = services;
        return current != null && current.cluster.running();
    }

    @Override
    public CompletableFuture<Void> bootstrap(
            Bytes cluster, long storeId, Bytes store, long regionId, Bytes region) {
        return whileServing(
                current -> current.cluster.bootstrap(cluster, storeId, store, regionId, region));
    }

    @Override
    public long bootstrapTimeNanos() {
        Services current = services;
        return current == null ? 0 : current.cluster.bootstrapTimeNanos();
    }

    @Override
    public List<Member> members() {
        return consensus.members();
    }

    @Override
    public Optional<Member> raftLeader() {
        return member(consensus.leaderId());
    }

    @Override
    public CompletableFuture<MemberDetails> memberDetails(long memberId) {
        return onOwner(current -> current.records.details(memberId));
    }

    @Override
    public CompletableFuture<List<Election>> elections() {
        return onOwner(current -> current.history.last());
    }

    @Override
    public CompletableFuture<Void> setLeaderPriority(String memberName, int priority) {
        return whileServing(current ->
                memberNamed(memberName)
                        .map(member ->
                                current.priorities.set(current.served(), member.id(), priority))
                        .orElseGet(() -> memberNotFound(memberName)));
    }

    @Override
    public CompletableFuture<Void> deleteLeaderPriority(long memberId) {
        return whileServing(current -> current.priorities.delete(current.served(), memberId));
    }

    @Override
    public CompletableFuture<Void> transferLeader(String memberName) {
        return onOwner(current -> {
            Optional<Member> target = memberNamed(memberName);
            if (target.isEmpty()) {
                return memberNotFound(memberName);
            }
            if (!consensus.leading()) {
                return failed(PlacementError.NOT_LEADER, "not leader");
            }
            if (target.get().id() == consensus.memberId()) {
                return CompletableFuture.completedFuture(null);
            }
            return current.handover.transferTo(target.get().id(), "transfer requested");
        });
    }

    @Override
    public CompletableFuture<Void> resignLeader() {
        return onOwner(current -> {
            if (!consensus.leading()) {
                return failed(PlacementError.NOT_LEADER, "not leader");
            }
            if (consensus.members().size() == 1) {
                return CompletableFuture.completedFuture(null);
            }
            return current.handover.resign();
        });
    }

    @Override
    public CompletableFuture<Void> moveTo(Member target) {
        return onOwner(current -> current.handover.moveTo(target));
    }

    @Override
    public CompletableFuture<Void> beforeRemoval() {
        return onOwner(current -> current.handover.beforeRemoval());
    }

    @Override
    public Bytes key(String path) {
        return new KeyPath(clusterId()).of(path);
    }

    @Override
    public CompletableFuture<OpResult.Range> read(Op.Range range) {
        return store.range(range)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(PlacementException.ofStore(failure)));
    }

    @Override
    public CompletableFuture<OpResult.Txn> write(Op.Txn txn) {
        // A bypassed member's "cluster" thread is stalled, and could not end a wait.
        ServingTerm current = isBypassed() ? null : timestampTerm;
        return confirmation.run(current, () -> new LeaderWriter(store, current.term()).write(txn));
    }

    private Optional<Member> member(long id) {
        return consensus.members().stream().filter(member -> member.id() == id).findFirst();
    }

    private Optional<Member> memberNamed(String name) {
        return consensus.members().stream()
                .filter(member -> !name.isEmpty() && member.name().equals(name))
                .findFirst();
    }

    private static <T> CompletableFuture<T> memberNotFound(String name) {
        return failed(PlacementError.MEMBER_NOT_FOUND, "no member is named " + name);
    }

    private static <T> CompletableFuture<T> failed(PlacementError error, String message) {
        return CompletableFuture.failedFuture(new PlacementException(error, message));
    }

    private <T> CompletableFuture<T> whileServing(
            Function<Services, CompletableFuture<T>> request) {
        return onOwner(current -> confirmation.run(servingTerm, () -> request.apply(current)));
    }

    /** Like {@link #whileServing}, for a request that needs no region. */
    private <T> CompletableFuture<T> whileLeading(
            Function<Services, CompletableFuture<T>> request) {
        return onOwner(current -> confirmation.run(timestampTerm, () -> request.apply(current)));
    }

    /** Runs {@code request} on the "cluster" thread and forwards its result. */
    private <T> CompletableFuture<T> onOwner(Function<Services, CompletableFuture<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        owner.execute(() -> {
            Services current = services;
            CompletableFuture<T> outcome =
                    current == null || stopped
                            ? failed(
                                    PlacementError.NOT_LEADER,
                                    "this member is starting or shutting down")
                            : request.apply(current);
            var unused =
                    outcome.whenComplete((result, failure) -> {
                        if (failure == null) {
                            answer.complete(result);
                        } else {
                            answer.completeExceptionally(failure);
                        }
                    });
        });
        return answer;
    }
}
