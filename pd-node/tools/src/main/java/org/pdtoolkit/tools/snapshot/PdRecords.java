package org.pdtoolkit.tools.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.storage.OrderedStore.Pair;

/**
 * The latest versions of the few PD records that the tools read, and the pending writes. Reads do
 * not see the pending writes. Not thread-safe.
 */
final class PdRecords {
    /** The path prefixes of the records to keep. Rules and regions can be numerous. */
    private static final List<String> KEPT = keptPaths(new KeyPath(0));

    private final TreeMap<Bytes, KeyValue> live = new TreeMap<>();
    private final TreeMap<Bytes, Optional<Put>> writes = new TreeMap<>();

    private record Put(Bytes value, long lease) {}

    private static List<String> keptPaths(KeyPath keys) {
        return Stream.of(
                        keys.cluster(),
                        keys.of(KeyPath.CONFIG),
                        keys.of(KeyPath.SCHEDULER_CONFIGS),
                        keys.of(KeyPath.AUDIT_HEAD),
                        keys.of(KeyPath.AUDIT_LOG),
                        keys.of(KeyPath.STORE_MAINTENANCE),
                        keys.of(KeyPath.DOWN_STORES),
                        keys.of(KeyPath.LIMITS_BEFORE_REMOVAL),
                        keys.of(KeyPath.MAINTENANCE_TASKS),
                        keys.of(KeyPath.KEYSPACE_ALLOC_ID),
                        keys.of(KeyPath.KEYSPACE_METAS),
                        keys.of(KeyPath.KEYSPACE_GC_SAFE_POINTS),
                        keys.of(KeyPath.GC_SAFE_POINT),
                        keys.of(KeyPath.KEYSPACE_GC_BARRIERS),
                        keys.of(KeyPath.GLOBAL_GC_BARRIERS),
                        keys.of(KeyPath.MOVED_FROM),
                        keys.of(KeyPath.RECOVERY),
                        keys.allocId(),
                        keys.leader(),
                        keys.timestamp(),
                        keys.members(),
                        keys.dcLocations(),
                        keys.localTso(),
                        keys.elections(),
                        keys.of(KeyPath.EVENTS),
                        keys.of(KeyPath.NAMED_PRIORITIES),
                        keys.recordFence(),
                        keys.journal())
                .map(keys::path)
                .toList();
    }

    /** Applies the next change of the history. */
    void observe(KeyValue change) {
        if (change.version() == 0) {
            live.remove(change.key());
        } else if (isKept(change.key())) {
            live.put(change.key(), change);
        }
    }

    /** Applies the next record of the history, and decodes its value only if it is kept. */
    void observe(Pair record) {
        if (isKept(StoredHistory.change(record).key())) {
            observe(StoredHistory.changeWithValue(record));
        }
    }

    private static boolean isKept(Bytes key) {
        if (!key.startsWith(KeyPath.PD_ROOT)) {
            return key.startsWith(KeyPath.PD_SERVER_CONFIG_TTL)
                    || key.equals(KeyPath.PD_SERVER_DATA_KEYS)
                    || key.toUtf8().endsWith(KeyPath.TXN_SAFE_POINT.toUtf8());
        }
        String text = key.toUtf8();
        String path = text.substring(text.indexOf('/', KeyPath.PD_ROOT.size()) + 1);
        return key.equals(KeyPath.CLUSTER_ID)
                || (KEPT.stream().anyMatch(path::startsWith) && !path.startsWith(KeyPath.REGIONS));
    }

    /** Returns the key layout of the PD cluster, or empty if the snapshot has no PD cluster id. */
    Optional<KeyPath> keys() {
        Bytes id = value(KeyPath.CLUSTER_ID);
        return id == null || id.size() != Long.BYTES
                ? Optional.empty()
                : Optional.of(new KeyPath(id.toLong()));
    }

    /** Returns the record, or null. */
    KeyValue get(Bytes key) {
        return live.get(key);
    }

    /** Returns the record's value, or null. */
    Bytes value(Bytes key) {
        return live.containsKey(key) ? live.get(key).value() : null;
    }

    /** Returns the value of a timestamp limit in Unix nanoseconds, or 0 if absent or invalid. */
    long limit(Bytes key) {
        Bytes value = value(key);
        return value == null || value.size() != Long.BYTES ? 0 : value.toLong();
    }

    /** Returns the time of the snapshot in Unix milliseconds, according to the timestamp limit. */
    long snapshotMillis(KeyPath keys) {
        return TimeUnit.NANOSECONDS.toMillis(limit(keys.timestamp()));
    }

    StoreSnapshot asStore() {
        return RecordCheck.storeOf(live);
    }

    List<KeyValue> under(Bytes prefix) {
        return List.copyOf(live.subMap(prefix, prefix.prefixEnd()).values());
    }

    /** Writes a record, unless it already has this value and lease. */
    void put(Bytes key, Bytes value, long lease) {
        KeyValue old = live.get(key);
        if (old != null && old.value().equals(value) && old.lease() == lease) {
            writes.remove(key);
        } else {
            writes.put(key, Optional.of(new Put(value, lease)));
        }
    }

    /** Deletes a record if it exists. */
    void delete(Bytes key) {
        if (live.containsKey(key)) {
            writes.put(key, Optional.empty());
        }
    }

    /** Renames a record if it exists. */
    void move(Bytes from, Bytes to) {
        if (live.containsKey(from)) {
            put(to, value(from), 0);
            delete(from);
        }
    }

    void deleteUnder(Bytes prefix) {
        under(prefix).forEach(record -> delete(record.key()));
    }

    /** Returns the pending writes as the changes of one transaction. */
    List<KeyValue> changes(long revision) {
        List<KeyValue> changes = new ArrayList<>();
        writes.forEach((key, write) ->
                changes.add(
                        write.map(put -> change(key, put, revision))
                                .orElse(EtcdHistoryDecoder.deletion(key, revision))));
        return changes;
    }

    private KeyValue change(Bytes key, Put put, long revision) {
        KeyValue old = get(key);
        long created = old == null ? revision : old.createRevision();
        long version = old == null ? 1 : old.version() + 1;
        return new KeyValue(key, put.value(), created, revision, version, put.lease());
    }
}
