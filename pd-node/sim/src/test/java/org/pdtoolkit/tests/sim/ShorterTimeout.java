package org.pdtoolkit.tests.sim;

import java.util.List;
import java.util.function.Consumer;

/** Restarts the followers with a shorter election timeout while their leader is cut off. */
final class ShorterTimeout implements Scenario {
    private final FailoverTest.Cluster cluster;
    private final Consumer<Node> whileStopped;

    ShorterTimeout(long seed, Consumer<Node> whileStopped) {
        cluster =
                new FailoverTest.Cluster(seed, seed % 2 == 0 ? 3 : 5, MemberSettings.withTick(500));
        this.whileStopped = whileStopped;
    }

    @Override
    public World world() {
        return cluster.world;
    }

    @Override
    public void run() {
        World world = cluster.world;
        Node leader = cluster.leader();
        List<Node> followers = cluster.nodes.stream().filter(node -> node != leader).toList();
        followers.forEach(node -> cluster.separate(leader, node, 100 * World.SECOND));
        MemberSettings drawn = MemberSettings.random(world);
        leader.options
                .settings()
                .fix(
                        new MemberSettings(
                                50,
                                10,
                                drawn.preVote(),
                                drawn.earlyCampaign(),
                                drawn.leaseSeconds(),
                                drawn.tsoSaveMillis(),
                                MemberSettings.NO_QUOTA,
                                false));
        // The promise must also outlive a process that only inherited it.
        for (long restarts = world.between(1, 4); restarts > 0; restarts--) {
            followers.forEach(world.chance(0.5) ? Node::kill : Node::losePower);
            followers.forEach(whileStopped);
            followers.forEach(Node::start);
            world.runFor(world.between(0, World.SECOND));
        }
        world.runFor(42 * World.SECOND);
        world.check(followers.stream().anyMatch(Node::serving), "no new leader");
    }
}
