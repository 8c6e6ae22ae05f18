package org.pdtoolkit.tests.process;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.etcdserverpb.AuthGrpc;
import org.pdtoolkit.wire.etcdserverpb.AuthenticateRequest;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;

/** An etcd client that connects to one member, with or without an auth token. Thread-safe. */
public final class EtcdSession implements AutoCloseable {
    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final int CALL_SECONDS = 15;

    private final ManagedChannel connection;
    private final Channel channel;

    private EtcdSession(ManagedChannel connection, Channel channel) {
        this.connection = connection;
        this.channel = channel;
    }

    /** Returns a client that sends no token. */
    public static EtcdSession anonymous(String url) {
        ManagedChannel connection = connect(url);
        return new EtcdSession(connection, connection);
    }

    public static EtcdSession withToken(String url, String token) {
        Metadata metadata = new Metadata();
        metadata.put(TOKEN, token);
        ManagedChannel connection = connect(url);
        return new EtcdSession(
                connection,
                ClientInterceptors.intercept(
                        connection, MetadataUtils.newAttachHeadersInterceptor(metadata)));
    }

    /** Authenticates at the given member and returns the token. */
    public static String login(String url, String user, String password) {
        try (EtcdSession session = anonymous(url)) {
            return session.auth()
                    .authenticate(
                            AuthenticateRequest.newBuilder()
                                    .setName(user)
                                    .setPassword(password)
                                    .build())
                    .getToken();
        }
    }

    private static ManagedChannel connect(String url) {
        URI uri = URI.create(url);
        return ManagedChannelBuilder.forAddress(uri.getHost(), uri.getPort())
                .usePlaintext()
                .build();
    }

    public KVGrpc.KVBlockingStub kv() {
        return bounded(KVGrpc.newBlockingStub(channel));
    }

    public LeaseGrpc.LeaseBlockingStub lease() {
        return bounded(LeaseGrpc.newBlockingStub(channel));
    }

    public AuthGrpc.AuthBlockingStub auth() {
        return bounded(AuthGrpc.newBlockingStub(channel));
    }

    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return bounded(MaintenanceGrpc.newBlockingStub(channel));
    }

    public ClusterGrpc.ClusterBlockingStub cluster() {
        return bounded(ClusterGrpc.newBlockingStub(channel));
    }

    /** Opens a watch stream, which only one thread may use. */
    public BlockingClientCall<WatchRequest, WatchResponse> watch() {
        return bounded(WatchGrpc.newBlockingV2Stub(channel)).watch();
    }

    private static <S extends AbstractStub<S>> S bounded(S stub) {
        return stub.withWaitForReady().withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns the status code and message with which {@code call} fails, or {@code OK}. */
    public static String refusal(Runnable call) {
        try {
            call.run();
            return "OK";
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + " " + e.getStatus().getDescription();
        }
    }

    /** Retries {@code call} until a leader is available to serve it. */
    public static void untilServed(Duration timeout, Runnable call) {
        Await.until(
                "a leader",
                timeout,
                () -> {
                    try {
                        call.run();
                        return true;
                    } catch (StatusRuntimeException e) {
                        if (e.getStatus().getCode() == Status.Code.UNAVAILABLE
                                || e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                            return false;
                        }
                        throw e;
                    }
                });
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
