package org.pdtoolkit.tools.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.wire.pdpb.AllocIDResponse;

class ClusterBootstrapTest {
    @Test
    void usesOnlyIdsThatPdHasAllocated() {
        Iterator<Integer> single = List.of(1, 2, 4, 5, 6).iterator();
        assertEquals(
                4,
                ClusterBootstrap.consecutiveIds(
                        3, count -> AllocIDResponse.newBuilder().setId(single.next()).build()));
        assertFalse(single.hasNext());
        assertEquals(
                7,
                ClusterBootstrap.consecutiveIds(
                        3, count -> AllocIDResponse.newBuilder().setId(9).setCount(count).build()));
    }
}
