package org.pdtoolkit.schedule.forecast;

import java.util.List;

/**
 * The regions that would be scheduled in the same way.
 *
 * @param peers the number of peers that the action applies to; equals {@code count} for an action
 *     on whole regions
 * @param sizeMib the total size of these peers
 * @param examples the ids of some of the regions
 */
public record AffectedRegions(
        Action action, long count, long peers, long sizeMib, List<Long> examples) {

    /** The scheduling that a region would get as a result of a change. */
    public enum Action {
        MOVE_PEER,
        ADD_PEER,
        REMOVE_PEER,
        CHANGE_ROLE,
        TRANSFER_LEADER,
        SPLIT,
        /** The region needs scheduling now, and would no longer need any. */
        STAY,
        /** Unsafe recovery would restore the region's quorum from its surviving peers. */
        RECOVER,
        /** Unsafe recovery would replace the region with an empty one. */
        LOSE_DATA
    }
}
