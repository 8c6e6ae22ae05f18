package org.pdtoolkit.kv.group;

import java.util.Locale;

/**
 * Identifies the line of Raft logs that a member's data belongs to. A bootstrap, a restore and
 * force-new-cluster each begin a new history. Members of different histories never exchange
 * entries, even if their cluster ids and member ids are equal.
 *
 * @param id unsigned, and random unless the origin is UPGRADE; 0 until the first Raft leader has
 *     begun the history
 * @param predecessor the history that the data was taken from, or 0 if there is none or it is
 *     unknown
 * @param startedMillis when the history began, in Unix time; 0 while {@code id} is 0
 */
public record History(long id, long predecessor, Origin origin, long startedMillis) {
    /** The history of a member without data. */
    public static final History NONE = pending(Origin.BOOTSTRAP, 0);

    /** The event that began a history. The ordinals are stored. */
    public enum Origin {
        /** Members without data formed a cluster. */
        BOOTSTRAP,
        /** Members were restored from a snapshot. */
        RESTORE,
        /** One member was started with force-new-cluster. */
        FORCED,
        /** The data was written by a release that stored no history. */
        UPGRADE;

        /** Returns the name that is used in JSON and in messages. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a history that has not begun yet. */
    public static History pending(Origin origin, long predecessor) {
        return new History(0, predecessor, origin, 0);
    }

    public boolean hasBegun() {
        return id != 0;
    }
}
