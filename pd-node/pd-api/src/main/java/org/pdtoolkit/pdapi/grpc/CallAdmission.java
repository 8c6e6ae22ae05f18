package org.pdtoolkit.pdapi.grpc;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.net.port.LoopTurn;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.pdapi.access.EndpointTable.Loading;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * Runs the handler of a request if its preconditions hold, if necessary after a {@link LeaderWait}.
 *
 * <p>After a pause, such as a long garbage collection, a leader does not serve until a quorum has
 * confirmed it again. The requests that arrived during the pause wait for that round trip, because
 * "not leader" would make their clients back off and reconnect.
 *
 * <p>Thread-safe and non-blocking.
 */
public record CallAdmission(PdChecks checks, PdLeadership leadership, LeaderWait leader) {
    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    public static CallAdmission of(PdLeadership leadership, PdCluster cluster, LeaderWait leader) {
        return new CallAdmission(new PdChecks(leadership, cluster), leadership, leader);
    }

    /**
     * Checks a refused call once more, even if the leader serves by now: the quorum may have
     * confirmed it just after the first check.
     */
    <Q, A> CompletionStage<A> run(
            Access access,
            Loading loading,
            RequestHeader header,
            Q request,
            Function<Q, ? extends CompletionStage<A>> handler) {
        try {
            checks.check(access, loading, header);
        } catch (StatusRuntimeException | HeaderError refusal) {
            return turnOf(loading)
                    .thenCompose(ended -> {
                        checks.check(access, loading, header);
                        return handler.apply(request);
                    });
        }
        return handler.apply(request);
    }

    /** Runs a call that has no PD header and needs no region, or refuses it with "not leader". */
    public void whenServing(StreamObserver<?> client, Runnable call) {
        Runnable checked =
                () -> {
                    if (leadership.servingWithoutRegions()) {
                        call.run();
                    } else {
                        client.onError(ErrorCatalogue.NOT_LEADER.status().asRuntimeException());
                    }
                };
        CompletableFuture<Void> unused = after(turnOf(Loading.SERVES), client, checked);
    }

    /** Passes on the requests of a stream in order. The handler makes the checks. */
    public <Q> StreamObserver<Q> stream(
            MethodDescriptor<Q, ?> method, StreamObserver<?> client, StreamObserver<Q> handler) {
        Loading loading = EndpointTable.ofRpc(method.getFullMethodName()).loading();
        return new StreamObserver<>() {
            private CompletableFuture<Void> last = NOW;

            @Override
            public void onNext(Q request) {
                last =
                        after(
                                last.isDone() ? turnOf(loading) : last,
                                client,
                                () -> handler.onNext(request));
            }

            @Override
            public void onCompleted() {
                last = after(last, client, handler::onCompleted);
            }

            @Override
            public void onError(Throwable failure) {
                handler.onError(failure);
            }
        };
    }

    private static CompletableFuture<Void> after(
            CompletableFuture<Void> turn, StreamObserver<?> client, Runnable call) {
        if (turn.isDone()) {
            call.run();
            return NOW;
        }
        return turn.thenRun(call)
                .exceptionally(failure -> {
                    client.onError(UnaryCall.internal(failure).asException());
                    return null;
                });
    }

    /**
     * Returns a future that completes on the request's event loop. On the timer, a burst of calls
     * would delay the heartbeats. A large request runs on a worker and does not wait, because it
     * must not outlive its memory permit.
     */
    private CompletableFuture<Void> turnOf(Loading loading) {
        if (!leadership.promotedWithoutRegions()
                || leadership.serving()
                || checks.answersWhileLoading(loading)) {
            return NOW;
        }
        boolean lacksRegions = loading == Loading.WAITS && !leadership.endOfLoad().isDone();
        return LoopTurn.currentLoop()
                .map(Context.current()::fixedContextExecutor)
                .map(loop ->
                        (lacksRegions ? leader.awaitRegions() : leader.awaitLeader())
                                .thenRunAsync(() -> {}, loop))
                .orElse(NOW);
    }
}
