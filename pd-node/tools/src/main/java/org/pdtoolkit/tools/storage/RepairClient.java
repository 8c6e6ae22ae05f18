package org.pdtoolkit.tools.storage;

import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.peer.PeerHttpClient;
import org.pdtoolkit.member.peer.PeerHttpClient.Listing;
import org.pdtoolkit.net.errors.CauseChain;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListResponse;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveRequest;

/**
 * The steps of a repair that call the other members. Connects with the node's own certificates, as
 * {@code --join} does. Not thread-safe.
 */
final class RepairClient implements RepairTarget, AutoCloseable {
    private static final int PEER_TIMEOUT_MILLIS = 3_000;
    private static final int CALL_SECONDS = 15;

    /** How long to retry a change. A cluster refuses changes for 5 s after a member connects. */
    private static final int RETRY_SECONDS = 30;

    private static final int PAUSE_MILLIS = 500;

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final NodeConfig config;
    private final PrintStream progress;
    private final MemberDialer dialer;
    private final MemberConnections channels;
    private final Metadata headers = new Metadata();
    private String endpoint;

    record Login(String user, String password) {
        /** Returns Basic credentials, which work whether or not etcd's authentication is on. */
        String basic() {
            byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
            return "Basic " + Base64.getEncoder().encodeToString(pair);
        }
    }

    RepairClient(NodeConfig config, Optional<Login> login, PrintStream progress) {
        this.config = config;
        login.ifPresent(given -> headers.put(AUTHORIZATION, given.basic()));
        this.progress = progress;
        this.dialer = MemberDialer.ofClient(TlsSettings.toClientPorts(config));
        this.channels = dialer.connections("repair");
    }

    @Override
    public List<String> ownPeerUrls() {
        return config.advertisePeerUrls().stream().map(URI::toString).toList();
    }

    @Override
    public Optional<Member> ownEntry(Listing cluster) {
        Set<String> own = NodeConfig.resolved(new TreeSet<>(ownPeerUrls()));
        return cluster.members().stream()
                .filter(member ->
                        NodeConfig.resolved(new TreeSet<>(member.peerUrls())).stream()
                                .anyMatch(own::contains))
                .findFirst();
    }

    @Override
    public Optional<String> runningAt() {
        return ownPeerUrls().stream()
                .filter(url -> !askPeer(url, new ArrayList<>()).isEmpty())
                .findFirst();
    }

    private List<Member> askPeer(String url, List<String> failures) {
        SSLSocketFactory tls = url.startsWith("https:") ? peerTls() : null;
        try {
            return PeerHttpClient.members(URI.create(url), tls, PEER_TIMEOUT_MILLIS).members();
        } catch (IOException e) {
            failures.add(url + ": " + e.getMessage());
            return List.of();
        }
    }

    private SSLSocketFactory peerTls() {
        return TlsSettings.peers(config)
                .map(files -> TlsContexts.jdkClient(files).getSocketFactory())
                .orElse(null);
    }

    private Listing requirePdNode(Listing cluster) {
        if (PeerHttpClient.runsEtcd(cluster, peerTls(), PEER_TIMEOUT_MILLIS)) {
            throw new OfflineException(ExitCode.USAGE, PeerHttpClient.ETCD_REFUSAL);
        }
        return cluster;
    }

    @Override
    public Listing connect(List<String> given, List<Member> stored) {
        List<String> failures = new ArrayList<>();
        for (String url : given.isEmpty() ? knownEndpoints(stored, failures) : given) {
            endpoint = url;
            try {
                return requirePdNode(members());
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
        // A join URL may be a peer URL. If not, the caller reports its failure as a client URL.
        config.join()
                .orElse(List.of())
                .forEach(url -> members.addAll(askPeer(url.toString(), new ArrayList<>())));
        members.addAll(stored);
        Set<String> urls = new LinkedHashSet<>();
        config.join().orElse(List.of()).forEach(url -> urls.add(url.toString()));
        members.stream().filter(m -> !m.learner()).forEach(m -> urls.addAll(m.clientUrls()));
        config.advertiseClientUrls().forEach(url -> urls.remove(url.toString()));
        return urls.stream().sorted(Comparator.comparing(url -> !dialer.prefers(url))).toList();
    }

    /** Members with etcd-only have no identity route. */
    @Override
    public History history() {
        try {
            HttpResult reply = identity();
            int status = reply.status();
            if (status == HttpURLConnection.HTTP_NOT_FOUND
                    || status == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
                return History.NONE;
            }
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException("HTTP status " + status);
            }
            if (JsonTree.parse(Bytes.wrap(reply.body())) instanceof Map<?, ?> identity
                    && identity.get("history") instanceof Map<?, ?> fields) {
                return new History(
                        Long.parseUnsignedLong(String.valueOf(fields.get("id"))),
                        Long.parseUnsignedLong(String.valueOf(fields.get("predecessor"))),
                        History.Origin.valueOf(
                                String.valueOf(fields.get("origin")).toUpperCase(Locale.ROOT)),
                        Instant.parse(String.valueOf(fields.get("started"))).toEpochMilli());
            }
            throw new IOException("the response has no history");

        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            throw refused("read the history", Status.UNAVAILABLE.withCause(e).asRuntimeException());
        }
    }

    private HttpResult identity() throws IOException {
        ClassicHttpRequest request = HttpSender.request("GET", "/pd/api/v1/admin/identity");
        if (headers.containsKey(AUTHORIZATION)) {
            request.addHeader("Authorization", headers.get(AUTHORIZATION));
        }
        try {
            return channels.send(Destination.at(endpoint), request, Duration.ZERO, HttpResult::read)
                    .orTimeout(CALL_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new IOException(CauseChain.describe(e.getCause()), e);
        }
    }

    private ClusterGrpc.ClusterBlockingStub stub() {
        return ClusterGrpc.newBlockingStub(channels.to(Destination.at(endpoint)))
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private Listing members() {
        MemberListResponse response =
                stub().memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
        List<Member> members =
                response.getMembersList().stream()
                        .map(m ->
                                new Member(
                                        m.getID(),
                                        m.getName(),
                                        m.getPeerURLsList(),
                                        m.getClientURLsList(),
                                        m.getIsLearner()))
                        .toList();
        return new Listing(response.getHeader().getClusterId(), members);
    }

    @Override
    public void remove(long id) throws InterruptedException {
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

    @Override
    public Listing add(boolean voter) throws InterruptedException {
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
                || reason(failure).contains(ErrorCatalogue.ETCD_USER_EMPTY.definition().pattern())
                || reason(failure).contains("etcdserver: authentication");
    }

    private OfflineException refused(String action, StatusRuntimeException failure) {
        String next =
                isAccessDenied(failure)
                        ? "Give --user and --password-file of an etcd user that has the admin role"
                                + " if roles are on, and etcd's root role if authentication is on"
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
