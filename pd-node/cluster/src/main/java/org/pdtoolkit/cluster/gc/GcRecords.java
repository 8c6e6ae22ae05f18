package org.pdtoolkit.cluster.gc;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.GoQuote;
import org.pdtoolkit.wire.JsonTree;

/**
 * Reads and encodes the stored GC state. The txn safe point is stored outside PD's key prefix,
 * where TiDB and its clients read it directly.
 *
 * <p>Source: PD's {@code pkg/storage/endpoint/gc_states.go}.
 */
final class GcRecords {
    private static final int DECIMAL = 10;
    private static final int HEXADECIMAL = 16;

    /** The field of {@link Barrier#leadSeconds}, which pd-server ignores. Omitted if it is 0. */
    private static final String LEAD = "tso_lead_seconds";

    private static final String UNREADABLE_REMEDY =
            "; this GC barrier blocks garbage collection until it is set again or deleted";

    private final Function<String, Bytes> keys;
    private final UnreadableKeys unreadable;

    /**
     * @param keys returns the key of a path
     */
    GcRecords(Function<String, Bytes> keys, UnreadableKeys unreadable) {
        this.keys = keys;
        this.unreadable = unreadable;
    }

    /**
     * Returns the key of the GC revision counter, which is incremented on every change of the GC
     * state.
     */
    Bytes revision() {
        return keys.apply(KeyPath.GC_REVISION);
    }

    Bytes txnSafePoint(GcScope scope) {
        return scope.shared() ? KeyPath.TXN_SAFE_POINT : KeyPath.txnSafePoint(scope.keyspaceId());
    }

    Bytes gcSafePoint(GcScope scope) {
        return keys.apply(gcSafePointPath(scope));
    }

    static String gcSafePointPath(GcScope scope) {
        return scope.shared() ? KeyPath.GC_SAFE_POINT : KeyPath.gcSafePointPath(scope.keyspaceId());
    }

    private Bytes barriers(GcScope scope) {
        return scope.shared()
                ? keys.apply(KeyPath.GC_BARRIERS)
                : keys.apply(KeyPath.gcBarriersPath(scope.keyspaceId()));
    }

    private Bytes globalBarriers() {
        return keys.apply(KeyPath.GLOBAL_GC_BARRIERS);
    }

    private static Bytes sessions(GcScope scope) {
        return scope.shared() ? KeyPath.MIN_START_TS : KeyPath.minStartTs(scope.keyspaceId());
    }

    /**
     * Reads the txn safe point. PD's releases do not write its key: TiDB does, late in a round, and
     * other collectors never. A release lets GC go up to the lowest service safe point, so that
     * value and the GC safe point count too.
     */
    long readTxnSafePoint(GcScope scope, StoreSnapshot store) {
        long stored = GcRules.max(storedTxnSafePoint(scope, store), readGcSafePoint(scope, store));
        Barrier worker =
                readBarriers(
                                barriers(scope),
                                BarrierSelection.scoped(GcRules.GC_WORKER),
                                store,
                                GcRecords::barrier)
                        .get(GcRules.GC_WORKER);
        if (worker == null || !GcRules.less(stored, worker.ts())) {
            return stored;
        }
        // Expired barriers count, because a release deletes them before it lets GC pass.
        BarrierSelection all = BarrierSelection.SCOPED_AND_GLOBAL;
        long lowest =
                Stream.of(
                                readBarriers(barriers(scope), all, store, GcRecords::barrier),
                                readBarriers(
                                        globalBarriers(), all, store, GcRecords::globalBarrier))
                        .flatMap(barriers -> barriers.values().stream())
                        .mapToLong(Barrier::ts)
                        .reduce(worker.ts(), GcRules::min);
        return GcRules.max(stored, lowest);
    }

    private long storedTxnSafePoint(GcScope scope, StoreSnapshot store) {
        KeyValue pair = store.get(txnSafePoint(scope));
        return pair == null ? 0 : decimal(pair);
    }

    /** Reads the txn safe point, the GC safe point and the selected barriers. */
    GcState state(GcScope scope, BarrierSelection selection, StoreSnapshot store) {
        return new GcState(
                readTxnSafePoint(scope, store),
                readGcSafePoint(scope, store),
                selection.scoped()
                        ? readBarriers(barriers(scope), selection, store, GcRecords::barrier)
                        : Map.of(),
                selection.global()
                        ? readBarriers(globalBarriers(), selection, store, GcRecords::globalBarrier)
                        : Map.of(),
                selection.sessions() ? oldestSession(scope, store) : Optional.empty());
    }

    /** Returns the hold on the scope's GC safe point, if one is in force. */
    Optional<GcHold> hold(GcScope scope, StoreSnapshot store) {
        return GcHold.inForce(scope, path -> store.get(keys.apply(path)));
    }

    /** Returns the writes that end the hold of all scopes. */
    List<Op> release(StoreSnapshot store) {
        KeyValue recovered = store.get(keys.apply(KeyPath.RECOVERED));
        return recovered == null
                ? List.of()
                : List.of(Op.Put.of(keys.apply(KeyPath.GC_HOLD_RELEASED), recovered.value()));
    }

    long readGcSafePoint(GcScope scope, StoreSnapshot store) {
        KeyValue pair = store.get(gcSafePoint(scope));
        return pair == null ? 0 : decodeGcSafePoint(scope, pair);
    }

    static long decodeGcSafePoint(GcScope scope, KeyValue pair) {
        try {
            return scope.shared()
                    ? number(pair, HEXADECIMAL)
                    : timestamp(fields(pair), "safe_point");
        } catch (IllegalArgumentException e) {
            throw new ApiException(DataErrors.GC_SAFE_POINT_UNREADABLE, pair.key(), e.getMessage());
        }
    }

    /**
     * Reads the selected barriers. Each id is taken from the storage key rather than the JSON
     * value, because JSON cannot hold arbitrary bytes.
     */
    private Map<Bytes, Barrier> readBarriers(
            Bytes prefix,
            BarrierSelection selection,
            StoreSnapshot store,
            BiFunction<Bytes, Map<?, ?>, Barrier> decoder) {
        KeyRange range = selection.keys(prefix);
        unreadable.remove(range);
        Map<Bytes, Barrier> barriers = new TreeMap<>();
        store.forEach(
                range,
                pair -> {
                    Bytes id = suffix(pair, prefix);
                    try {
                        barriers.put(id, decoder.apply(id, fields(pair)));
                    } catch (IllegalArgumentException e) {
                        unreadable.add(pair.key(), e.getMessage() + UNREADABLE_REMEDY);
                        barriers.put(id, Barrier.unreadable(id));
                    }
                });
        return barriers;
    }

    private static Bytes suffix(KeyValue pair, Bytes prefix) {
        return Bytes.copyOf(pair.key().toArray(), prefix.size(), pair.key().size());
    }

    private static Barrier barrier(Bytes id, Map<?, ?> fields) {
        return new Barrier(
                id, timestamp(fields, "safe_point"), expiry(fields, "expired_at"), lead(fields));
    }

    private static Barrier globalBarrier(Bytes id, Map<?, ?> fields) {
        return new Barrier(
                id,
                timestamp(fields, "barrier_ts"),
                expiry(fields, "expiration_time"),
                lead(fields));
    }

    private static long lead(Map<?, ?> fields) {
        return fields.get(LEAD) instanceof Long seconds ? seconds : 0;
    }

    /**
     * Returns the TiDB server with the oldest transaction. Skips servers that report a start TS of
     * 0, which means no running transaction.
     */
    private static Optional<GcState.Session> oldestSession(GcScope scope, StoreSnapshot store) {
        Bytes prefix = sessions(scope);
        List<GcState.Session> sessions = new ArrayList<>();
        store.forEach(
                KeyRange.prefix(prefix),
                pair -> sessions.add(new GcState.Session(suffix(pair, prefix), decimal(pair))));
        return sessions.stream()
                .filter(session -> session.startTs() != 0)
                .min((a, b) -> Long.compareUnsigned(a.startTs(), b.startTs()));
    }

    private static long decimal(KeyValue pair) {
        return number(pair, DECIMAL);
    }

    /**
     * Parses an unsigned number. The value may be malformed, because clients write some of these
     * keys.
     */
    private static long number(KeyValue pair, int radix) {
        String text = pair.value().toUtf8();
        try {
            return Long.parseUnsignedLong(text, radix);
        } catch (NumberFormatException e) {
            boolean digits = !text.isEmpty() && text.chars().allMatch(c -> isDigit(c, radix));
            throw new ApiException(
                    DataErrors.GC_NUMBER_STORED,
                    GoQuote.of(text),
                    digits ? "value out of range" : "invalid syntax");
        }
    }

    private static boolean isDigit(int c, int radix) {
        return Character.digit(c, radix) >= 0;
    }

    private static Map<?, ?> fields(KeyValue pair) {
        if (JsonTree.parse(pair.value()) instanceof Map<?, ?> fields) {
            return fields;
        }
        throw new IllegalArgumentException("not a JSON object");
    }

    private static long timestamp(Map<?, ?> fields, String name) {
        Object value = fields.get(name);
        if (value instanceof Long number && number >= 0) {
            return number;
        }
        if (value instanceof BigInteger large
                && large.signum() >= 0
                && large.bitLength() <= Long.SIZE) {
            return large.longValue();
        }
        throw new IllegalArgumentException(
                name + " is not a timestamp: expected an unsigned 64-bit integer");
    }

    private static long expiry(Map<?, ?> fields, String name) {
        Object value = fields.get(name);
        if (value == null || value instanceof Long) {
            return value instanceof Long seconds && seconds > 0 ? seconds : Barrier.NEVER;
        }
        throw new IllegalArgumentException(
                name + " is not a Unix time: expected an integer number of seconds");
    }

    /** Returns the writes that turn the stored state {@code before} into {@code after}. */
    List<Op> writes(GcScope scope, GcState before, GcState after, StoreSnapshot store) {
        List<Op> writes = new ArrayList<>();
        if (storedTxnSafePoint(scope, store) != after.txnSafePoint()) {
            writes.add(put(txnSafePoint(scope), Long.toUnsignedString(after.txnSafePoint())));
        }
        if (before.gcSafePoint() != after.gcSafePoint()) {
            writes.add(Op.Put.of(gcSafePoint(scope), gcSafePoint(scope, after.gcSafePoint())));
        }
        changed(
                writes,
                barriers(scope),
                before.barriers(),
                after.barriers(),
                barrier -> barrier(scope, barrier));
        changed(
                writes,
                globalBarriers(),
                before.globalBarriers(),
                after.globalBarriers(),
                GcRecords::globalBarrier);
        return writes;
    }

    private static void changed(
            List<Op> writes,
            Bytes prefix,
            Map<Bytes, Barrier> before,
            Map<Bytes, Barrier> after,
            Function<Barrier, Bytes> encoder) {
        for (Bytes id : before.keySet()) {
            if (!after.containsKey(id)) {
                writes.add(Op.Delete.of(prefix.concat(id)));
            }
        }
        after.forEach((id, barrier) -> {
            if (!Objects.equals(before.get(id), barrier)) {
                writes.add(Op.Put.of(prefix.concat(id), encoder.apply(barrier)));
            }
        });
    }

    static Op.Put put(Bytes key, String value) {
        return Op.Put.of(key, Bytes.utf8(value));
    }

    private static Bytes gcSafePoint(GcScope scope, long ts) {
        if (scope.shared()) {
            return Bytes.utf8(Long.toHexString(ts));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("keyspace_id", scope.keyspaceId());
        fields.put("safe_point", unsigned(ts));
        return JsonTree.encode(fields);
    }

    private static Bytes barrier(GcScope scope, Barrier barrier) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("service_id", BarrierIds.display(barrier.id()));
        fields.put("expired_at", barrier.expirySeconds());
        fields.put("safe_point", unsigned(barrier.ts()));
        if (!scope.shared()) {
            fields.put("keyspace_id", scope.keyspaceId());
        }
        return withLead(fields, barrier);
    }

    private static Bytes globalBarrier(Barrier barrier) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("barrier_id", BarrierIds.display(barrier.id()));
        fields.put("barrier_ts", unsigned(barrier.ts()));
        fields.put(
                "expiration_time",
                barrier.expirySeconds() == Barrier.NEVER ? 0L : barrier.expirySeconds());
        return withLead(fields, barrier);
    }

    private static Bytes withLead(Map<String, Object> fields, Barrier barrier) {
        if (barrier.leadSeconds() != 0) {
            fields.put(LEAD, barrier.leadSeconds());
        }
        return JsonTree.encode(fields);
    }

    private static Number unsigned(long value) {
        return value >= 0 ? (Number) value : new BigInteger(Long.toUnsignedString(value));
    }
}
