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
    private static final String ON = "Turn roles on";

    @Test
    void turnsRolesOnWithoutARestart(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            assumeTrue(
                    host.attempt("command -v etcdctl").exitCode() == 0, "etcdctl is not installed");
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

            host.startStores(
                    "--pd=https://10.0.1.11:2379",
                    "--regions=2",
                    "--write-mib=0",
                    "--cacert=" + host.path("tls/ca.pem"),
                    "--cert=" + host.path("tls/tikv.pem"),
                    "--key=" + host.path("tls/tikv-key.pem"));
            host.await("pdctl operator add split-region $(pdctl region --jq '.regions[0].id')");
            host.await("[[ $(pdctl region --jq .count) -gt 2 ]]");

            String checked = guide.run("Check");
            assertTrue(checked.contains(guide.blocks("Check", "text").get(0).strip()), checked);
            assertTrue(guide.run("Grant a role to an etcd user").contains("Success"));
            guide.assertAllRan();

            String audit = host.run("pdctl audit -o table");
            assertTrue(audit.matches("(?s).*bob +POST store/1/weight +ok.*"), audit);
            assertTrue(audit.matches("(?s).*admin +gRPC UserAdd +ok.*"), audit);
            assertTrue(audit.matches("(?s).*grafana +POST store/1/weight +denied.*"), audit);
            assertFalse(audit.matches("(?s).*(tikv|pd[123]) .*denied.*"), audit);
        }
    }

    private static void startWithTls(GuideHost host) {
        host.configure("https", TLS);
        host.run(
                host.local(
                        """
                        pd-node certs init tls --member pd1=10.0.1.11 --member pd2=10.0.1.12 \\
                          --member pd3=10.0.1.13 --client admin
                        cp -r tls /etc/pd-node/
                        export PD_ADDR=${PD_ADDR//http:/https:} CA_PATH=$PWD/tls/ca.pem
                        export CERT_PATH=$PWD/tls/admin.pem KEY_PATH=$PWD/tls/admin-key.pem
                        printf 'pd-node@pd%s\\n' 1 2 3 | xargs -P 3 -n 1 systemctl start
                        """));
        host.await("pdctl wait ready");
    }
}
