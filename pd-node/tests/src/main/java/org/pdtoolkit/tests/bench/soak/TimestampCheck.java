package org.pdtoolkit.tests.bench.soak;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.process.TsoClient;

/**
 * Requests timestamps and checks that they are unique and ordered. Each round has new clients. Only
 * the previous round's histories are kept: since timestamps increase, they stand for all earlier
 * rounds.
 */
final class TimestampCheck implements AutoCloseable {
    private static final int RESPONSES_PER_ROUND_MIN = 10;

    private final SoakCluster cluster;
    private final boolean localTso;
    private final Violations violations;

    /** The client for global timestamps comes first. */
    private final List<TsoClient> clients = new ArrayList<>();

    private List<TsoHistory> previous = List.of();
    private long calls;
    private long timestamps;

    TimestampCheck(SoakCluster cluster, boolean localTso, Violations violations) {
        this.cluster = cluster;
        this.localTso = localTso;
        this.violations = violations;
    }

    void startRound() {
        if (localTso) {
            // One timestamp per request, because the timestamps of a batch are not consecutive.
            clients.add(new TsoClient(cluster.endpoints(), calls, 1));
            for (String member : SoakCluster.MEMBERS) {
                clients.add(
                        new TsoClient(cluster.endpoints(), calls, SoakCluster.datacenter(member)));
            }
        } else {
            clients.add(new TsoClient(cluster.endpoints(), calls));
            clients.add(new TsoClient(cluster.endpoints(), calls + 1));
        }
        clients.forEach(TsoClient::start);
    }

    void awaitResponses() {
        TsoClient.awaitMore(clients, RESPONSES_PER_ROUND_MIN, SoakCluster.PATIENCE);
    }

    void endRound() {
        close();
        List<TsoHistory> current = clients.stream().map(TsoClient::history).toList();
        clients.clear();
        violations(previous, current).forEach(line -> violations.add("timestamp " + line));
        calls += current.stream().mapToLong(TsoHistory::size).sum();
        timestamps += current.stream().mapToLong(TsoHistory::timestamps).sum();
        previous = current;
    }

    /**
     * Checks the first client against each of the others. The others need only be unique among
     * themselves, because the timestamps of different datacenters have no order.
     *
     * @param previous the histories of the same clients in the previous round, if there was one
     */
    static List<String> violations(List<TsoHistory> previous, List<TsoHistory> current) {
        List<String> found = new ArrayList<>();
        for (int i = 1; i < current.size(); i++) {
            List<TsoHistory> pair = new ArrayList<>(List.of(current.get(0), current.get(i)));
            if (!previous.isEmpty()) {
                pair.addAll(List.of(previous.get(0), previous.get(i)));
            }
            found.addAll(TsoHistory.violations(pair));
        }
        if (current.size() > 2) {
            List<TsoHistory> all = new ArrayList<>(previous);
            all.addAll(current);
            TsoHistory.violations(all).stream()
                    .filter(line -> line.startsWith("given out twice"))
                    .forEach(found::add);
        }
        return found;
    }

    long calls() {
        return calls;
    }

    long timestamps() {
        return timestamps;
    }

    @Override
    public void close() {
        clients.forEach(TsoClient::close);
    }
}
