package org.pdtoolkit.etcdapi.gateway;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.net.port.HttpReply;

/** Converts the response or failure of a unary call to an HTTP response. */
final class UnaryResponseListener<A extends Message> extends ClientCall.Listener<A> {
    private final CompletableFuture<HttpReply> reply;
    private A message;

    UnaryResponseListener(CompletableFuture<HttpReply> reply) {
        this.reply = reply;
    }

    @Override
    public void onMessage(A received) {
        message = received;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (!status.isOk()) {
            reply.complete(JsonGateway.failure(status));
        } else if (message == null) {
            reply.complete(
                    JsonGateway.failure(
                            Status.INTERNAL.withDescription("the call ended without a response")));
        } else {
            reply.complete(HttpReply.of(200, JsonGateway.JSON, JsonMessages.print(message)));
        }
    }
}
