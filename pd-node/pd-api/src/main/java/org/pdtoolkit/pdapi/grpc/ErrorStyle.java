package org.pdtoolkit.pdapi.grpc;

import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.pdapi.errors.PlacementErrorRows;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.pdpb.ErrorType;

/**
 * Overrides how a call reports errors, to match PD. Some of PD's older calls return every error as
 * a gRPC status, and others use a single header error type for all errors.
 */
public final class ErrorStyle {
    private final BiFunction<ErrorRow, String, RuntimeException> error;

    private ErrorStyle(BiFunction<ErrorRow, String, RuntimeException> error) {
        this.error = error;
    }

    /** Reports every error in the response header, with this type. */
    public static ErrorStyle header(ErrorType type) {
        return new ErrorStyle((row, text) -> new HeaderError(row, type, text));
    }

    /** Reports every error as a gRPC status with this code. */
    public static ErrorStyle status(Status.Code code) {
        return new ErrorStyle((row, text) ->
                row.attachTo(code.toStatus().withDescription(text)).asRuntimeException());
    }

    /** Returns this style, except that one error is reported in the response header. */
    public ErrorStyle exceptInHeader(ErrorRow excepted) {
        return new ErrorStyle((row, text) ->
                row == excepted
                        ? new HeaderError(row, row.header(), text)
                        : error.apply(row, text));
    }

    /** Wraps a handler so that its errors are reported in this style. */
    public <Q, A> Function<Q, CompletionStage<A>> of(Function<Q, CompletionStage<A>> call) {
        return request -> {
            try {
                return call.apply(request)
                        .exceptionallyCompose(
                                failure -> CompletableFuture.failedFuture(converted(failure)));
            } catch (ApiException refused) {
                throw error.apply(refused.row(), refused.getMessage());
            }
        };
    }

    /**
     * Converts a failure to this error style. A loss-of-leadership error is returned unchanged,
     * because all calls report it the same way.
     */
    private Throwable converted(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof ApiException refused) {
            return error.apply(refused.row(), refused.getMessage());
        }
        return cause instanceof PlacementException refused
                        && PlacementErrorRows.of(refused.error()) != ErrorCatalogue.NOT_LEADER
                ? error.apply(PlacementErrorRows.of(refused), PlacementErrorRows.text(refused))
                : cause;
    }
}
