package org.pdtoolkit.server.pd.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;

/**
 * Takes in the region that the bootstrap has stored: the only one among the records. It counts
 * where nothing else is known.
 */
public final class RegionRecords implements RecordReader {
    private static final String REGIONS = "raft/r/";

    @Override
    public List<String> paths() {
        return List.of(REGIONS);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        RegionIndex regions = into.cluster().regions();
        for (String path : changed) {
            Bytes record = records.get(path);
            Region region = record == null ? null : decode(record);
            if (region != null
                    && regions.get(region.id()) == null
                    && regions.scan(region.span(), 1).isEmpty()) {
                regions.put(region);
            }
        }
    }

    private static Region decode(Bytes record) {
        try {
            return RegionMessages.region(
                    org.pdtoolkit.wire.metapb.Region.parseFrom(record.asByteBuffer()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(
                    "a region's record is damaged: " + e.getMessage(), e);
        }
    }
}
