package org.pdtoolkit.schedule.replication;

import java.util.List;
import java.util.Objects;

/**
 * A dr-auto-sync state and the time it was entered.
 *
 * @param id identifies this transition; stores and regions echo it in their heartbeats
 * @param sinceMillis the Unix time at which the state was entered
 * @param availableStores the ids of the stores that must acknowledge the state; empty when both
 *     zones are available
 */
public record DrStatus(DrState state, long id, long sinceMillis, List<Long> availableStores) {
    public DrStatus {
        Objects.requireNonNull(state, "state");
        availableStores = List.copyOf(availableStores);
    }
}
