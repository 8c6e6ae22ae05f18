package org.pdtoolkit.cluster.access;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.JsonTree;

/**
 * Stores the most recent audit records as a hash chain in the replicated KV store.
 *
 * <p>Each record contains the SHA-256 of its predecessor, and the head key ({@link
 * KeyPath#AUDIT_HEAD}) holds the number and hash of the newest record. An edited or deleted record
 * is therefore detected, unless all later records were rewritten too.
 *
 * <p>Appends deliberately bypass the PD leader check of {@link org.pdtoolkit.placement.PdKv}: any
 * member must be able to append, for example a leader that has just transferred its leadership. A
 * compare-and-swap on the head key orders concurrent appends.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class AuditStore {
    /** The number of most recent audit records that can be read back. */
    public static final int KEPT_MAX = 2_000;

    /**
     * The number of records kept in addition to {@link #KEPT_MAX}, so that a record pruned during a
     * read is not mistaken for tampering.
     */
    private static final int SPARE = 100;

    private static final Pattern NUMBER =
            Pattern.compile(Pattern.quote(KeyPath.AUDIT_LOG) + "00([0-9]{18})$");
    private static final Pattern HEAD_NUMBER = Pattern.compile("[0-9]{1,18}");
    private static final String PREVIOUS = "previous_hash";

    private final ReplicatedKv kv;
    private final Function<String, Bytes> keys;
    private final Executor executor;

    /**
     * An audit record read from the KV store.
     *
     * @param json the stored JSON object, untyped because it may have been edited; empty if the
     *     record is missing or unparsable
     * @param intact whether the record's hash matches the hash stored in the next record or, for
     *     the newest record, in {@link KeyPath#AUDIT_HEAD}
     */
    public record Entry(long number, Map<?, ?> json, boolean intact) {}

    private record Head(long number, String hash, long revision) {
        static Head of(KeyValue stored) {
            if (stored == null) {
                return new Head(0, "", 0);
            }
            String[] words = stored.value().toUtf8().split(" ", 2);
            boolean valid = words.length == 2 && HEAD_NUMBER.matcher(words[0]).matches();
            return new Head(
                    valid ? Long.parseLong(words[0]) : 0,
                    valid ? words[1] : "",
                    stored.modRevision());
        }
    }

    /**
     * Creates a store.
     *
     * @param keys converts a {@link KeyPath} path to its key
     * @param executor parses and verifies the records that are read
     */
    public AuditStore(ReplicatedKv kv, Function<String, Bytes> keys, Executor executor) {
        this.kv = kv;
        this.keys = keys;
        this.executor = executor;
    }

    /** Returns whether the storage quota leaves room for an encoded record. */
    public boolean hasSpace(Bytes record) {
        try {
            kv.requireSpace(Op.Put.of(key(0), record));
            return true;
        } catch (KvException full) {
            return false;
        }
    }

    /**
     * Prepares the append of a record.
     *
     * @param missed how many records were dropped since the last one that was stored
     */
    public Append newAppend(AuditRecord record, long missed) {
        return new Append(record, missed);
    }

    /**
     * The write of one audit record to the KV store. It can be retried without storing the record
     * twice.
     */
    public final class Append {
        private final AuditRecord record;
        private final long missed;

        /** The transaction whose outcome is unknown, if any. A retry resends it unchanged. */
        private Op.Txn sent;

        private Bytes value;

        private boolean repeated;

        private Append(AuditRecord record, long missed) {
            this.record = record;
            this.missed = missed;
        }

        /**
         * Tries once to store the audit record. Do not call again until the returned future
         * completes.
         *
         * @return true if the record is stored, false if the caller should retry; never fails
         */
        public CompletableFuture<Boolean> attempt() {
            if (!knowsClusterId()) {
                // The key contains the cluster id, which this member does not know yet.
                return CompletableFuture.completedFuture(false);
            }
            // The transaction compares the head, so a first attempt may use this member's copy.
            CompletableFuture<Op.Txn> next =
                    sent != null
                            ? CompletableFuture.completedFuture(sent)
                            : head(!repeated).thenApply(this::transaction);
            repeated = true;
            return next.thenCompose(kv::txn)
                    .handle((result, failure) -> failure == null && isStored(result));
        }

        private Op.Txn transaction(Head head) {
            long number = head.number() + 1;
            value = encode(head.hash());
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

        private Bytes encode(String previousHash) {
            return JsonTree.encode(record.toJson(missed, previousHash));
        }

        private boolean isStored(OpResult.Txn result) {
            sent = null;
            if (result.succeeded()) {
                return true;
            }
            // Report success if the key already holds this record: an earlier attempt may have
            // succeeded although its response was lost.
            KeyValue existing = ((OpResult.Range) result.responses().get(0)).first();
            return existing != null && existing.value().equals(value);
        }
    }

    /** Returns up to {@code limit} records with numbers below {@code before}, newest first. */
    public CompletableFuture<List<Entry>> read(long before, int limit) {
        return read(before, limit, false);
    }

    /**
     * Like {@link #read(long, int)}.
     *
     * @param serializable whether to read this member's copy, which needs no quorum
     */
    public CompletableFuture<List<Entry>> read(long before, int limit, boolean serializable) {
        // Without the cluster id, a local read would find no records instead of failing.
        boolean local = serializable && knowsClusterId();
        return head(local).thenCompose(head -> read(head, before, limit, local));
    }

    private boolean knowsClusterId() {
        return !headKey().equals(new KeyPath(0).of(KeyPath.AUDIT_HEAD));
    }

    private CompletableFuture<OpResult.Range> range(Op.Range range, boolean local) {
        return kv.range(local ? range.asSerializable() : range);
    }

    private CompletableFuture<List<Entry>> read(Head head, long before, int limit, boolean local) {
        long newest = Math.min(head.number(), before - 1);
        long oldest = 1 + Math.max(0, Math.max(newest - limit, head.number() - KEPT_MAX));
        return records(oldest, newest + 2, local)
                .thenApplyAsync(found -> verify(found, head, newest, oldest), executor);
    }

    private static List<Entry> verify(Map<Long, Bytes> found, Head head, long newest, long oldest) {
        List<Entry> entries = new ArrayList<>();
        Object expected =
                newest == head.number() ? head.hash() : decode(found.get(newest + 1)).get(PREVIOUS);
        for (long number = newest; number >= oldest; number--) {
            Bytes value = found.get(number);
            Map<?, ?> json = decode(value);
            entries.add(new Entry(number, json, value != null && hash(value).equals(expected)));
            expected = json.get(PREVIOUS);
        }
        return entries;
    }

    private static Map<?, ?> decode(Bytes value) {
        try {
            return value != null && JsonTree.parse(value) instanceof Map<?, ?> json
                    ? json
                    : Map.of();
        } catch (IllegalArgumentException notJson) {
            return Map.of();
        }
    }

    /**
     * Reads the number and hash of the newest audit record from {@link KeyPath#AUDIT_HEAD}. If that
     * key is missing or invalid, takes the number from the last stored record, so that no record is
     * ever overwritten.
     */
    private CompletableFuture<Head> head(boolean local) {
        return range(Op.Range.of(headKey()), local)
                .thenApply(found -> Head.of(found.first()))
                .thenCompose(head ->
                        head.number() > 0
                                ? CompletableFuture.completedFuture(head)
                                : recover(head, local));
    }

    private CompletableFuture<Head> recover(Head lost, boolean local) {
        return records(1, Long.MAX_VALUE, local)
                .thenApply(all -> new Head(all.isEmpty() ? 0 : all.lastKey(), "", lost.revision()));
    }

    private CompletableFuture<TreeMap<Long, Bytes>> records(long from, long until, boolean local) {
        return range(Op.Range.of(new KeyRange(key(from), key(until))), local)
                .thenApply(AuditStore::byNumber);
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
        return keys.apply(KeyPath.AUDIT_HEAD);
    }

    private Bytes key(long number) {
        return keys.apply(KeyPath.auditEntryPath(number));
    }

    private static String hash(Bytes value) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(value.toArray()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JDK does not provide SHA-256", e);
        }
    }
}
