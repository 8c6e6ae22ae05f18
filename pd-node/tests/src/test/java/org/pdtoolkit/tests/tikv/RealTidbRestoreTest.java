package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.tikv.SqlCluster.SIZE;
import static org.pdtoolkit.tests.tikv.SqlCluster.THIS_BUILD;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.UpdateServiceGCSafePointRequest;

/**
 * Restores the encrypted members of a {@link SqlCluster} from a snapshot whose GC safe point is
 * below the one that TiKV has, on which TiKV would panic. TiDB's own GC must end the hold, which
 * takes its minimum life time of ten minutes. Logs stay in {@code target/real-restore-*}.
 */
@Tag("long")
@Tag("real")
class RealTidbRestoreTest {
    private static final Duration GC_LIMIT = Duration.ofMinutes(30);

    /** An etcd key that TiDB writes for each DDL statement. */
    private static final String TIDB_KEY = "/tidb/ddl/global_schema_version";

    private SqlCluster cluster;
    private TestHttp http;

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.stop();
        }
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void gcAdvancesThroughARestoreAndAFailover() throws IOException {
        cluster = new SqlCluster("real-restore-");
        Path key = Files.writeString(cluster.file("master.key"), "0123456789abcdef".repeat(4));
        cluster.bootstrap(
                THIS_BUILD,
                """
                [security.encryption]
                data-encryption-method = "aes256-ctr"
                master-key = { type = "file", path = "%s" }
                """
                        .formatted(key));
        http = TestHttp.tls(TlsContexts.jdkClient(cluster.admin()));
        Path snapshot = cluster.file("pd.snapshot");
        cluster.pdctl("snapshot save --plaintext " + snapshot);
        long seen = awaitStoreSafePointAbove(cluster.gcSafePoint());

        restore(snapshot);
        assertTrue(cluster.gcSafePoint() < seen, "the restore has lost a safe point");
        long endsAt = Long.parseLong(cluster.pdctl("gc-state hold --jq .ends_at_safe_point"));
        assertHeldAndGuarded();
        cluster.check("restore");

        killTheLeader();
        assertHeldAndGuarded();
        cluster.check("failover");

        awaitStoreSafePointAbove(endsAt);
        assertEquals("false", cluster.pdctl("gc-state hold --jq .held"));
        cluster.check("hold");
        cluster.members().values().forEach(NodeProcess::kill);
        assertOnlyTheSnapshotIsPlain(snapshot);
    }

    /** The metric is a double, so the safe points are compared by their milliseconds. */
    private long awaitStoreSafePointAbove(long ts) {
        long least = Timestamps.of(Timestamps.physicalMillis(ts) + 2, 0);
        Await.until("TiKV's safe point", GC_LIMIT, () -> storeSafePoint() > least);
        return storeSafePoint();
    }

    private long storeSafePoint() {
        return (long) cluster.tikv().metric(http, "https", "tikv_gcworker_autogc_safe_point");
    }

    private void restore(Path snapshot) throws IOException {
        cluster.members().values().forEach(NodeProcess::stop);
        for (int n = 0; n < SIZE; n++) {
            Files.move(cluster.data(n), cluster.file("pd" + n + ".before"));
            cluster.tool(
                    "snapshot",
                    "restore",
                    snapshot.toString(),
                    "--name=pd" + n,
                    "--data-dir=" + cluster.data(n),
                    "--config=" + cluster.config(n),
                    "--initial-cluster=" + cluster.initialCluster(),
                    "--initial-cluster-token=restored",
                    "--advertise-peer-urls=" + cluster.peerUrl(n));
        }
        cluster.members().values().forEach(NodeProcess::start);
        cluster.awaitMembers();
    }

    private void killTheLeader() {
        String name = cluster.pdctl("member leader show -o raw --jq .name");
        NodeProcess leader = cluster.members().get(Integer.parseInt(name.substring("pd".length())));
        leader.kill();
        cluster.check("kill");
        leader.start();
        cluster.awaitMembers();
    }

    private void assertHeldAndGuarded() {
        assertEquals("true", cluster.pdctl("gc-state hold --jq .held"));
        StatusRuntimeException future =
                assertThrows(
                        StatusRuntimeException.class, () -> register("gc_worker", hoursFromNow(1)));
        assertTrue(future.getMessage().contains("current timestamp"), future.getMessage());

        // Once TiDB has begun another round, PD refuses as usual, by returning a later minimum.
        long old = hoursFromNow(-1);
        try {
            assertTrue(register("br-old", old) > old);
        } catch (StatusRuntimeException refusal) {
            assertTrue(refusal.getMessage().contains("PD was restored"), refusal.getMessage());
        }
        assertFalse(cluster.pdctl("service-gc-safepoint").contains("br-old"));
    }

    private static long hoursFromNow(int hours) {
        return Timestamps.of(Instant.now().plus(Duration.ofHours(hours)).toEpochMilli(), 0);
    }

    /** Sets a service safe point, and returns the minimum. */
    private long register(String service, long ts) {
        try (PdEndpoints members = new PdEndpoints(cluster.urls(), Optional.of(cluster.admin()))) {
            PDGrpc.PDBlockingStub pd =
                    PDGrpc.newBlockingStub(members.channel(members.awaitServingLeader()));
            UpdateServiceGCSafePointRequest request =
                    UpdateServiceGCSafePointRequest.newBuilder()
                            .setHeader(RequestHeader.newBuilder().setClusterId(members.clusterId()))
                            .setServiceId(ByteString.copyFromUtf8(service))
                            .setTTL(Long.MAX_VALUE)
                            .setSafePoint(ts)
                            .build();
            return pd.updateServiceGCSafePoint(request).getMinSafePoint();
        }
    }

    private void assertOnlyTheSnapshotIsPlain(Path snapshot) throws IOException {
        assertTrue(hasTidbKey(snapshot));
        for (int n = 0; n < SIZE; n++) {
            try (Stream<Path> files = Files.walk(cluster.data(n))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertFalse(hasTidbKey(file), file.toString());
                }
            }
        }
    }

    private static boolean hasTidbKey(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1).contains(TIDB_KEY);
    }
}
