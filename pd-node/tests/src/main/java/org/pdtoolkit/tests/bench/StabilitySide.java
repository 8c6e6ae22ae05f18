package org.pdtoolkit.tests.bench;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.process.DelayProxy;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeResponse;

/** One of the clusters that {@link StabilityBench} compares, with its clients. */
final class StabilitySide implements AutoCloseable {
    /** A longer time between two timestamps counts, in full, as time without timestamps. */
    static final Duration GAP_MIN = Duration.ofMillis(250);

    private static final Duration PATIENCE = Duration.ofSeconds(240);
    private static final int CLIENTS = 2;

    /**
     * The measurements of one case.
     *
     * @param leaderChanges how often the PD leader key was created, even by the same member
     * @param outageSeconds the time in which no client received a timestamp; see {@link #GAP_MIN}
     * @param violations timestamps that were repeated or out of order
     */
    record Result(int leaderChanges, double outageSeconds, List<String> violations) {}

    private final ProcessCluster cluster;
    private final List<DelayProxy> proxies = new ArrayList<>();
    private final List<TsoClient> clients = new ArrayList<>();
    private long startRevision;
    private long startNanos;

    /**
     * Creates a cluster without starting it.
     *
     * @param proxied whether the members reach each other through a {@link DelayProxy}
     */
    StabilitySide(Path program, int members, Path data, Path logs, boolean proxied, long seed) {

        IntUnaryOperator proxy =
                peerPort -> {
                    int port = Ports.free(1);
                    proxies.add(new DelayProxy(port, peerPort, seed + proxies.size()));
                    return port;
                };
        ClusterSpec spec = ClusterSpec.of(members, data).logsIn(logs).program(program.toString());
        cluster = new ProcessCluster(proxied ? spec.advertising(proxy) : spec);
    }

    void start() {
        cluster.start();
    }

    /** Waits for the members, starts the clients, and waits until they receive timestamps. */
    void awaitTimestamps() {
        Await.until(
                "serving PD leader",
                PATIENCE,
                () -> {
                    cluster.nodes().forEach(StabilitySide::requireAlive);
                    return cluster.leader().isPresent();
                });
        cluster.awaitAll(PATIENCE);
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new TsoClient(cluster.endpoints(), i).start());
        }
        TsoClient.awaitMore(clients, 100, PATIENCE);
    }

    private static void requireAlive(NodeProcess node) {
        if (!node.isAlive()) {
            throw new IllegalStateException(node.name() + " has exited:\n" + node.output().strip());
        }
    }

    void beginMeasuring() {
        startRevision = readLeaderKey(0).getHeader().getRevision();
        startNanos = System.nanoTime();
    }

    /** Waits until a member serves, and returns it. */
    NodeProcess leader() {
        return cluster.node(cluster.awaitLeader(PATIENCE));
    }

    void setLinks(DelayProxy.Link link) {
        proxies.forEach(proxy -> proxy.set(link));
    }

    /** Waits until an outage in progress has ended, and stops the clients. */
    Result finish() {
        TsoClient.awaitMore(clients, 10, PATIENCE);
        clients.forEach(TsoClient::close);
        cluster.nodes().forEach(StabilitySide::requireAlive);
        List<TsoHistory> histories = clients.stream().map(TsoClient::history).toList();
        return new Result(
                leaderChanges(),
                TsoHistory.outageNanos(histories, startNanos, GAP_MIN.toNanos()) / 1e9,
                TsoHistory.violations(histories));
    }

    /** Walks back through the history of the leader key, so that no short term is missed. */
    private int leaderChanges() {
        int changes = 0;
        long revision = readLeaderKey(0).getHeader().getRevision();
        while (revision > startRevision) {
            RangeResponse found = readLeaderKey(revision);
            if (found.getKvsCount() > 0) {
                revision = found.getKvs(0).getCreateRevision();
                changes += revision > startRevision ? 1 : 0;
            }
            revision--;
        }
        return changes;
    }

    private RangeResponse readLeaderKey(long revision) {
        String url = cluster.clientUrl(leader().name());
        long clusterId = cluster.endpoints().clusterId();
        ByteString key = ByteString.copyFrom(new KeyPath(clusterId).leader().toArray());
        return KVGrpc.newBlockingStub(cluster.endpoints().channel(url))
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .range(RangeRequest.newBuilder().setKey(key).setRevision(revision).build());
    }

    @Override
    public void close() {
        clients.forEach(TsoClient::close);
        cluster.close();
        proxies.forEach(DelayProxy::close);
    }
}
