package org.pdtoolkit.server.pd.keyspace;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;

/**
 * The keyspaces as they are stored. None are known before the cluster is bootstrapped.
 *
 * <p>Thread: any; never blocks.
 */
public final class KeyspaceDirectory {
    /** The largest id: the encoding of keys leaves three bytes for it. */
    public static final long ID_MAX = 0xffffff;

    /** Where keyspacepb.KeyspaceMeta stands by id, below PD's own keys. */
    public static final String METAS = "keyspaces/meta/";

    /**
     * Setting of a keyspace: which of its keys regions are split by, {@code txn} or {@code raw}.
     */
    static final String BOUND_TYPE = "region_bound_type";

    private final Supplier<Records> records;

    /**
     * @param records of the cluster that runs here
     */
    public KeyspaceDirectory(Supplier<Records> records) {
        this.records = records;
    }

    public Optional<KeyspaceMeta> get(long id) {
        Records now = records.get();
        return Optional.ofNullable(now.get(KeyspaceRecords.meta(id)))
                .map(record -> MetaServiceGroups.shown(now, List.of(decoded(record))).get(0));
    }

    public Optional<KeyspaceMeta> named(String name) {
        Bytes id = records.get().get(KeyspaceRecords.IDS + name);
        return id == null ? Optional.empty() : get(Long.parseLong(id.toUtf8()));
    }

    /** The keys of a keyspace: those of raw clients, and those of transactions. */
    public static List<KeySpan> spans(long id) {
        return List.of(
                KeyspaceBounds.of(id, KeyspaceBounds.Kind.RAW),
                KeyspaceBounds.of(id, KeyspaceBounds.Kind.TXN));
    }

    /** By id. */
    public List<KeyspaceMeta> all() {
        return from(0, 0);
    }

    /**
     * Some, by id.
     *
     * @param from first id
     * @param limit 0 for all
     */
    public List<KeyspaceMeta> from(long from, int limit) {
        Records now = records.get();
        return MetaServiceGroups.shown(
                now,
                now.under(METAS).tailMap(KeyspaceRecords.meta(from)).values().stream()
                        .limit(limit == 0 ? Long.MAX_VALUE : Integer.toUnsignedLong(limit))
                        .map(KeyspaceDirectory::decoded)
                        .toList());
    }

    /** A record below {@link #METAS}. */
    public static KeyspaceMeta decoded(Bytes record) {
        try {
            return KeyspaceMeta.parseFrom(record.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a keyspace's record is damaged", e);
        }
    }
}
