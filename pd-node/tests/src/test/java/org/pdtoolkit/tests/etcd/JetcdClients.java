package org.pdtoolkit.tests.etcd;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;

/** Creates jetcd clients for a {@link ProcessCluster}, and waits for their calls. */
final class JetcdClients implements AutoCloseable {
    /**
     * Whether members and clients use TLS. With TLS, both present certificates from one CA, and a
     * client that has not logged in acts as {@code node}, the user named in its certificate.
     */
    enum Transport {
        PLAIN,
        TLS;

        ProcessCluster cluster(ClusterSpec spec, Certificates certificates) throws Exception {
            return this == PLAIN
                    ? new ProcessCluster(spec)
                    : new ProcessCluster(
                            spec.flags("--client-cert-auth"),
                            Optional.of(certificates.files(spec.directory(), true)));
        }
    }

    private final ProcessCluster processes;
    private final Optional<SslContext> tls;
    private final Client client;

    JetcdClients(ProcessCluster processes, Certificates certificates) throws Exception {
        this.processes = processes;
        boolean secure = processes.clientUrl("pd1").startsWith("https:");
        tls = secure ? Optional.of(tls(certificates)) : Optional.empty();
        client = client(processes.clientUrls());
    }

    private static SslContext tls(Certificates certificates) throws Exception {
        return GrpcSslContexts.forClient()
                .trustManager(certificates.authority().toTrustManagerFactory())
                .keyManager(certificates.node().toKeyManagerFactory())
                .build();
    }

    /** Returns a round-robin client of all members, which is closed with this object. */
    Client client() {
        return client;
    }

    /** Returns a round-robin client of the given members. */
    Client client(List<String> urls) {
        return builder(urls).build();
    }

    /** Returns a client of one member, without failover. */
    Client clientOf(String name) {
        return client(List.of(processes.clientUrl(name)));
    }

    /** Returns a builder for a client that uses the named member and fails over to the next. */
    ClientBuilder clientFrom(String name) {
        List<String> urls = urlsWithout(name);
        urls.add(0, processes.clientUrl(name));
        return builder(urls).loadBalancerPolicy("pick_first");
    }

    private ClientBuilder builder(List<String> urls) {
        ClientBuilder builder = Client.builder().endpoints(urls.toArray(String[]::new));
        tls.ifPresent(builder::sslContext);
        return builder;
    }

    /** Returns the client URLs of all members except the named one. */
    List<String> urlsWithout(String name) {
        List<String> urls = new ArrayList<>(processes.clientUrls());
        urls.remove(processes.clientUrl(name));
        return urls;
    }

    /** Returns the name of the member that reports itself as leader. */
    String leader() throws Exception {
        for (NodeProcess node : processes.nodes()) {
            StatusResponse status = status(client, node.name());
            if (status.getLeader() == status.getHeader().getMemberId()) {
                return node.name();
            }
        }
        throw new IllegalStateException("no leader");
    }

    StatusResponse status(Client of, String name) throws Exception {
        return get(of.getMaintenanceClient().statusMember(processes.clientUrl(name)));
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(Await.SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Retries an idempotent call until it succeeds. A call that is in flight when the leader dies
     * may have been applied, or may be lost and fail only after a delay.
     */
    static void untilDone(String what, Supplier<CompletableFuture<?>> call) {
        Await.until(
                what,
                () ->
                        call.get()
                                .orTimeout(Elections.SLOW_SECONDS, TimeUnit.SECONDS)
                                .handle((done, failure) -> failure == null)
                                .join());
    }

    /**
     * Waits for a call that must fail, and returns the server's error, or the client-side error if
     * the server sent none.
     */
    static String refusal(CompletableFuture<?> future) {
        return refusal(assertThrows(ExecutionException.class, () -> get(future)).getCause());
    }

    /**
     * Unwraps a failure. jetcd's KV client throws gRPC's exception directly, the other clients wrap
     * it once, and authentication wraps it twice.
     */
    static String refusal(Throwable failure) {
        String text = failure.toString();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof EtcdException refused) {
                text = refused.getErrorCode() + ": " + refused.getMessage();
            } else if (cause instanceof StatusRuntimeException refused) {
                Status status = refused.getStatus();
                text = status.getCode() + ": " + status.getDescription();
            }
        }
        return text;
    }

    @Override
    public void close() {
        client.close();
    }
}
