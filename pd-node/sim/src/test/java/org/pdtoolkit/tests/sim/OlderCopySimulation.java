package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.LostDataException;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/**
 * A bare majority acknowledges a write. One of its members is then rolled back to an older copy,
 * and meets the members that missed the write, while the intact ones are in reach, paused, cut off
 * or down. Leader changes on both sides vary which side has the higher term.
 *
 * <p>All linearizable reads after the rollback must agree. The write must survive if the intact
 * members were in reach; otherwise they must keep it, and the others must go on serving.
 */
final class OlderCopySimulation implements Scenario, MemberObserver {
    private static final Bytes KEY = Bytes.utf8("acknowledged");

    private enum Absence {
        NONE,
        PAUSED,
        CUT_OFF,
        DOWN
    }

    private final World world;
    private final Network network;
    private final List<Node> nodes = new ArrayList<>();

    /** Whether the members that stay intact keep only a few log entries. */
    private final boolean compacting;

    /** Whether the reads since the rollback have found the key; null before the first. */
    private Boolean found;

    private int reads;
    private int writes;

    OlderCopySimulation(long seed) {
        world = new World(seed);
        network = new Network(world, this);
        int size = world.chance(0.7) ? 3 : 5;
        compacting = world.chance(0.3);
        for (int i = 1; i <= size; i++) {
            long retained = compacting && i <= size / 2 ? 5 : 100_000;
            SimulationOptions options =
                    new SimulationOptions(
                            size,
                            new ReconfigurationRules(true, 1),
                            SettingsPlan.fixed(world, MemberSettings.DEFAULTS),
                            retained,
                            retained,
                            false,
                            Mutation.NONE);
            Node node = new Node(world, network, this, options, i, "pd" + i, options::founding);
            node.placementTickNanos = 100 * World.MILLI;
            node.reconnectPeriodically(World.SECOND / 2);
            nodes.add(node);
        }
    }

    @Override
    public World world() {
        return world;
    }

    @Override
    public void run() {
        nodes.forEach(Node::start);
        await("no first leader", () -> write(nodes.get(0), Bytes.utf8("first")));
        world.runFor(2 * World.SECOND);
        int minority = nodes.size() / 2;
        List<Node> intact = nodes.subList(0, minority);
        Node rolledBack = nodes.get(minority);
        List<Node> others = nodes.subList(minority, nodes.size());

        others.subList(1, others.size()).forEach(Node::kill);
        SimulatedDisk older = rolledBack.disk().afterKill();
        work(nodes.subList(0, minority + 1));
        await("no write with a bare majority", () -> write(intact.get(0), KEY));
        world.runFor(World.SECOND / 2);
        rolledBack.kill();
        rolledBack.setDisk(older);
        world.runFor(world.logUniform(World.MILLI, 5 * World.SECOND));

        // A compacted log is compared only by a leader whose fence holds, which a stale leader or
        // a leader change at the moment of the return would prevent.
        Absence absence =
                world.any(
                        compacting
                                ? List.of(Absence.NONE, Absence.DOWN)
                                : List.of(Absence.values()));
        long nanos = world.between(compacting ? 12 : 4, 15) * World.SECOND;
        long back = world.now() + nanos;
        intact.forEach(node -> leave(node, absence, nanos, others));
        others.forEach(Node::start);
        readAll();
        if (absence != Absence.NONE && world.chance(0.7)) {
            work(others);
        }
        world.runFor(Math.max(0, back - world.now()) + 15 * World.SECOND);
        checkEnd(intact, absence);
    }

    private void leave(Node node, Absence absence, long nanos, List<Node> others) {
        switch (absence) {
            case NONE -> world.count("intact members in reach");
            case PAUSED -> node.pause(nanos);
            case CUT_OFF -> {
                others.forEach(other -> network.cut(node, other, nanos));
                others.forEach(other -> network.cut(other, node, nanos));
            }
            case DOWN -> {
                node.kill();
                world.at(nanos, "start", node::start);
            }
        }
    }

    private void checkEnd(List<Node> intact, Absence absence) {
        int before = reads;
        await("the members serve no reads", () -> reads > before);
        world.check(
                found || absence != Absence.NONE,
                "a write is lost although a member with it was in reach");
        world.count(found ? "write survives" : "intact member stops");
        for (Node node : intact) {
            world.check(
                    node.runtime().machine().range(Op.Range.of(KEY)).first() != null,
                    () -> "an acknowledged write is overwritten on " + node.name);
            world.check(node.isRunning() == found, () -> "the wrong member has stopped: " + node);
        }
    }

    /** Lets the members write, and change their leader a few times. */
    private void work(List<Node> side) {
        for (long left = world.between(0, 4); left > 0; left--) {
            world.runFor(2 * World.SECOND);
            for (long more = world.logUniform(1, 20); more > 1; more--) {
                write(world.any(side), Bytes.utf8("key" + ++writes));
            }
            long heir = world.any(side).memberId();
            for (Node node : side) {
                node.arrive(() -> transferIfLeading(node, heir));
            }
        }
    }

    private static void transferIfLeading(Node node, long heir) {
        if (node.runtime().consensus().leading()) {
            CompletableFuture<Void> unused = node.runtime().members().moveLeader(heir);
        }
    }

    /** Returns whether the write was acknowledged at once. */
    private boolean write(Node node, Bytes key) {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        node.arrive(() -> sent.add(node.kv().put(Op.Put.of(key, key))));
        world.runFor(50 * World.MILLI);
        return !sent.isEmpty() && sent.get(0).isDone() && !sent.get(0).isCompletedExceptionally();
    }

    private void readAll() {
        nodes.forEach(node -> node.arrive(() -> read(node)));
        world.at(world.between(0, 200 * World.MILLI), "reads", this::readAll);
    }

    private void read(Node node) {
        CompletableFuture<Void> unused =
                node.kv()
                        .range(Op.Range.of(KEY))
                        .thenAccept(result ->
                                world.at(
                                        0, "answer", () -> onAnswer(node, result.first() != null)));
    }

    private void onAnswer(Node node, boolean present) {
        world.check(
                found == null || found == present,
                () -> "linearizable reads differ: " + node.name + " says " + present);
        found = present;
        reads++;
    }

    private void await(String failure, BooleanSupplier condition) {
        long end = world.now() + 60 * World.SECOND;
        while (!condition.getAsBoolean()) {
            world.check(world.now() < end, failure);
            world.runFor(World.SECOND / 4);
        }
    }

    @Override
    public boolean mayExit(Node node, Throwable failure) {
        return failure instanceof LostDataException
                || (node.hasEnded() && failure instanceof NodeStartException);
    }

    @Override
    public void onAppend(Node node, HardState state, long termBefore, List<LogRecord> entries) {
        // Raft's own invariants do not hold after a rollback.
    }

    @Override
    public void onApply(Node node, long indexBefore, AppliedState at, Batch batch) {
        world.trace(at.index() * 31 + at.term());
    }

    @Override
    public void onInstall(Node node, AppliedState at) {
        world.check(
                compacting && !Boolean.FALSE.equals(found),
                () -> "a snapshot replaces the data of " + node.name);
    }

    @Override
    public Consumer<Node> onSend(Node node, Message message) {
        return receiver -> {};
    }

    @Override
    public void onServed(Node node, long asked) {
        // The reads are compared instead.
    }

    @Override
    public String toString() {
        return nodes.toString();
    }
}
