package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Reads PD's HTTP API and etcd's gateway at each member in turn, without retries. Thread-safe. */
final class HttpLoad {
    /** The name under which the failures of {@link #step} are reported. */
    static final String NAME = "an HTTP request";

    private static final long STALL_NANOS = 3_000_000_000L;

    /** A request, and a part of its response. */
    private record Read(String method, String path, String body, String expected) {
        static Read get(String path, String expected) {
            return new Read("GET", path, "", expected);
        }
    }

    private static final List<Read> READS =
            List.of(
                    Read.get("/pd/api/v1/stores", "\"stores\""),
                    Read.get("/pd/api/v1/members", "\"etcd_leader\""),
                    Read.get("/pd/api/v1/config/replicate", "\"max-replicas\""),
                    Read.get("/pd/api/v1/regions/key?key=t&limit=16", "\"regions\""),
                    Read.get("/pd/api/v1/min-resolved-ts", "\"min_resolved_ts\""),
                    Read.get("/health", "\"true\""),
                    new Read("POST", "/v3/kv/range", "{\"key\":\"AA==\"}", "\"revision\""));

    private final SoakCluster cluster;
    private final Violations violations;
    private final AtomicLong turns = new AtomicLong();
    private final AtomicLong responses = new AtomicLong();

    HttpLoad(SoakCluster cluster, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
    }

    /**
     * Returns whether {@link #step} failed because {@code /health} found no Raft leader. As in
     * etcd, it reports the moment between two leaders, also in a transfer.
     */
    static boolean isHealthWithoutLeader(String error) {
        return error.contains(
                "GET /health: 503 {\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
    }

    private static String member(long turn) {
        return SoakCluster.MEMBERS.get((int) (turn % SoakCluster.MEMBERS.size()));
    }

    void step() throws IOException {
        long turn = turns.getAndIncrement();
        Read read = READS.get((int) (turn % READS.size()));
        String body = cluster.http(member(turn), read.method(), read.path(), read.body());
        if (!body.contains(read.expected())) {
            violations.add(read.path() + " at " + member(turn) + " returned " + body);
        }
        responses.incrementAndGet();
    }

    /** Requests more regions than the sockets' buffers hold, and stalls before it reads them. */
    void readSlowly() throws IOException {
        String member = member(turns.getAndIncrement());
        HttpURLConnection connection = cluster.open(member, "/pd/api/v1/regions/key?limit=10000");
        try (InputStream in = connection.getInputStream()) {
            LockSupport.parkNanos(STALL_NANOS);
            String body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (!body.endsWith("}\n") && !body.endsWith("}")) {
                throw new IOException("the regions from " + member + " are cut off");
            }
        }
        responses.incrementAndGet();
    }

    long responses() {
        return responses.get();
    }
}
