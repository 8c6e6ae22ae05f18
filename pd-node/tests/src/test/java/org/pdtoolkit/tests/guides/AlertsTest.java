package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.HostFaultWeaver;
import org.pdtoolkit.tests.process.HostFaults;
import org.pdtoolkit.tests.process.HostFaults.Fault;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.UpdateServiceGCSafePointRequest;

/** Makes each shipped alert fire in a real Prometheus, by its cause in members under mutual TLS. */
@Tag("long")
class AlertsTest {
    private static final String API = "/pd/api/v1/";
    private static final List<String> MEMBERS = List.of("pd1", "pd2", "pd3");

    /** The alerts about the cluster, which only its leader reports, and about certificates. */
    private static final List<String> LASTING =
            List.of(
                    "PdCertificateExpiresSoon",
                    "PdTlsFilesRefused",
                    "PdClientCertificateExpiresSoon",
                    "PdClientCertificateExpired",
                    "PdDiskAlmostFull",
                    "PdQuotaAlmostFull",
                    "PdLearnerNotPromoted",
                    "PdStoreUnreachable",
                    "PdStoreLowSpace",
                    "PdRegionsLackReplicas",
                    "PdDrainStuck",
                    "PdSchedulingHalted",
                    "PdSitesNotInSync",
                    "PdGcBehind",
                    "PdChangefeedBehind");

    @TempDir private Path directory;
    private final int smallPort = Ports.free(2);
    private final String smallUrl = "https://127.0.0.1:" + smallPort;
    private FaultyHost lab;
    private Prometheus prometheus;

    @Test
    void eachAlertFiresAndOutlastsAChangeOfLeader() throws Exception {
        assumeTrue(Prometheus.isInstalled(), "prometheus is not installed");
        try (FaultyHost host = new FaultyHost(directory, true)) {
            lab = host;
            lab.startMembers();
            lab.startStores();
            Map<String, List<String>> targets =
                    Map.of(
                            "main",
                            List.of(lab.url(1), lab.url(2), lab.url(3)),
                            "others",
                            List.of(lab.url(4), smallUrl));
            try (Prometheus running =
                    new Prometheus(directory.resolve("prometheus"), lab.files("admin"), targets)) {
                prometheus = running;
                disturbMembers();
                breakCertificates();
                breakStores();
                holdBackGc();
                lab.setFreeBytes("pd2", 50 << 20);
                lab.fillQuota(85);
                prometheus.await(LASTING.toArray(String[]::new));
                assertOutlastATransfer(LASTING);
                breakRecordsAndClocks();
                killMembers();
                overloadASmallMember();
                assertEquals(Set.of(), prometheus.neverFired());
            }
        }
    }

    private void overloadASmallMember() throws IOException {
        Path faults = Files.writeString(directory.resolve("small.faults"), "");
        List<String> jvm = new ArrayList<>(HostFaultWeaver.flags());
        jvm.addAll(List.of("-Xms64m", "-Xmx64m", "-D" + HostFaults.FAULTS_FILE + "=" + faults));
        List<String> tls = ProcessCluster.flags(lab.files("admin"));
        List<String> flags = new ArrayList<>(tls);
        flags.add("--data-dir=" + directory.resolve("small"));
        flags.add("--client-urls=" + smallUrl);
        flags.add("--peer-urls=https://127.0.0.1:" + (smallPort + 1));
        List<String> load =
                new ArrayList<>(
                        List.of("stores", "--pd=" + smallUrl, "--stores=3", "--regions=40000"));
        load.addAll(List.of("--region-mib=1", "--write-mib=0", "--region-heartbeat=5"));
        load.addAll(tls);
        try (NodeProcess member =
                        new NodeProcess("small", flags, directory.resolve("small.log"), jvm);
                NodeProcess stores =
                        new NodeProcess("stores", load, directory.resolve("stores.log"));
                PdEndpoints endpoints =
                        new PdEndpoints(List.of(smallUrl), Optional.of(lab.files("admin")))) {
            member.start();
            endpoints.awaitServingLeader();
            try (TsoClient client = new TsoClient(endpoints, 1)) {
                Files.writeString(faults, Fault.SLOW_TIMESTAMPS.name());
                client.start();
                prometheus.await("PdSlowTimestamps");
            }
            Files.writeString(faults, "");
            stores.start();
            prometheus.await("PdRegionsOutgrowHeap");
            Files.writeString(faults, Fault.SLOW_REGIONS.name());
            prometheus.await("PdRegionHeartbeatsShed");
        }
    }

    private void disturbMembers() throws IOException {
        String follower = lab.followers().get(0);
        lab.setFaults(follower, Fault.LEAK);
        prometheus.await("PdHeapAlmostFull");
        lab.setFaults(follower, Fault.SLOW_DISK);
        prometheus.await("PdSlowDisk");
        for (String member : MEMBERS) {
            lab.setFaults(member, Fault.BUG);
        }
        Await.until(
                "an internal error",
                () -> lab.send("GET", API + "version", "").statusCode() == 500);
        prometheus.await("PdInternalErrors");
        for (String member : MEMBERS) {
            lab.setFaults(member);
        }
        for (int i = 0; i < 6; i++) {
            transfer();
        }
        prometheus.await("PdFrequentElections");
        assertEquals(Set.of(), prometheus.firing(LASTING), "before their causes");
        lab.pdctl("member add pd4 " + lab.peerUrl(4) + " --learner");
        lab.startFourthMember();
    }

    private void breakCertificates() throws Exception {
        lab.issue("pd3", Duration.ofDays(5));
        lab.host().write("/etc/pd-node/pd2.crt", "not a certificate");
        lab.issue("tikv1", Duration.ofDays(5));
        lab.issue("tikv2", Duration.ofHours(-1));
        for (String client : List.of("tikv1", "tikv2")) {
            TlsFiles files = lab.files(client);
            Pdctl.Output ping =
                    lab.attempt("ping --cert " + files.certificate() + " --key " + files.key());
            assertEquals(client.equals("tikv1"), ping.exitCode() == 0, ping::toString);
        }
    }

    private void breakStores() throws IOException {
        for (String setting :
                List.of(
                        "label-key zone",
                        "primary z1",
                        "dr z2",
                        "primary-replicas 2",
                        "dr-replicas 1",
                        "wait-store-timeout 5s",
                        "")) {
            lab.pdctl("config set replication-mode dr-auto-sync " + setting);
        }
        lab.pdctl("config set halt-scheduling true");
        lab.pdctl("store delete " + lab.storeId(3));
        lab.pdctl("config set max-replicas 5");
        lab.setStoreFault(2, "stopped", true);
        lab.setStoreFault(4, "full", true);
    }

    private void holdBackGc() {
        long twoDaysAgo = Instant.now().minus(Duration.ofDays(2)).toEpochMilli() << 18;
        try (PdEndpoints endpoints =
                new PdEndpoints(
                        List.of(lab.url(1), lab.url(2), lab.url(3)),
                        Optional.of(lab.files("admin")))) {
            PDGrpc.PDBlockingStub pd =
                    PDGrpc.newBlockingStub(endpoints.channel(endpoints.awaitServingLeader()));
            for (String service : List.of("ticdc-default-1", "gc_worker")) {
                UpdateServiceGCSafePointRequest request =
                        UpdateServiceGCSafePointRequest.newBuilder()
                                .setHeader(
                                        RequestHeader.newBuilder()
                                                .setClusterId(endpoints.clusterId()))
                                .setServiceId(ByteString.copyFromUtf8(service))
                                .setTTL(service.equals("gc_worker") ? Long.MAX_VALUE : 3_600)
                                .setSafePoint(twoDaysAgo)
                                .build();
                assertFalse(pd.updateServiceGCSafePoint(request).getHeader().hasError());
            }
        }
    }

    private void breakRecordsAndClocks() throws Exception {
        String cluster = lab.call("GET", API + "cluster", "").get("id").asText();
        assertTrue(lab.put("/pd/" + cluster + "/rules/broken", new byte[] {'{'}));
        // A leader reads the records when it is elected.
        transfer();
        long future = Instant.now().plus(Duration.ofMinutes(10)).toEpochMilli() << 18;
        lab.call("POST", API + "admin/reset-ts", "{\"tso\":\"" + future + "\"}");
        lab.shiftClock(lab.leader(), Duration.ofMinutes(-1));
        prometheus.await("PdClockJumpedBack", "PdInvalidRecords", "PdTimestampsAheadOfClock");
        assertOutlastATransfer(List.of("PdInvalidRecords", "PdTimestampsAheadOfClock"));
    }

    private void killMembers() {
        for (String follower : lab.followers()) {
            lab.host().run("systemctl kill pd-node@" + follower);
        }
        prometheus.await(
                "PdNoLeader", "PdMemberDown", "PdPeerDisconnected", "PdMemberWithoutRaftLeader");
    }

    private void transfer() {
        String target = lab.followers().get(0);
        Await.until(
                "a transfer",
                () -> lab.attempt("member leader transfer " + target).exitCode() == 0);
    }

    /** An alert that has resolved in between has a new start. */
    private void assertOutlastATransfer(List<String> alerts) throws Exception {
        Set<String> before = prometheus.firing(alerts);
        transfer();
        // By then, only the new leader's samples are in the rules' look-back.
        TimeUnit.SECONDS.sleep(65);
        before.removeAll(prometheus.firing(alerts));
        assertEquals(Set.of(), before, "the alerts that have resolved");
    }
}
