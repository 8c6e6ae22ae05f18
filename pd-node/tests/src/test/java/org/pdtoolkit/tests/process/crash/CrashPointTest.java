package org.pdtoolkit.tests.process.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.process.KvWriter;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.CompactionRequest;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveRequest;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;

/** Crashes one member of a cluster under load at each {@link CrashPoint} in turn. */
class CrashPointTest {

    /** A member that misses this many writes needs a snapshot. */
    private static final int WRITES_BEHIND = 150;

    /** Small limits, so that normally rare storage operations happen often. */
    private static final List<String> FLAGS =
            List.of(
                    "--snapshot-count=50",
                    "--snapshot-catchup-entries=10",
                    "--storage-options=segment-bytes=16384,rewrite-bytes=4096");

    @TempDir Path directory;

    /** Each point costs the start of a member, so CI takes only a few from each scenario. */
    @Test
    void nothingIsLostInAnyScenario() throws IOException {
        List<CrashPoint> points =
                List.of(
                        CrashPoint.LOG_WRITTEN_NOT_FORCED,
                        CrashPoint.FOLLOWER_FORCED_NOT_ANSWERED,
                        CrashPoint.VOTE_WRITTEN_NOT_SENT,
                        CrashPoint.BEFORE_STORE_SYNC,
                        CrashPoint.AFTER_LOG_CUT,
                        CrashPoint.AFTER_STATE_REWRITTEN,
                        CrashPoint.COMPACTION_WRITTEN_NOT_SEEN,
                        CrashPoint.MEMBER_CHANGE_NOT_WRITTEN,
                        CrashPoint.SNAPSHOT_BEGUN,
                        CrashPoint.LOG_NOT_RESET_AFTER_SNAPSHOT,
                        CrashPoint.LOG_OPEN_NODE_NOT_STARTED,
                        CrashPoint.WINDOW_SAVED_NOT_USED,
                        CrashPoint.CAMPAIGN_WON_NOT_SERVING);
        assertEquals(
                EnumSet.allOf(CrashPoint.Scenario.class),
                points.stream().map(CrashPoint::scene).collect(Collectors.toSet()));
        crashAtEach(points);
    }

    @Test
    @Tag("long")
    void nothingIsLostAtAnyCrashPoint() throws IOException {
        crashAtEach(List.of(CrashPoint.values()));
    }

    /** Checks that no acknowledged write is lost and no timestamp is allocated twice. */
    private void crashAtEach(List<CrashPoint> points) throws IOException {
        List<String> woven = CrashWeaver.flags();
        ClusterSpec spec = ClusterSpec.of(3, directory).flags(FLAGS);
        spec.jvmFlags(name -> {
            List<String> flags = new ArrayList<>(woven);
            flags.add("-D" + Crash.CONTROL_FILE + "=" + controlFile(name));
            return flags;
        });
        try (ProcessCluster cluster = new ProcessCluster(spec)) {
            cluster.start();
            cluster.awaitLeader();
            KvWriter writer = new KvWriter(cluster.endpoints()).start();
            TsoClient client = new TsoClient(cluster.endpoints(), 0).start();
            try {
                for (CrashPoint point : points) {
                    crash(cluster, writer, client, point);
                }
            } finally {
                writer.close();
                client.close();
            }
            cluster.awaitLeader();
            assertEquals(List.of(), writer.lost());
            assertEquals(List.of(), TsoHistory.violations(List.of(client.history())));
            // Wait for the last crashed member to finish restarting; until then it would not handle
            // SIGTERM gracefully.
            cluster.awaitAll(Await.LIMIT);
            cluster.nodes().forEach(node -> assertEquals(0, node.stop(), node.output()));
        }
    }

    /** Repeats {@code work} against the members in turn, until {@code victim} has crashed. */
    private static void until(NodeProcess victim, ProcessCluster cluster, Consumer<Channel> work) {
        long deadline = System.nanoTime() + Await.LIMIT.toNanos();
        for (int turn = 0; victim.isAlive() && System.nanoTime() < deadline; turn++) {
            String url = cluster.clientUrls().get(turn % cluster.clientUrls().size());
            try {
                work.accept(cluster.endpoints().channel(url));
            } catch (StatusRuntimeException e) {
                // This member may have crashed or lost leadership. Try the next one.
            }
        }
    }

    private static void overwriteAndCompact(Channel member) {
        KVGrpc.KVBlockingStub kv =
                KVGrpc.newBlockingStub(member).withDeadlineAfter(5, TimeUnit.SECONDS);
        PutRequest put =
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("overwritten"))
                        .setValue(ByteString.copyFrom(new byte[1 << 10]))
                        .build();
        for (int i = 0; i < 20; i++) {
            long revision = kv.put(put).getHeader().getRevision();
            if (i == 19) {
                var unused =
                        kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
            }
        }
    }

    private static void addAndRemoveALearner(Channel member) {
        ClusterGrpc.ClusterBlockingStub cluster =
                ClusterGrpc.newBlockingStub(member).withDeadlineAfter(5, TimeUnit.SECONDS);
        List<Member> members =
                cluster.memberList(MemberListRequest.getDefaultInstance()).getMembersList();
        Optional<Member> learner = members.stream().filter(Member::getIsLearner).findAny();
        if (learner.isPresent()) {
            var unused =
                    cluster.memberRemove(
                            MemberRemoveRequest.newBuilder().setID(learner.get().getID()).build());
        } else {
            var unused =
                    cluster.memberAdd(
                            MemberAddRequest.newBuilder()
                                    .setIsLearner(true)
                                    .addPeerURLs("http://127.0.0.1:1")
                                    .build());
        }
    }

    private Path controlFile(String member) {
        return directory.resolve(member + ".crash");
    }

    private void crash(
            ProcessCluster cluster, KvWriter writer, TsoClient client, CrashPoint point) {
        awaitProgress(cluster, writer, client);
        String leader = cluster.awaitLeader();
        List<NodeProcess> others = new ArrayList<>(cluster.nodes());
        others.removeIf(node -> node.name().equals(leader));
        NodeProcess first = cluster.node(leader);
        NodeProcess second = others.get(point.ordinal() % 2);
        NodeProcess victim =
                switch (point.scene()) {
                    case LEADER, SENDS_SNAPSHOT -> first;
                    case FOLLOWER, ELECTION, TRANSFER, TAKES_SNAPSHOT, RESTART -> second;
                    case COMPACTION, MEMBERS -> point.ordinal() % 2 == 0 ? first : second;
                };
        switch (point.scene()) {
            case LEADER, FOLLOWER -> arm(victim, point);
            case ELECTION -> {
                first.kill();
                arm(victim, point);
            }
            case TRANSFER -> {
                arm(victim, point);
                // The leader refuses a target that has just restarted and not yet answered it.
                Await.until(
                        "a transfer to " + victim.name(),
                        () -> {
                            transfer(cluster, first, second);
                            return !victim.isAlive();
                        });
            }
            case COMPACTION -> {
                arm(victim, point);
                until(victim, cluster, CrashPointTest::overwriteAndCompact);
            }
            case MEMBERS -> {
                arm(victim, point);
                until(victim, cluster, CrashPointTest::addAndRemoveALearner);
            }
            case SENDS_SNAPSHOT, TAKES_SNAPSHOT -> {
                fallBehind(second, writer);
                arm(victim, point);
                second.start();
            }
            case RESTART -> {
                victim.kill();
                arm(victim, point);
                victim.start();
            }
        }
        Await.until("crash at " + point, () -> !victim.isAlive());
        assertEquals(Crash.EXIT_CODE, victim.await(Await.SECONDS), point + ": " + victim.output());
        disarm(victim);
        cluster.nodes().stream().filter(node -> !node.isAlive()).forEach(NodeProcess::start);
    }

    private static void fallBehind(NodeProcess member, KvWriter writer) {
        member.kill();
        int goal = writer.acknowledged() + WRITES_BEHIND;
        Await.until("writes", () -> writer.acknowledged() >= goal);
    }

    /** Waits until all members are up and both clients make progress. */
    private static void awaitProgress(ProcessCluster cluster, KvWriter writer, TsoClient client) {
        cluster.awaitAll(Await.LIMIT);
        int writes = writer.acknowledged() + 20;
        int timestamps = client.answered() + 20;
        Await.until(
                "progress, last error " + client.lastError(),
                () -> writer.acknowledged() >= writes && client.answered() >= timestamps);
    }

    private static void transfer(ProcessCluster cluster, NodeProcess from, NodeProcess to) {
        String url = cluster.clientUrl(from.name());
        try {
            HttpURLConnection call =
                    (HttpURLConnection)
                            URI.create(url + "/pd/api/v1/leader/transfer/" + to.name())
                                    .toURL()
                                    .openConnection();
            call.setRequestMethod("POST");
            assertTrue(call.getResponseCode() > 0);
        } catch (IOException e) {
            // The transfer may fail because its target crashed, which is the purpose of this test.
            assertTrue(!to.isAlive() || from.isAlive(), e.toString());
        }
    }

    private void arm(NodeProcess member, CrashPoint point) {
        try {
            Path whole = directory.resolve(member.name() + ".new");
            Files.writeString(whole, point.name());
            Files.move(whole, controlFile(member.name()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void disarm(NodeProcess member) {
        try {
            Files.delete(controlFile(member.name()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
