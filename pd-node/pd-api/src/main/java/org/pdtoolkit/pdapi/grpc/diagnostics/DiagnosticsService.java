package org.pdtoolkit.pdapi.grpc.diagnostics;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.grpc.UnaryResponses;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.wire.diagnosticspb.DiagnosticsGrpc;
import org.pdtoolkit.wire.diagnosticspb.SearchLogRequest;
import org.pdtoolkit.wire.diagnosticspb.SearchLogResponse;
import org.pdtoolkit.wire.diagnosticspb.ServerInfoItem;
import org.pdtoolkit.wire.diagnosticspb.ServerInfoRequest;
import org.pdtoolkit.wire.diagnosticspb.ServerInfoResponse;
import org.pdtoolkit.wire.diagnosticspb.ServerInfoType;

/**
 * Describes this member's host and searches its log. Calls are never forwarded and need no quorum.
 *
 * <p>Thread-safe. All file access runs on background threads, and all searches share one thread, so
 * they use at most one core.
 */
public final class DiagnosticsService extends DiagnosticsGrpc.DiagnosticsImplBase
        implements AutoCloseable {
    static final int SEARCHES_MAX = 16;

    private static final Duration LOAD_SAMPLE = Duration.ofMillis(500);
    private static final Comparator<ServerInfoItem> ORDER =
            Comparator.comparing(ServerInfoItem::getTp).thenComparing(ServerInfoItem::getName);

    private final SearchLogCall.Source log;
    private final HostFiles host = new HostFiles(Path.of("/"));

    /** Sized so that a full queue drains within TiDB's timeout of 10 seconds. */
    private final BackgroundPool infoThreads = new BackgroundPool("server-info", 4, 32);

    /** Each search has at most one queued task. */
    private final BackgroundPool searchThread = new BackgroundPool("search-log", 1, SEARCHES_MAX);

    private final Semaphore searches = new Semaphore(SEARCHES_MAX);

    /**
     * Creates the service.
     *
     * @param logFile the active log file; empty if the node logs to standard error
     * @param recent the entries that are searched if there is no log file
     */
    public DiagnosticsService(Optional<Path> logFile, RecentLog recent) {
        log =
                (start, end) ->
                        logFile.isPresent()
                                ? LogReader.open(logFile.get(), start, end)
                                : recent.open();
    }

    @Override
    public void serverInfo(ServerInfoRequest request, StreamObserver<ServerInfoResponse> client) {
        UnaryResponses.send(
                client,
                () -> infoThreads.submit(() -> info(request.getTp())),
                failure -> client.onError(status(failure).asRuntimeException()));
    }

    /** Returns the status for a full queue, or for a bug, which is also logged. */
    static Status status(Throwable failure) {
        if (failure instanceof KvException) {
            return Status.RESOURCE_EXHAUSTED.withDescription("too many requests; retry later");
        }
        FailureLog.record("diagnostics", failure);
        return Status.INTERNAL.withDescription(failure.toString());
    }

    private ServerInfoResponse info(ServerInfoType type) {
        boolean all = type == ServerInfoType.All;
        List<ServerInfoItem> items = new ArrayList<>();
        if (all || type == ServerInfoType.LoadInfo) {
            items.addAll(new HostLoad(host).measure(LOAD_SAMPLE));
        }
        if (all || type == ServerInfoType.HardwareInfo) {
            items.addAll(new HostInfo(host).hardware());
        }
        if (all || type == ServerInfoType.SystemInfo) {
            items.addAll(new HostInfo(host).system());
        }
        items.sort(ORDER);
        return ServerInfoResponse.newBuilder().addAllItems(items).build();
    }

    @Override
    public void searchLog(SearchLogRequest request, StreamObserver<SearchLogResponse> client) {
        if (!searches.tryAcquire()) {
            client.onError(
                    Status.RESOURCE_EXHAUSTED
                            .withDescription(
                                    SEARCHES_MAX + " log searches are running; retry later")
                            .asRuntimeException());
        } else {
            new SearchLogCall(
                            request,
                            log,
                            (ServerCallStreamObserver<SearchLogResponse>) client,
                            searchThread.executor(),
                            searches::release)
                    .start();
        }
    }

    @Override
    public void close() {
        infoThreads.close();
        searchThread.close();
    }
}
