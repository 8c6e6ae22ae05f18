package org.pdtoolkit.server.start;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.group.JoinIds;
import org.pdtoolkit.kv.group.JoinRequest;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.peer.PeerHttpClient;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.JoinState;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RetriableStartException;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.JoinFields;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberAddResponse;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListResponse;

/**
 * Implements PD's {@code --join}: adds this member as a learner through the client port of a
 * running cluster. The member promotes itself later, so a failure never costs the quorum.
 *
 * <p>The member list is saved in the file {@code join} in the data directory, where the start
 * script of tidb-operator reads it. Source: {@code PrepareJoinCluster} in PD.
 */
final class JoinByClientUrl implements ColdStart {
    private static final Logger LOG = LogManager.getLogger(JoinByClientUrl.class);
    private static final String FILE = "join";

    /** How long to retry while the member list does not change. */
    private static final int RETRY_SECONDS = 30;

    private static final int PAUSE_MILLIS = 500;

    private final NodeConfig config;
    private final Optional<TlsFiles> tls;
    private final ExistingCluster existing;
    private final JoinRequest request;
    private List<Member> members = List.of();
    private Deadline deadline = Deadline.after(RETRY_SECONDS, TimeUnit.SECONDS);

    /** Whether this process has sent an addition, which may have succeeded without a response. */
    private boolean requested;

    JoinByClientUrl(NodeConfig config, Optional<TlsFiles> tls, ExistingCluster existing) {
        this.config = config;
        this.tls = tls;
        this.existing = existing;
        List<String> peerUrls = config.advertisePeerUrls().stream().map(URI::toString).toList();
        request = new JoinRequest(config.name(), peerUrls, JoinState.read(config.dataDir()));
    }

    @Override
    public Origin origin() {
        Path file = config.dataDir().resolve(FILE);
        try {
            Joining joining = addWithRetry(otherMembersUrls(file));
            Member self = joining.self();
            if (requested || self.id() == request.previousId()) {
                JoinState.write(config.dataDir(), self.id());
            } else if (self.learner()) {
                LOG.warn(
                        "this member was added as a learner before, and stays a learner until"
                                + " 'pdctl member promote {}'",
                        config.name());
            }
            Files.writeString(file, text(joining) + "\n");
            return joining;
        } catch (IOException e) {
            throw new NodeStartException(
                    "cannot read or write the join files in " + config.dataDir() + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeStartException("interrupted while joining the cluster", e);
        }
    }

    /**
     * Returns the URLs of {@code --join} and of an earlier attempt, without this member's own,
     * which a shared list has.
     */
    private List<String> otherMembersUrls(Path file) throws IOException {
        List<String> given = config.join().orElseThrow().stream().map(URI::toString).toList();
        List<String> urls = new ArrayList<>(given);
        if (Files.exists(file)) {
            for (String pair : Files.readString(file).strip().split(",")) {
                String url = pair.substring(pair.indexOf('=') + 1);
                if (MemberUrl.isValid(url) && !urls.contains(url)) {
                    urls.add(url);
                }
            }
        }
        urls.removeAll(request.peerUrls());
        config.advertiseClientUrls().forEach(url -> urls.removeIf(url.toString()::equals));
        if (urls.isEmpty()) {
            throw new NodeStartException(
                    "join self is forbidden: --join "
                            + String.join(",", given)
                            + " names only this member; use the URLs of the cluster to join");
        }
        return urls;
    }

    /** Retries while the cluster has only just started, is busy or has no leader. */
    private Joining addWithRetry(List<String> urls) throws InterruptedException {
        try (MemberConnections channels = MemberDialer.ofClient(tls).connections("join")) {
            JoinEndpoints endpoints = new JoinEndpoints(urls, channels, existing);
            while (true) {
                try {
                    return addMember(endpoints);
                } catch (StatusRuntimeException e) {
                    String reason = JoinEndpoints.reason(e.getStatus());
                    if (!endpoints.shouldRetry(e.getStatus()) || deadline.isExpired()) {
                        throw new RetriableStartException(
                                "cannot join %s: %s. %s"
                                        .formatted(
                                                String.join(",", urls),
                                                reason,
                                                hint(e.getStatus()).orElse(endpoints.hint())),
                                e);
                    }
                    LOG.info("cannot add this member yet, retrying: {}", reason);
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    /** Names the login or the learner that is in the way, if there is one. */
    private Optional<String> hint(Status status) {
        if (JoinEndpoints.reason(status)
                .contains(ErrorCatalogue.ETCD_USER_EMPTY.definition().pattern())) {
            return Optional.of(
                    "etcd's authentication is on, and --join cannot log in; run 'pdctl member add'"
                            + " as root, and start this node with the flags that it prints");
        }
        boolean denied = status.getCode() == Status.Code.PERMISSION_DENIED;
        return members.stream()
                .filter(member ->
                        denied
                                ? request.isLeftover(member)
                                : member.learner() && JoinEndpoints.isLearnerConflict(status))
                .max(Comparator.comparing(request::isLeftover))
                .map(member ->
                        "The learner at %s is in the way; if it is unused, stop it and %s"
                                .formatted(member.peerUrls(), removal(member)));
    }

    private Joining addMember(JoinEndpoints endpoints) {
        // Try a serializable read first, which needs no quorum: if this member was added as a
        // voter, the cluster may have no quorum until it starts.
        long clusterId = list(endpoints, false);
        existing.requirePdNode(new PeerHttpClient.Listing(clusterId, members));
        // A conflict must be reported also if the lost member has cost the quorum.
        requireNoConflicts();
        if (members.stream().noneMatch(this::isReserved)) {
            members.forEach(this::requireStarted);
            list(endpoints, true);
            requireNoConflicts();
        }
        Optional<Member> reserved = members.stream().filter(this::isReserved).findFirst();
        if (reserved.isPresent()) {
            LOG.info("joining as the unstarted member that has this node's peer URLs");
            return new Joining(clusterId, reserved.get(), members);
        }
        requireResumable();
        requireReachable(clusterId);
        requested = true;
        MemberAddRequest add =
                new JoinFields(request.name(), request.previousId()).request(request.peerUrls());
        MemberAddResponse added = endpoints.call(stub -> stub.memberAdd(add));
        return new Joining(
                clusterId,
                member(added.getMember()),
                added.getMembersList().stream().map(JoinByClientUrl::member).toList());
    }

    /**
     * Returns whether the member has this node's peer URLs, has never started, and was added by an
     * administrator or by a cluster of an earlier version.
     */
    private boolean isReserved(Member member) {
        return member.name().isEmpty()
                && !JoinIds.matches(member.id())
                && member.peerUrls().stream().sorted().toList().equals(request.peerUrls());
    }

    /** Checks that the id in the data dir is still usable, because a storage keeps its first id. */
    private void requireResumable() {
        long id = request.previousId();
        Optional<Member> previous = members.stream().filter(m -> m.id() == id).findFirst();
        if (id != 0 && previous.filter(request::isLeftover).isEmpty()) {
            throw new NodeStartException(
                    "cannot resume the earlier join as member %x: %s empty the data dir %s"
                            .formatted(
                                    id,
                                    previous.map(m ->
                                                    "its peer URLs differ; " + removal(m) + " and")
                                            .orElse("the cluster does not have that member;"),
                                    config.dataDir()));
        }
    }

    /** Checks that a voter responds at its peer URL, without which this member gets no data. */
    private void requireReachable(long clusterId) {
        List<String> urls =
                members.stream()
                        .filter(member -> !member.learner())
                        .flatMap(member -> member.peerUrls().stream())
                        .toList();
        if (urls.stream()
                .flatMap(url -> existing.membersViaPeer(URI.create(url)).stream())
                .noneMatch(listing -> listing.clusterId() == clusterId)) {
            throw Status.DEADLINE_EXCEEDED
                    .withDescription(
                            "no member responds at its peer URL "
                                    + urls
                                    + "; check the network, the TLS settings and 'pdctl doctor'")
                    .asRuntimeException();
        }
    }

    private void requireStarted(Member member) {
        if (member.name().isEmpty() && !member.learner()) {
            throw new RetriableStartException(
                    ("there is a member that has not joined successfully: %x with peer URLs %s."
                                    + " Start it, or %s")
                            .formatted(member.id(), member.peerUrls(), removal(member)));
        }
    }

    private void requireNoConflicts() {
        members.stream().filter(m -> !request.isLeftover(m)).forEach(this::requireNoConflict);
    }

    private void requireNoConflict(Member member) {
        if (member.name().equals(config.name())) {
            throw new NodeStartException(
                    ("missing data or join a duplicated pd: the cluster has a member %s (%x), but"
                                    + " the data dir %s is empty. If this node is that member, run"
                                    + " 'pd-node storage repair'; otherwise choose another --name")
                            .formatted(config.name(), member.id(), config.dataDir()));
        }
        ExistingCluster.requireUniqueClientUrls(config, member.name(), member.clientUrls());
    }

    private static String removal(Member member) {
        return "remove it ('pdctl member delete id " + Long.toUnsignedString(member.id()) + "')";
    }

    /** Reads the member list into {@link #members}, and returns the cluster id. */
    private long list(JoinEndpoints endpoints, boolean linearizable) {
        MemberListRequest list =
                MemberListRequest.newBuilder().setLinearizable(linearizable).build();
        MemberListResponse response = endpoints.call(stub -> stub.memberList(list));
        List<Member> current =
                response.getMembersList().stream().map(JoinByClientUrl::member).toList();
        if (!current.equals(members)) {
            // A cluster of an earlier version admits simultaneous joins one at a time.
            deadline = Deadline.after(RETRY_SECONDS, TimeUnit.SECONDS);
        }
        members = current;
        return response.getHeader().getClusterId();
    }

    private static Member member(org.pdtoolkit.wire.etcdserverpb.Member member) {
        return new Member(
                member.getID(),
                member.getName(),
                member.getPeerURLsList(),
                member.getClientURLsList(),
                member.getIsLearner());
    }

    private String text(Joining joining) {
        List<String> pairs = new ArrayList<>();
        for (Member member : joining.members()) {
            String name = member.id() == joining.self().id() ? config.name() : member.name();
            if (!name.isEmpty()) {
                member.peerUrls().forEach(url -> pairs.add(name + "=" + url));
            }
        }
        return String.join(",", pairs);
    }
}
