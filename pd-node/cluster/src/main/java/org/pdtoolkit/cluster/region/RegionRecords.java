package org.pdtoolkit.cluster.region;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.region.RegionValidator;

/**
 * Loads the cluster's first region, which bootstrap wrote to the replicated KV store; no other
 * region is stored there. The region is added to the region cache only if no cached region has its
 * id or overlaps its range.
 */
public final class RegionRecords implements RecordReader {

    @Override
    public List<String> paths() {
        return List.of(KeyPath.REGIONS);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        for (String path : changed) {
            Bytes record = records.get(path);
            try {
                if (record != null) {
                    add(decode(record), into.cluster());
                }
            } catch (IllegalArgumentException e) {
                into.cluster().failures().invalidRecord(path, e.getMessage());
            }
        }
    }

    private static void add(Region region, Cluster cluster) {
        cluster.ids().observe(region);
        RegionIndex regions = cluster.regions();
        if (regions.get(region.id()) == null && regions.scan(region.span(), 1).isEmpty()) {
            regions.put(region);
        }
    }

    private static Region decode(Bytes record) {
        try {
            Region region =
                    RegionMessages.region(
                            org.pdtoolkit.wire.metapb.Region.parseFrom(record.asByteBuffer()));
            String problem = RegionValidator.problem(region);
            if (problem != null) {
                throw new IllegalArgumentException("invalid region: " + problem);
            }
            return region;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(
                    "cannot parse the region record: " + e.getMessage(), e);
        }
    }
}
