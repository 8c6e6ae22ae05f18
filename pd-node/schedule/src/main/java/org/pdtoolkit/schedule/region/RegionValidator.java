package org.pdtoolkit.schedule.region;

/**
 * Rejects regions that {@link RegionIndex} cannot hold. Every source of regions calls it first:
 * heartbeats, the leader's sync stream, the region files, stored records and recovery reports.
 */
public final class RegionValidator {
    /**
     * The maximum number of peers in a region. Far above any real replica count, it only bounds
     * algorithms that are quadratic in the number of peers.
     */
    public static final int PEERS_MAX = 256;

    /**
     * The error message for a request with an id so large that the id allocator would have too few
     * ids left above it.
     */
    public static final String ID_TOO_LARGE =
            "an id in the request is too large (close to 2^64); use only ids returned by AllocID";

    private RegionValidator() {}

    /** Returns why the region is malformed, or null if it is valid. */
    public static String problem(Region region) {
        if (region.id() == 0) {
            return "the region id is 0";
        }
        if (!region.endKey().isEmpty() && region.startKey().compareTo(region.endKey()) >= 0) {
            return "start_key must be less than end_key";
        }
        if (region.peerCount() > PEERS_MAX) {
            return "the region has more than " + PEERS_MAX + " peers";
        }
        for (int i = 1; i < region.peerCount(); i++) {
            long storeId = region.storeId(i);
            for (int k = 0; k < i; k++) {
                if (region.storeId(k) == storeId) {
                    return "the region has two peers on store " + Long.toUnsignedString(storeId);
                }
            }
        }
        return null;
    }
}
