package org.pdtoolkit.schedule.region;

/**
 * A region epoch.
 *
 * @param version increases with every split and merge
 * @param confVer increases with every configuration change
 */
public record Epoch(long version, long confVer) {
    /**
     * Returns whether this epoch is stale, that is, whether either part is lower than in {@code
     * other}.
     */
    public boolean behind(Epoch other) {
        return Long.compareUnsigned(version, other.version) < 0
                || Long.compareUnsigned(confVer, other.confVer) < 0;
    }
}
