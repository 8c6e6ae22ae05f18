package org.pdtoolkit.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

class FixtureTest {
    @Test
    void parsesPeerSuffixes() {
        Region region = Fixture.region(7, "{11*,2p,3Ld,4I,5Dw}");
        assertEquals(11, region.leader().storeId());
        assertTrue(region.isPending(2));
        assertNotNull(region.down(3));
        assertEquals(PeerRole.LEARNER, region.peerOn(3).role());
        assertEquals(PeerRole.INCOMING_VOTER, region.peerOn(4).role());
        assertTrue(region.peerOn(5).witness());
    }
}
