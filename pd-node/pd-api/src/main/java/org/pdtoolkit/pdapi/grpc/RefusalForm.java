package org.pdtoolkit.pdapi.grpc;

import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.pdapi.errors.PlacementErrorRows;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.pdpb.ErrorType;

/**
 * How calls tell a refusal that other calls tell in another way: PD's older calls fail as a whole,
 * and some put everything into one type of error.
 */
public final class RefusalForm {
    private final Function<String, RuntimeException> error;

    private RefusalForm(Function<String, RuntimeException> error) {
        this.error = error;
    }

    /** Every refusal stands in the header, with this type. */
    public static RefusalForm header(ErrorType type) {
        return new RefusalForm(text -> new HeaderError(type, text));
    }

    /** Every refusal is a gRPC status. */
    public static RefusalForm status(Status.Code code) {
        return new RefusalForm(text -> code.toStatus().withDescription(text).asRuntimeException());
    }

    /** The same call with refusals in this form. */
    public <Q, A> Function<Q, CompletionStage<A>> of(Function<Q, CompletionStage<A>> call) {
        return request -> {
            try {
                return call.apply(request)
                        .exceptionallyCompose(
                                failure -> CompletableFuture.failedFuture(formed(failure)));
            } catch (Refusal refused) {
                throw error.apply(refused.getMessage());
            }
        };
    }

    /** That this member does not lead any more is told in the same way by all calls. */
    private Throwable formed(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof Refusal refused) {
            return error.apply(refused.getMessage());
        }
        return cause instanceof PlacementException refused
                        && PlacementErrorRows.of(refused.error()) != ErrorCatalogue.NOT_LEADER
                ? error.apply(PlacementErrorRows.text(refused))
                : cause;
    }
}
