package org.pdtoolkit.cluster.events;

/**
 * The rates up to which events are recorded one by one. Each subject has its own token bucket, so a
 * storm of one subject never displaces the events of another.
 */
enum Budget {
    /** Operators of one creator. The burst covers the eviction of a large store's leaders. */
    OPERATORS(50_000, 6_000),
    /** Splits, or merges. */
    RANGES(100_000, 12_000),
    /** Regions with the same change of quorum. They share their stream with the store events. */
    QUORUM_REGIONS(10_000, 60),
    /** One type of change of one store. */
    STORE_CHANGES(100, 6);

    final int burst;
    final int perMinute;

    Budget(int burst, int perMinute) {
        this.burst = burst;
        this.perMinute = perMinute;
    }
}
