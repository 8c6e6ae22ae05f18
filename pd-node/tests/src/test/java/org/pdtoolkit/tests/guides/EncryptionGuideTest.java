package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Encrypts a running cluster, changes a key, and restores the cluster from an encrypted backup. */
@Tag("long")
class EncryptionGuideTest {
    /**
     * Lists the files that have the secret, the master key or the simulated stores' region keys.
     */
    private static final String SEARCH =
            """
            key=$(pdctl region --jq '[.regions[].start_key | select(. != "")][0]' | tr -d '"')
            bytes=$(sed 's/../\\\\x&/g' <<<"$key")
            LC_ALL=C grep -rliP "marked-secret|$(cat master.key)|$key|$bytes" \\
              /var/lib/pd-node /var/backups/pd-node "$GUIDE_HOST/run" || test $? = 1
            """;

    /** Replaces a member's encryption settings with those that the guide shows for pd1. */
    private static void configure(GuideHost host, int member, String settings) {
        String file = "/etc/pd-node/pd" + member + ".toml";
        host.write("settings", settings.replace("pd1", "pd" + member));
        host.run("sed -i '/security.encryption/,$d' " + file + " && cat settings >>" + file);
    }

    @Test
    void noFileOfAnEncryptedClusterShowsASecret(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            host.startCluster(GuideHost.TIMING);
            host.write("/etc/pd-node/backup.env", "PD_ADDR=10.0.1.11:2379,10.0.1.12:2379\n");
            host.startStores("--stores=3", "--regions=8", "--workload=tidb");
            host.await("etcdctl --endpoints 10.0.1.11:2379 put /tidb/cdc/changefeed marked-secret");
            host.run("mkdir -p /var/backups/pd-node");
            assertTrue(host.await(SEARCH).contains("pd1/state"));

            Guide guide = host.guide("encryption.md");
            guide.run("Create a key");
            for (int n = 1; n <= 3; n++) {
                host.run("N=" + n);
                guide.run("Convert a running cluster", 0);
                configure(host, n, guide.blocks("Create a key", "toml").getFirst());
                guide.run("Convert a running cluster", 1);
            }
            guide.run("Change the master key", 0);
            configure(host, 1, guide.blocks("Change the master key", "toml").getFirst());
            guide.run("Change the master key", 1);
            host.run("rm /etc/pd-node/pd1.key");
            assertThrows(AssertionError.class, () -> guide.run("Change the master key", 0));
            String check = "pd-node --config /etc/pd-node/pd2.toml --config-check";
            host.run(check);
            assertTrue(
                    host.attempt(check + " --master-key-path /etc/pd-node/pd1-2.key")
                            .output()
                            .contains("wrong master key"));
            assertTrue(
                    host.attempt(check + " --data-encryption-method plaintext")
                            .output()
                            .contains("is encrypted"));
            guide.assertAllRan();
            assertFalse(host.run("ls /var/lib/pd-node").contains("plain"));
            GuideHost.Result plain = host.attempt("pd-backup /var/backups/pd-node");
            assertEquals(7, plain.exitCode(), plain.output());
            host.install("scp", "#!/usr/bin/env bash\n");
            Guide backups = host.guide("backup-and-restore.md");
            backups.run("Encrypt and upload");
            assertEquals("", host.await(SEARCH));

            host.run("age -d -i backup.key /var/backups/pd-node/*.enc >pd.snapshot");
            for (int step = 1; step < 4; step++) {
                backups.run("Restore", step);
            }
            host.await(
                    "etcdctl --endpoints 10.0.1.11:2379 get /tidb/cdc/changefeed |"
                            + " grep -q marked-secret");
            host.awaitTrue("region --jq '.count > 1'");
            assertEquals("", host.await(SEARCH));
        }
    }
}
