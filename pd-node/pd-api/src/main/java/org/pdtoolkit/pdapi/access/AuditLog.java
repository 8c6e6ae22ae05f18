package org.pdtoolkit.pdapi.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.MarkerManager;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.access.AuditRecord;
import org.pdtoolkit.cluster.access.AuditStore;
import org.pdtoolkit.cluster.access.RateLimit;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.Redaction;

/**
 * Writes audit records to this member's log and, one at a time, to the {@link AuditStore}.
 *
 * <p>If the store is full or unavailable, or if records arrive too fast, a record goes to the log
 * but is not stored. The next stored record says how many were dropped.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class AuditLog {
    /** The start of the log message that repeats a record. */
    public static final String LINE_START = "audit: {";

    /** Marks the log line of a record, which a slow log drops last and counts separately. */
    public static final Marker RECORD = MarkerManager.getMarker("AUDIT_RECORD");

    private static final Logger LOG = LogManager.getLogger(AuditLog.class);

    /**
     * Limits the rate of stored audit records, so that a client in a tight loop cannot fill the
     * key-value store with old revisions between compactions.
     */
    private static final RateLimit STORE_LIMIT = new RateLimit(5, 1_000, 1_000);

    private final AuditStore store;
    private final LongSupplier nanos;
    private final Limiter limiter;
    private final Retry retry;
    private final AtomicLong missed = new AtomicLong();
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    public AuditLog(AuditStore store, Retry retry, LongSupplier nanos) {
        this.store = store;
        this.retry = retry;
        this.nanos = nanos;
        limiter = new Limiter(STORE_LIMIT, nanos.getAsLong());
    }

    /**
     * Logs and stores a record.
     *
     * @return a future that completes when the record is stored or dropped; it never fails
     */
    synchronized CompletableFuture<Void> append(AuditRecord record) {
        if (!store.hasSpace(logOnly(record)) || !limiter.tryAcquire(nanos.getAsLong())) {
            missed.incrementAndGet();
            return CompletableFuture.completedFuture(null);
        }
        long missedBefore = missed.getAndSet(0);
        AuditStore.Append append = store.newAppend(record, missedBefore);
        last =
                last.thenComposeAsync(previous -> retry.call(() -> attempt(append)), retry.timer())
                        .handle((stored, failure) -> {
                            limiter.release();
                            if (failure != null || stored.isEmpty()) {
                                missed.addAndGet(1 + missedBefore);
                                LOG.warn(
                                        "audit: cannot write the record to the"
                                                + " audit store, so it appears only in"
                                                + " this log: request={}",
                                        Redaction.redact(record.request().target()));
                            }
                            return null;
                        });
        return last.copy();
    }

    /** Writes a record to this member's log, and returns its JSON before any redaction. */
    static Bytes logOnly(AuditRecord record) {
        Map<String, Object> fields = record.toJson();
        Bytes json = JsonTree.encode(fields);
        Redaction mode = Redaction.current();
        Bytes shown = mode == Redaction.OFF ? json : JsonTree.encode(redacted(fields, mode));
        LOG.info(RECORD, "audit: {}", shown.toUtf8());
        return json;
    }

    private static CompletableFuture<Optional<Boolean>> attempt(AuditStore.Append append) {
        return append.attempt().thenApply(stored -> stored ? Optional.of(true) : Optional.empty());
    }

    /** Redacts a record for the log. Paths, bodies and results may contain region keys. */
    static Map<String, Object> redacted(Map<String, Object> record, Redaction mode) {
        if (mode == Redaction.OFF) {
            return record;
        }
        Map<String, Object> redacted = new LinkedHashMap<>(record);
        for (String field :
                List.of("target", "body", "result", "subject", "changes", "summary", "ranges")) {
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
}
