package org.pdtoolkit.cluster.history;

import java.util.Locale;

/** The kinds of {@link HistoryEvent}. The ordinal is stored on disk, so add new kinds last. */
public enum EventKind {
    LEADER,
    MEMBER,
    STORE,
    OPERATOR,
    SPLIT,
    MERGE,
    QUORUM,
    CHANGE;

    /** Returns the name used in requests and responses. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the stream that holds the events of this kind. */
    public HistoryStream stream() {
        return switch (this) {
            case OPERATOR, SPLIT, MERGE -> HistoryStream.REGION_EVENTS;
            case LEADER, MEMBER, STORE, QUORUM, CHANGE -> HistoryStream.EVENTS;
        };
    }
}
