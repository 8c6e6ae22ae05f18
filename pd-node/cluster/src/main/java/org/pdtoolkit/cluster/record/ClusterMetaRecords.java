package org.pdtoolkit.cluster.record;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.wire.metapb.Cluster;

/**
 * Loads and validates the metapb.Cluster, the min resolved TS and the external timestamp. Requests
 * read these records from the cache; they do not affect scheduling.
 */
public final class ClusterMetaRecords implements RecordReader {
    /** Path of the min resolved TS. */
    public static final String MIN_RESOLVED = KeyPath.MIN_RESOLVED_TS;

    /** Path of the external timestamp. */
    public static final String EXTERNAL = KeyPath.EXTERNAL_TIMESTAMP;

    public static final int HEX = 16;

    @Override
    public List<String> paths() {
        return List.of(KeyPath.CLUSTER, MIN_RESOLVED, EXTERNAL);
    }

    @Override
    public void validate(String path, Bytes value) {
        if (!path.equals(KeyPath.CLUSTER)) {
            timestamp(value);
            return;
        }
        try {
            Cluster.parseFrom(value.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(
                    "the stored value is not a metapb.Cluster message; call"
                            + " PutClusterConfig to replace it",
                    e);
        }
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        for (String path : changed) {
            Bytes value = records.get(path);
            if (value != null) {
                into.cluster().failures().parse(path, () -> validate(path, value));
            }
        }
    }

    /**
     * Returns a stored timestamp, or 0 if it is missing or invalid, so that the next update
     * replaces it.
     */
    public static long timestamp(Records records, String path) {
        Bytes hex = records.get(path);
        try {
            return hex == null ? 0 : timestamp(hex);
        } catch (IllegalArgumentException e) {
            return 0;
        }
    }

    private static long timestamp(Bytes hex) {
        try {
            return Long.parseUnsignedLong(hex.toUtf8(), HEX);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("not a hexadecimal timestamp", e);
        }
    }
}
