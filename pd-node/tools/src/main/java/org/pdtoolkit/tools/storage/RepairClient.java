package org.pdtoolkit.tools.storage;

import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.peer.PeerHttpClient;
import org.pdtoolkit.member.peer.PeerHttpClient.Listing;
import org.pdtoolkit.net.grpc.MemberChannels;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.wire.etcdserverpb.AuthGrpc;
import org.pdtoolkit.wire.etcdserverpb.AuthenticateRequest;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListResponse;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveRequest;

/**
 * The steps of a repair that call the other members. Connects with the node's own certificates, as
 * {@code --join} does. Not thread-safe.
 */
final class RepairClient implements AutoCloseable {
    private static final int PEER_TIMEOUT_MILLIS = 3_000;
    private static final int CALL_SECONDS = 15;

    /** How long to retry a change. A cluster refuses changes for 5 s after a member connects. */
    private static final int RETRY_SECONDS = 30;

    private static final int PAUSE_MILLIS = 500;

    private final NodeConfig config;
    private final Optional<Login> login;
    private final PrintStream progress;
    private final MemberChannels channels;
    private final Metadata headers = new Metadata();
    private String endpoint;

    record Login(String user, String password) {}

    RepairClient(NodeConfig config, Optional<Login> login, PrintStream progress) {
        this.config = config;
        this.login = login;
        this.progress = progress;
        this.channels = new MemberChannels(TlsSettings.toClientPorts(config));
    }

    List<String> ownPeerUrls() {
        return config.advertisePeerUrls().stream().map(URI::toString).toList();
    }

    /** Returns the member that has one of this node's peer URLs. */
    Optional<Member> ownEntry(Listing cluster) {
        Set<String> own = NodeConfig.resolved(new TreeSet<>(ownPeerUrls()));
        return cluster.members().stream()
                .filter(
                        member ->
                                NodeConfig.resolved(new TreeSet<>(member.peerUrls())).stream()
                                        .anyMatch(own::contains))
                .findFirst();
    }

    /** Returns one of this node's peer URLs at which a member responds. */
    Optional<String> runningAt() {
        return ownPeerUrls().stream()
                .filter(url -> !askPeer(url, new ArrayList<>()).isEmpty())
                .findFirst();
    }

    private List<Member> askPeer(String url, List<String> failures) {
        SSLSocketFactory tls =
                TlsSettings.peers(config)
                        .filter(files -> url.startsWith("https:"))
                        .map(files -> TlsContexts.jdkClient(files).getSocketFactory())
                        .orElse(null);
        try {
            return PeerHttpClient.members(URI.create(url), tls, PEER_TIMEOUT_MILLIS).members();
        } catch (IOException e) {
            failures.add(url + ": " + e.getMessage());
            return List.of();
        }
    }

    /**
     * Finds a member that serves a linearizable read, which proves a quorum, and uses it for all
     * later calls.
     *
     * @param given client URLs to try; if empty, the configuration and {@code stored} supply them
     */
    Listing connect(List<String> given, List<Member> stored) {
        List<String> failures = new ArrayList<>();
        for (String url : given.isEmpty() ? knownEndpoints(stored, failures) : given) {
            endpoint = url;
            try {
                login.ifPresent(this::authenticate);
                return members();
            } catch (StatusRuntimeException e) {
                if (isAccessDenied(e)) {
                    throw refused("list the members", e);
                }
                failures.add(url + ": " + reason(e));
            }
        }
        if (failures.isEmpty()) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    "no other member is known; nothing was changed. Give the node's --config"
                            + " file, and --endpoints if it names no other member. The only"
                            + " member of a cluster must be restored from a backup");
        }
        throw new OfflineException(
                ExitCode.NO_QUORUM,
                "no other member confirms a quorum; nothing was changed:\n  "
                        + String.join("\n  ", failures)
                        + "\nStart the other members or give their client URLs with --endpoints."
                        + " If a majority is lost, run 'pdctl recover'");
    }

    private List<String> knownEndpoints(List<Member> stored, List<String> failures) {
        List<Member> members = new ArrayList<>();
        config.initialCluster().values().stream()
                .flatMap(List::stream)
                .filter(url -> !ownPeerUrls().contains(url))
                .forEach(url -> members.addAll(askPeer(url, failures)));
        members.addAll(stored);
        Set<String> urls = new LinkedHashSet<>();
        config.join().orElse(List.of()).forEach(url -> urls.add(url.toString()));
        members.stream().filter(m -> !m.learner()).forEach(m -> urls.addAll(m.clientUrls()));
        config.advertiseClientUrls().forEach(url -> urls.remove(url.toString()));
        return List.copyOf(urls);
    }

    private void authenticate(Login as) {
        AuthenticateRequest request =
                AuthenticateRequest.newBuilder()
                        .setName(as.user())
                        .setPassword(as.password())
                        .build();
        String token =
                AuthGrpc.newBlockingStub(channels.to(endpoint))
                        .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                        .authenticate(request)
                        .getToken();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }

    private ClusterGrpc.ClusterBlockingStub stub() {
        return ClusterGrpc.newBlockingStub(channels.to(endpoint))
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private Listing members() {
        MemberListResponse response =
                stub().memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
        List<Member> members =
                response.getMembersList().stream()
                        .map(
                                m ->
                                        new Member(
                                                m.getID(),
                                                m.getName(),
                                                m.getPeerURLsList(),
                                                m.getClientURLsList(),
                                                m.getIsLearner()))
                        .toList();
        return new Listing(response.getHeader().getClusterId(), members);
    }

    /** Removes a member, and returns only when a linearizable read no longer lists it. */
    void remove(long id) throws InterruptedException {
        MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
        retry(
                "remove member " + Long.toHexString(id),
                () -> {
                    Listing cluster = members();
                    while (cluster.members().stream().anyMatch(m -> m.id() == id)) {
                        stub().memberRemove(request);
                        cluster = members();
                    }
                    return cluster;
                });
    }

    /**
     * Adds this node as a learner, so that the quorum does not depend on it before it has the data.
     *
     * @param voter whether to add a voter if the cluster has no room for another learner
     * @return the members, including the new one
     */
    Listing add(boolean voter) throws InterruptedException {
        return retry(
                "add this node",
                () -> {
                    Listing cluster = members();
                    while (ownEntry(cluster).isEmpty()) {
                        // With a single voter, a second one would be needed for the quorum at once.
                        long voters = cluster.members().stream().filter(m -> !m.learner()).count();
                        addOnce(voter && voters > 1);
                        cluster = members();
                    }
                    return cluster;
                });
    }

    private void addOnce(boolean voterAllowed) {
        MemberAddRequest.Builder request =
                MemberAddRequest.newBuilder().addAllPeerURLs(ownPeerUrls());
        try {
            stub().memberAdd(request.setIsLearner(true).build());
        } catch (StatusRuntimeException e) {
            if (!voterAllowed || !reason(e).contains("too many learner")) {
                throw e;
            }
            stub().memberAdd(request.setIsLearner(false).build());
        }
    }

    private Listing retry(String action, Supplier<Listing> attempt) throws InterruptedException {
        Deadline deadline = Deadline.after(RETRY_SECONDS, TimeUnit.SECONDS);
        String reported = "";
        while (true) {
            try {
                return attempt.get();
            } catch (StatusRuntimeException e) {
                if (isAccessDenied(e) || deadline.isExpired()) {
                    throw refused(action, e);
                }
                if (!reason(e).equals(reported)) {
                    reported = reason(e);
                    progress.println("cannot " + action + " yet, retrying: " + reported);
                }
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    private static boolean isAccessDenied(StatusRuntimeException failure) {
        Status.Code code = failure.getStatus().getCode();
        return code == Status.Code.PERMISSION_DENIED
                || code == Status.Code.UNAUTHENTICATED
                || reason(failure).contains("user name is empty")
                || reason(failure).contains("etcdserver: authentication");
    }

    private OfflineException refused(String action, StatusRuntimeException failure) {
        String next =
                isAccessDenied(failure)
                        ? "If authentication is enabled, give --user and --password-file of an"
                                + " etcd user with the root role"
                        : "Check the cluster with 'pdctl doctor', then run this command again";
        return new OfflineException(
                ExitCode.NO_QUORUM,
                "cannot " + action + " through " + endpoint + ": " + reason(failure) + ". " + next);
    }

    private static String reason(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        if (status.getCause() != null && status.getCause().getMessage() != null) {
            return status.getCause().getMessage();
        }
        return status.getDescription() == null ? status.getCode().name() : status.getDescription();
    }

    @Override
    public void close() {
        channels.close();
    }
}
