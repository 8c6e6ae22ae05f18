package org.pdtoolkit.cluster.dryrun;

import java.util.List;

/**
 * The predicted result of a request.
 *
 * @param warnings problems that the request would cause without being rejected
 * @param unchecked the parts of the result that the dry run cannot predict
 */
public record Preview(
        List<Effect> changes,
        List<AffectedRegions> regions,
        List<String> warnings,
        List<String> unchecked) {
    /**
     * The regions that would be scheduled in the same way.
     *
     * @param examples the ids of some of the regions
     */
    public record AffectedRegions(Action action, long count, long sizeMib, List<Long> examples) {}

    /** The scheduling that a region would need as a result of the request. */
    public enum Action {
        MOVE_PEER,
        ADD_PEER,
        REMOVE_PEER,
        CHANGE_ROLE,
        TRANSFER_LEADER,
        SPLIT,
        /** The region needs scheduling now, and would no longer need any. */
        STAY
    }
}
