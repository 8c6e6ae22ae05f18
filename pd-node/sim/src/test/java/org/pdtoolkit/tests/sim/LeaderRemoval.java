package org.pdtoolkit.tests.sim;

/** The leader of two voters removes itself, and their link breaks around the time of the commit. */
final class LeaderRemoval implements Scenario {
    private final FailoverTest.Cluster cluster;

    LeaderRemoval(long seed) {
        cluster = new FailoverTest.Cluster(seed, 2, MemberSettings.DEFAULTS);
    }

    @Override
    public World world() {
        return cluster.world;
    }

    @Override
    public void run() {
        World world = cluster.world;
        // A removal is refused until the members have been connected for some seconds.
        world.runFor(6 * World.SECOND);
        Node leader = cluster.leader();
        Node other = FailoverTest.follower(cluster);
        leader.arrive(() -> leader.runtime().members().remove(leader.memberId()));
        world.runFor(world.between(0, 6 * World.MILLI));
        cluster.separate(leader, other, 3 * World.SECOND);
        world.runFor(10 * World.SECOND);
        cluster.await(() -> cluster.nodes.stream().anyMatch(Node::serving));
    }
}
