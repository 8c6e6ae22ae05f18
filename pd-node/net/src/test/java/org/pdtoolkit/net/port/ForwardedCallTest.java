package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixes the order of events that real connections produce only in a race. */
class ForwardedCallTest {
    private final List<String> sent = new ArrayList<>();
    private ClientCall.Listener<String> leader;
    private boolean cancelled;

    /** gRPC frees the buffer of a unary response only when the call is closed. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallIsClosedWheneverItsClientCancels(boolean beforeTheResponse) {
        ServerCall.Listener<String> client =
                ForwardedCall.start(new Downstream(), new UpstreamChannel(), new Metadata());
        Runnable cancel =
                () -> {
                    cancelled = true;
                    client.onCancel();
                };
        Runnable respond = () -> leader.onMessage("response");
        (beforeTheResponse ? List.of(cancel, respond) : List.of(respond, cancel))
                .forEach(Runnable::run);
        leader.onClose(Status.CANCELLED, new Metadata());

        assertEquals(List.of("response", "CANCELLED"), sent);
    }

    private final class UpstreamChannel extends Channel {
        @Override
        @SuppressWarnings("unchecked")
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return (ClientCall<Q, A>) new Upstream();
        }

        @Override
        public String authority() {
            return "leader";
        }
    }

    private final class Downstream extends ServerCall<String, String> {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(String message) {
            sent.add(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            sent.add(status.getCode().name());
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }

        @Override
        public MethodDescriptor<String, String> getMethodDescriptor() {
            return null;
        }
    }

    private final class Upstream extends ClientCall<String, String> {
        @Override
        public void start(Listener<String> listener, Metadata headers) {
            leader = listener;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(String message, Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(String message) {}
    }
}
