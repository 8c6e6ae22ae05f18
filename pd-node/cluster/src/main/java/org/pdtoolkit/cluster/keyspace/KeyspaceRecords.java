package org.pdtoolkit.cluster.keyspace;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/**
 * Encodes and validates the stored keyspace metadata, and creates the default and pre-allocated
 * keyspaces. The metadata does not affect scheduling.
 */
public final class KeyspaceRecords implements RecordReader {

    private static final long MILLIS_PER_SECOND = 1_000;

    private final LongSupplier wallMillis;

    /**
     * @param wallMillis supplies the Unix time
     */
    public KeyspaceRecords(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /** Returns the next unused keyspace id, skipping ids that clients have chosen. */
    static long nextId(Records records) {
        Bytes last = records.get(KeyPath.KEYSPACE_ALLOC_ID);
        long id = last == null || !isId(last) ? 1 : last.toLong() + 1;
        while (records.get(KeyPath.keyspaceMetaPath(id)) != null) {
            id++;
        }
        return id;
    }

    private static boolean isId(Bytes last) {
        return last.size() == Long.BYTES
                && Long.compareUnsigned(last.toLong(), KeyspaceDirectory.ID_MAX) <= 0;
    }

    /**
     * Parses a keyspace record.
     *
     * @throws IllegalArgumentException if the value is malformed or its id does not match the path
     */
    static KeyspaceMeta parseMeta(String path, Bytes value) {
        KeyspaceMeta keyspace;
        try {
            keyspace = KeyspaceMeta.parseFrom(value.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not a KeyspaceMeta message: " + e.getMessage(), e);
        }
        if (!path.equals(KeyPath.keyspaceMetaPath(Integer.toUnsignedLong(keyspace.getId())))
                || keyspace.getName().isEmpty()
                || keyspace.getState() == KeyspaceState.UNRECOGNIZED) {
            throw new IllegalArgumentException(
                    "invalid keyspace metadata: its id does not match its key, its name"
                            + " is empty, or its state is unknown");
        }
        return keyspace;
    }

    /**
     * Parses the keyspace id from an entry of the name-to-id index.
     *
     * @throws IllegalArgumentException if the value is not a decimal number
     */
    static long parseId(Bytes value) {
        return Integer.toUnsignedLong(Integer.parseUnsignedInt(value.toUtf8()));
    }

    /**
     * Returns the key-value pairs to store for one keyspace, including its region label rule, keyed
     * by path.
     */
    private static Map<String, Bytes> stored(
            KeyspaceMeta keyspace, List<KeyspaceBounds.Kind> kinds) {
        long id = keyspace.getId();
        return Map.of(
                KeyPath.keyspaceMetaPath(id),
                Bytes.wrap(keyspace.toByteArray()),
                KeyPath.KEYSPACE_IDS + keyspace.getName(),
                Bytes.utf8(Long.toString(id)),
                KeyspaceBounds.rulePath(id),
                KeyspaceBounds.rule(id, kinds));
    }

    /**
     * Adds the writes that create a keyspace to {@code writes}, and returns the keyspace metadata
     * for the response.
     */
    static KeyspaceMeta create(KeyspaceMeta created, Records records, Change.Writes writes) {
        MetaServiceGroups groups = MetaServiceGroups.of(records);
        KeyspaceMeta keyspace = groups.assigned(created, writes);
        stored(keyspace, List.of(KeyspaceBounds.Kind.RAW, KeyspaceBounds.Kind.TXN))
                .forEach(writes::put);
        return groups.withAddresses(keyspace);
    }

    /**
     * Returns the records to store for the default keyspace and for the keyspaces in {@code
     * keyspace.pre-alloc}, skipping keyspaces that already exist.
     */
    @Override
    public Map<String, Bytes> missing(Records records) {
        KeyspaceSettings settings = KeyspaceSettings.of(records);
        Map<String, Bytes> missing = new HashMap<>();
        if (records.get(KeyPath.keyspaceMetaPath(KeyspaceRules.DEFAULT_ID)) == null) {
            Map<String, String> config =
                    Map.of(KeyspaceDirectory.BOUND_TYPE, settings.kind().text());
            missing.putAll(
                    stored(
                            enabled(KeyspaceRules.DEFAULT_ID, KeyspaceRules.DEFAULT_NAME, config),
                            List.of(settings.kind())));
        }
        if (records.get(KeyPath.KEYSPACE_ALLOC_ID) == null) {
            // A restore can add its safety margin only to a stored value.
            missing.put(KeyPath.KEYSPACE_ALLOC_ID, Bytes.ofLong(0));
        }
        Records now = records;
        for (String name : settings.preAlloc()) {
            long id = nextId(now);
            if (KeyspaceRules.isLegalName(name)
                    && now.get(KeyPath.KEYSPACE_IDS + name) == null
                    && id <= KeyspaceDirectory.ID_MAX) {
                Change.Writes writes =
                        new Change.Writes().put(KeyPath.KEYSPACE_ALLOC_ID, Bytes.ofLong(id));
                create(enabled(id, name, Map.of()), now, writes);
                Map<String, Optional<Bytes>> written = writes.returning(name).writes();
                written.forEach((path, value) -> missing.put(path, value.orElseThrow()));
                now = now.with(written);
            }
        }
        return missing;
    }

    private KeyspaceMeta enabled(long id, String name, Map<String, String> config) {
        return KeyspaceRules.created(
                id,
                name,
                KeyspaceState.ENABLED,
                config,
                wallMillis.getAsLong() / MILLIS_PER_SECOND);
    }

    @Override
    public List<String> paths() {
        return List.of(
                KeyPath.KEYSPACE_METAS,
                KeyPath.KEYSPACE_IDS,
                KeyPath.KEYSPACE_ALLOC_ID,
                KeyPath.META_SERVICE_GROUPS);
    }

    @Override
    public void validate(String path, Bytes value) {
        if (path.startsWith(KeyPath.KEYSPACE_METAS)) {
            parseMeta(path, value);
        } else if (path.startsWith(KeyPath.KEYSPACE_IDS)) {
            parseId(value);
        } else if (path.startsWith(KeyPath.META_SERVICE_GROUPS)) {
            MetaServiceGroups.parseStatus(value);
        } else if (!isId(value)) {
            throw new IllegalArgumentException("not an 8-byte keyspace id");
        }
    }

    /**
     * Reports stored keyspace entries that cannot be parsed. Caches nothing, because {@link
     * KeyspaceDirectory} parses them on demand.
     */
    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        for (String path : changed) {
            try {
                Optional.ofNullable(records.get(path)).ifPresent(value -> validate(path, value));
            } catch (IllegalArgumentException e) {
                into.cluster().failures().invalidRecord(path, e.getMessage());
            }
        }
    }
}
