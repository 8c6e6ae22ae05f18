package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs move-members.md, and tries the updates that pdctl must refuse. */
@Tag("long")
class MoveMembersGuideTest {
    private static final String ONE = "Move one member";
    private static final String ALL = "Move all members";
    private static final String TIMING = "lease = 20\n";
    private static final String PEER_URLS =
            "pdctl member -o raw --jq"
                    + " '.members | sort_by(.name) | map(.peer_urls[0]) | join(\" \")'";
    private static final String SECURITY =
            """
            [security]
            cacert-path = "/etc/pd-node/tls/ca.pem"
            cert-path = "/etc/pd-node/tls/NAME.pem"
            key-path = "/etc/pd-node/tls/NAME-key.pem"
            [security.roles]
            admin = ["cert:admin"]
            member = ["cert:pd1", "cert:pd2", "cert:pd3"]
            """;

    /** The second move also turns on TLS and roles, which must work without a quorum. */
    @Test
    void oneMemberMovesAndThenAllDo(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            host.startCluster(TIMING);
            Guide guide = host.guide("move-members.md");

            guide.run(ONE, 0);
            host.await("pdctl member leader show --jq .name | grep 'pd[12]'");
            host.run("sed -i '/urls/s/10.0.1.13/10.0.1.23/' /etc/pd-node/pd3.toml");
            assertTrue(guide.run(ONE, 1).contains("Updated pd3"));
            assertPeerUrls(
                    host, "http://10.0.1.11:2380 http://10.0.1.12:2380 http://10.0.1.23:2380");

            // pd3 still responds, but no longer counts toward the quorum of the next update.
            host.run("pdctl member update pd3 --peer-urls http://10.0.1.33:2380");
            assertRefused(
                    host,
                    "pdctl member update pd2 --peer-urls http://10.0.1.32:2380",
                    "would cost the quorum");

            guide.run(ALL, 0);
            host.configure("https", TIMING, SECURITY);
            host.run(
                    """
                    sed -i '/urls/s/10.0.1.1/10.0.1.3/' /etc/pd-node/pd?.toml
                    pd-node certs init /etc/pd-node/tls --client admin \\
                      --member pd1=10.0.1.31 --member pd2=10.0.1.32 --member pd3=10.0.1.33
                    export CA_PATH=/etc/pd-node/tls/ca.pem CERT_PATH=/etc/pd-node/tls/admin.pem
                    export KEY_PATH=/etc/pd-node/tls/admin-key.pem
                    """);
            guide.run(ALL, 1);
            assertPeerUrls(
                    host, "https://10.0.1.31:2380 https://10.0.1.32:2380 https://10.0.1.33:2380");
            guide.assertAllRan();
        }
    }

    @Test
    @Tag("long")
    void twoMembersSwapAddresses(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            host.startCluster(TIMING);
            host.run(
                    """
                    systemctl kill '*'
                    sed -i '/urls/s/10.0.1.11/10.0.1.12/' /etc/pd-node/pd1.toml
                    sed -i '/urls/s/10.0.1.12/10.0.1.11/' /etc/pd-node/pd2.toml
                    systemctl start pd-node@pd1
                    """);
            assertRefused(host, "pdctl member update --all", "no quorum without");

            host.run(
                    """
                    systemctl start pd-node@pd2
                    systemctl start pd-node@pd3
                    pdctl member update --all
                    pdctl wait ready --members 3 --caught-up
                    """);

            assertPeerUrls(
                    host, "http://10.0.1.12:2380 http://10.0.1.11:2380 http://10.0.1.13:2380");
            assertTrue(host.run("pdctl member update --all").contains("up to date"));
        }
    }

    private static void assertPeerUrls(GuideHost host, String expected) {
        assertEquals(host.local(expected) + "\n", host.await(PEER_URLS + " 2>/dev/null"));
    }

    private static void assertRefused(GuideHost host, String command, String reason) {
        GuideHost.Result result = host.attempt(command);
        assertEquals(7, result.exitCode(), result.output());
        assertTrue(result.output().contains(reason), result.output());
    }
}
