package org.pdtoolkit.tools.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.cluster.RecordReaders;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.cluster.PeerIds;

/** Loads records with the readers of a PD leader, and lists those that it would skip. */
final class RecordCheck {
    private final NavigableMap<Bytes, KeyValue> pairs = new TreeMap<>();

    /** A record that cannot be loaded, with its whole key. */
    record Problem(String key, String reason, boolean blocksScheduling) {}

    void add(Bytes key, Bytes value) {
        pairs.put(key, new KeyValue(key, value, 1, 1, 1, 0));
    }

    void remove(Bytes key) {
        pairs.remove(key);
    }

    /** Returns the value of a key, or null. */
    Bytes value(Bytes key) {
        return pairs.containsKey(key) ? pairs.get(key).value() : null;
    }

    /** What a new PD leader has after it has read the records. */
    record Loaded(Scheduling state, Records records) {}

    Loaded load(KeyPath keys, long nowMillis) {
        Scheduling state = new Scheduling(new Cluster(() -> PeerIds.NONE, new SplittableRandom(0)));
        Failures failures = state.cluster().failures();
        // A reader that throws marks its record as invalid, which is all that counts here.
        failures.listener((source, cause) -> {});
        RecordReaders readers = new RecordReaders(new ClusterReaders(() -> nowMillis).all(), state);
        Records records = Records.of(readers.load(storeOf(pairs), keys));
        readers.apply(records.paths(), records);
        return new Loaded(state, records);
    }

    List<Problem> problems(KeyPath keys, long nowMillis) {
        StoreSnapshot store = storeOf(pairs);
        Loaded loaded = load(keys, nowMillis);

        UnreadableKeys unreadable = new UnreadableKeys();
        SafePoints.check(store, keys, new KeyspaceDirectory(loaded::records), unreadable);
        ResourceGroups.check(store, unreadable);

        List<Problem> problems = new ArrayList<>();
        for (Failures.InvalidRecord record : loaded.state().cluster().failures().invalidRecords()) {
            problems.add(
                    new Problem(
                            keys.of(record.path()).toUtf8(),
                            record.reason(),
                            record.blocksScheduling()));
        }
        new TreeMap<>(unreadable.reasons())
                .forEach((key, reason) -> problems.add(new Problem(key, reason, false)));
        return problems;
    }

    /** Lets the server's readers read the pairs. */
    static StoreSnapshot storeOf(NavigableMap<Bytes, KeyValue> pairs) {
        return new StoreSnapshot(range -> range(pairs, range), 0);
    }

    private static CompletableFuture<OpResult.Range> range(
            NavigableMap<Bytes, KeyValue> pairs, Op.Range range) {
        KeyRange keys = range.range();
        List<KeyValue> found =
                List.copyOf(
                        pairs.subMap(
                                        keys.key(),
                                        true,
                                        keys.isSingle() ? keys.key() : keys.end(),
                                        keys.isSingle())
                                .values());
        return CompletableFuture.completedFuture(new OpResult.Range(1, found, found.size(), false));
    }
}
