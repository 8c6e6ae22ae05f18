package org.pdtoolkit.pdapi.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.tests.support.Await;

/**
 * Serves gRPC handlers on a real port for tests. Requests and responses are in protobuf text
 * format. The request header is filled in, and the response header is omitted unless it holds an
 * error.
 */
public final class CallsPort implements AutoCloseable {
    static final long CLUSTER = 7;

    private final ScriptedPlacement placement;
    private final PdServices services;
    private final ClientPort port;
    private final ManagedChannel channel;

    public CallsPort(ScriptedPlacement placement, List<PdCalls> calls, BindableService... others) {
        this.placement = placement;
        placement.clusterId = CLUSTER;
        placement.bootstrapped = true;
        services =
                new PdServices(
                        CallAdmission.of(placement, placement, PdCallsOf.NO_WAIT),
                        1,
                        calls,
                        MemberDialer.ofClient(Optional.empty()));
        List<BindableService> all = new ArrayList<>(services.services());
        all.addAll(List.of(others));
        port =
                ClientPorts.open(
                        all, request -> CompletableFuture.completedFuture(HttpReply.empty(404)));
        channel = ClientPorts.channel(port);
    }

    /** Opens a channel with the user agent of TiFlash's client. The caller closes it. */
    static ManagedChannel tiflashChannel(ClientPort port) {
        return NettyChannelBuilder.forAddress(port.addresses().get(0))
                .usePlaintext()
                .userAgent("grpc-c++/1.44.0 grpc-c/22.0.0")
                .build();
    }

    /** Like {@link #call}, with the user agent of TiFlash's client. */
    <Q, A> String callAsTiflash(MethodDescriptor<Q, A> method, String request) {
        ManagedChannel tiflash = tiflashChannel(port);
        try {
            return call(tiflash, method, request);
        } finally {
            tiflash.shutdownNow();
        }
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Makes a unary call and returns the response, or {@code CODE message} if the call fails. */
    public <Q, A> String call(MethodDescriptor<Q, A> method, String request) {
        return call(channel, method, request);
    }

    private <Q, A> String call(
            ManagedChannel through, MethodDescriptor<Q, A> method, String request) {
        try {
            return text(
                    ClientCalls.blockingUnaryCall(
                            through, method, CallOptions.DEFAULT, request(method, request)));
        } catch (StatusRuntimeException refused) {
            return refused(refused);
        }
    }

    private static String refused(Throwable failure) {
        StatusRuntimeException refused = (StatusRuntimeException) failure;
        return refused.getStatus().getCode() + " " + refused.getStatus().getDescription();
    }

    /**
     * Opens a server stream and returns a queue of its responses. The last element describes how
     * the stream ended.
     */
    public <Q, A> BlockingQueue<String> stream(MethodDescriptor<Q, A> method, String request) {
        BlockingQueue<String> answers = new LinkedBlockingQueue<>();
        ClientCalls.asyncServerStreamingCall(
                channel.newCall(method, CallOptions.DEFAULT),
                request(method, request),
                new StreamObserver<A>() {
                    @Override
                    public void onNext(A answer) {
                        answers.add(text(answer));
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answers.add(refused(failure));
                    }

                    @Override
                    public void onCompleted() {
                        answers.add("OK");
                    }
                });
        return answers;
    }

    /** Waits for the next response of a stream. */
    public static String next(BlockingQueue<String> answers) throws InterruptedException {
        return answers.poll(Await.SECONDS, TimeUnit.SECONDS);
    }

    @SuppressWarnings("unchecked")
    private static <Q, A> Q request(MethodDescriptor<Q, A> method, String text) {
        Message.Builder request =
                ((Message)
                                ((MethodDescriptor.PrototypeMarshaller<Q>)
                                                method.getRequestMarshaller())
                                        .getMessagePrototype())
                        .newBuilderForType();
        boolean checked = request.getDescriptorForType().findFieldByName("header") != null;
        try {
            TextFormat.merge(
                    (checked && !text.contains("header")
                                    ? "header { cluster_id: " + CLUSTER + " } "
                                    : "")
                            + text,
                    request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
        return (Q) request.build();
    }

    private static String text(Object answer) {
        return TextFormat.printer()
                .emittingSingleLine(true)
                .printToString((Message) answer)
                .replace("header { cluster_id: " + CLUSTER + " }", "")
                .replaceFirst("^header \\{ cluster_id: " + CLUSTER + " (revision: \\d+) }", "$1")
                .replace("header { cluster_id: " + CLUSTER + " error {", "header { error {")
                .strip();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        port.close();
        services.close();
        placement.serving = false;
    }
}
