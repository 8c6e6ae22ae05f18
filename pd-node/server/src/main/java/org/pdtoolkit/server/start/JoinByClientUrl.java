package org.pdtoolkit.server.start;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.net.grpc.MemberChannels;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;

/**
 * Implements PD's {@code --join}: adds this member through the client port of a running cluster,
 * then joins it.
 *
 * <p>The resulting member list is saved in the file {@code join} in the data directory. A member
 * that crashes after being added, but before writing its first log entry, thus does not add itself
 * twice. Source: {@code PrepareJoinCluster} in PD.
 */
final class JoinByClientUrl implements ColdStart {
    private static final Logger LOG = LogManager.getLogger(JoinByClientUrl.class);
    private static final String FILE = "join";
    private static final int CALL_SECONDS = 10;

    /**
     * How long to retry. A cluster rejects new members for five seconds after a membership change.
     */
    private static final int RETRY_SECONDS = 30;

    private static final int PAUSE_MILLIS = 500;

    private final NodeConfig config;
    private final Optional<TlsFiles> tls;
    private final ExistingCluster existing;

    JoinByClientUrl(NodeConfig config, Optional<TlsFiles> tls, ExistingCluster existing) {
        this.config = config;
        this.tls = tls;
        this.existing = existing;
    }

    @Override
    public Origin origin() {
        List<String> own = config.advertiseClientUrls().stream().map(URI::toString).toList();
        List<String> urls = config.join().orElseThrow().stream().map(URI::toString).toList();
        if (urls.stream().anyMatch(own::contains)) {
            throw new NodeStartException(
                    "join self is forbidden: --join "
                            + String.join(",", urls)
                            + " is this member's own client URL; use the client URLs of the"
                            + " cluster to join");
        }
        Path file = config.dataDir().resolve(FILE);
        try {
            if (Files.exists(file)) {
                LOG.info("this member was already added, resuming the join: file={}", file);
                return existing.joinWithRetry(read(Files.readString(file).strip()));
            }
            Map<String, List<String>> cluster = addWithRetry(urls);
            Files.writeString(file, text(cluster) + "\n", StandardCharsets.UTF_8);
            return existing.joinWithRetry(cluster);
        } catch (IOException e) {
            throw new NodeStartException(
                    "cannot read or write the join file " + file + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeStartException("interrupted while joining the cluster", e);
        }
    }

    /**
     * Adds this member. Retries while the cluster has only just started, is busy or has no leader.
     */
    private Map<String, List<String>> addWithRetry(List<String> urls) throws InterruptedException {
        Deadline deadline = Deadline.after(RETRY_SECONDS, TimeUnit.SECONDS);
        try (MemberChannels channels = new MemberChannels(tls)) {
            while (true) {
                try {
                    return addMember(channels, urls);
                } catch (StatusRuntimeException e) {
                    if (!isRetriable(e.getStatus()) || deadline.isExpired()) {
                        throw refused(urls, e);
                    }
                    LOG.info("cannot add this member yet, retrying: {}", reason(e.getStatus()));
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    private Map<String, List<String>> addMember(MemberChannels channels, List<String> urls) {
        // Try a serializable read first, which needs no quorum: if this member was already added,
        // the cluster may have no quorum until it starts.
        List<Member> members = list(channels, urls, false);
        if (members.stream().noneMatch(this::isUnstartedSelf)) {
            members = list(channels, urls, true);
        }
        if (members.stream().anyMatch(this::isUnstartedSelf)) {
            LOG.info(
                    "the cluster already has an unstarted member with these peer URLs;"
                            + " joining as that member");
            return cluster(members);
        }
        members.forEach(this::requireNoConflict);
        MemberAddRequest request =
                MemberAddRequest.newBuilder().addAllPeerURLs(ownPeerUrls()).build();
        return cluster(call(channels, urls, stub -> stub.memberAdd(request)).getMembersList());
    }

    /**
     * Returns whether the member has this node's peer URLs and has never started. That happens if
     * the response to the add was lost, if this node exited before saving it, or if the member was
     * added manually.
     */
    private boolean isUnstartedSelf(Member member) {
        return member.getName().isEmpty()
                && Set.copyOf(member.getPeerURLsList()).equals(Set.copyOf(ownPeerUrls()));
    }

    private List<String> ownPeerUrls() {
        return config.advertisePeerUrls().stream().map(URI::toString).toList();
    }

    private void requireNoConflict(Member member) {
        if (member.getName().isEmpty()) {
            throw notJoined(member);
        }
        if (member.getName().equals(config.name())) {
            throw new NodeStartException(
                    "missing data or join a duplicated pd: the cluster has a member "
                            + config.name()
                            + " ("
                            + Long.toHexString(member.getID())
                            + "), but the data dir "
                            + config.dataDir()
                            + " is empty. If this node is that member, run 'pd-node storage"
                            + " repair'; otherwise choose another --name");
        }
        ExistingCluster.requireUniqueClientUrls(
                config, member.getName(), member.getClientURLsList());
    }

    private Map<String, List<String>> cluster(List<Member> members) {
        Map<String, List<String>> cluster = new LinkedHashMap<>();
        for (Member member : members) {
            boolean self = isUnstartedSelf(member);
            if (!self && member.getName().isEmpty()) {
                throw notJoined(member);
            }
            cluster.put(self ? config.name() : member.getName(), member.getPeerURLsList());
        }
        if (!cluster.containsKey(config.name())) {
            throw new NodeStartException(
                    "join failed, adds the new member " + config.name() + " may failed");
        }
        return cluster;
    }

    private static NodeStartException notJoined(Member member) {
        return new NodeStartException(
                "there is a member that has not joined successfully: "
                        + Long.toHexString(member.getID())
                        + " with peer URLs "
                        + member.getPeerURLsList()
                        + ". Start it, or remove it ('pdctl member delete id "
                        + Long.toUnsignedString(member.getID())
                        + "')");
    }

    private static List<Member> list(
            MemberChannels channels, List<String> urls, boolean linearizable) {
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(linearizable).build();
        return call(channels, urls, stub -> stub.memberList(request)).getMembersList();
    }

    /** Tries each URL in order and returns the first successful response. */
    private static <T> T call(
            MemberChannels channels,
            List<String> urls,
            Function<ClusterGrpc.ClusterBlockingStub, T> request) {
        StatusRuntimeException failure = null;
        for (String url : urls) {
            try {
                return request.apply(
                        ClusterGrpc.newBlockingStub(channels.to(url))
                                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS));
            } catch (StatusRuntimeException e) {
                failure = e;
            }
        }
        throw failure;
    }

    /**
     * Returns whether to retry: yes for a timeout or a temporary cluster error, no for a wrong
     * address.
     */
    private static boolean isRetriable(Status status) {
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED
                || (status.getCode() == Status.Code.UNAVAILABLE
                        && reason(status).startsWith("etcdserver: "))
                || reason(status).contains("not enough started members");
    }

    private static String reason(Status status) {
        return status.getDescription() == null ? status.toString() : status.getDescription();
    }

    private NodeStartException refused(List<String> urls, StatusRuntimeException failure) {
        return new NodeStartException(
                "cannot join "
                        + String.join(",", urls)
                        + ": "
                        + reason(failure.getStatus())
                        + hint(urls),
                failure);
    }

    private String hint(List<String> urls) {
        for (String url : urls) {
            Optional<List<String>> clients = existing.clientUrlsViaPeer(URI.create(url));
            if (clients.isPresent()) {
                return ". "
                        + url
                        + " is a peer URL (port 2380 by default), but --join takes client URLs"
                        + " (port 2379). Use --join "
                        + String.join(",", clients.get());
            }
        }
        return ". --join takes the client URLs (port 2379 by default) of a running cluster";
    }

    private static String text(Map<String, List<String>> cluster) {
        return cluster.entrySet().stream()
                .flatMap(e -> e.getValue().stream().map(url -> e.getKey() + "=" + url))
                .collect(Collectors.joining(","));
    }

    private static Map<String, List<String>> read(String text) {
        Map<String, List<String>> cluster = new LinkedHashMap<>();
        for (String pair : text.split(",")) {
            int at = pair.indexOf('=');
            if (at < 0) {
                throw new NodeStartException(
                        "invalid 'join' file in the data directory, expected name=url pairs: "
                                + text);
            }
            cluster.computeIfAbsent(pair.substring(0, at), name -> new ArrayList<>())
                    .add(pair.substring(at + 1));
        }
        return cluster;
    }
}
