package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;

/**
 * Takes three members with stores through a renewal, a wrong renewal and a new CA, as the TLS guide
 * describes them, while a client takes timestamps.
 */
@Tag("long")
class CertificateChangesTest {
    private static final List<String> NAMES = List.of("pd", "tikv", "admin");

    @TempDir private Path folder;
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private ProcessCluster cluster;

    private static X509Bundle authority(String name) throws Exception {
        return valid(name, 900).setIsCertificateAuthority(true).buildSelfSigned();
    }

    private static CertificateBuilder valid(String name, int days) {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .addSanIpAddress("127.0.0.1")
                .notAfter(Instant.now().plus(Duration.ofDays(days)));
    }

    private TlsFiles files(String name) {
        return new TlsFiles(
                folder.resolve(name + ".pem"),
                folder.resolve(name + ".key"),
                Optional.of(folder.resolve("ca.pem")));
    }

    private void write(String name, X509Bundle bundle) throws IOException {
        Files.writeString(files(name).certificate(), bundle.getCertificatePEM());
        Files.writeString(files(name).key(), bundle.getPrivateKeyPEM());
    }

    private void trust(X509Bundle... authorities) throws IOException {
        Files.write(
                folder.resolve("ca.pem"),
                Stream.of(authorities).map(X509Bundle::getCertificatePEM).toList());
    }

    private Pdctl.Output pdctl(String line) {
        return Pdctl.inProcess(
                Map.of(
                        "HOME", folder.toString(),
                        "PD_ADDR", String.join(",", cluster.clientUrls()),
                        "CA_PATH", folder.resolve("ca.pem").toString(),
                        "CERT_PATH", files("admin").certificate().toString(),
                        "KEY_PATH", files("admin").key().toString()),
                line);
    }

    /** Waits until a filter gives exactly these lines for the listed certificates. */
    private void awaitCerts(String filter, String... lines) {
        Await.value(
                "the certificates " + List.of(lines),
                Duration.ofMillis(300),
                () ->
                        pdctl("certs -o raw --jq '.certificates[] | " + filter + "'")
                                .out()
                                .lines()
                                .sorted()
                                .toList(),
                List.of(lines)::equals);
    }

    private String doctor() {
        return pdctl(
                        "doctor --jq '.[] | select(.check == \"certificates\") | .verdict + \" \" +"
                                + " .finding'")
                .out();
    }

    @Test
    void noTimestampFails() throws Exception {
        X509Bundle old = authority("old");
        trust(old);
        for (String name : NAMES) {
            write(name, valid(name, name.equals("admin") ? 700 : 5).buildIssuedBy(old));
        }
        ClusterSpec spec =
                ClusterSpec.of(3, folder)
                        .flags(Elections.SLOW)
                        .flags(ProcessCluster.flags(files("pd")));
        try (ProcessCluster members = new ProcessCluster(spec, Optional.of(files("admin")));
                TsoClient client = new TsoClient(members.endpoints(), 1)) {
            cluster = members;
            PdEndpoints endpoints = cluster.endpoints();
            NodeProcess stores = stores();
            cluster.start();
            endpoints.awaitServingLeader();
            stores.start();
            TsoClient.awaitMore(List.of(client.start()), 10, Await.LIMIT);
            endpoints.reportingTo((call, start, error) -> failures.add(error), Await.LIMIT);

            renew(old, stores);
            renewWrongly(old);
            replaceTheAuthority(old, stores, endpoints);

            TsoClient.awaitMore(List.of(client), 10, Await.LIMIT);
            assertEquals(List.of(), List.copyOf(failures));
            assertEquals(List.of(), TsoHistory.violations(List.of(client.history())));
        }
    }

    @Test
    void aSingleMemberNeedNotAcceptItself() throws Exception {
        X509Bundle authority = authority("only");
        trust(authority);
        for (String name : NAMES) {
            write(name, valid(name, 700).buildIssuedBy(authority));
        }
        ClusterSpec spec =
                ClusterSpec.of(1, folder)
                        .flags(ProcessCluster.flags(files("pd")))
                        .flags("--client-cert-allowed-cn=admin");
        try (ProcessCluster member = new ProcessCluster(spec, Optional.of(files("admin")))) {
            cluster = member;
            cluster.start();
            Await.until("the member", () -> pdctl("wait ready").exitCode() == 0);
            write("pd", valid("pd", 800).buildIssuedBy(authority));
            NodeProcess node = cluster.node("pd1");
            Await.until("its call to itself", () -> node.output().contains("is not allowed"));

            assertTrue(doctor().contains("ok the certificates are valid"), this::doctor);
        }
    }

    private NodeProcess stores() {
        List<String> flags = new ArrayList<>(ProcessCluster.flags(files("tikv")));
        flags.addAll(List.of("--heartbeat=1", "--dir=" + folder.resolve("stores")));
        return cluster.addStores(flags.toArray(String[]::new));
    }

    private void renew(X509Bundle authority, NodeProcess stores) throws Exception {
        String status = ".subject + \" \" + .status";
        awaitCerts(status, "CN=admin ok", "CN=pd expiring", "CN=tikv expiring");
        write("pd", valid("pd", 700).buildIssuedBy(authority));
        awaitCerts(status, "CN=admin ok", "CN=pd ok", "CN=tikv expiring");
        assertTrue(
                doctor().contains("warning clients need new certificates: the certificate CN=tikv"),
                this::doctor);

        write("tikv", valid("tikv", 700).buildIssuedBy(authority));
        stores.kill();
        stores.start();
        awaitCerts(status, "CN=admin ok", "CN=pd ok", "CN=tikv ok");
        assertTrue(doctor().contains("ok the certificates are valid"), this::doctor);
    }

    private void renewWrongly(X509Bundle authority) throws Exception {
        write("pd", valid("pd", 800).addExtendedKeyUsageServerAuth().buildIssuedBy(authority));
        for (NodeProcess member : cluster.nodes()) {
            Await.until(
                    "a warning",
                    () -> member.output().contains("lacks the extended key usage clientAuth"));
        }
        assertTrue(doctor().contains("could not come back from a restart"), this::doctor);
        for (String line : List.of("member ok-to-stop pd1", "member reload")) {
            Pdctl.Output refusal = pdctl(line);
            assertEquals(7, refusal.exitCode(), refusal::toString);
            assertTrue(refusal.err().contains("clientAuth"), refusal::toString);
        }
        write("pd", valid("pd", 800).buildIssuedBy(authority));
        assertEquals(0, pdctl("member reload").exitCode());
        assertEquals(0, pdctl("member ok-to-stop pd1").exitCode());
    }

    private void replaceTheAuthority(X509Bundle old, NodeProcess stores, PdEndpoints endpoints)
            throws Exception {
        X509Bundle next = authority("new");
        trust(old, next);
        assertEquals(0, pdctl("member reload").exitCode());
        for (String name : NAMES) {
            CertificateBuilder renewed = valid(name, 850);
            if (name.equals("pd")) {
                // The members' open connections to each other keep the certificate with the old
                // hosts.
                renewed.addSanDnsName("pd.example");
            }
            write(name, renewed.buildIssuedBy(next));
        }
        stores.kill();
        stores.start();
        awaitCerts(".issuer", "CN=new", "CN=new", "CN=new");
        trust(next);
        assertEquals(0, pdctl("member reload").exitCode());
        for (String member : List.of("pd1", "pd2", "pd3")) {
            Pdctl.Output verdict = pdctl("member ok-to-stop " + member);
            assertEquals(0, verdict.exitCode(), verdict::toString);
        }

        // Only new connections show that the members accept each other.
        String leader = endpoints.servingLeader().orElseThrow().getName();
        NodeProcess follower = cluster.node(leader.equals("pd1") ? "pd2" : "pd1");
        follower.kill();
        follower.start();
        Pdctl.Output ready = pdctl("wait ready --members 3 --wait 4m");
        assertEquals(0, ready.exitCode(), ready::toString);
    }
}
