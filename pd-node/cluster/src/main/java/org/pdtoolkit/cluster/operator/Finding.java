package org.pdtoolkit.cluster.operator;

import java.util.Locale;

/**
 * One line of an explanation.
 *
 * @param source the checker, scheduler or other component that the reason comes from
 * @param storeId the store that the reason refers to, or 0
 * @param cause the kind of finding, or null for a plain remark of a checker or scheduler
 * @param blocking whether the condition lasts until an administrator acts
 * @param nextStep how to resolve the condition; empty if nothing needs to be done
 * @param regions the number of regions that the finding applies to, or 0
 * @param regionId one of those regions, or 0
 */
public record Finding(
        String source,
        String reason,
        long storeId,
        Cause cause,
        boolean blocking,
        String nextStep,
        int regions,
        long regionId) {

    /** The kinds of findings. Their names are part of the HTTP API. */
    public enum Cause {
        REMAINING,
        DRAINED,
        MOVING,
        NO_QUORUM,
        HALTED,
        NOT_PREPARED,
        SCHEDULE_LIMIT,
        CHECKER_PAUSED,
        REPAIR_DISABLED,
        TOO_FEW_STORES,
        NO_MATCHING_STORE,
        ISOLATION,
        LOW_SPACE,
        TARGET_DOWN,
        RESERVED_STORE,
        STORE_LIMIT,
        TARGET_BUSY,
        STORE_SILENT,
        NO_OPERATOR,
        STORE_REPORTS_REGIONS,
        UNVERIFIED,
        EVICTION,
        MAINTENANCE,
        TARGET_UNHEARD,
        PREFERRED_STORE,
        STORE_UNREGISTERED,
        NO_MERGE,
        STORE_REFUSED,
        LEADER_MISPLACED,
        PEER_DOWN,
        NOT_REPORTED;

        /** Returns the name in the HTTP API, such as {@code no-quorum}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static Finding remark(String source, String reason, long storeId) {
        return new Finding(source, reason, storeId, null, false, "", 0, 0);
    }

    static Finding of(String source, Cause cause, String reason) {
        return new Finding(source, reason, 0, cause, false, "", 0, 0);
    }

    /** Returns a copy that is blocking, with the step that resolves it. */
    Finding blocks(String step) {
        return withStep(step, true);
    }

    Finding withStep(String step, boolean blocks) {
        return new Finding(source, reason, storeId, cause, blocks, step, regions, regionId);
    }

    Finding onStore(long id) {
        return new Finding(source, reason, id, cause, blocking, nextStep, regions, regionId);
    }

    Finding forRegions(int count, long example) {
        return new Finding(source, reason, storeId, cause, blocking, nextStep, count, example);
    }

    Finding reworded(String newSource, String newReason) {
        return new Finding(
                newSource, newReason, storeId, cause, blocking, nextStep, regions, regionId);
    }
}
