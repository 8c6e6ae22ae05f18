package org.pdtoolkit.cluster.region;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionDetails;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.wire.metapb.Buckets;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.pdpb.RegionStat;
import org.pdtoolkit.wire.pdpb.SyncRegionResponse;

/**
 * Converts regions to and from {@code SyncRegions} responses, which hold regions, leaders,
 * statistics and buckets in parallel lists.
 */
public final class SyncMessages {
    private SyncMessages() {}

    public static SyncRegionResponse.Builder of(List<Region> regions) {
        SyncRegionResponse.Builder message = SyncRegionResponse.newBuilder();
        for (Region region : regions) {
            RegionFlow flow = region.flow();
            message.addRegions(RegionMessages.region(region))
                    .addRegionLeaders(
                            region.leader() == null
                                    ? Peer.getDefaultInstance()
                                    : RegionMessages.peer(region.leader()))
                    .addRegionStats(
                            RegionStat.newBuilder()
                                    .setBytesWritten(flow.writtenBytes())
                                    .setBytesRead(flow.readBytes())
                                    .setKeysWritten(flow.writtenKeys())
                                    .setKeysRead(flow.readKeys()))
                    .addBuckets(buckets(region));
        }
        return message;
    }

    private static Buckets buckets(Region region) {
        RegionDetails details = region.details();
        return details.bucketVersion() == 0
                ? Buckets.getDefaultInstance()
                : Buckets.newBuilder()
                        .setRegionId(region.id())
                        .setVersion(details.bucketVersion())
                        .addAllKeys(details.buckets().stream().map(RegionMessages::bytes).toList())
                        .build();
    }

    public static List<Region> regions(SyncRegionResponse message) {
        List<Region> regions = new ArrayList<>(message.getRegionsCount());
        boolean leaders = message.getRegionLeadersCount() == message.getRegionsCount();
        boolean buckets = message.getBucketsCount() == message.getRegionsCount();
        boolean stats = message.getRegionStatsCount() == message.getRegionsCount();
        for (int i = 0; i < message.getRegionsCount(); i++) {
            Region.Builder region = RegionMessages.region(message.getRegions(i)).toBuilder();
            if (leaders && message.getRegionLeaders(i).getId() != 0) {
                region.leader(RegionMessages.peer(message.getRegionLeaders(i)));
            }
            if (stats) {
                region.flow(flow(message.getRegionStats(i)));
            }
            if (buckets && message.getBuckets(i).getVersion() != 0) {
                region.details(RegionMessages.details(message.getBuckets(i)));
            }
            regions.add(region.build());
        }
        return regions;
    }

    private static RegionFlow flow(RegionStat stat) {
        return new RegionFlow(
                0,
                0,
                stat.getBytesWritten(),
                stat.getKeysWritten(),
                stat.getBytesRead(),
                stat.getKeysRead(),
                0,
                0,
                0);
    }
}
