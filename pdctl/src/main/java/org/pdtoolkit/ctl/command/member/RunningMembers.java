package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Peers;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.PeerLinks;

/**
 * The processes that respond at the given addresses and at the stored client URLs. They belong to
 * one cluster, and no two have the same member id.
 */
final class RunningMembers {
    /**
     * A member's process.
     *
     * @param history the id of the history of its data; empty if it has none yet
     */
    record Running(
            Endpoint endpoint, PdClient client, Peers view, String clusterId, String history) {
        RaftApi.PeerLink self() {
            return view.self().orElseThrow();
        }

        List<String> configuredUrls() {
            return self().announcedPeerUrls().stream().sorted().toList();
        }

        private boolean sharesCluster(Running other) {
            return clusterId.equals(other.clusterId)
                    && (history.equals(other.history)
                            || history.isEmpty()
                            || other.history.isEmpty());
        }
    }

    private final Map<String, Running> byId = new LinkedHashMap<>();

    private RunningMembers() {}

    /**
     * Finds the members. The result is empty for pd-server.
     *
     * @throws CtlException if no address responds, or if the addresses lead to different clusters
     *     or to a copy of a member
     */
    static RunningMembers find(Connection connection) {
        RunningMembers found = new RunningMembers();
        List<Endpoint> stored = new ArrayList<>();
        List<Attempt> attempts = probe(connection, connection.endpoints());
        if (attempts.stream().allMatch(attempt -> attempt.failure() != null)) {
            throw attempts.get(0).failure();
        }
        for (Running given : responding(attempts)) {
            Optional<Running> foreign = found.otherCluster(given);
            if (foreign.isPresent()) {
                throw CtlException.refused(
                        "%s and %s belong to different clusters; nothing was changed"
                                .formatted(foreign.get().endpoint(), given.endpoint()),
                        "pass only the addresses of one cluster; 'pdctl recover' lists each one");
            }
            found.add(given);
            given.view().members().stream()
                    .flatMap(peer -> peer.clientUrls().stream())
                    .filter(url -> url.startsWith("http"))
                    .forEach(url -> stored.addAll(Endpoint.parseList(url)));
        }
        stored.removeAll(connection.endpoints());
        responding(probe(connection, stored.stream().distinct().toList())).stream()
                .filter(running -> found.otherCluster(running).isEmpty())
                .forEach(found::add);
        return found;
    }

    /**
     * The outcome of asking one address.
     *
     * @param running empty after a failure, and for a server that lacks the endpoint
     * @param failure {@code null} if the address has responded
     */
    private record Attempt(Optional<Running> running, CtlException failure) {}

    private static List<Running> responding(List<Attempt> attempts) {
        return attempts.stream().flatMap(attempt -> attempt.running().stream()).toList();
    }

    private static List<Attempt> probe(Connection connection, List<Endpoint> endpoints) {
        return ParallelReads.map(endpoints, endpoint -> probe(connection, endpoint));
    }

    private static Attempt probe(Connection connection, Endpoint endpoint) {
        PdClient client = new PdClient(connection.withEndpoints(List.of(endpoint)));
        try {
            return new Attempt(
                    PeerLinks.of(client)
                            .filter(view -> view.self().isPresent())
                            .map(view -> identify(endpoint, client, view)),
                    null);
        } catch (CtlException e) {
            Cancellation.check();
            return new Attempt(Optional.empty(), e);
        }
    }

    private static Running identify(Endpoint endpoint, PdClient client, Peers view) {
        MemberIdentity identity = MemberIdentity.readLocal(client);
        return new Running(
                endpoint, client, view, identity.raftClusterId(), identity.history().id());
    }

    private Optional<Running> otherCluster(Running running) {
        return byId.values().stream().filter(known -> !known.sharesCluster(running)).findFirst();
    }

    private void add(Running running) {
        Running known = byId.putIfAbsent(running.view().memberId(), running);
        if (known != null && !known.configuredUrls().equals(running.configuredUrls())) {
            throw copied(running, "at " + known.endpoint());
        }
    }

    /** Throws if a member is connected to another process with the id of {@code moved}. */
    void requireOnlyProcess(Running moved) {
        for (Running other : all()) {
            Optional<RaftApi.PeerLink> dialled =
                    other.view().peer(moved.view().memberId()).filter(RaftApi.PeerLink::connected);
            boolean arrives =
                    moved.view()
                            .peer(other.view().memberId())
                            .map(peer -> !peer.announcedPeerUrls().isEmpty())
                            .orElse(true);
            if (dialled.isPresent() && !arrives) {
                throw copied(moved, "at " + String.join(",", dialled.get().peerUrls()));
            }
        }
    }

    private static CtlException copied(Running running, String other) {
        return CtlException.refused(
                "member %s runs twice, %s and at %s; nothing was changed"
                        .formatted(running.self().label(), other, running.endpoint()),
                "one process has an outdated copy of the data directory; stop it and delete that"
                        + " copy");
    }

    /** Returns the processes, those that know a leader first. */
    List<Running> all() {
        return byId.values().stream()
                .sorted(Comparator.comparing(running -> !running.view().hasLeader()))
                .toList();
    }

    Optional<Running> withId(String id) {
        return Optional.ofNullable(byId.get(id));
    }
}
