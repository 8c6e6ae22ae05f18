package org.pdtoolkit.schedule.region;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;

/**
 * Buckets and replication status of a region. Only some stores report them.
 *
 * @param bucketVersion grows when the buckets change; 0 without them
 * @param buckets the keys at which the region is divided, with its first and last one
 * @param replication whether the region is in both places, in the protocol's word; empty if its
 *     store does not say so
 * @param replicationId the state of the cluster that this was found in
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

    /** Returns these details with the buckets of {@code known}, unless they have their own. */
    RegionDetails inheriting(RegionDetails known) {
        return buckets.isEmpty() && !known.buckets.isEmpty()
                ? withBuckets(known.bucketVersion, known.buckets)
                : this;
    }
}
