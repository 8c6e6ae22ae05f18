package org.pdtoolkit.tests.robustness;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.net.port.RawBytesMarshaller;

/**
 * A gRPC call of any method, with messages as raw bytes.
 *
 * @param first a future for the first response; never completes if there is none
 */
record RawRpc(
        ClientCall<byte[], byte[]> call,
        CompletableFuture<byte[]> first,
        CompletableFuture<Status> end) {
    /** Sends the requests and closes the sending side. */
    static RawRpc call(
            Channel channel,
            String method,
            CallOptions options,
            Metadata headers,
            List<byte[]> requests) {
        MethodDescriptor<byte[], byte[]> descriptor =
                MethodDescriptor.newBuilder(
                                RawBytesMarshaller.INSTANCE, RawBytesMarshaller.INSTANCE)
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .setFullMethodName(method)
                        .build();
        RawRpc rpc =
                new RawRpc(
                        channel.newCall(descriptor, options),
                        new CompletableFuture<>(),
                        new CompletableFuture<>());
        rpc.call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] response) {
                        rpc.first.complete(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        rpc.end.complete(status);
                    }
                },
                headers);
        rpc.call.request(Integer.MAX_VALUE);
        requests.forEach(rpc.call::sendMessage);
        rpc.call.halfClose();
        return rpc;
    }
}
