package org.pdtoolkit.server.pd.gc;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.gc.Barrier;
import org.pdtoolkit.placement.gc.GcState;
import org.pdtoolkit.server.errors.Refusal;
import org.pdtoolkit.server.rest.JsonTree;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.GoQuote;

/**
 * Keys and values of garbage collection. The transaction safe point stands outside of PD's own
 * keys: TiDB and its clients read it there themselves.
 *
 * <p>Source: PD's {@code pkg/storage/endpoint/gc_states.go}.
 */
final class GcRecords {
    private static final int DECIMAL = 10;
    private static final int HEXADECIMAL = 16;

    private final PdKv kv;

    GcRecords(PdKv kv) {
        this.kv = kv;
    }

    /** Decimal; every change of anything here raises it. */
    Bytes revision() {
        return kv.key("gc/gc_state_revision");
    }

    Bytes txnSafePoint(GcScope scope) {
        return Bytes.utf8(ofTidb(scope) + "/tidb/store/gcworker/saved_safe_point");
    }

    Bytes gcSafePoint(GcScope scope) {
        return scope.shared()
                ? kv.key("gc/safe_point")
                : kv.key("keyspaces/gc_safe_point/" + padded(scope));
    }

    private Bytes barriers(GcScope scope) {
        return scope.shared()
                ? kv.key("gc/safe_point/service/")
                : kv.key("keyspaces/service_safe_point/" + padded(scope) + '/');
    }

    private Bytes globalBarriers() {
        return kv.key("gc/global_gc_barriers/");
    }

    private static Bytes sessions(GcScope scope) {
        return Bytes.utf8(ofTidb(scope) + "/tidb/server/minstartts/");
    }

    private static String ofTidb(GcScope scope) {
        return scope.shared() ? "" : "/keyspaces/tidb/" + scope.keyspaceId();
    }

    private static String padded(GcScope scope) {
        return String.format("%08d", scope.keyspaceId());
    }

    /** What {@link #state} wants to see. */
    List<KeyRange> ranges(GcScope scope) {
        return List.of(
                KeyRange.single(txnSafePoint(scope)),
                KeyRange.single(gcSafePoint(scope)),
                KeyRange.prefix(barriers(scope)),
                KeyRange.prefix(globalBarriers()),
                KeyRange.prefix(sessions(scope)));
    }

    GcState state(GcScope scope, List<OpResult.Range> found) {
        return new GcState(
                txnSafePoint(found.get(0)),
                gcSafePoint(scope, found.get(1)),
                GcState.byId(each(found.get(2), GcRecords::barrier)),
                GcState.byId(each(found.get(3), GcRecords::globalBarrier)),
                oldestSession(scope, found.get(4)));
    }

    static long txnSafePoint(OpResult.Range found) {
        KeyValue pair = found.first();
        return pair == null ? 0 : decimal(pair);
    }

    static long gcSafePoint(GcScope scope, OpResult.Range found) {
        KeyValue pair = found.first();
        if (pair == null) {
            return 0;
        }
        return scope.shared() ? number(pair, HEXADECIMAL) : number(fields(pair), "safe_point");
    }

    private static <T> List<T> each(OpResult.Range found, Function<KeyValue, T> decoder) {
        return found.pairs().stream().map(decoder).toList();
    }

    private static Barrier barrier(KeyValue pair) {
        Map<?, ?> fields = fields(pair);
        long expiry = number(fields, "expired_at");
        return new Barrier(
                String.valueOf(fields.get("service_id")),
                number(fields, "safe_point"),
                expiry > 0 ? expiry : Barrier.NEVER);
    }

    private static Barrier globalBarrier(KeyValue pair) {
        Map<?, ?> fields = fields(pair);
        long expiry = number(fields, "expiration_time");
        return new Barrier(
                String.valueOf(fields.get("barrier_id")),
                number(fields, "barrier_ts"),
                expiry == 0 ? Barrier.NEVER : expiry);
    }

    private static Optional<GcState.Session> oldestSession(GcScope scope, OpResult.Range found) {
        int prefix = sessions(scope).size();
        return found.pairs().stream()
                .map(
                        pair -> {
                            String key = pair.key().toUtf8();
                            return new GcState.Session(key.substring(prefix), decimal(pair));
                        })
                .min((a, b) -> Long.compareUnsigned(a.startTs(), b.startTs()));
    }

    private static long decimal(KeyValue pair) {
        return number(pair, DECIMAL);
    }

    /** Some of these keys are written by clients. */
    private static long number(KeyValue pair, int radix) {
        String text = pair.value().toUtf8();
        try {
            return Long.parseUnsignedLong(text, radix);
        } catch (NumberFormatException e) {
            boolean digits = !text.isEmpty() && text.chars().allMatch(c -> isDigit(c, radix));
            throw new Refusal(
                    DataErrors.GC_NUMBER_STORED,
                    GoQuote.of(text),
                    digits ? "value out of range" : "invalid syntax");
        }
    }

    private static boolean isDigit(int c, int radix) {
        return Character.digit(c, radix) >= 0;
    }

    private static <T> T parsed(KeyValue pair, Function<String, T> parser) {
        try {
            return parser.apply(pair.value().toUtf8());
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "the value of key " + pair.key().toUtf8() + " cannot be read", e);
        }
    }

    private static Map<?, ?> fields(KeyValue pair) {
        return parsed(
                pair,
                text -> {
                    if (JsonTree.parse(pair.value()) instanceof Map<?, ?> fields) {
                        return fields;
                    }
                    throw new IllegalArgumentException("not a JSON object");
                });
    }

    private static long number(Map<?, ?> fields, String name) {
        return fields.get(name) instanceof Number number ? number.longValue() : 0;
    }

    /** What has to be written when {@code before} becomes {@code after}. */
    List<Op> writes(GcScope scope, GcState before, GcState after) {
        List<Op> writes = new ArrayList<>();
        if (before.txnSafePoint() != after.txnSafePoint()) {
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
            Map<String, Barrier> before,
            Map<String, Barrier> after,
            Function<Barrier, Bytes> encoder) {
        for (String id : before.keySet()) {
            if (!after.containsKey(id)) {
                writes.add(Op.Delete.of(prefix.concat(Bytes.utf8(id))));
            }
        }
        after.forEach(
                (id, barrier) -> {
                    if (!Objects.equals(before.get(id), barrier)) {
                        writes.add(
                                Op.Put.of(prefix.concat(Bytes.utf8(id)), encoder.apply(barrier)));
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
        fields.put("service_id", barrier.id());
        fields.put("expired_at", barrier.expirySeconds());
        fields.put("safe_point", unsigned(barrier.ts()));
        if (!scope.shared()) {
            fields.put("keyspace_id", scope.keyspaceId());
        }
        return JsonTree.encode(fields);
    }

    private static Bytes globalBarrier(Barrier barrier) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("barrier_id", barrier.id());
        fields.put("barrier_ts", unsigned(barrier.ts()));
        fields.put(
                "expiration_time",
                barrier.expirySeconds() == Barrier.NEVER ? 0L : barrier.expirySeconds());
        return JsonTree.encode(fields);
    }

    private static Number unsigned(long value) {
        return value >= 0 ? (Number) value : new BigInteger(Long.toUnsignedString(value));
    }
}
