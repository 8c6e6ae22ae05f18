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
 * @param connected whether the state is async although the DR zone still gets Raft messages. Its
 *     regions then lag by different amounts
 */
public record DrStatus(
        DrState state, long id, long sinceMillis, List<Long> availableStores, boolean connected) {
    public DrStatus(DrState state, long id, long sinceMillis, List<Long> availableStores) {
        this(state, id, sinceMillis, availableStores, false);
    }

    public DrStatus {
        Objects.requireNonNull(state, "state");
        availableStores = List.copyOf(availableStores);
    }
}
