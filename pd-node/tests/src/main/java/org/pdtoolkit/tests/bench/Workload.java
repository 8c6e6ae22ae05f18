package org.pdtoolkit.tests.bench;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The gRPC requests that a {@link LoadConnection} sends.
 *
 * @param streaming whether all requests of a connection share one call
 * @param requests encoded requests, from which each connection draws at random
 */
public record Workload(String path, boolean streaming, List<byte[]> requests, Check check) {
    /** Decides whether a response is the expected one. */
    public interface Check {
        boolean accepts(byte[] response) throws InvalidProtocolBufferException;
    }

    /** Returns a workload with {@code count} requests from the supplier. */
    public static <Q extends Message> Workload of(
            MethodDescriptor<Q, ?> method, int count, Supplier<Q> request, Check check) {
        return new Workload(
                "/" + method.getFullMethodName(),
                method.getType() != MethodDescriptor.MethodType.UNARY,
                Stream.generate(request).limit(count).map(Message::toByteArray).toList(),
                check);
    }
}
