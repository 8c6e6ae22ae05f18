package org.pdtoolkit.cluster.keyspace;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;

/**
 * Looks up keyspaces in the cached copy of the stored metadata ({@link Records}). Finds no
 * keyspaces until the cluster is bootstrapped.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class KeyspaceDirectory {
    /** The largest keyspace id. */
    public static final long ID_MAX = KeyPath.KEYSPACE_ID_MAX;

    /**
     * Keyspace config key that selects which of the keyspace's two key ranges, {@code txn} or
     * {@code raw}, is split into its own regions.
     */
    static final String BOUND_TYPE = "region_bound_type";

    /**
     * Keyspace config key; the value {@link #KEYSPACE_LEVEL_GC} gives the keyspace its own safe
     * points.
     */
    public static final String GC_MODE = "gc_management_type";

    public static final String KEYSPACE_LEVEL_GC = "keyspace_level";

    private final Supplier<Records> records;

    /**
     * @param records supplies the current snapshot of the cluster's stored metadata
     */
    public KeyspaceDirectory(Supplier<Records> records) {
        this.records = records;
    }

    public static boolean managesOwnGc(KeyspaceMeta keyspace) {
        return KEYSPACE_LEVEL_GC.equals(keyspace.getConfigMap().get(GC_MODE));
    }

    /**
     * Returns the keyspace with this id.
     *
     * @throws ApiException if the keyspace's record cannot be parsed
     */
    public Optional<KeyspaceMeta> get(long id) {
        Records now = records.get();
        return parsed(now, KeyPath.keyspaceMetaPath(id), KeyspaceRecords::parseMeta)
                .map(keyspace -> MetaServiceGroups.withAddresses(now, List.of(keyspace)).get(0));
    }

    /**
     * Returns the keyspace with this name.
     *
     * @throws ApiException if one of the keyspace's records cannot be parsed
     */
    public Optional<KeyspaceMeta> named(String name) {
        return parsed(
                        records.get(),
                        KeyPath.KEYSPACE_IDS + name,
                        (path, id) -> KeyspaceRecords.parseId(id))
                .flatMap(this::get)
                .filter(keyspace -> keyspace.getName().equals(name));
    }

    private static <T> Optional<T> parsed(
            Records records, String path, BiFunction<String, Bytes, T> parser) {
        try {
            return Optional.ofNullable(records.get(path)).map(value -> parser.apply(path, value));
        } catch (IllegalArgumentException e) {
            throw new ApiException(DataErrors.KEYSPACE_UNREADABLE, path, e.getMessage());
        }
    }

    /**
     * Returns the ids of the keyspaces that are omitted from lists because their records cannot be
     * parsed.
     */
    public List<Long> unreadableIds() {
        return records.get().under(KeyPath.KEYSPACE_METAS).entrySet().stream()
                .filter(record -> readable(record.getKey(), record.getValue()).isEmpty())
                .map(record -> record.getKey().substring(KeyPath.KEYSPACE_METAS.length()))
                .filter(id -> id.matches("\\d{8}"))
                .map(Long::valueOf)
                .toList();
    }

    /** Returns the raw and the transactional key range of a keyspace. */
    public static List<KeySpan> spans(long id) {
        return List.of(
                KeyspaceBounds.of(id, KeyspaceBounds.Kind.RAW),
                KeyspaceBounds.of(id, KeyspaceBounds.Kind.TXN));
    }

    /** Returns all keyspaces, sorted by id. */
    public List<KeyspaceMeta> all() {
        return from(0, 0);
    }

    /**
     * Returns one page of keyspaces, sorted by id.
     *
     * @param from the first id
     * @param limit the maximum number of keyspaces, or 0 for no limit
     * @throws ApiException if {@code from} exceeds {@link #ID_MAX}
     */
    public List<KeyspaceMeta> from(long from, int limit) {
        if (from > ID_MAX) {
            throw new ApiException(
                    DataErrors.KEYSPACE_SCAN, Long.toString(from), Long.toString(ID_MAX));
        }
        Records now = records.get();
        return MetaServiceGroups.withAddresses(
                now,
                now
                        .under(KeyPath.KEYSPACE_METAS)
                        .tailMap(KeyPath.keyspaceMetaPath(from))
                        .entrySet()
                        .stream()
                        .flatMap(record -> readable(record.getKey(), record.getValue()).stream())
                        .limit(limit == 0 ? Long.MAX_VALUE : Integer.toUnsignedLong(limit))
                        .toList());
    }

    /**
     * Parses a record below {@link KeyPath#KEYSPACE_METAS}, or returns empty if it is unreadable.
     */
    public static Optional<KeyspaceMeta> readable(String path, Bytes record) {
        try {
            return Optional.of(KeyspaceRecords.parseMeta(path, record));
        } catch (IllegalArgumentException reportedByKeyspaceRecords) {
            return Optional.empty();
        }
    }
}
