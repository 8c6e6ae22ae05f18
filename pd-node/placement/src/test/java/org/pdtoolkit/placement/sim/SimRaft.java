package org.pdtoolkit.placement.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;

/**
 * Models the Raft group as its clients see it: the leader, its term, and the deadline before which
 * no other member can be elected.
 *
 * <p>The model gives exactly the guarantee that {@code LeaderFence} relies on, and no more: after a
 * quorum acknowledges a heartbeat, no member is elected for {@link #ELECTION_NANOS} of real time
 * from when it was sent. Member clocks drift by up to 1%, which {@link #MARGIN_NANOS} covers.
 */
public final class SimRaft {
    /**
     * How long voters reject other candidates after a heartbeat. The leader stops serving {@link
     * #MARGIN_NANOS} earlier, to allow for clock drift. Both values are the production defaults.
     */
    static final long ELECTION_NANOS = 750 * World.MILLI;

    static final long MARGIN_NANOS = 37 * World.MILLI;

    /**
     * Minimum delay between the moment a leader without a quorum must stop serving and the moment
     * it steps down as Raft leader.
     */
    static final long QUORUM_CHECK_NANOS = World.SECOND - ELECTION_NANOS + MARGIN_NANOS;

    static final long HEARTBEAT_NANOS = 100 * World.MILLI;
    static final long DISK_BOUND_NANOS = 2 * World.SECOND;
    private static final long STEP_NANOS = 10 * World.MILLI;

    private final World world;
    private final SimStore store;
    private final List<SimNode> nodes = new ArrayList<>();

    /** Whether elections happen automatically. */
    public boolean automatic = true;

    /** How long an elected member remains a candidate. */
    public long candidacyNanos = 1000;

    private long term;
    private SimNode leader;
    private boolean established;
    private long lastQuorumSendNanos = -ELECTION_NANOS;
    private long nextHeartbeatNanos;

    /**
     * Set during a leader transfer, and after a failed one until the next Raft term. The group has
     * no leader while it is set.
     */
    private boolean transferring;

    SimRaft(World world, SimStore store) {
        this.world = world;
        this.store = store;
    }

    void add(SimNode node) {
        nodes.add(node);
    }

    List<SimNode> nodes() {
        return nodes;
    }

    public SimNode leader() {
        return leader;
    }

    void start() {
        world.at(0, this::step);
    }

    /** Returns whether a request that reaches the group now is committed and applied. */
    boolean commits() {
        return leader != null && established && reachable(leader);
    }

    /** Returns whether proposals of {@code node} as leader of {@code ofTerm} can still commit. */
    boolean leads(SimNode node, long ofTerm) {
        return leader == node && term == ofTerm;
    }

    private static boolean reachable(SimNode node) {
        return !node.paused() && !node.cut && !node.down;
    }

    private void step() {
        world.at(STEP_NANOS, this::step);
        if (leader != null && world.now() >= nextHeartbeatNanos && reachable(leader)) {
            nextHeartbeatNanos = world.now() + HEARTBEAT_NANOS;
            heartbeat();
        }
        if (commits()) {
            store.keepAlive(leader.view.retainedLease());
            store.expireLeases();
        }
        for (SimNode node : nodes) {
            node.view.stepDownIfAlone();
        }
        boolean possible = world.now() >= lastQuorumSendNanos + ELECTION_NANOS;
        if (automatic && possible && (leader == null || !reachable(leader))) {
            electAny();
        }
    }

    private void heartbeat() {
        SimNode sender = leader;
        long sentTerm = term;
        long sentNanos = world.now();
        long sentLocalNanos = sender.monotonic();
        long roundTrip = sender.chaos > 0 ? world.between(World.MILLI, 50 * World.MILLI) : 1000;
        world.at(
                roundTrip,
                () -> {
                    if (leader != sender || term != sentTerm || sender.cut || transferring) {
                        return;
                    }
                    lastQuorumSendNanos = Math.max(lastQuorumSendNanos, sentNanos);
                    sender.onConsensus(() ->
                            sender.view.acknowledged(
                                    sentTerm, sentLocalNanos + ELECTION_NANOS - MARGIN_NANOS));
                });
    }

    private void electAny() {
        List<SimNode> able = nodes.stream().filter(SimRaft::reachable).toList();
        if (able.size() * 2 <= nodes.size()) {
            return;
        }
        elect(able.get(world.random.nextInt(able.size())));
    }

    /**
     * Makes {@code node} leader of a new Raft term immediately. Call only after the election
     * timeout since the last heartbeat has passed, when voters accept a new candidate.
     */
    public void elect(SimNode node) {
        if (!transferring && world.now() < lastQuorumSendNanos + ELECTION_NANOS) {
            throw new IllegalStateException("no quorum would vote yet");
        }
        transferring = false;
        term++;
        leader = node;
        established = false;
        lastQuorumSendNanos = world.now();
        nextHeartbeatNanos = world.now();
        long newTerm = term;
        for (SimNode each : nodes) {
            long news = each == node ? 0 : world.between(0, 20 * World.MILLI);
            world.at(news, () -> tell(each, newTerm, node));
        }
        long firstEntry =
                node.chaos > 0 ? world.between(World.MILLI, 30 * World.MILLI) : candidacyNanos;
        world.at(
                firstEntry,
                () -> {
                    if (term == newTerm) {
                        established = true;
                        store.refreshLeases();
                        node.onConsensus(() -> node.view.established(newTerm));
                    }
                });
    }

    private void tell(SimNode node, long newTerm, SimNode newLeader) {
        if (newTerm != term || node.down) {
            return;
        }
        if (node.cut) {
            world.at(STEP_NANOS, () -> tell(node, newTerm, newLeader));
            return;
        }
        node.onConsensus(() -> node.view.follow(newTerm, newLeader.id));
    }

    /** Simulates the heartbeat from which a restarted member learns the leader. */
    void greet(SimNode node) {
        if (leader != null && leader != node) {
            SimNode current = leader;
            long currentTerm = term;
            world.at(HEARTBEAT_NANOS, () -> tell(node, currentTerm, current));
        }
    }

    CompletableFuture<Void> transfer(SimNode from, long targetId) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        SimNode target =
                nodes.stream().filter(node -> node.id == targetId).findFirst().orElseThrow();
        if (leader != from || !from.view.leading()) {
            return CompletableFuture.failedFuture(new KvException(KvError.NOT_LEADER));
        }
        if (from.driver().serving()) {
            throw new IllegalStateException("transfer while serving");
        }
        long oldTerm = term;
        transferring = true;
        from.view.fenceOff();
        boolean works = reachable(target) && reachable(from) && !world.chance(from.chaos * 0.3);
        if (works) {
            world.at(
                    5 * World.MILLI,
                    () -> {
                        if (term == oldTerm) {
                            transferring = true; // Completes even if the old leader died.
                            elect(target);
                        }
                        from.onConsensus(() -> answer.complete(null));
                    });
        } else {
            // The transfer failed, but the target could still act on the request. The old leader
            // therefore steps down, because a new Raft term invalidates the request.
            world.at(
                    ELECTION_NANOS,
                    () -> {
                        if (term == oldTerm) {
                            transferring = false;
                            leader = null;
                            from.onConsensus(from.view::stepDown);
                        }
                        from.onConsensus(() ->
                                answer.completeExceptionally(new KvException(KvError.TIMEOUT)));
                    });
        }
        return answer;
    }

    /** Handles a member that crashed, or stepped down because it lost its quorum. */
    void gone(SimNode node) {
        if (leader == node) {
            leader = null;
            transferring = false;
        }
    }
}
