package org.pdtoolkit.schedule.cluster;

import org.pdtoolkit.schedule.option.RegionSizes;

/**
 * The part of TiKV's own configuration that scheduling and routing depend on.
 *
 * @param buckets {@code coprocessor.enable-region-bucket}
 * @param raftKv2 whether {@code storage.engine} is {@code raft-kv2}
 */
public record StoreConfig(RegionSizes sizes, boolean buckets, boolean raftKv2) {
    /** The defaults, used until PD has read the configuration of a TiKV store. */
    public static final StoreConfig DEFAULT = new StoreConfig(RegionSizes.DEFAULT, false, false);
}
