package org.pdtoolkit.pdapi.grpc;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.net.port.LoopTurn;
import org.pdtoolkit.placement.PdLeadership;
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
record CallAdmission(
        PdChecks checks, PdLeadership leadership, Supplier<CompletableFuture<Void>> confirmation) {
    <Q, A> CompletionStage<A> run(
            Access access,
            RequestHeader header,
            Q request,
            Function<Q, ? extends CompletionStage<A>> handler) {
        try {
            checks.check(access, header);
        } catch (StatusRuntimeException | HeaderError refusal) {
            // A large request runs on a worker, and must not outlive its memory permit.
            Optional<Executor> loop = LoopTurn.currentLoop();
            if (!leadership.promoted() || loop.isEmpty()) {
                throw refusal;
            }
            // Return to the loop, so that a burst does not delay the timer's heartbeats.
            return confirmation
                    .get()
                    .thenComposeAsync(
                            ended -> {
                                checks.check(access, header);
                                return handler.apply(request);
                            },
                            Context.current().fixedContextExecutor(loop.get()));
        }
        return handler.apply(request);
    }
}
