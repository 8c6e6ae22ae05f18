package org.pdtoolkit.tests.sim;

import java.util.List;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * Restarts members while stores send heartbeats, so that the load of the region file races with a
 * full sync from the leader and with its later changes.
 */
final class RegionLoadSimulation extends ServerSimulation {
    static final String RACE = "region.synced before its load";
    private static final int RESTARTS = 6;

    RegionLoadSimulation(long seed) {
        super(seed);
    }

    @Override
    void play() {
        stores.start(members, invariants);
        admin.start();
        for (int i = 0; i < RESTARTS; i++) {
            world.runFor(4 * World.SECOND);
            Node node = members.nodes.get((int) world.between(0, members.nodes.size() - 1));
            if (node.isRunning()) {
                node.losePower();
                node.start();
                race(members.process(node));
            }
        }
        heal();
    }

    private void race(ServerProcess restarted) {
        long syncAt = world.now() + world.logUniform(World.MILLI, World.SECOND);
        RegionReader before = restarted.cluster.regions();
        for (long end = world.now() + 2 * World.SECOND;
                world.now() < end && restarted.isAlive(); ) {
            ServerProcess leader = members.leader();
            if (world.now() >= syncAt && leader != null && leader != restarted) {
                syncAt = Long.MAX_VALUE;
                List<Region> all =
                        leader.cluster.regions().scan(KeySpan.ALL, 0).stream()
                                .map(region -> region.toBuilder().reported(false).build())
                                .toList();
                restarted.cluster.applySyncedRegions(all, () -> {});
                if (!restarted.cluster.hasLoadedRegions()) {
                    world.count(RACE);
                }
            }
            world.runFor(10 * World.MILLI);
            RegionReader after = restarted.cluster.regions();
            before.each(old -> checkNotWorse(old, after.at(old.startKey())));
            before = after;
        }
    }

    private void checkNotWorse(Region old, Region now) {
        boolean worse =
                now != null
                        && (now.id() == old.id()
                                ? now.epoch().behind(old.epoch())
                                        || (now.sameEpoch(old)
                                                && now.leader() == null
                                                && old.leader() != null)
                                : now.epoch().version() < old.epoch().version());
        world.check(
                !worse,
                () -> "region " + old.id() + " was replaced by an older or less complete one");
    }
}
