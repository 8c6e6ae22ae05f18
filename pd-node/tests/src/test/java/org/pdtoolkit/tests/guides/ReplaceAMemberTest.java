package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces a failed member and then a healthy one, and tries the changes that PD must refuse. */
class ReplaceAMemberTest {
    private static final String FAILED = "Replace a failed member";
    private static final String MOVE = "Move a healthy member to another host";
    private static final String VOTERS =
            "pdctl member list -o raw --jq 'map(select(.health and .is_learner == false)"
                    + " | .name) | join(\" \")' 2>/dev/null";

    @Test
    void aFailedAndAHealthyMemberAreReplaced(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            host.startCluster(GuideHost.TIMING);
            host.await("pdctl member leader transfer pd1");
            host.run("pdctl member leader_priority pd3 -5");
            Guide guide = host.guide("replace-a-member.md");
            host.run("systemctl kill pd-node@pd3");
            host.await("pdctl member -o table | grep 'pd3 *UNHEALTHY'");
            assertRefusedInBothRuns(host, "pdctl member delete name pd2");
            assertRefusedInBothRuns(host, "pdctl member add pd4 http://10.0.1.14:2380");

            assertTrue(guide.run(FAILED, 0).contains("2 of 3 members would remain"));
            String instructions = guide.run(FAILED, 1);
            String file = guide.blocks(FAILED, "toml").get(0);
            String join = host.local(file.substring(file.indexOf("join = ")));
            assertTrue(instructions.contains(join), instructions);
            host.write("/etc/pd-node/pd3.toml", file + GuideHost.TIMING);
            guide.run(FAILED, 2);
            assertEquals("pd1 pd2 pd3\n", host.run(VOTERS));
            host.await("pdctl member -o table | grep 'pd3 .* -5 '");
            GuideHost.Result repeated = host.attempt("pdctl member add pd3 http://10.0.1.13:2380");
            assertEquals(7, repeated.exitCode());
            assertFalse(repeated.output().contains("delete"), repeated.output());

            host.write(
                    "/etc/pd-node/pd4.toml", guide.blocks(MOVE, "toml").get(0) + GuideHost.TIMING);
            // Interrupts the script after each of its changes, and starts it again.
            List<String> script = guide.blocks(MOVE, "sh").get(0).lines().toList();
            for (int i = 0; i < script.size(); i++) {
                if (script.get(i).matches(".*(add|enable|promote|transfer|delete) .*")) {
                    host.run(String.join("\n", script.subList(0, i + 1)));
                }
            }
            guide.run(MOVE);
            assertEquals("pd2 pd3 pd4\n", host.run(VOTERS));
            guide.assertAllRan();
        }
    }

    private static void assertRefusedInBothRuns(GuideHost host, String command) {
        for (String line : new String[] {command + " --dry-run", command}) {
            GuideHost.Result result = host.attempt(line);
            assertEquals(7, result.exitCode(), line + "\n" + result.output());
        }
    }
}
