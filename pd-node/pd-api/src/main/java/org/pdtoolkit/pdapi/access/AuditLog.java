package org.pdtoolkit.pdapi.access;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.Redaction;

/**
 * The last changes that were asked for over HTTP, in the replicated store. Any member appends,
 * since a leader that hands over has to record that afterwards.
 *
 * <p>{@code audit/log/NUMBER} is a record in JSON with the SHA-256 of the one before it; {@code
 * audit/head} has number and hash of the last. So a record that was edited or deleted shows, unless
 * all later ones were rewritten too.
 *
 * <p>Thread: any; never blocks.
 */
public final class AuditLog {
    public static final int KEPT_MAX = 2_000;

    private static final Logger LOG = LogManager.getLogger(AuditLog.class);

    /** A client in a loop must not fill the store's history before it is compacted. */
    private static final Limit STORED = new Limit(5, 1_000, 1_000);

    /** Stored beyond those shown, so that appends during a read do not look like deletions. */
    private static final int SPARE = 100;

    private static final Pattern NUMBER = Pattern.compile("/log/00([0-9]{18})$");
    private static final String PREVIOUS = "previous_hash";

    private final ReplicatedKv kv;
    private final Function<String, Bytes> keys;
    private final LongSupplier nanos;
    private final Limiter limiter;
    private final Retry retry;
    private final AtomicLong missed = new AtomicLong();
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    /**
     * @param keys the key of a path below the root of the cluster
     */
    public AuditLog(
            ReplicatedKv kv, Function<String, Bytes> keys, Retry retry, LongSupplier nanos) {
        this.kv = kv;
        this.keys = keys;
        this.retry = retry;
        this.nanos = nanos;
        limiter = new Limiter(STORED, nanos.getAsLong());
    }

    private record Head(long number, String hash, long revision) {
        static Head of(KeyValue stored) {
            if (stored == null) {
                return new Head(0, "", 0);
            }
            String[] words = stored.value().toUtf8().split(" ", 2);
            boolean whole = words.length == 2 && words[0].matches("[0-9]{1,18}");
            return new Head(
                    whole ? Long.parseLong(words[0]) : 0,
                    whole ? words[1] : "",
                    stored.modRevision());
        }
    }

    /**
     * Writes a record to this member's log and to the store. One that cannot be stored is counted
     * in the next that can.
     *
     * @return completes, never exceptionally, when it is stored or given up
     */
    synchronized CompletableFuture<Void> append(Map<String, Object> record) {
        LOG.info("audit: {}", JsonTree.encode(redacted(record, Redaction.current())).toUtf8());
        if (!hasSpace(record) || !limiter.enter(nanos.getAsLong())) {
            missed.incrementAndGet();
            return CompletableFuture.completedFuture(null);
        }
        Append append = new Append(record);
        last =
                last.thenComposeAsync(before -> retry.ask(append::attempt), retry.timer())
                        .handle(
                                (stored, failure) -> {
                                    limiter.leave();
                                    if (failure != null || stored.isEmpty()) {
                                        missed.addAndGet(1 + append.missedBefore);
                                        LOG.warn(
                                                "audit: not stored: {}",
                                                Redaction.redact(record.get("target")));
                                    }
                                    return null;
                                });
        return last.copy();
    }

    /** A full store takes no records; they remain in the log of this member. */
    private boolean hasSpace(Map<String, Object> record) {
        try {
            kv.requireSpace(Op.Put.of(key(0), JsonTree.encode(record)));
            return true;
        } catch (KvException full) {
            return false;
        }
    }

    /** Returns the record for the log. Paths, bodies and results may contain region keys. */
    static Map<String, Object> redacted(Map<String, Object> record, Redaction mode) {
        if (mode == Redaction.OFF) {
            return record;
        }
        Map<String, Object> redacted = new LinkedHashMap<>(record);
        for (String field : List.of("target", "body", "result", "changes")) {
            redacted.computeIfPresent(
                    field,
                    (name, value) ->
                            mode.apply(
                                    value instanceof String text
                                            ? text
                                            : JsonTree.encode(value).toUtf8()));
        }
        return redacted;
    }

    private final class Append {
        private final Map<String, Object> record;
        private final long missedBefore = missed.getAndSet(0);

        /** Sent again as it is while its outcome is unknown, so that it cannot count twice. */
        private Op.Txn sent;

        private Bytes value;

        Append(Map<String, Object> record) {
            this.record = new LinkedHashMap<>(record);
        }

        CompletionStage<Optional<Bytes>> attempt() {
            CompletableFuture<Op.Txn> next =
                    sent != null
                            ? CompletableFuture.completedFuture(sent)
                            : head().thenApply(this::after);
            return next.thenCompose(kv::txn)
                    .handle(
                            (result, failure) ->
                                    failure == null ? stored(result) : Optional.empty());
        }

        private Op.Txn after(Head head) {
            long number = head.number() + 1;
            record.put("missed", missedBefore);
            record.put(PREVIOUS, head.hash());
            value = JsonTree.encode(record);
            sent =
                    new Op.Txn(
                            List.of(Compare.modRevision(headKey(), head.revision())),
                            List.of(
                                    Op.Put.of(key(number), value),
                                    Op.Put.of(headKey(), Bytes.utf8(number + " " + hash(value))),
                                    Op.Delete.of(key(Math.max(0, number - KEPT_MAX - SPARE)))),
                            List.of(Op.Range.of(key(number))));
            return sent;
        }

        private Optional<Bytes> stored(OpResult.Txn result) {
            sent = null;
            return result.succeeded()
                    ? Optional.of(value)
                    : Optional.ofNullable(((OpResult.Range) result.responses().get(0)).first())
                            .map(KeyValue::value)
                            .filter(value::equals);
        }
    }

    /** Without a readable head the last record tells the number: none is ever overwritten. */
    private CompletableFuture<Head> head() {
        return kv.range(Op.Range.of(headKey()))
                .thenApply(found -> Head.of(found.first()))
                .thenCompose(
                        head ->
                                head.number() > 0
                                        ? CompletableFuture.completedFuture(head)
                                        : recovered(head));
    }

    private CompletableFuture<Head> recovered(Head lost) {
        return records(1, Long.MAX_VALUE)
                .thenApply(all -> new Head(all.isEmpty() ? 0 : all.lastKey(), "", lost.revision()));
    }

    /** Up to {@code limit} records with numbers below {@code before}, newest first. */
    public CompletableFuture<List<Object>> read(long before, int limit) {
        return head().thenCompose(
                        head -> {
                            long newest = Math.min(head.number(), before - 1);
                            long oldest =
                                    1
                                            + Math.max(
                                                    0,
                                                    Math.max(
                                                            newest - limit,
                                                            head.number() - KEPT_MAX));
                            return records(oldest, newest + 2)
                                    .thenApplyAsync(
                                            found -> checked(found, head, newest, oldest),
                                            retry.timer());
                        });
    }

    private static List<Object> checked(
            Map<Long, Bytes> found, Head head, long newest, long oldest) {
        List<Object> shown = new ArrayList<>();
        Object expected =
                newest == head.number() ? head.hash() : fields(found.get(newest + 1)).get(PREVIOUS);
        for (long number = newest; number >= oldest; number--) {
            Bytes value = found.get(number);
            Map<Object, Object> record = new LinkedHashMap<>();
            record.put("number", number);
            fields(value).forEach(record::putIfAbsent);
            record.put("intact", value != null && hash(value).equals(expected));
            expected = record.get(PREVIOUS);
            shown.add(record);
        }
        return shown;
    }

    private static Map<?, ?> fields(Bytes value) {
        return value != null && Differences.parsed(value.toArray()) instanceof Map<?, ?> fields
                ? fields
                : Map.of();
    }

    private CompletableFuture<TreeMap<Long, Bytes>> records(long from, long until) {
        return kv.range(Op.Range.of(new KeyRange(key(from), key(until))))
                .thenApply(AuditLog::byNumber);
    }

    private static TreeMap<Long, Bytes> byNumber(OpResult.Range found) {
        TreeMap<Long, Bytes> records = new TreeMap<>();
        for (KeyValue pair : found.pairs()) {
            Matcher key = NUMBER.matcher(pair.key().toUtf8());
            if (key.find()) {
                records.put(Long.parseLong(key.group(1)), pair.value());
            }
        }
        return records;
    }

    private Bytes headKey() {
        return keys.apply("audit/head");
    }

    private Bytes key(long number) {
        return keys.apply(String.format(Locale.ROOT, "audit/log/%020d", number));
    }

    private static String hash(Bytes value) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(value.toArray()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
