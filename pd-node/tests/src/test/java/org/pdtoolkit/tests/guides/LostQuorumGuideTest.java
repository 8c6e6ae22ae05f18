package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide, and the commands that {@code pdctl recover} prints, exactly as they appear. */
class LostQuorumGuideTest {
    private static final String PD_QUORUM = "PD has lost its quorum";
    private static final String REGIONS = "Regions have lost their quorum";
    private static final String HEALTHY = "Nothing to recover.";

    private static final Pattern STEP = Pattern.compile("^\\d+\\. \\[(\\w+)]");
    private static final String COMMAND_INDENT = "     ";
    private static final int ROUNDS_MAX = 5;

    private GuideHost host;

    @BeforeEach
    void open(@TempDir Path directory) {
        host = new GuideHost(directory);
    }

    @AfterEach
    void close() {
        host.close();
    }

    @Test
    void recoversFromEachKindOfLoss() throws IOException {
        host.startCluster();
        host.startStores("--stores=3", "--regions=3", "--region-mib=1", "--write-mib=0");
        host.await(
                "test \"$(pdctl region --jq"
                        + " '[.regions[].peers|map(select(.role_name==\"Voter\"))|length]|min')\""
                        + " = 3");
        Guide guide = host.guide("lost-quorum.md");

        repairDamagedMember(guide);
        recoverRegions(guide);
        recoverPdQuorum(guide);
        rescueFromEmptyCluster(guide);
        restore(guide);
        guide.assertAllRan();
    }

    private void repairDamagedMember(Guide guide) throws IOException {
        host.await("pdctl member leader_priority pd3 -3");
        host.run("systemctl stop pd-node@pd3");
        try (Stream<Path> segments = Files.list(host.path("/var/lib/pd-node/pd3/log"))) {
            Path segment = segments.findFirst().orElseThrow();
            byte[] content = Files.readAllBytes(segment);
            content[100] ^= 1;
            Files.write(segment, content);
        }
        assertContains(
                "pd-node storage repair", host.attempt("systemctl start pd-node@pd3").output());

        assertContains("pd3 is a voter again", guide.run("A member with damaged or lost data"));
        host.await("pdctl member -o table | grep 'pd3 .* -3 '");
    }

    private void recoverRegions(Guide guide) {
        host.powerStore(2, false);
        host.powerStore(3, false);
        host.await("(pdctl recover || true) | grep 'remove-failed-stores [0-9]*,[0-9]*$'");
        String plan = guide.run(REGIONS, 0);
        assertContains("Regions without a quorum", plan);
        // A leader refuses the command during its first 20 s.
        host.await(commands(plan, "otherwise"));
        String result = guide.run(REGIONS, 1);
        assertContains("Unsafe recovery has finished", result);
        assertContains("Every region has a quorum", result);
        assertContains("force leader", result);
    }

    private void recoverPdQuorum(Guide guide) {
        long before = timestamp();
        host.run("systemctl kill pd-node@pd2 pd-node@pd3; rm -r /var/lib/pd-node/pd3");
        String first = guide.run(PD_QUORUM, 0);
        assertContains("1 of 3 voters respond", first);
        assertFalse(first.contains("FORCE_NEW_CLUSTER"), first);
        assertEquals("pdctl recover --lost pd2,pd3", commands(first, "otherwise"));

        assertContains("pd3 is a voter again", follow(guide.run(PD_QUORUM, 1)));
        assertEquals("", host.run("cat /etc/pd-node/pd1.env"));
        assertTrue(timestamp() > before);
        guide.run(PD_QUORUM, 2);
    }

    private void rescueFromEmptyCluster(Guide guide) {
        host.run(
                """
                systemctl kill 'pd-node@*'
                rm -r /var/lib/pd-node/pd2 /var/lib/pd-node/pd3
                printf 'pd-node@pd%s\\n' 2 3 | xargs -P 2 -n 1 systemctl start
                """);
        host.await("(pdctl recover || true) | grep 'No store has ever joined'");
        host.run("systemctl start pd-node@pd1");
        host.await("(pdctl recover || true) | grep 'The serving cluster is new'");
        String first = guide.run("Members of different lineages");
        String forced = host.attempt(commands(first, "otherwise")).output();
        assertContains("Make pd1 the only member", forced);
        assertContains("Every region has a quorum", follow(forced));
    }

    private void restore(Guide guide) {
        long before = timestamp();
        host.run("systemctl kill 'pd-node@*'; rm -r /var/lib/pd-node/pd1");
        GuideHost.Result first = host.attempt("pdctl recover");
        assertEquals(4, first.exitCode(), first.output());
        assertContains("Every region has a quorum", follow(guide.run("No member is left")));
        assertTrue(timestamp() > before);
    }

    /** The newest log is on a stopped member, and the only live member lags. */
    @Test
    @Tag("long")
    void keepsTheNewestLogUnderMutualTlsAndAuthentication() {
        assumeTrue(host.attempt("command -v curl").exitCode() == 0, "curl is not installed");
        host.configure(
                "https",
                "[security]",
                "cacert-path = '/etc/pd-node/tls/ca.pem'",
                "cert-path = '/etc/pd-node/tls/NAME.pem'",
                "key-path = '/etc/pd-node/tls/NAME-key.pem'");
        host.run(
                """
                pd-node certs init /etc/pd-node/tls --client admin \\
                  --member pd1=10.0.1.11 --member pd2=10.0.1.12 --member pd3=10.0.1.13
                cp -r /etc/pd-node/tls "it's tls"
                (umask 077; echo secret > 'pass word')
                printf 'pd-node@pd%s\\n' 1 2 3 | xargs -P 3 -n 1 systemctl start
                """);
        String tls =
                " --cacert \"it's tls/ca.pem\" --cert \"it's tls/admin.pem\" --key"
                        + " \"it's tls/admin-key.pem\"";
        String anonymous =
                "pdctl -u " + String.join(",", host.clientUrls()).replace("http:", "https:") + tls;
        host.await(anonymous + " wait ready --members 3");
        String auth = "curl -fsS" + tls + " https://10.0.1.11:2379/v3/auth/";
        host.run(auth + "user/add -d '{\"name\":\"root\",\"password\":\"secret\"}'");
        host.run(auth + "user/grant -d '{\"user\":\"root\",\"role\":\"root\"}'");
        host.run(auth + "enable -d '{}'");
        String pdctl = anonymous + " --user root --password-file 'pass word'";
        host.run("systemctl stop pd-node@pd1");
        host.await(pdctl + " member leader_priority pd2 7");
        host.run("systemctl kill pd-node@pd2 pd-node@pd3; systemctl start pd-node@pd1");

        String plan = host.attempt(pdctl + " recover --lost pd2,pd3").output();
        assertContains("Make pd1 the only member", plan);
        String compared = host.attempt(commands(plan, "optional")).output();
        assertTrue(compared.matches("(?s).*Make pd[23] the only member.*"), compared);
        assertContains("pd1 is a voter again", follow(compared));
    }

    /** Runs the next steps and the check until nothing remains, and returns the last output. */
    private String follow(String first) {
        String plan = first;
        for (int round = 0; round < ROUNDS_MAX && !plan.contains(HEALTHY); round++) {
            assertFalse(commands(plan, "next").isEmpty(), plan);
            host.run(commands(plan, "next"));
            plan = host.attempt(commands(plan, "check")).output();
        }
        assertContains(HEALTHY, plan);
        return plan;
    }

    /** Returns the commands under the steps in a state, or under the final check. */
    private static String commands(String plan, String state) {
        List<String> found = new ArrayList<>();
        String current = "";
        for (String line : plan.lines().toList()) {
            Matcher step = STEP.matcher(line);
            if (step.find()) {
                current = step.group(1);
            } else if (line.startsWith("Then check")) {
                current = "check";
            } else if (line.startsWith(COMMAND_INDENT) && current.equals(state)) {
                found.add(line.strip());
            }
        }
        return String.join("\n", found);
    }

    private long timestamp() {
        return Long.parseLong(host.await("pdctl tso now --jq .tso").strip());
    }

    private static void assertContains(String expected, String output) {
        assertTrue(output.contains(expected), () -> "no '" + expected + "' in:\n" + output);
    }
}
