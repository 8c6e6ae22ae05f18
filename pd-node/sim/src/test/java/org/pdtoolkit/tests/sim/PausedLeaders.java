package org.pdtoolkit.tests.sim;

/**
 * Pauses one leader after another for longer than a lease lasts, while clients renew their leases.
 * The faults of {@link Simulation} seldom include such a pause.
 */
final class PausedLeaders implements Scenario {
    private static final int CLIENTS = 4;
    private static final int PAUSES = 3;

    private final FailoverTest.Cluster cluster;

    PausedLeaders(long seed) {
        cluster = new FailoverTest.Cluster(seed, 3);
    }

    @Override
    public World world() {
        return cluster.world;
    }

    @Override
    public void run() {
        World world = cluster.world;
        for (int i = 0; i < CLIENTS; i++) {
            new LeaseClient(world, cluster.nodes, i).start();
        }
        for (int i = 0; i < PAUSES; i++) {
            world.runFor(world.between(2 * World.SECOND, 3 * World.SECOND));
            long pause = world.between(6 * World.SECOND, 8 * World.SECOND);
            cluster.leader().pause(pause);
            world.runFor(pause);
        }
        world.runFor(2 * World.SECOND);
    }
}
