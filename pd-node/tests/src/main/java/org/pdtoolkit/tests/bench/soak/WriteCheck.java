package org.pdtoolkit.tests.bench.soak;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.process.KvWriter;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.wire.etcdserverpb.DeleteRangeRequest;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;

/**
 * Writes keys and checks after each fault that no acknowledged key is lost. Deletes all keys every
 * few rounds, so that the amount of live data stays bounded.
 */
final class WriteCheck implements AutoCloseable {
    private static final int ROUNDS_KEPT = 6;
    private static final int READS_MAX = 3;
    private static final Duration PAUSE = Duration.ofMillis(150);

    /** The range of the keys of every {@link KvWriter}. */
    private static final DeleteRangeRequest DELETE_ALL =
            DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("failover"))
                    .setRangeEnd(ByteString.copyFromUtf8("failoves"))
                    .build();

    private final SoakCluster cluster;
    private final Violations violations;
    private final PdEndpoints endpoints;
    private final List<KvWriter> writers = new ArrayList<>();
    private long acknowledged;

    WriteCheck(SoakCluster cluster, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
        endpoints =
                cluster.observed(
                                new PdEndpoints(
                                        cluster.local().clientUrls(),
                                        cluster.tlsOf(SoakSecurity.STORE)))
                        .paced(PAUSE);
    }

    void startRound() {
        writers.add(new KvWriter(endpoints).start());
    }

    void endRound() {
        KvWriter last = writers.getLast();
        last.close();
        acknowledged += last.acknowledged();
        for (KvWriter writer : writers) {
            cluster.retry("read of the written keys", () -> verify(writer));
        }
        if (writers.size() == ROUNDS_KEPT) {
            writers.clear();
            cluster.retry("deletion of the written keys", this::deleteAll);
        }
    }

    private void verify(KvWriter writer) throws IOException {
        List<Integer> lost;
        try {
            lost = writer.lost();
            // A read that fails with an error in its header returns no keys. A real loss remains.
            for (int reads = 1; !lost.isEmpty() && reads < READS_MAX; reads++) {
                cluster.leader();
                lost = writer.lost();
            }
        } catch (NoSuchElementException e) {
            throw new IOException("no leader", e);
        }
        if (!lost.isEmpty()) {
            violations.add(lost.size() + " acknowledged writes are lost, first key " + lost.get(0));
        }
    }

    /** Uses etcd's API, because MetaStorage deletes only single keys. */
    private void deleteAll() {
        KVGrpc.newBlockingStub(cluster.channel())
                .withDeadlineAfter(SoakCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .deleteRange(DELETE_ALL);
    }

    long acknowledged() {
        return acknowledged;
    }

    @Override
    public void close() {
        writers.forEach(KvWriter::close);
        endpoints.close();
    }
}
