package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/** Backs up a cluster, uses more ids and splits regions, loses all members, and restores. */
class BackupAndRestoreTest {
    /** More than one batch of the id allocator, so that the snapshot's limit is outdated. */
    private static final int IDS = 2_500;

    @Test
    void noIdOrTimestampRepeatsAndNoRangeIsMissing(@TempDir Path directory) throws IOException {
        try (GuideHost host = new GuideHost(directory)) {
            host.startCluster(GuideHost.TIMING);
            host.startStores("--stores=3", "--regions=8", "--write-mib=0");
            awaitRegions(host, 8);
            Guide guide = host.guide("backup-and-restore.md");
            assertTrue(guide.run("Save a snapshot").contains("checksum verified"));
            assertTrue(guide.run("Back up every hour").contains(".snapshot"));
            assertFailedWriteLeavesTheOldFile(host);
            assertRetention(host);
            assertAnotherClusterFailsAndDeletesNothing(host);
            assertFilterAndUpload(host, guide);

            long lastId = allocateIds(host, IDS);
            split(host);
            Set<Long> before = regionAndPeerIds(host);
            int regions = regions(host);
            assertTrue(before.stream().anyMatch(id -> id > lastId), before::toString);
            long lastTimestamp = timestamp(host);

            host.run("systemctl kill pd-node@pd1 pd-node@pd2");
            assertQuorumIsRequired(host);
            host.run("systemctl kill pd-node@pd3; rm -r /var/lib/pd-node/pd[12]");
            for (int step = 0; step < 4; step++) {
                guide.run("Restore", step);
            }

            assertTrue(timestamp(host) > lastTimestamp);
            long firstId = allocateIds(host, 1);
            assertTrue(before.stream().allMatch(id -> id < firstId), firstId + " and " + before);
            awaitRegions(host, regions);
            split(host);
            Set<Long> added = regionAndPeerIds(host);
            added.removeAll(before);
            assertTrue(
                    added.size() >= 4 && added.stream().allMatch(id -> id > firstId),
                    added::toString);
            assertEarlierHistoryIsKept(host);
            assertEquals("[]", guide.run("Restore", 4).strip().replace("null", "[]"));
            guide.assertAllRan();
        }
    }

    /** Runs the guide's example with the real age, and then lets each command fail. */
    private static void assertFilterAndUpload(GuideHost host, Guide guide) {
        host.install(
                "scp",
                "#!/usr/bin/env bash\nmkdir -p \"$GUIDE_HOST/vault\" && cp \"$3\""
                        + " \"$GUIDE_HOST/vault\"\n");
        assertTrue(guide.run("Encrypt and upload").contains("cluster id"));
        host.run(
                "cmp \"$GUIDE_HOST\"/vault/* /var/backups/pd-node/*.enc && rm"
                        + " /var/backups/pd-node/*.enc");

        String age = "age -R /etc/pd-node/backup-recipients.txt";
        String backup = "pd-backup --keep 1 --filter '%s' --upload '%s' filtered";
        host.run(backup.formatted(age, "true"));
        String first = host.run("ls filtered").strip();
        for (String filter : List.of(age + "; false", "echo text", "cat >/dev/null")) {
            GuideHost.Result failed = host.attempt(backup.formatted(filter, "true"));
            assertEquals(1, failed.exitCode(), failed.output());
            assertEquals(
                    List.of(".pd-backup.index", first),
                    host.run("LC_ALL=C ls -A filtered").lines().toList());
        }
        assertEquals(1, host.attempt(backup.formatted(age, "false")).exitCode());
        assertEquals(2, host.run("ls filtered").lines().count());
        host.run(backup.formatted(age, "test -s $1"));
        assertEquals(1, host.run("ls filtered").lines().count());
        assertFalse(host.run("ls filtered").contains(first));
    }

    /** A file size limit fails the write as a full disk does. */
    private static void assertFailedWriteLeavesTheOldFile(GuideHost host) throws IOException {
        GuideHost.Result result =
                host.attempt(
                        "cp pd.snapshot good; (ulimit -f 1; exec pdctl snapshot save"
                                + " pd.snapshot) 2>&1 | cat");
        assertEquals(1, result.exitCode(), result.output());
        assertTrue(result.output().contains("the file was not changed"), result.output());
        assertEquals(-1, Files.mismatch(host.path("good"), host.path("pd.snapshot")));
        assertFalse(host.run("ls -A").contains(".part"));
    }

    /**
     * Keeps the new file although another sorts later, and deletes no file that has another name or
     * cannot be read.
     */
    private static void assertRetention(GuideHost host) {
        host.run(
                "mkdir 'a b' && cd 'a b' && touch pd-20000101T000000Z.snapshot pd-mine.snapshot &&"
                        + " for year in 2001 2999; do cp ../pd.snapshot"
                        + " pd-${year}0101T000000Z.snapshot; done && touch -d yesterday"
                        + " .pdctl-1.part && cd .. && pd-backup --keep 2 'a b'");
        List<String> left = new ArrayList<>(host.run("LC_ALL=C ls -A 'a b'").lines().toList());
        String saved = left.remove(2);
        assertEquals(
                List.of(
                        ".pd-backup.index",
                        "pd-20000101T000000Z.snapshot",
                        "pd-29990101T000000Z.snapshot",
                        "pd-mine.snapshot"),
                left);
        assertTrue(host.run("pd-node snapshot status 'a b'/" + saved).contains("HASH"));
    }

    /** The other cluster is what a member becomes if it starts after losing its disk. */
    private static void assertAnotherClusterFailsAndDeletesNothing(GuideHost host) {
        GuideHost.Result result =
                host.attempt(
                        "mkdir mixed; cp pd.snapshot mixed/pd-20010101T000000Z.snapshot;"
                                + " pd-node --data-dir empty --client-urls http://10.0.1.14:2379"
                                + " --peer-urls http://10.0.1.14:2380 > empty.log 2>&1 &"
                                + " trap \"kill $!; wait\" EXIT; export PD_ADDR=10.0.1.14:2379;"
                                + " pdctl wait ready; pd-backup --keep 1 mixed");
        assertEquals(1, result.exitCode(), result.output());
        assertTrue(result.output().contains("holds 1 of another cluster"), result.output());
        assertEquals(2, host.run("ls mixed").lines().count());
    }

    private static void assertEarlierHistoryIsKept(GuideHost host) {
        List<String> before = host.run("ls 'a b'").lines().toList();
        String output = host.run("pd-backup --keep 1 'a b' 2>&1");
        assertTrue(output.contains("kept 2 from before a restore"), output);
        assertTrue(host.run("ls 'a b'").lines().toList().containsAll(before));
    }

    private static void assertQuorumIsRequired(GuideHost host) {

        String backups = host.run("ls -A 'a b'");
        host.await("pd-backup --keep 1 'a b' -- --timeout 2s && code=0 || code=$?; test $code = 6");
        assertEquals(backups, host.run("ls -A 'a b'"));
        String output =
                host.await(
                        "pdctl snapshot save stale --timeout 2s --allow-stale &&"
                                + " pd-node snapshot status stale");
        assertTrue(output.contains("may lack writes"), output);
    }

    private static long timestamp(GuideHost host) {
        return Long.parseLong(host.await("pdctl tso now 2>/dev/null").strip());
    }

    private static long allocateIds(GuideHost host, int count) {
        try (PdEndpoints endpoints = new PdEndpoints(host.clientUrls())) {
            String leader = endpoints.awaitServingLeader();
            RequestHeader header =
                    RequestHeader.newBuilder().setClusterId(endpoints.clusterId()).build();
            long id =
                    PDGrpc.newBlockingStub(endpoints.channel(leader))
                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                            .allocID(
                                    AllocIDRequest.newBuilder()
                                            .setHeader(header)
                                            .setCount(count)
                                            .build())
                            .getId();
            assertTrue(id >= count, "AllocID returned " + id);
            return id;
        }
    }

    private static void split(GuideHost host) {
        int before = regions(host);
        host.await(
                "pdctl operator add split-region $(pdctl region --jq '.regions[1].id')"
                        + " --policy approximate");
        awaitRegions(host, before + 1);
    }

    private static int regions(GuideHost host) {
        return Integer.parseInt(host.await("pdctl region --jq .count 2>/dev/null").strip());
    }

    private static void awaitRegions(GuideHost host, int count) {
        host.awaitTrue(
                "region --jq '[.regions[] | select(.leader.id > 0)] | length >= " + count + "'");
    }

    private static Set<Long> regionAndPeerIds(GuideHost host) {
        List<Long> ids =
                host.await("pdctl region --jq '.regions[] | .id, .peers[].id' 2>/dev/null")
                        .lines()
                        .map(Long::valueOf)
                        .toList();
        Set<Long> distinct = new TreeSet<>(ids);
        assertEquals(ids.size(), distinct.size(), () -> "an id is used twice: " + ids);
        return distinct;
    }
}
