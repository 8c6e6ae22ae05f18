package org.pdtoolkit.placement.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;

class CarriedRegionsTest {
    private static final List<Peer> PEERS = List.of(Peer.voter(11, 1), Peer.voter(12, 2));

    private final RegionIndex regions = new RegionIndex();

    private static Region.Builder region(long id, String start, String end, long version) {
        return Region.builder(id)
                .span(new KeySpan(Bytes.utf8(start), Bytes.utf8(end)))
                .epoch(new Epoch(version, 5))
                .peers(PEERS)
                .leader(PEERS.get(0));
    }

    private boolean carry(Region.Builder region) {
        return CarriedRegions.add(regions, region.build()).isPresent();
    }

    @Test
    void replacesRegionsWithoutALeaderButStaysUnreported() {
        regions.put(region(1, "", "", 1).leader(null).build());
        regions.put(region(3, "m", "", 4).leader(null).build());
        assertTrue(carry(region(2, "", "m", 4)));
        assertTrue(carry(region(3, "m", "", 4)));
        assertEquals(PEERS.get(0), regions.get(3).leader());
        assertEquals(List.of(2, 0), List.of(regions.size(), regions.reported()));
    }

    @Test
    void neverReplacesWhatMayBeMoreRecent() {
        regions.put(region(1, "a", "c", 4).leader(PEERS.get(1)).reported(true).build());
        regions.put(region(2, "c", "e", 4).leader(PEERS.get(1)).build());
        regions.put(region(3, "e", "g", 4).leader(null).build());
        List<Region> before = regions.scan(KeySpan.ALL, 0);
        carry(region(1, "a", "c", 4));
        carry(region(1, "x", "y", 9));
        carry(region(7, "", "b", 9));
        carry(region(2, "c", "e", 4));
        carry(region(8, "f", "", 3));
        assertEquals(before, regions.scan(KeySpan.ALL, 0));
    }
}
