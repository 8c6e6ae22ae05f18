package org.pdtoolkit.tests.burst;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.util.List;
import java.util.Set;

/**
 * The requests of a gRPC call, and what it must get.
 *
 * @param method the full method name
 * @param endings the statuses with which the call may end
 */
record Call(
        String method,
        Shape shape,
        List<? extends MessageLite> requests,
        Check check,
        Set<Status.Code> endings) {

    enum Shape {
        /** One response for each request. */
        PAIRED,
        /** Any number of responses, and then the status. */
        STREAMED,
        /** At least one response. The client cancels the call at the end of the burst. */
        ENDLESS
    }

    /** Throws {@link ProtocolViolation} unless a response belongs to this call. */
    interface Check {
        /** Returns the error in the response's header, or an empty string. */
        String verify(int index, byte[] response) throws InvalidProtocolBufferException;
    }

    static Call of(String method, Shape shape, List<? extends MessageLite> requests, Check check) {
        return new Call(method, shape, requests, check, Set.of(Status.Code.OK));
    }

    static Call unary(String method, MessageLite request, Check check) {
        return of(method, Shape.PAIRED, List.of(request), check);
    }

    Call endingWith(Status.Code... codes) {
        return new Call(method, shape, requests, check, Set.of(codes));
    }
}
