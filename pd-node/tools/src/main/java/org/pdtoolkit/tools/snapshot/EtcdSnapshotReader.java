package org.pdtoolkit.tools.snapshot;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.tools.bbolt.BoltFormatException;
import org.pdtoolkit.tools.bbolt.BoltReader;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;
import org.pdtoolkit.wire.JsonTree;

/**
 * Reads a snapshot in etcd's format. Every method throws {@link OfflineException} if the part of
 * the file that it reads is damaged.
 */
final class EtcdSnapshotReader {
    private final SnapshotFile file;

    private interface Reading {
        void run(BoltReader database) throws IOException;
    }

    EtcdSnapshotReader(SnapshotFile file) {
        this.file = file;
    }

    /** Streams the data to the sink. Only leases, users and roles are held in memory. */
    void read(KvSink sink) throws IOException {
        withDatabase(database -> {
            StoredMeta meta = EtcdMetaDecoder.decode(database);
            EtcdHistoryDecoder history = new EtcdHistoryDecoder(meta.compactRevision(), sink);
            database.scan(EtcdSchema.KEY, history);
            history.finish();
            sink.end(meta);
        });
    }

    /** Returns the hash that {@code etcdutl snapshot status} shows. */
    int hash() throws IOException {
        CRC32C crc = new CRC32C();
        withDatabase(database -> {
            for (Bytes bucket : database.buckets()) {
                crc.update(bucket.asByteBuffer());
                database.scan(
                        bucket,
                        (key, value) -> {
                            crc.update(key.asByteBuffer());
                            crc.update(value.asByteBuffer());
                        });
            }
        });
        return (int) crc.getValue();
    }

    /** Returns etcd's cluster version, or an empty string if the file has none. */
    String version() throws IOException {
        return entries(EtcdSchema.CLUSTER)
                .getOrDefault(EtcdSchema.CLUSTER_VERSION, Bytes.EMPTY)
                .toUtf8();
    }

    /** Returns the names of the members by id. */
    Map<Long, String> memberNames() throws IOException {
        Map<Long, String> names = new HashMap<>();
        for (Map.Entry<Bytes, Bytes> entry : entries(EtcdSchema.MEMBERS).entrySet()) {
            try {
                if (JsonTree.parse(entry.getValue()) instanceof Map<?, ?> member
                        && member.get("name") instanceof String name) {
                    names.put(Long.parseUnsignedLong(entry.getKey().toUtf8(), 16), name);
                }
            } catch (IllegalArgumentException e) {
                throw damaged("the record of member " + entry.getKey() + " is invalid");
            }
        }
        return names;
    }

    private Map<Bytes, Bytes> entries(Bytes bucket) throws IOException {
        Map<Bytes, Bytes> entries = new HashMap<>();
        withDatabase(database -> database.scan(bucket, entries::put));
        return entries;
    }

    private void withDatabase(Reading reading) throws IOException {
        try {
            reading.run(new BoltReader(file.channel(), file.bytes()));
        } catch (BoltFormatException e) {
            throw damaged(e.getMessage());
        } catch (InvalidProtocolBufferException e) {
            throw damaged("a lease, alarm, user or role cannot be decoded");
        }
    }

    private OfflineException damaged(String problem) {
        return new OfflineException(
                ExitCode.DAMAGED,
                file.name()
                        + ": damaged etcd snapshot (bbolt): "
                        + problem
                        + ". Save the snapshot again");
    }
}
