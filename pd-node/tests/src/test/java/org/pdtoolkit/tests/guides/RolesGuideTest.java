package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Turns roles on in a running cluster as the guide says, and runs stores under the store role. */
@Tag("long")
class RolesGuideTest {
    private static final String TLS =
            """
            peer-cert-allowed-cn = ["pd1", "pd2", "pd3"]
            [security]
            cacert-path = "/etc/pd-node/tls/ca.pem"
            cert-path = "/etc/pd-node/tls/NAME.pem"
            key-path = "/etc/pd-node/tls/NAME-key.pem"
            """;
    private static final String RESTORE =
            """
            CLUSTER=pd1=https://10.0.1.11:2380,pd2=https://10.0.1.12:2380,pd3=https://10.0.1.13:2380
            for n in 1 2 3; do
              systemctl stop pd-node@pd$n
              mv /var/lib/pd-node/pd$n old$n
              pd-node snapshot restore backup --name pd$n --data-dir /var/lib/pd-node/pd$n \\
                --initial-cluster $CLUSTER --initial-cluster-token restored \\
                --advertise-peer-urls https://10.0.1.1$n:2380
            done
            printf 'pd-node@pd%s\\n' 1 2 3 | xargs -P 3 -n 1 systemctl start
            """;
    private static final String ON = "Turn roles on";

    @Test
    void aStoreABackupARepairAndARestoreWorkWithTheCertificatesOfTheGuides(
            @TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            host.configure("https", TLS, host.guide("roles.md").blocks(ON, "toml").get(0));
            startWithTls(host);
            startStores(host);
            // PD may already have split the regions at the bounds of the default keyspace.
            host.await("[[ $(pdctl region --jq .count) -ge 2 ]]");
            host.run("pdctl snapshot save backup");

            String repaired =
                    host.run(
                            host.local(
                                    """
                                    systemctl stop pd-node@pd3
                                    until pdctl tso now; do :; done
                                    pd-node storage repair /var/lib/pd-node/pd3 --force \\
                                      --config /etc/pd-node/pd3.toml
                                    systemctl start pd-node@pd3
                                    """));
            assertTrue(repaired.contains("repaired"), repaired);
            host.await("pdctl recover");
            String audit = host.run("pdctl audit -o table");
            assertTrue(audit.matches("(?s).*pd3 +ok +gRPC MemberRemove.*"), audit);
            assertFalse(audit.contains("denied"), audit);

            host.run(host.local(RESTORE));
            host.await("pdctl wait ready --members 3");
            host.await("pdctl gc-state hold");
            assertEquals("3", host.run("pdctl store --jq .count").strip());
        }
    }

    @Test
    @Tag("long")
    void turnsRolesOnWithoutARestart(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            assumeTrue(
                    host.attempt("command -v etcdctl").exitCode() == 0, "etcdctl is not installed");
            host.configure("https", TLS);
            startWithTls(host);
            Guide guide = host.guide("roles.md");
            guide.run(ON, 0);
            host.configure("https", TLS, guide.blocks(ON, "toml").get(0));
            // A check with warnings prints them instead of this line.
            String reloaded = guide.run(ON, 1);
            assertEquals(
                    3,
                    reloaded.lines().filter("config check successful"::equals).count(),
                    reloaded);
            host.await("[[ $(grep -l 'roles reloaded' \"$GUIDE_HOST\"/run/*.log | wc -l) == 3 ]]");
            String again = guide.run(ON, 2);
            assertEquals(
                    3, again.lines().filter(line -> line.contains("\"reloaded\"")).count(), again);

            startStores(host);
            host.await("pdctl operator add split-region $(pdctl region --jq '.regions[0].id')");
            // Two more regions come from the splits at the bounds of the default keyspace.
            host.await("[[ $(pdctl region --jq .count) -gt 4 ]]");

            String checked = guide.run("Check");
            assertTrue(checked.contains(guide.blocks("Check", "text").get(0).strip()), checked);
            assertTrue(guide.run("Grant a role to an etcd user").contains("Success"));
            guide.assertAllRan();

            String audit = host.run("pdctl audit -o table");
            assertTrue(audit.matches("(?s).*bob +ok +changed store 1 leader-weight.*"), audit);
            assertTrue(audit.matches("(?s).*admin +ok +gRPC UserAdd.*"), audit);
            assertTrue(audit.matches("(?s).*grafana +denied +POST store/1/weight.*"), audit);
            assertFalse(audit.matches("(?s).*(tikv1|pd[123]) .*denied.*"), audit);
        }
    }

    private static void startStores(GuideHost host) {
        host.startStores(
                "--pd=https://10.0.1.11:2379",
                "--regions=2",
                "--write-mib=0",
                "--cacert=" + host.path("tls/ca.pem"),
                "--cert=" + host.path("tls/tikv1.pem"),
                "--key=" + host.path("tls/tikv1-key.pem"));
    }

    private static void startWithTls(GuideHost host) {
        Guide tls = host.guide("tls.md");
        tls.run("Create the certificates", 0);
        tls.run("Add certificates");
        host.run(
                host.local(
                        """
                        cp -r tls /etc/pd-node/
                        export PD_ADDR=${PD_ADDR//http:/https:} CA_PATH=$PWD/tls/ca.pem
                        export CERT_PATH=$PWD/tls/admin.pem KEY_PATH=$PWD/tls/admin-key.pem
                        printf 'pd-node@pd%s\\n' 1 2 3 | xargs -P 3 -n 1 systemctl start
                        """));
        host.await("pdctl wait ready");
    }
}
