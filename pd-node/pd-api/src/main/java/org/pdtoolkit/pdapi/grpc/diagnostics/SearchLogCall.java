package org.pdtoolkit.pdapi.grpc.diagnostics;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pdtoolkit.net.port.VerifiedCaller;
import org.pdtoolkit.pdapi.access.AuditLog;
import org.pdtoolkit.pdapi.access.RoleFilter;
import org.pdtoolkit.pdapi.http.RequestPattern;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.diagnosticspb.LogLevel;
import org.pdtoolkit.wire.diagnosticspb.LogMessage;
import org.pdtoolkit.wire.diagnosticspb.SearchLogRequest;
import org.pdtoolkit.wire.diagnosticspb.SearchLogResponse;

/**
 * One log search. It reads only while the client accepts responses, and holds no thread otherwise:
 * TiDB merges the streams of all servers, so it may stop reading this one for a long time.
 *
 * <p>The state is confined to the single search thread, which the searches share in time slices.
 */
final class SearchLogCall {
    static final int PATTERNS_MAX = 32;
    static final int BATCH_MESSAGES = 1_024;

    /** Keeps a response below the 4 MiB that gRPC clients accept by default. */
    private static final int BATCH_BYTES = 1 << 20;

    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Opens the part of the log that covers a range of Unix milliseconds. */
    interface Source {
        LogReader open(long startMillis, long endMillis) throws IOException;
    }

    private final SearchLogRequest request;
    private final long endMillis;
    private final Source log;
    private final ServerCallStreamObserver<SearchLogResponse> client;
    private final Executor thread;
    private final Runnable onEnd;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final SearchLogResponse.Builder batch = SearchLogResponse.newBuilder();

    /** Whether the caller may read the audit log, whose records are also in the log file. */
    private final boolean showsAudit =
            RoleFilter.checkAs(
                            Optional.ofNullable(VerifiedCaller.CURRENT.get()), "GET v1/audit", "")
                    .isEmpty();

    private volatile boolean ended;
    private int batchBytes;
    private int levels;
    private List<RequestPattern> patterns;
    private LogReader reader;

    SearchLogCall(
            SearchLogRequest request,
            Source log,
            ServerCallStreamObserver<SearchLogResponse> client,
            Executor thread,
            Runnable onEnd) {
        this.request = request;
        this.endMillis = request.getEndTime() == 0 ? Long.MAX_VALUE : request.getEndTime();
        this.log = log;
        this.client = client;
        this.thread = thread;
        this.onEnd = onEnd;
    }

    /** Must be called before the service method returns, because gRPC rejects later handlers. */
    void start() {
        client.setOnReadyHandler(this::schedule);
        client.setOnCancelHandler(this::schedule);
        schedule();
    }

    private void schedule() {
        if (!ended && scheduled.compareAndSet(false, true)) {
            try {
                thread.execute(this::run);
            } catch (RejectedExecutionException stopping) {
                client.onError(Status.UNAVAILABLE.asRuntimeException());
            }
        }
    }

    private void run() {
        try {
            if (client.isCancelled()) {
                end();
            } else if (!search()) {
                send();
                end();
                client.onCompleted();
            }
        } catch (ApiException e) {
            fail(e.row().attachTo(Status.INVALID_ARGUMENT.withDescription(e.getMessage())));
        } catch (IOException e) {
            fail(Status.UNAVAILABLE.withDescription("cannot read the log: " + e));
        } catch (RuntimeException e) {
            fail(DiagnosticsService.status(e));
        }
        scheduled.set(false);
        if (client.isReady() || client.isCancelled()) {
            schedule();
        }
    }

    /** Searches for one time slice, or until a batch is sent. Returns false at the end. */
    private boolean search() throws IOException {
        if (reader == null) {
            open();
        }
        long start = System.nanoTime();
        while (client.isReady() && System.nanoTime() - start < SLICE_NANOS) {
            LogMessage message = reader.next();
            if (message == null) {
                return false;
            }
            if (matches(message)) {
                batch.addMessages(message);
                batchBytes += message.getSerializedSize();
                if (batch.getMessagesCount() == BATCH_MESSAGES || batchBytes >= BATCH_BYTES) {
                    send();
                    break;
                }
            }
        }
        return true;
    }

    private void open() throws IOException {
        patterns = RequestPattern.compileAll(request.getPatternsList(), PATTERNS_MAX);
        // A level that this version does not know selects no line.
        request.getLevelsValueList()
                .forEach(level -> levels |= 1 << (level < 0 || level > 30 ? 30 : level));
        reader = log.open(request.getStartTime(), endMillis);
    }

    /** Lines of an unknown level pass the level filter, as in PD. */
    private boolean matches(LogMessage message) {
        return message.getTime() >= request.getStartTime()
                && message.getTime() <= endMillis
                && (showsAudit || !message.getMessage().contains(AuditLog.LINE_START))
                && (levels == 0
                        || message.getLevel() == LogLevel.UNKNOWN
                        || (levels & (1 << message.getLevelValue())) != 0)
                && patterns.stream().allMatch(each -> each.testUnmetered(message.getMessage()));
    }

    /** Never sends an empty response, because TiDB takes one for the end of the stream. */
    private void send() {
        if (batch.getMessagesCount() > 0) {
            client.onNext(batch.build());
            batch.clear();
            batchBytes = 0;
        }
    }

    private void fail(Status status) {
        if (!ended) {
            end();
            client.onError(status.asRuntimeException());
        }
    }

    private void end() {
        ended = true;
        if (reader != null) {
            reader.close();
        }
        onEnd.run();
    }
}
