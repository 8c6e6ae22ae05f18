package org.pdtoolkit.ctl.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Peers;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * The connections between members, as each member reports its own.
 *
 * @param connected the ids of a member's connected peers, by its id. A member that does not report
 *     them has no entry
 */
public record PeerLinks(Map<String, Set<String>> connected) {
    /** A series of etcd, whose labels are member ids in hex. */
    private static final Pattern ACTIVE_PEER =
            Pattern.compile(
                    "etcd_network_active_peers\\{.*Remote=\"(\\p{XDigit}{1,16})\".*} (\\d+)");

    /** Asks the members in parallel. */
    public static PeerLinks read(Connection connection, List<MemberStates.Member> members) {
        List<Set<String>> peers =
                ParallelReads.map(
                        members,
                        member -> {
                            PdClient client =
                                    new PdClient(connection.withEndpoints(member.endpoints()));
                            return Cancellation.orElse(() -> peersOf(client), null);
                        });
        Map<String, Set<String>> connected = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            if (peers.get(i) != null) {
                connected.put(members.get(i).id(), peers.get(i));
            }
        }
        return new PeerLinks(connected);
    }

    /** Reads the connections of the client's member, or returns empty if it lacks the endpoint. */
    public static Optional<Peers> of(PdClient client) {
        return CtlException.tolerating(
                e -> e.isMissingRoute() || e.exit() == ExitCode.NOT_FOUND,
                () -> client.getLocal("get the peer connections", RaftApi.PEERS));
    }

    /** Returns null if the member does not report its connections. */
    private static Set<String> peersOf(PdClient client) {
        Optional<Peers> view = of(client);
        if (view.isPresent()) {
            return view.get().members().stream()
                    .filter(RaftApi.PeerLink::connected)
                    .map(RaftApi.PeerLink::memberId)
                    .collect(Collectors.toSet());
        }
        List<Matcher> series =
                Metrics.read(client).lines().stream()
                        .map(ACTIVE_PEER::matcher)
                        .filter(Matcher::matches)
                        .toList();
        return series.isEmpty()
                ? null
                : series.stream()
                        .filter(peer -> !peer.group(2).equals("0"))
                        .map(peer ->
                                Long.toUnsignedString(Long.parseUnsignedLong(peer.group(1), 16)))
                        .collect(Collectors.toSet());
    }

    /** Returns whether either of two different members reports that the other is not connected. */
    public boolean broken(String one, String other) {
        return !one.equals(other) && (lacks(one, other) || lacks(other, one));
    }

    private boolean lacks(String member, String peer) {
        return connected.containsKey(member) && !connected.get(member).contains(peer);
    }

    /** Returns the state of a joining learner, with the next step if it may be left over. */
    public static String describeJoin(RaftApi.PeerLink joiner) {
        return joiner.connected()
                ? joiner.label() + " is still joining"
                : (joiner.name().isEmpty() ? "the learner" : joiner.name())
                        + " is still joining, but does not respond at "
                        + String.join(",", joiner.peerUrls())
                        + "; if its join has failed, start it again or remove it:"
                        + " pdctl member delete id "
                        + joiner.memberId();
    }
}
