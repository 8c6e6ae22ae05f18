package org.pdtoolkit.schedule.region;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;

/**
 * The buckets and replication status of a region. Only some stores report them.
 *
 * @param bucketVersion increases when the buckets change; 0 if there are no buckets
 * @param buckets the bucket boundaries, including the region's start and end keys
 * @param replication the region's DR replication state, as named in the protocol; empty if the
 *     store does not report it
 * @param replicationId the id of the cluster's DR state that the status refers to
 */
public record RegionDetails(
        long bucketVersion, List<Bytes> buckets, String replication, long replicationId) {
    public static final RegionDetails NONE = new RegionDetails(0, List.of(), "", 0);

    public RegionDetails {
        buckets = List.copyOf(buckets);
    }

    RegionDetails withBuckets(long version, List<Bytes> keys) {
        return new RegionDetails(version, keys, replication, replicationId);
    }

    /**
     * Returns these details, with the buckets copied from {@code known} if these details have none.
     */
    RegionDetails inheriting(RegionDetails known) {
        return buckets.isEmpty() && !known.buckets.isEmpty()
                ? withBuckets(known.bucketVersion, known.buckets)
                : this;
    }
}
