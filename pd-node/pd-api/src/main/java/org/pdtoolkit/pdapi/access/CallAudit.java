package org.pdtoolkit.pdapi.access;

import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.pdtoolkit.cluster.access.AuditRecord;
import org.pdtoolkit.cluster.access.RateLimit;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.VerifiedCaller;

/**
 * Audits administrative gRPC calls, and denied requests of both protocols.
 *
 * <p>A misconfigured client retries in a loop, and a caller without a role must not be able to push
 * other records out of the log. Denials are therefore deduplicated and have their own rate limit.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class CallAudit {
    private static final String GRPC = "gRPC";
    private static final RateLimit DENIAL_LIMIT = new RateLimit(1.0 / 60, 100, 0);
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Audit audit;
    private final BooleanSupplier enabled;
    private final LongSupplier nanos;
    private final Limiter limiter;

    /**
     * The time at which each recent denial was recorded, by address and message. {@link
     * #DENIAL_LIMIT} bounds the size. Guarded by this object.
     */
    private final Map<String, Long> recent = new HashMap<>();

    /** The number of denials since the last recorded one. Guarded by this object. */
    private long skipped;

    /**
     * Creates an auditor.
     *
     * @param enabled supplies the {@code enable-audit} setting
     * @param nanos a monotonic clock
     */
    public CallAudit(Audit audit, BooleanSupplier enabled, LongSupplier nanos) {
        this.audit = audit;
        this.enabled = enabled;
        this.nanos = nanos;
        limiter = new Limiter(DENIAL_LIMIT, nanos.getAsLong());
    }

    /** Records a call before it runs. The future completes within a second. */
    CompletableFuture<Void> begun(
            VerifiedCaller caller, Metadata metadata, String method, String body) {
        return store(describe(caller, metadata, method, body), 0, "begun", "");
    }

    void finished(
            VerifiedCaller caller, Metadata metadata, String method, String body, Status status) {
        String result =
                status.getCode()
                        + (status.getDescription() == null ? "" : ": " + status.getDescription());
        CompletableFuture<Void> unused =
                store(
                        describe(caller, metadata, method, body),
                        Authorizer.httpStatus(status),
                        result,
                        "");
    }

    void denied(VerifiedCaller caller, Metadata metadata, String method, Status denial) {
        denied(describe(caller, metadata, method, ""), denial);
    }

    /** Records a denied HTTP request, whose caller must be set. The body is left out. */
    void denied(HttpCall call, Status denial) {
        denied(audit.describe(call, ""), denial);
    }

    private void denied(AuditRecord.Request request, Status denial) {
        String message = Objects.requireNonNullElse(denial.getDescription(), "");
        Optional<String> note = admit(request.address() + " " + message);
        if (note.isPresent()) {
            CompletableFuture<Void> unused =
                    store(request, Authorizer.httpStatus(denial), message, note.get());
        }
    }

    /** Returns the note for a denial's record, or empty if the denial is not recorded. */
    private synchronized Optional<String> admit(String denial) {
        long now = nanos.getAsLong();
        recent.values().removeIf(recorded -> now - recorded >= REPEAT_NANOS);
        if (recent.containsKey(denial) || !limiter.tryAcquire(now)) {
            skipped++;
            return Optional.empty();
        }
        limiter.release();
        recent.put(denial, now);
        String note = skipped == 0 ? "" : "earlier denials that were not recorded: " + skipped;
        skipped = 0;
        return Optional.of(note);
    }

    private AuditRecord.Request describe(
            VerifiedCaller caller, Metadata metadata, String method, String body) {
        return audit.describe(
                caller,
                name ->
                        Optional.ofNullable(
                                metadata.get(
                                        Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))),
                GRPC,
                "/" + method,
                Audit.beginning(body.getBytes(StandardCharsets.UTF_8)));
    }

    private CompletableFuture<Void> store(
            AuditRecord.Request request, long status, String result, String note) {
        return enabled.getAsBoolean()
                ? audit.store(request, status, result, List.of(), note)
                : CompletableFuture.completedFuture(null);
    }
}
