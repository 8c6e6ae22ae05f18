package org.pdtoolkit.schedule.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a region returns exactly what it was built from, whatever its compact layout. */
class RegionTest {
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void keepsAnyNumberOfPeersWithAnyIdsAndRoles() {
        List<Peer> peers = new ArrayList<>();
        for (int count = 0; count <= RegionValidator.PEERS_MAX + 1; count++) {
            Peer leader = count == 0 ? null : peers.get(random.nextInt(count));
            Region region = Region.builder(1).peers(peers).leader(leader).build();

            assertEquals(peers, region.peers());
            assertEquals(region.peers(), peers);
            assertEquals(peers.hashCode(), region.peers().hashCode());
            assertEquals(leader, region.leader());
            assertThrows(IndexOutOfBoundsException.class, () -> region.peers().get(peers.size()));
            for (Peer peer : peers) {
                assertEquals(peer, region.peer(peer.id()));
                assertEquals(peer, region.peerOn(peer.storeId()));
            }
            PeerRole role = PeerRole.values()[random.nextInt(PeerRole.values().length)];
            peers.add(new Peer(random.nextLong(), random.nextLong(), role, random.nextBoolean()));
        }
    }

    @Test
    void keepsALeaderThatEqualsNoPeer() {
        Region.Builder builder = Region.builder(1).peers(List.of(Peer.voter(2, 3)));
        for (Peer leader : List.of(Peer.voter(4, 3), Peer.voter(2, 5), Peer.learner(2, 3))) {
            Region region = builder.leader(leader).build().frozen();

            assertEquals(leader, region.leader());
            assertEquals(leader.id(), region.leaderId());
            assertEquals(leader.storeId(), region.leaderStoreId());
        }
        assertFalse(builder.leader(null).build().hasLeader());
    }

    @Test
    void aRegionBuiltFromThePeersOfAnotherSharesThem() {
        Region known = Region.builder(1).peers(List.of(Peer.voter(2, 3))).build();
        Region next = Region.builder(1).peers(known.peers()).build();

        assertTrue(next.samePeers(known));
        assertSame(PeerList.pack(known.peers()), PeerList.pack(next.peers()));
    }

    @ParameterizedTest
    @ValueSource(longs = {7, Integer.MAX_VALUE, 1L << 31, 1L << 32, Long.MAX_VALUE, -1})
    void keepsAnyValueInEachFieldOfTheFlow(long value) {
        Region region = Region.builder(1).build();
        for (int field = 0; field < 10; field++) {
            long[] values = random.longs(10, 0, 1_000).toArray();
            values[field] = value;
            RegionFlow flow =
                    new RegionFlow(
                            values[0],
                            values[1],
                            values[2],
                            values[3],
                            values[4],
                            values[5],
                            values[6],
                            values[7],
                            values[8],
                            values[9],
                            (int) value,
                            field);
            for (RegionFlow next : List.of(flow, RegionFlow.ofSize(1, 2))) {
                region.overwriteFlow(next);

                assertEquals(next, region.flow());
                assertEquals(next.sizeMib(), region.sizeMib());
                assertEquals(next.keys(), region.keys());
            }
        }
    }
}
