package org.pdtoolkit.etcdapi.grpc;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.function.Executable;
import org.pdtoolkit.etcdapi.gateway.JsonGateway;
import org.pdtoolkit.etcdapi.gateway.LocalServices;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.machine.KvLimits;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.CompactionPolicy;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.member.start.StoreBounds;
import org.pdtoolkit.net.auth.PasswordHasher;
import org.pdtoolkit.net.auth.SimpleTokens;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/**
 * A single member that serves etcd's gRPC services and JSON gateway, with a real store, files and
 * sockets.
 */
final class EtcdNode implements AutoCloseable {
    static final int REQUEST_BYTES_MAX = 1_572_864;
    static final int MESSAGE_BYTES_MAX = 2_097_152;

    static final long QUOTA_BYTES = 5 << 20;
    private static final int TICK_MILLIS = 20;
    private static final int ELECTION_TICKS = 10;

    final NodeRuntime runtime;
    final ManagedChannel channel;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final EtcdServices services;
    private final LocalServices local;
    private final ClientPort port;

    private static EtcdAccess access(AuthControl auth) {
        SimpleTokens tokens =
                new SimpleTokens(
                        300,
                        System::nanoTime,
                        () -> auth.local().revision(),
                        () -> 0,
                        index -> CompletableFuture.completedFuture(null));
        return new EtcdAccess(auth, tokens, new PasswordHasher(4), false);
    }

    private EtcdNode(
            NodeRuntime runtime, Optional<Consensus> consensus, UnaryOperator<EtcdKv> store) {
        this.runtime = runtime;
        EtcdBackend backend =
                new EtcdBackend(
                        store.apply(runtime.etcd()),
                        consensus.orElse(runtime.consensus()),
                        runtime.maintenance(),
                        runtime.members(),
                        runtime.raftClusterId(),
                        REQUEST_BYTES_MAX,
                        Duration.ofMillis(runtime.options().electionTimeoutMillis()),
                        Duration.ofMillis(runtime.options().requestTimeoutMillis()),
                        Duration.ofMillis(100),
                        QUOTA_BYTES,
                        access(runtime.auth()),
                        runtime.alarms());
        services = new EtcdServices(backend, timer, MemberDialer.ofClient(Optional.empty()));
        local = LocalServices.open(services.services(), List.of());
        port =
                ClientPorts.open(
                        services.services(), new JsonGateway(local.channel(), local.executor()));
        channel =
                NettyChannelBuilder.forAddress(address())
                        .usePlaintext()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build();
    }

    InetSocketAddress address() {
        return port.addresses().get(0);
    }

    static EtcdNode start(Path directory) throws Exception {
        return start(directory, Optional.empty());
    }

    /**
     * Starts the member. If {@code consensus} is present, the services use it in place of the
     * member's real Raft state.
     */
    static EtcdNode start(Path directory, Optional<Consensus> consensus) throws Exception {
        return start(directory, consensus, UnaryOperator.identity());
    }

    /** Starts the member. The services use the store through {@code store}. */
    static EtcdNode start(
            Path directory, Optional<Consensus> consensus, UnaryOperator<EtcdKv> store)
            throws Exception {
        InetSocketAddress peer = Ports.address();
        List<String> urls = List.of("http://127.0.0.1:" + peer.getPort());
        NodeOptions options =
                new NodeOptions(
                        "m1",
                        "{}",
                        directory,
                        StorageChoice.of("file"),
                        List.of(peer),
                        urls,
                        List.of("http://127.0.0.1:2379"),
                        ReconfigurationRules.DEFAULT,
                        false,
                        new RuntimeOptions(
                                TICK_MILLIS,
                                1,
                                ELECTION_TICKS,
                                true,
                                true,
                                10_000,
                                5_000,
                                REQUEST_BYTES_MAX,
                                KvLimits.DEFAULT.txnOpsMax(),
                                CompactionPolicy.OFF,
                                0,
                                StoreBounds.NONE),
                        null);
        NodeRuntime runtime =
                NodeRuntime.open(
                        options,
                        () -> new InitialCluster(Map.of("m1", urls), "etcd-node"),
                        fatal -> {
                            throw new IllegalStateException(fatal);
                        });
        runtime.start();
        runtime.ready().get(Await.SECONDS, TimeUnit.SECONDS);
        return new EtcdNode(runtime, consensus, store);
    }

    /** Returns the code and message with which the call fails, as clients print them. */
    static String refusal(Executable call) {
        StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, call);
        return refused.getStatus().getCode() + ": " + refused.getStatus().getDescription();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        port.close();
        local.close();
        services.close();
        timer.shutdownNow();
        runtime.close();
    }
}
