package org.pdtoolkit.ctl.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.pdtoolkit.api.EtcdApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Failover;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * Keeps the shell, {@code top} and {@code watch} with their cluster. When the given addresses stop
 * responding or are cut off from a quorum, it finds another member that reports the same cluster
 * id, and never falls back from TLS to plaintext.
 *
 * <p>Not thread-safe; use only on the thread that runs commands.
 */
public final class Reconnector {

    /** What a member is good for, the best first. */
    private enum State {
        SERVES,
        CUT_OFF,
        GONE
    }

    private final Connection given;
    private final Consumer<String> note;
    private List<Endpoint> current;
    private Members known;

    public Reconnector(Connection given, Consumer<String> note) {
        this.given = given;
        this.note = note;
        this.current = given.endpoints();
    }

    public Connection given() {
        return given;
    }

    /** Returns the connection to the members that responded last. */
    public Connection current() {
        return current.equals(given.endpoints()) ? given : given.withEndpoints(current);
    }

    /** Remembers the members, unless they are of another cluster that has taken an address. */
    public void learn(Members members) {
        if (members != null
                && members.hasClusterId()
                && (known == null || known.clusterId().equals(members.clusterId()))) {
            known = members;
        }
    }

    public boolean knowsMembers() {
        return known != null;
    }

    /** Returns the connection for a command, at another member if the given one is gone. */
    public Connection route(Connection wanted) {
        if (known == null || wanted.isOffline() || !wanted.endpoints().equals(given.endpoints())) {
            return wanted;
        }
        Map<Endpoint, String> others = others();
        State own = others.isEmpty() ? State.SERVES : state(current);
        if (own != State.SERVES) {
            List<Endpoint> candidates = List.copyOf(others.keySet());
            List<State> states =
                    ParallelReads.map(
                            candidates,
                            one -> isOfThisCluster(one) ? state(List.of(one)) : State.GONE);
            State best = Collections.min(states);
            if (best.compareTo(own) < 0) {
                Endpoint next = candidates.get(states.indexOf(best));
                note.accept(
                        "note: %s %s; now using %s at %s"
                                .formatted(
                                        current.get(0).authority(),
                                        own == State.GONE
                                                ? "does not respond"
                                                : "is cut off from the leader",
                                        others.get(next),
                                        next.authority()));
                current = List.of(next);
            }
        }
        return current.equals(wanted.endpoints()) ? wanted : wanted.withEndpoints(current);
    }

    /** Returns the names of the members by the addresses that are not in use. */
    private Map<Endpoint, String> others() {
        boolean secure = given.endpoints().stream().anyMatch(Reconnector::isSecure);
        Map<Endpoint, String> others = new LinkedHashMap<>();
        for (MemberApi.Member member : known.members()) {
            MemberReport.endpoints(member.clientUrls()).stream()
                    .filter(endpoint -> !current.contains(endpoint))
                    .filter(endpoint -> !secure || isSecure(endpoint))
                    .forEach(endpoint -> others.put(endpoint, member.name()));
        }
        return others;
    }

    private static boolean isSecure(Endpoint endpoint) {
        return endpoint.base().startsWith("https:");
    }

    /** Returns whether the addresses respond, but none is in contact with a leader and a quorum. */
    public static boolean isCutOff(Connection connection) {
        return !connection.isOffline()
                && new Reconnector(connection, note -> {}).state(connection.endpoints())
                        == State.CUT_OFF;
    }

    private State state(List<Endpoint> endpoints) {
        try {
            probe(endpoints).callLocal("confirm the quorum", EtcdApi.LINEARIZABLE_READ);
            return State.SERVES;
        } catch (CtlException e) {
            Cancellation.check();
            return switch (e.exit()) {
                case CANNOT_CONNECT -> State.GONE;
                case NO_LEADER -> State.CUT_OFF;
                // The read also waits while the member still takes itself for the leader.
                case UNKNOWN_OUTCOME -> responds(endpoints) ? State.CUT_OFF : State.GONE;
                default -> State.SERVES;
            };
        }
    }

    private boolean responds(List<Endpoint> endpoints) {
        try {
            probe(endpoints).callLocal("ping", MemberApi.PING);
            return true;
        } catch (CtlException e) {
            Cancellation.check();
            return e.exit() != ExitCode.CANNOT_CONNECT && e.exit() != ExitCode.UNKNOWN_OUTCOME;
        }
    }

    private boolean isOfThisCluster(Endpoint endpoint) {
        return Cancellation.orElse(
                () ->
                        MemberIdentity.clusterIdOf(probe(List.of(endpoint)))
                                .equals(known.clusterId()),
                false);
    }

    private PdClient probe(List<Endpoint> endpoints) {
        return new PdClient(given.withEndpoints(endpoints).withTimeout(Failover.SILENCE_MAX));
    }
}
