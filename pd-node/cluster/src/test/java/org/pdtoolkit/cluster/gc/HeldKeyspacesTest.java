package org.pdtoolkit.cluster.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.gc.SafePoints.KeyspaceGcState;
import org.pdtoolkit.wire.ApiException;

/** Tests what a store receives that polls all keyspaces during a hold. */
class HeldKeyspacesTest {
    private static final long SHARED = GcScope.NO_KEYSPACE;

    private static List<Long> served(Set<Long> held) {
        List<KeyspaceGcState> states = new ArrayList<>();
        // Keyspace 3 uses unified GC.
        for (long id : List.of(SHARED, 1L, 2L, 3L)) {
            states.add(
                    new KeyspaceGcState(
                            id,
                            id == 1 || id == 2,
                            GcState.ofSafePoints(0, 0),
                            Optional.of(new GcHold("forced", 0, 9, 0))
                                    .filter(hold -> held.contains(id))));
        }
        return SafePoints.withoutHeld(states).stream().map(KeyspaceGcState::keyspaceId).toList();
    }

    @Test
    void onlyTheHeldScopesAreLeftOut() {
        assertEquals(List.of(SHARED, 1L, 2L, 3L), served(Set.of()));
        assertEquals(List.of(SHARED, 1L, 3L), served(Set.of(2L)));
        assertEquals(List.of(1L, 3L), served(Set.of(SHARED, 2L)));
        assertThrows(ApiException.class, () -> served(Set.of(SHARED, 1L, 2L)));
    }
}
