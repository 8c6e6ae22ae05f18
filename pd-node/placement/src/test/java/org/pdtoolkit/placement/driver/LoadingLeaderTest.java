package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.World;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** Tests a member that is elected, or syncs, while it still loads its regions. */
class LoadingLeaderTest {
    private static final long SECOND = World.SECOND;

    private final SimCluster cluster = SimCluster.serving();
    private final SimNode loading = cluster.node(2);
    private long lastTimestamp;

    @BeforeEach
    void restartAMemberAndKillTheLeader() {
        Bytes any = Bytes.utf8("any");
        join(cluster.node(1).driver().bootstrap(any, 1, any, 2, any));
        lastTimestamp = cluster.node(1).driver().allocateTimestamps(1);
        loading.crash();
        loading.regionsLoaded = new CompletableFuture<>();
        loading.lacksRegions = true;
        loading.restart();
        cluster.run(3 * SECOND);
        cluster.node(1).crash();
        cluster.run(2 * SECOND);
    }

    private <T> T join(CompletableFuture<T> call) {
        cluster.await(call::isDone);
        return call.join();
    }

    private void electWithoutAReadyMember() {
        cluster.node(3).lacksRegions = true;
        cluster.raft.elect(loading);
        cluster.await(() -> loading.driver().loadingLeader().isPresent());
    }

    @Test
    void aReadyMemberLeadsInstead() {
        cluster.raft.elect(loading);
        assertTrue(cluster.await(cluster.node(3)::serving) < SECOND, cluster.describe());
    }

    @Test
    void withoutAReadyMemberItServesTimestampsAndIdsButDoesNotSchedule() {
        electWithoutAReadyMember();

        for (int i = 0; i < 60; i++) {
            long timestamp = loading.driver().allocateTimestamps(1);
            assertTrue(timestamp > lastTimestamp);
            lastTimestamp = timestamp;
            cluster.run(SECOND);
        }
        assertTrue(join(loading.driver().allocateIds(1)) > 0);
        assertFalse(loading.serving());
        assertTrue(loading.driver().isChangingLeader());
        CompletionException refused =
                assertThrows(
                        CompletionException.class,
                        () -> join(loading.regions().cluster.query(state -> 1)));
        assertEquals(PlacementError.NOT_LEADER, ((PlacementException) refused.getCause()).error());

        loading.regionsLoaded.complete(null);
        cluster.await(loading::serving);
        assertTrue(loading.driver().bootstrapped());
        assertEquals(Optional.empty(), loading.driver().loadingLeader());
        assertTrue(loading.driver().allocateTimestamps(1) > lastTimestamp);
    }

    @Test
    void itStopsServingTimestampsWithoutAQuorum() {
        electWithoutAReadyMember();
        loading.cut = true;
        cluster.run(5 * SECOND);

        assertThrows(PlacementException.class, () -> loading.driver().allocateTimestamps(1));
        assertEquals(Optional.empty(), loading.driver().loadingLeader());
    }

    @ParameterizedTest
    @CsvSource({"4, true", "5, true", "6, false"})
    void aStoredRegionReplacesASyncedOneOnlyIfItsEpochIsNewer(
            long storedConfVer, boolean keepsLeader) {
        Peer peer = Peer.voter(3, 1);
        Region stored =
                Region.builder(2).epoch(new Epoch(2, storedConfVer)).peers(List.of(peer)).build();
        RunningCluster regions = loading.regions().cluster;

        regions.applySyncedRegions(
                List.of(stored.toBuilder().epoch(new Epoch(2, 5)).leader(peer).build()), () -> {});
        regions.restore(List.of(stored));
        loading.regionsLoaded.complete(null);
        assertFalse(regions.hasLoadedRegions());
        cluster.await(regions::hasLoadedRegions);

        assertEquals(1, loading.regions().onSynced.size());
        assertEquals(keepsLeader, regions.regions().get(2).leader() != null);
    }
}
