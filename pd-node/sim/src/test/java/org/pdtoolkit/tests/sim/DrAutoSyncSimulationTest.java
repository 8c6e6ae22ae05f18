package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.JsonTree;

/** Tests that simulated servers run the dr-auto-sync state machine, also after a PD failover. */
@Tag("slow")
class DrAutoSyncSimulationTest {
    /** A seed that creates three PD members. */
    private static final long SEED = 1;

    /** Longer than the minute for which a new PD leader leaves the DR state unchanged. */
    private static final long TIMEOUT = 120 * World.SECOND;

    private static final String DR_ZONE = "z2";

    private final World world = new World(SEED);
    private final Stores stores = new Stores(world);
    private final ServerInvariants invariants = new ServerInvariants(world, stores.model);
    private final Members members = new Members(world, invariants);

    /** The DR states that PD has persisted, in order. */
    private final List<String> states = new ArrayList<>();

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    @Test
    void theDrZoneFailsAndRecovers() {
        startCluster();
        enableDrAutoSync();
        awaitState("sync");

        stores.isolateZone(DR_ZONE);
        awaitState("async");

        ServerProcess oldLeader = members.leader();
        oldLeader.node.kill();
        stores.heal();
        awaitState("sync");

        assertNotSame(oldLeader.node, members.leader().node);
        assertEquals(
                List.of("sync_recover", "sync", "async_wait", "async", "sync_recover", "sync"),
                states);
    }

    private void startCluster() {
        world.afterEvent(() -> {
            long revision = invariants.state().revision();
            invariants.afterEvent(members.nodes, members::isCurrent);
            if (invariants.state().revision() != revision) {
                recordState();
            }
        });
        members.heal();
        stores.start(members, invariants);
        await("all stores to register", () -> invariants.state().stores().size() >= 4);
    }

    private void enableDrAutoSync() {
        Map<String, String> zones =
                Map.of(
                        "label-key",
                        "zone",
                        "primary",
                        "z1",
                        "dr",
                        DR_ZONE,
                        "wait-store-timeout",
                        "15s");
        ServerProcess leader = members.leader();
        CompletableFuture<Void> stored =
                new ReplicatedConfig(
                                leader.cluster, leader.driver, leader.temporary, leader::wallMillis)
                        .merge(
                                "replication-mode",
                                Map.of("replication-mode", "dr-auto-sync", "dr-auto-sync", zones));
        await("the new replication mode", stored::isDone);
        stored.join();
    }

    private void recordState() {
        Bytes stored = invariants.state().get(KeyPath.DR_STATE);
        if (stored != null && JsonTree.parse(stored) instanceof Map<?, ?> status) {
            String state = (String) status.get("state");
            if (!isCurrent(state)) {
                states.add(state);
            }
        }
    }

    private boolean isCurrent(String state) {
        return !states.isEmpty() && states.getLast().equals(state);
    }

    private void awaitState(String state) {
        await("the DR state " + state, () -> isCurrent(state));
    }

    private void await(String goal, BooleanSupplier reached) {
        long end = world.now() + TIMEOUT;
        while (!reached.getAsBoolean()) {
            world.check(
                    world.now() < end,
                    () -> "timed out waiting for " + goal + "; DR states so far: " + states);
            stores.reportRegions();
            world.runFor(5 * World.SECOND);
        }
    }
}
