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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.tests.process.LocalCluster;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Elections;

/** Three members that serve only etcd's API, and jetcd clients for them. */
final class JetcdCluster implements AutoCloseable {
    /**
     * Whether members and clients use TLS. With TLS, both present certificates from one CA, and a
     * client that has not logged in acts as {@code node}, the user named in its certificate.
     */
    enum Transport {
        PLAIN,
        TLS
    }

    private final LocalCluster processes;
    private final Optional<SslContext> tls;
    private final Client client;

    JetcdCluster(Transport transport, Path directory, String... flags) throws Exception {
        Optional<Certificates> certificates =
                transport == Transport.TLS ? Optional.of(Certificates.issue()) : Optional.empty();
        tls = certificates.isPresent() ? Optional.of(tls(certificates.get())) : Optional.empty();
        processes = processes(certificates, directory, flags);
        client = client(processes.clientUrls());
    }

    /** Starts the members and waits until all of them serve. */
    void start() {
        processes.start();
        for (NodeProcess node : processes.nodes()) {
            Await.until(
                    "member " + node.name() + " ready",
                    () -> node.output().contains("ready to serve client requests"));
        }
    }

    private static LocalCluster processes(
            Optional<Certificates> certificates, Path directory, String... flags) throws Exception {
        List<String> all = new ArrayList<>(Elections.slowWith("--etcd-only"));
        all.addAll(List.of(flags));
        if (certificates.isPresent()) {
            all.add("--client-cert-auth");
        }
        return new LocalCluster(
                List.of("file", "h2", "file"),
                directory,
                all,
                name -> List.of(),
                certificates.isPresent()
                        ? Optional.of(certificates.get().files(directory, true))
                        : Optional.empty());
    }

    private static SslContext tls(Certificates certificates) throws Exception {
        return GrpcSslContexts.forClient()
                .trustManager(certificates.authority().toTrustManagerFactory())
                .keyManager(certificates.node().toKeyManagerFactory())
                .build();
    }

    LocalCluster processes() {
        return processes;
    }

    /** Returns a round-robin client of all members, which is closed with the cluster. */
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
        processes.close();
    }
}
