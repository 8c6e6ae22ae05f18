package org.pdtoolkit.schedule.replication;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The state of dr-auto-sync, which determines where writes must be committed. */
public enum DrState {
    /** Writes commit in both zones. */
    SYNC,
    /**
     * The cluster switches to {@link #ASYNC} once the primary stores have acknowledged this state.
     */
    ASYNC_WAIT,
    /** Writes commit in the primary zone only. */
    ASYNC,
    /** The DR zone catches up. Each region that has caught up commits in both zones again. */
    SYNC_RECOVER;

    /** Returns the name used in PD's API. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<DrState> of(String text) {
        return Arrays.stream(values()).filter(state -> state.text().equals(text)).findFirst();
    }
}
