package org.pdtoolkit.pdapi.grpc;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.net.port.LoopTurn;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * Runs the handler of a unary call if its preconditions hold.
 *
 * <p>After a pause, such as a long garbage collection, a leader does not serve until a quorum has
 * confirmed it again. The calls that arrived during the pause wait for that round trip, because
 * "not leader" would make their clients back off and reconnect.
 *
 * <p>Thread-safe and non-blocking.
 *
 * @param confirmation returns a future that completes when the leader serves or the wait times out
 */
public record CallAdmission(
        PdChecks checks, PdLeadership leadership, Supplier<CompletableFuture<Void>> confirmation) {
    public static CallAdmission of(
            PdLeadership leadership,
            PdCluster cluster,
            Supplier<CompletableFuture<Void>> confirmation) {
        return new CallAdmission(new PdChecks(leadership, cluster), leadership, confirmation);
    }

    /**
     * Checks a refused call once more, even if the leader serves by now: the quorum may have
     * confirmed it just after the first check.
     */
    <Q, A> CompletionStage<A> run(
            Access access,
            RequestHeader header,
            Q request,
            Function<Q, ? extends CompletionStage<A>> handler) {
        try {
            checks.check(access, header);
        } catch (StatusRuntimeException | HeaderError refusal) {
            Executor loop =
                    loopToResumeOn(access == Access.LEADER_WITHOUT_REGIONS)
                            .orElseThrow(() -> refusal);
            return confirmation
                    .get()
                    .thenComposeAsync(
                            ended -> {
                                checks.check(access, header);
                                return handler.apply(request);
                            },
                            loop);
        }
        return handler.apply(request);
    }

    /**
     * Runs a call of a service without PD's headers, or refuses it with "not leader". The call must
     * need no region.
     */
    public void whenServing(StreamObserver<?> client, Runnable call) {
        if (leadership.servingWithoutRegions()) {
            call.run();
            return;
        }
        Optional<Executor> loop = loopToResumeOn(true);
        if (loop.isEmpty()) {
            runOrRefuse(client, call);
            return;
        }
        CompletableFuture<Void> unused =
                confirmation
                        .get()
                        .thenRunAsync(() -> runOrRefuse(client, call), loop.get())
                        .exceptionally(
                                failure -> {
                                    client.onError(UnaryCall.internal(failure).asException());
                                    return null;
                                });
    }

    private void runOrRefuse(StreamObserver<?> client, Runnable call) {
        if (leadership.servingWithoutRegions()) {
            call.run();
        } else {
            client.onError(ErrorCatalogue.NOT_LEADER.status().asRuntimeException());
        }
    }

    /**
     * Returns the call's event loop if the call may wait. On the timer, a burst of calls would
     * delay the heartbeats. A large request runs on a worker, and must not outlive its memory
     * permit.
     */
    private Optional<Executor> loopToResumeOn(boolean withoutRegions) {
        return LoopTurn.currentLoop()
                .filter(
                        loop ->
                                withoutRegions
                                        ? leadership.promotedWithoutRegions()
                                        : leadership.promoted())
                .map(Context.current()::fixedContextExecutor);
    }
}
