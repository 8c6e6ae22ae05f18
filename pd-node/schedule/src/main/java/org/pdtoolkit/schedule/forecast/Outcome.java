package org.pdtoolkit.schedule.forecast;

import java.util.List;
import java.util.stream.Stream;

/**
 * The result of a {@link Forecast}.
 *
 * @param warnings the messages of the obstacles, followed by risks that do not block the change
 * @param unchecked what the forecast could not take into account
 * @param plan null if the change does not affect placement
 */
public record Outcome(
        List<AffectedRegions> regions, List<String> warnings, List<String> unchecked, Plan plan) {
    public static final Outcome NONE = new Outcome(List.of(), List.of(), List.of(), null);

    /** Whether the checkers can complete the change. */
    public enum Verdict {
        FINISHES,
        BLOCKED,
        /** No obstacle was found, but something was not checked. */
        UNKNOWN
    }

    /** The kind of an obstacle. */
    public enum Cause {
        HALTED,
        NO_QUORUM,
        TOO_FEW_STORES,
        ISOLATION,
        LOW_SPACE,
        STORE_DOWN,
        RESERVED_STORE,
        KEPT_AFTER_RECOVERY,
        NO_OPERATOR
    }

    /**
     * A reason why the change cannot finish.
     *
     * @param regions the number of regions that it blocks; 0 if it stops all scheduling
     */
    public record Obstacle(Cause cause, String message, long regions, List<Long> examples) {}

    /** A store's peers and used disk space, now and when the checkers are done. */
    public record StoreUsage(
            long id,
            long capacityBytes,
            long usedBytes,
            long usedBytesAfter,
            long peers,
            long peersAfter) {}

    /**
     * The work that the change causes. For a blocked change, this is the part that is possible.
     *
     * @param peers the number of peers to copy
     * @param lowerBound whether {@code seconds} depends on how fast the stores copy data, which is
     *     assumed and not measured, so that the change may take much longer
     * @param limitedBy the limit that determines {@code seconds}; empty if there is no work
     */
    public record Plan(
            Verdict verdict,
            List<Obstacle> obstacles,
            long peers,
            long sizeMib,
            long seconds,
            boolean lowerBound,
            String limitedBy,
            List<StoreUsage> stores) {}

    /** Returns this outcome with more warnings. */
    public Outcome withWarnings(List<String> more) {
        return new Outcome(
                regions, Stream.concat(warnings.stream(), more.stream()).toList(), unchecked, plan);
    }
}
