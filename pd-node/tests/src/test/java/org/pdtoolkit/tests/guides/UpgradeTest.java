package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the upgrade guide under mutual TLS, with one release. {@link RollingUpgradeTest} starts from
 * an older one.
 */
@Tag("long")
class UpgradeTest {
    private static final String PIDS =
            "for n in 1 2 3; do cat \"$GUIDE_HOST\"/run/pd-node@pd$n.service.pid; echo; done";

    @Test
    void everyMemberRestartsOnceAndOnlyWhileItIsSafe(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            startWithMutualTls(host);
            host.run("pdctl member leader transfer pd1");
            Guide guide = host.guide("upgrade.md");
            List<String> before = host.run(PIDS).lines().toList();

            String plan = guide.run("Before the upgrade");
            assertTrue(
                    plan.endsWith(host.local(guide.blocks("Before the upgrade", "text").get(0))),
                    plan);
            guide.run("Without ssh or systemd");
            assertFails(host, "--restart-command true", 1, "pd2 has not restarted");
            assertEquals(before, host.run(PIDS).lines().toList());

            String output = guide.run("Restart the members");
            assertTrue(output.contains("pd1: back and caught up (3 of 3)"), output);
            assertTrue(output.matches("(?s).*\\npd3 [^\\n]* v\\d+\\.\\d+\\.\\d+\\n.*"), output);
            assertTrue(host.run(PIDS).lines().noneMatch(before::contains));
            guide.assertAllRan();

            host.run("systemctl stop pd-node@pd2");
            host.await("pdctl member history --jq '.[0].previous_leader' | grep pd2");
            assertFails(host, "", 7, "pd2 is not healthy");
            host.run("pdctl member delete name pd2");
            assertFails(host, "", 7, "it needs 3 voters, and the cluster has 2");
        }
    }

    @Test
    void aCleanStopOfTheLeaderIsRecordedAsSuch(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            startWithMutualTls(host);
            host.run("pdctl member leader transfer pd1; pdctl member leader transfer pd2");

            host.run("systemctl stop pd-node@pd2");

            host.await("pdctl member history --jq '.[0].previous_leader' | grep pd2");
            assertEquals(
                    "stopped\n",
                    host.await("pdctl member history -o raw --jq '.[0].cause' 2>/dev/null"));
        }
    }

    private static void startWithMutualTls(GuideHost host) {
        host.run(
                "pd-node certs init /etc/pd-node/tls --member pd1=10.0.1.11 --member"
                        + " pd2=10.0.1.12 --member pd3=10.0.1.13 --client admin");
        host.configure(
                "https",
                GuideHost.TIMING,
                "[security]",
                "cacert-path = \"/etc/pd-node/tls/ca.pem\"",
                "cert-path = \"/etc/pd-node/tls/NAME.pem\"",
                "key-path = \"/etc/pd-node/tls/NAME-key.pem\"");
        host.run(
                """
                printf 'pd-node@pd%s\\n' 1 2 3 | xargs -P 3 -n 1 systemctl start
                CA_PATH=/etc/pd-node/tls/ca.pem
                CERT_PATH=/etc/pd-node/tls/admin.pem
                KEY_PATH=/etc/pd-node/tls/admin-key.pem
                PD_ADDR=https://10.0.1.11:2379,https://10.0.1.12:2379,https://10.0.1.13:2379
                pdctl wait ready --members 3 --caught-up
                pdctl tso now
                """);
    }

    private static void assertFails(GuideHost host, String flags, int exitCode, String message) {
        GuideHost.Result result = host.attempt("pd-rolling-restart " + flags);
        assertEquals(exitCode, result.exitCode(), result.output());
        assertTrue(result.output().contains(message), result.output());
    }
}
