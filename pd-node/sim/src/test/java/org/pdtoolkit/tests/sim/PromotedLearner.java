package org.pdtoolkit.tests.sim;

import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.MemberChanges;

/** A learner is promoted, and loses its power before its applied state is on disk. */
final class PromotedLearner implements Scenario {
    private final FailoverTest.Cluster cluster;

    PromotedLearner(long seed) {
        cluster = new FailoverTest.Cluster(seed, 1, MemberSettings.DEFAULTS);
    }

    @Override
    public World world() {
        return cluster.world;
    }

    @Override
    public void run() {
        World world = cluster.world;
        Node leader = cluster.leader();
        MemberChanges changes = leader.runtime().members();
        Node node = cluster.addLearner("pd2");
        // The second start syncs the state in which the member is a learner.
        for (int start = 0; start < 2; start++) {
            node.kill();
            node.start();
            world.runFor(6 * World.SECOND);
            Consensus view = node.runtime().consensus();
            world.check(view.isLearner() && !view.isCatchingUp(), "pd2 is not a learner");
        }
        cluster.await(changes.promote(node.memberId()));
        cluster.await(() -> !node.runtime().consensus().isLearner());
        node.losePower();
        node.start();
        world.afterEvent(() ->
                world.check(
                        !node.runtime().consensus().isLearner(), "pd2 answers as a learner again"));
        world.runFor(3 * World.SECOND);
    }
}
