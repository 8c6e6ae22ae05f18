package org.pdtoolkit.ctl.shell;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.Members;

/**
 * Keeps the shell with its cluster. When the given addresses stop responding, it finds another
 * member that reports the same cluster id, and never falls back from TLS to plaintext.
 *
 * <p>Not thread-safe; use only on the thread that runs commands.
 */
final class Reconnector {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final Connection given;
    private final Consumer<String> note;
    private List<Endpoint> current;
    private Members known;

    Reconnector(Connection given, Consumer<String> note) {
        this.given = given;
        this.note = note;
        this.current = given.endpoints();
    }

    Connection given() {
        return given;
    }

    /** Returns the connection to the members that responded last. */
    Connection current() {
        return current.equals(given.endpoints()) ? given : given.withEndpoints(current);
    }

    /** Remembers the members, unless they are of another cluster that has taken an address. */
    void learn(Members members) {
        if (members != null
                && members.hasClusterId()
                && (known == null || known.clusterId().equals(members.clusterId()))) {
            known = members;
        }
    }

    /** Returns the connection for a command, at another member if the given one is gone. */
    Connection route(Connection wanted) {
        if (known == null || wanted.isOffline() || !wanted.endpoints().equals(given.endpoints())) {
            return wanted;
        }
        Map<Endpoint, String> others = others();
        if (!others.isEmpty() && !responds()) {
            List<Endpoint> candidates = List.copyOf(others.keySet());
            int found = ParallelReads.map(candidates, this::isOfThisCluster).indexOf(true);
            if (found >= 0) {
                Endpoint next = candidates.get(found);
                note.accept(
                        "note: %s does not respond; now using %s at %s"
                                .formatted(
                                        current.get(0).authority(),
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
        for (Members.Member member : known.members()) {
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

    private boolean responds() {
        try {
            probe(current).getLocal("ping", "/pd/api/v1/ping");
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
        return new PdClient(given.withEndpoints(endpoints).withTimeout(PROBE_TIMEOUT));
    }
}
