package org.pdtoolkit.etcdapi.grpc;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.net.auth.PasswordHasher;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.WaitingCalls;
import org.pdtoolkit.net.work.BackgroundPool;

/**
 * Assembles etcd's gRPC services for the client port. Each service has the same interceptors, in
 * etcd's order: message size and format, learner, client version, leader, and authorization.
 *
 * <p>Thread-safe.
 */
public final class EtcdServices implements AutoCloseable {
    /**
     * Size of the maintenance pool. Kept small, because each running task holds a snapshot of the
     * whole store.
     */
    private static final int MAINTENANCE_THREADS = 2;

    private static final int MAINTENANCE_QUEUE_MAX = 16;

    private final ReadPool reads;
    private final BackgroundPool maintenance;
    private final RequireLeaderInterceptor leader;
    private final MemberConnections channels;
    private final PasswordHasher passwords;
    private final EtcdKv store;
    private final AuthInterceptor access;
    private final List<BindableService> services;

    /**
     * Creates the services.
     *
     * @param timer runs short periodic tasks, such as leader checks
     * @param tls this node's TLS files, for calls to the leader
     */
    public EtcdServices(EtcdBackend backend, ScheduledExecutorService timer, MemberDialer members) {
        ResponseHeaders headers = new ResponseHeaders(backend.clusterId(), backend.consensus());
        store = new CallerScopedKv(backend.kv());
        reads = new ReadPool(store);
        maintenance = new BackgroundPool("maintenance", MAINTENANCE_THREADS, MAINTENANCE_QUEUE_MAX);
        leader =
                new RequireLeaderInterceptor(backend.consensus(), backend.electionTimeout(), timer);
        channels = members.connections("leases");
        LeaderCalls toLeader =
                new LeaderCalls(backend.consensus(), channels, timer, backend.requestTimeout());
        ForwardedCallInterceptor leaderOnly = new ForwardedCallInterceptor(backend.consensus());
        LearnerInterceptor learner = new LearnerInterceptor(backend.consensus());
        ClientVersionInterceptor version = new ClientVersionInterceptor();
        EtcdAccess who = backend.access();
        passwords = who.passwords();
        access = new AuthInterceptor(who.auth(), who.tokens(), who.certificateNames());
        MessageSizeInterceptor messages = new MessageSizeInterceptor(backend.messageBytesMax());
        KvGrpcService kv = new KvGrpcService(store, reads, headers, backend.requestBytesMax());
        ClusterGrpcService cluster =
                new ClusterGrpcService(backend.members(), backend.consensus(), toLeader, headers);
        LeaseGrpcService leases = new LeaseGrpcService(store, toLeader, headers);
        WatchGrpcService watch =
                new WatchGrpcService(
                        store, headers, backend.messageBytesMax(), timer, backend.watchProgress());
        LockWaiter.Dependencies queues = new LockWaiter.Dependencies(store, reads, leases, timer);
        services =
                List.of(
                                kv.definition(),
                                watch.bindService(),
                                leases.bindService(),
                                new ElectionGrpcService(queues, headers).bindService(),
                                new LockGrpcService(queues, headers).bindService(),
                                cluster.bindService(),
                                new MaintenanceGrpcService(backend, headers, maintenance)
                                        .bindService(),
                                new AuthGrpcService(who, headers).bindService())
                        .stream()
                        .map(service ->
                                ServerInterceptors.interceptForward(
                                        service,
                                        learner,
                                        version,
                                        leader,
                                        leaderOnly,
                                        access,
                                        new WaitingCalls()))
                        .map(messages::before)
                        .<BindableService>map(service -> () -> service)
                        .toList();
    }

    public List<BindableService> services() {
        return services;
    }

    /**
     * Returns the store as seen by the caller of the current RPC, with etcd's permission and quota
     * checks. An RPC that has not passed {@link #authenticator} counts as anonymous.
     */
    public EtcdKv clientKv() {
        return store;
    }

    /** Returns the interceptor that identifies a caller by token or client certificate. */
    public ServerInterceptor authenticator() {
        return access;
    }

    /** Marks a call that a member forwards, so that its certificate does not count as the user. */
    public static void ignoreCertificate(Metadata headers) {
        headers.put(AuthInterceptor.GATEWAY, "*/*");
    }

    /** Stops the thread pools and closes the channels to other members. */
    @Override
    public void close() {
        leader.close();
        channels.close();
        reads.close();
        // Do not interrupt threads that are reading a store snapshot.
        maintenance.drain();
        passwords.close();
    }
}
