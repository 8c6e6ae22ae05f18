package org.pdtoolkit.pdapi.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.grpc.UnaryResponses;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.pdapi.access.EndpointTable.Loading;
import org.pdtoolkit.pdapi.errors.PlacementErrorRows;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/**
 * Runs a unary call: checks the common preconditions, invokes the handler and sends the result. A
 * response without a header gets the success header. A {@link HeaderError} becomes a response that
 * contains only a header. A gRPC status is sent unchanged.
 *
 * <p>The message types share no interface, so the {@code header} field is accessed through protobuf
 * descriptors.
 *
 * <p>Runs on the network event loops. The response is sent by the thread that completes the
 * handler's future.
 */
public final class UnaryCall<Q extends Message, A> implements ServerCalls.UnaryMethod<Q, A> {

    private static final String HEADER = "header";

    private final CallAdmission admission;
    private final Access access;
    private final Loading loading;
    private final Function<Q, ? extends CompletionStage<A>> handler;
    private final FieldDescriptor requestHeader;

    /** Builds a response that has only a header; empty if the response type has no header. */
    private final Optional<Function<ResponseHeader, A>> headerOnly;

    UnaryCall(
            CallAdmission admission,
            MethodDescriptor<Q, A> method,
            Access access,
            Function<Q, ? extends CompletionStage<A>> handler,
            Optional<Function<ResponseHeader, A>> headerOnly) {
        this.admission = admission;
        this.access = access;
        this.loading = EndpointTable.ofRpc(method.getFullMethodName()).loading();
        this.handler = handler;
        this.headerOnly = headerOnly;
        this.requestHeader =
                prototype(method.getRequestMarshaller())
                        .getDescriptorForType()
                        .findFieldByName(HEADER);
    }

    /** Returns a call whose handler returns messages, with or without a header. */
    static <Q extends Message, A extends Message> UnaryCall<Q, A> ofMessages(
            CallAdmission admission,
            MethodDescriptor<Q, A> method,
            Access access,
            Function<Q, ? extends CompletionStage<A>> handler) {
        A empty = prototype(method.getResponseMarshaller());
        FieldDescriptor field = empty.getDescriptorForType().findFieldByName(HEADER);
        if (field == null) {
            return new UnaryCall<>(admission, method, access, handler, Optional.empty());
        }
        Function<A, A> complete =
                response ->
                        response.hasField(field)
                                ? response
                                : with(response, field, admission.checks().header());
        return new UnaryCall<>(
                admission,
                method,
                access,
                request -> handler.apply(request).thenApply(complete),
                Optional.of(header -> with(empty, field, header)));
    }

    private static <T> T prototype(MethodDescriptor.Marshaller<T> marshaller) {
        return ((MethodDescriptor.PrototypeMarshaller<T>) marshaller).getMessagePrototype();
    }

    @Override
    public void invoke(Q request, StreamObserver<A> client) {
        UnaryResponses.send(
                client,
                () -> admission.run(access, loading, header(request), request, handler),
                failure -> fail(client, failure));
    }

    /**
     * Returns the request header. Returns the default header if an {@link Access#ANY_MEMBER}
     * request has no header or a header of another protobuf type.
     */
    private RequestHeader header(Q request) {
        return requestHeader != null
                        && request.getField(requestHeader) instanceof RequestHeader present
                ? present
                : RequestHeader.getDefaultInstance();
    }

    @SuppressWarnings("unchecked")
    private static <A extends Message> A with(
            A response, FieldDescriptor field, ResponseHeader header) {
        return (A) response.toBuilder().setField(field, header).build();
    }

    private void fail(StreamObserver<A> client, Throwable failure) {
        Optional<Status> moved =
                hidesLeaderChange(failure) && !admission.checks().answersWhileLoading(loading)
                        ? admission.checks().leaderChangeRefusal()
                        : Optional.empty();
        if (moved.isPresent()) {
            client.onError(moved.get().asRuntimeException());
        } else if (failure instanceof HeaderError refused && headerOnly.isPresent()) {
            UnaryResponses.replyWithError(
                    client,
                    refused.complete(
                            headerOnly.get().apply(refused.header(admission.checks().clusterId()))),
                    refused.row());
        } else if (failure instanceof StatusRuntimeException refused) {
            client.onError(refused);
        } else if (failure instanceof ApiException refused) {
            fail(client, translated(refused));
        } else if (failure instanceof PlacementException refused) {
            fail(client, translated(refused));
        } else {
            client.onError(internal(failure).asRuntimeException());
        }
    }

    /** Returns whether an error would not make the client look for a new leader. */
    private boolean hidesLeaderChange(Throwable failure) {
        if (failure instanceof HeaderError refused
                && refused.row() == ErrorCatalogue.NOT_BOOTSTRAPPED) {
            return true;
        }
        boolean vague =
                failure instanceof HeaderError
                        || failure instanceof KvException
                        || (failure instanceof StatusRuntimeException refused
                                && refused.getStatus().getCode() == Status.Code.UNKNOWN);
        return vague && access != Access.ANY_MEMBER && access != Access.BOOTSTRAPPED_OR_FOLLOWER;
    }

    private static RuntimeException translated(ApiException refused) {
        ErrorRow row = refused.row();
        return row.header() == ErrorType.OK
                ? row.attachTo(row.grpcCode().toStatus().withDescription(refused.getMessage()))
                        .asRuntimeException()
                : new HeaderError(row, row.header(), refused.getMessage());
    }

    /** Converts loss of leadership to a gRPC status, and any other failure to a header error. */
    private static RuntimeException translated(PlacementException refused) {
        if (refused.error() == PlacementError.NOT_LEADER
                || refused.error() == PlacementError.NOT_LEADER_ANYMORE) {
            return PlacementErrorRows.of(refused.error()).status().asRuntimeException();
        }
        ErrorType type = PlacementErrorRows.of(refused.error()).header();
        return new HeaderError(
                PlacementErrorRows.of(refused),
                type == ErrorType.OK ? ErrorType.UNKNOWN : type,
                PlacementErrorRows.text(refused));
    }

    /** Records an unexpected failure and returns it as UNKNOWN with its message, as PD does. */
    public static Status internal(Throwable cause) {
        FailureLog.record("grpc", cause);
        return Status.UNKNOWN.withDescription(String.valueOf(cause.getMessage()));
    }
}
