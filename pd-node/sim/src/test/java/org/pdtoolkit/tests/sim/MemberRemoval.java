package org.pdtoolkit.tests.sim;

import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.MemberChanges;

/**
 * Removes a member during a fault whose timing the random faults of {@link Simulation} seldom hit.
 */
final class MemberRemoval implements Scenario {
    /** Longer than a removed member waits after the first confirmation of its removal. */
    private static final long LONG_CUT = 30 * World.SECOND;

    enum Fault {
        /** The leader of two voters removes itself, and their link breaks around the commit. */
        BROKEN_LINK(2, MemberRemoval::brokenLink),
        /** The same, and the leader's log grows, so that it must reject the other's campaign. */
        LONGER_LOG(2, MemberRemoval::longerLog),
        /** The same, and a learner learns of the commit long before the remaining voter. */
        ONLY_A_LEARNER_KNOWS(2, MemberRemoval::onlyALearnerKnows),
        /** The removed leader's request to take over is lost, but its later heartbeats arrive. */
        FAILED_TRANSFER(3, MemberRemoval::failedTransfer),
        /** A follower hangs with open connections, so no other voter may be removed. */
        HUNG_FOLLOWER(3, MemberRemoval::hungFollower),
        /** The removed member reaches only a voter that its stale list has as a learner. */
        STALE_LIST(3, MemberRemoval::staleList);

        private final int voters;
        private final Consumer<MemberRemoval> steps;

        Fault(int voters, Consumer<MemberRemoval> steps) {
            this.voters = voters;
            this.steps = steps;
        }
    }

    private final Fault fault;
    private final FailoverTest.Cluster cluster;
    private final World world;
    private final Node leader;
    private final Node other;

    MemberRemoval(long seed, Fault fault) {
        this.fault = fault;
        cluster = new FailoverTest.Cluster(seed, fault.voters, MemberSettings.DEFAULTS);
        world = cluster.world;
        leader = cluster.leader();
        other = FailoverTest.follower(cluster);
    }

    @Override
    public World world() {
        return world;
    }

    @Override
    public void run() {
        cluster.nodes.forEach(node -> node.reconnectPeriodically(World.SECOND));
        settle();
        fault.steps.accept(this);
        world.runFor(10 * World.SECOND);
        cluster.await(() -> cluster.nodes.stream().anyMatch(Node::serving));
    }

    /** A change is refused until the members have been connected for some seconds. */
    private void settle() {
        world.runFor(6 * World.SECOND);
    }

    private Node startLearner() {
        Node learner = cluster.addLearner("learner");
        learner.start();
        settle();
        return learner;
    }

    /** Returns around the time at which the removal is committed. */
    private void removeLeader() {
        leader.arrive(() -> leader.runtime().members().remove(leader.memberId()));
        // The leader first asks whether the others respond.
        long last = leader.runtime().lastLogEntry().index();
        long end = world.now() + World.SECOND;
        while (leader.runtime().lastLogEntry().index() == last && world.now() < end) {
            world.runFor(50 * World.MICRO);
        }
        world.runFor(world.between(0, 6 * World.MILLI));
    }

    private void brokenLink() {
        removeLeader();
        cluster.separate(leader, other, 3 * World.SECOND);
    }

    private void longerLog() {
        brokenLink();
        leader.arrive(() -> leader.kv().put(Op.Put.of(Bytes.utf8("key"), Bytes.utf8("value"))));
    }

    private void onlyALearnerKnows() {
        startLearner();
        removeLeader();
        cluster.separate(leader, other, LONG_CUT);
        world.runFor(LONG_CUT);
    }

    private void failedTransfer() {
        Consensus view = leader.runtime().consensus();
        removeLeader();
        cluster.nodes.forEach(node -> cluster.network.cut(leader, node, 200 * World.MILLI));
        cluster.await(() -> view.members().size() < fault.voters);
        world.afterEvent(
                () -> world.check(view.fence().isClosed(), "the removed leader may serve again"));
    }

    private void hungFollower() {
        other.pause(LONG_CUT);
        world.runFor(world.logUniform(World.MILLI, 3 * World.SECOND));
        Node removed = world.any(cluster.nodes.stream().filter(node -> node != other).toList());
        leader.arrive(() -> leader.runtime().members().remove(removed.memberId()));
        world.runFor(World.SECOND);
        world.check(
                leader.runtime().consensus().members().size() == fault.voters,
                "a removal costs the quorum");
    }

    private void staleList() {
        Node promoted = startLearner();
        for (Node node : cluster.nodes) {
            cluster.separate(other, node, node == promoted ? LONG_CUT : 3 * LONG_CUT);
        }
        MemberChanges changes = leader.runtime().members();
        cluster.await(changes.remove(other.memberId()));
        cluster.await(changes.promote(promoted.memberId()));
        world.runFor(2 * LONG_CUT);
        world.check(other.hasEnded(), "the removed member does not exit");
    }
}
