package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.member.TestCluster.error;
import static org.pdtoolkit.member.TestCluster.get;
import static org.pdtoolkit.member.TestCluster.local;
import static org.pdtoolkit.member.TestCluster.put;
import static org.pdtoolkit.member.TestCluster.read;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.kv.group.Member;

/** Tests the normal operation of three members in one JVM. */
@Tag("slow")
class NodeRuntimeTest {
    @TempDir Path directory;

    /** Records the events of a watch as {@code TYPE key=value@revision}. */
    private static final class Recorder implements WatchListener {
        final List<String> events = Collections.synchronizedList(new ArrayList<>());
        final CompletableFuture<Long> deleted = new CompletableFuture<>();

        @Override
        public void onEvents(long revision, List<Event> batch) {
            for (Event event : batch) {
                KeyValue pair = event.pair();
                String text = pair.key().toUtf8() + "=" + pair.value().toUtf8();
                events.add(text + "@" + pair.modRevision());
                if (event.type() == EventType.DELETE) {
                    deleted.complete(System.nanoTime());
                }
            }
        }

        @Override
        public void onCompacted(long compactRevision) {
            events.add("compacted at " + compactRevision);
        }
    }

    private static Recorder watch(NodeRuntime node, String prefix) {
        Recorder recorder = new Recorder();
        KeyRange range = KeyRange.prefix(Bytes.utf8(prefix));
        node.kv().watch(new WatchRequest(range, 0, false), recorder);
        return recorder;
    }

    /**
     * How long a leader may serve after a heartbeat depends on the voter that refuses votes for the
     * shortest time ({@code VoterPromise}), not on the leader's own election timeout.
     */
    @Test
    void theFenceEndsWithTheShortestPromise() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3, 10_000)) {
            cluster.electionTicks("m1", 50);
            cluster.startAll();
            NodeRuntime patient = cluster.node("m1");
            NodeRuntime leader = cluster.leader();
            if (leader != patient) {
                TestCluster.get(leader.consensus().transferLeader(patient.consensus().memberId()));
            }
            cluster.await(() -> TestCluster.leads(patient));
            long promised = cluster.numbers().promiseMillis() * 1_000_000L;
            long left = patient.consensus().fence().deadlineNanos() - System.nanoTime();
            assertTrue(left <= promised, left + " ns left of " + promised);
        }
    }

    /**
     * A slow entry, such as a large range delete, delays lease renewals until it is applied. The
     * lease must not expire because of that delay.
     */
    @Test
    void aLeaseOutlivesAnEntryThatTakesLonger() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1, 10_000)) {
            cluster.startAll();
            ReplicatedKv kv = cluster.leader().kv();
            long lease = get(kv.leaseGrant(0, 3)).id();
            assertEquals(3, get(kv.leaseKeepAlive(lease)).ttl(), "its clock runs");
            CompletableFuture<Void> slow = holdUpApplying(kv, lease);
            assertEquals(3, get(kv.leaseKeepAlive(lease)).ttl());
            get(slow);
        }
    }

    /** Blocks the apply thread for longer than the lease's TTL, and returns once it is blocked. */
    private static CompletableFuture<Void> holdUpApplying(ReplicatedKv kv, long lease)
            throws Exception {
        Thread test = Thread.currentThread();
        while (true) {
            CompletableFuture<Boolean> held = new CompletableFuture<>();
            Runnable rest =
                    () -> {
                        // If the put has already completed, this callback runs on the test thread
                        // instead of the apply thread. Do not block then; the loop tries again.
                        held.complete(Thread.currentThread() != test);
                        if (held.join()) {
                            LockSupport.parkNanos(4_000_000_000L);
                        }
                    };
            CompletableFuture<Void> slow =
                    kv.put(Op.Put.of(Bytes.utf8("key"), Bytes.EMPTY)).thenRun(rest);
            if (get(held)) {
                return slow;
            }
            get(kv.leaseKeepAlive(lease));
        }
    }

    @Test
    void everyMemberWritesAndReadsWhatWasAcknowledgedAnywhere() throws Exception {
        try (TestCluster cluster = TestCluster.steady(directory)) {
            List<NodeRuntime> nodes = cluster.nodes();
            long revision = 0;
            for (int i = 0; i < 60; i++) {
                NodeRuntime writer = nodes.get(i % 3);
                NodeRuntime reader = nodes.get((i + 1 + i / 3 % 2) % 3);
                long made = put(writer, "key", "value " + i).revision();
                assertTrue(made > revision, "revision " + made + " after " + revision);
                revision = made;
                assertEquals("value " + i, read(reader, "key"));
            }
            NodeRuntime leader = cluster.leader();
            assertTrue(leader.consensus().fence().deadlineNanos() > System.nanoTime());
            assertTrue(leader.consensus().diskDeadlineNanos() > System.nanoTime());
            for (NodeRuntime follower : cluster.followers()) {
                assertEquals(leader.consensus().memberId(), follower.consensus().leaderId());
                assertEquals(leader.consensus().term(), follower.consensus().term());
                assertEquals(Long.MIN_VALUE, follower.consensus().fence().deadlineNanos());
            }
        }
    }

    @Test
    void membersTellEachOtherTheirNamesAndClientUrls() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory)) {
            cluster.await(() ->
                    cluster.nodes().stream()
                            .flatMap(n -> n.consensus().members().stream())
                            .noneMatch(m -> m.clientUrls().isEmpty()));
            List<Member> members = cluster.nodes().get(0).consensus().members();
            assertEquals(3, members.size());
            for (NodeRuntime node : cluster.nodes()) {
                assertEquals(members, node.consensus().members());
                String name = cluster.nameOf(node);
                Member self =
                        members.stream()
                                .filter(m -> m.id() == node.consensus().memberId())
                                .findFirst()
                                .orElseThrow();
                assertEquals(name, self.name());
                assertEquals(List.of("http://client.of." + name + ":2379"), self.clientUrls());
            }
        }
    }

    @Test
    void leadershipIsHandedOver() throws Exception {
        try (TestCluster cluster = TestCluster.steady(directory)) {
            NodeRuntime old = cluster.leader();
            NodeRuntime next = cluster.followers().get(0);
            put(old, "key", "before");
            assertEquals(
                    KvError.NOT_LEADER,
                    error(next.consensus().transferLeader(old.consensus().memberId())));
            get(old.consensus().transferLeader(old.consensus().memberId()));
            assertEquals(KvError.BAD_TRANSFEREE, error(old.consensus().transferLeader(0)));
            assertTrue(old.consensus().leading());

            get(old.consensus().transferLeader(next.consensus().memberId()));
            assertFalse(old.consensus().leading());
            assertEquals(Long.MIN_VALUE, old.consensus().fence().deadlineNanos());
            assertEquals(next.consensus().memberId(), old.consensus().leaderId());
            cluster.await(() -> next.consensus().leading());
            assertSame(next, cluster.leader());
            assertEquals("before", local(next, "key"));
            put(old, "key", "after");
            assertEquals("after", read(next, "key"));
        }
    }

    @Test
    void aTransferThatFailsCostsAnElectionAndNoMore() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory)) {
            NodeRuntime leader = cluster.leader();
            String gone = cluster.nameOf(cluster.followers().get(0));
            long goneId = cluster.node(gone).consensus().memberId();
            cluster.stop(gone);
            long term = leader.consensus().term();
            assertEquals(KvError.TIMEOUT, error(leader.consensus().transferLeader(goneId)));
            cluster.settle();
            // The failed transfer must advance the term, to invalidate a TimeoutNow message that
            // may still be in a socket buffer.
            assertTrue(cluster.leader().consensus().term() > term);
        }
    }

    @Test
    void aLeaderWithoutQuorumStopsLeading() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory)) {
            NodeRuntime leader = cluster.leader();
            ReplicatedKv.Lease lease = get(leader.kv().leaseGrant(0, 60));
            for (NodeRuntime follower : cluster.followers()) {
                cluster.stop(cluster.nameOf(follower));
            }
            cluster.await(() -> !leader.consensus().leading());
            assertEquals(Long.MIN_VALUE, leader.consensus().fence().deadlineNanos());
            assertEquals(KvError.NOT_LEADER, error(leader.kv().leaseKeepAlive(lease.id())));
            cluster.await(() -> leader.consensus().leaderId() == 0);
            assertEquals(
                    KvError.NO_LEADER,
                    error(leader.kv().put(Op.Put.of(Bytes.utf8("k"), Bytes.EMPTY))));
        }
    }

    @Test
    void aLeaseThatIsNotKeptAliveTakesItsKeysWithIt() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory)) {
            NodeRuntime leader = cluster.leader();
            NodeRuntime follower = cluster.followers().get(0);
            ReplicatedKv.Lease lease = get(follower.kv().leaseGrant(0, 3));
            assertTrue(lease.id() > 0);
            long ttl = lease.ttl();
            Op.Put leased = Op.Put.of(Bytes.utf8("leased"), Bytes.utf8("v"), lease.id());
            get(follower.kv().put(leased));
            put(leader, "other", "stays");
            assertEquals(KvError.NOT_LEADER, error(follower.kv().leaseKeepAlive(lease.id())));
            assertEquals(0, get(leader.kv().leaseKeepAlive(lease.id() ^ 1)).ttl());

            Recorder recorder = watch(follower, "leased");
            long renewed = System.nanoTime();
            assertEquals(ttl, get(leader.kv().leaseKeepAlive(lease.id())).ttl());
            long gone = get(recorder.deleted);
            long millis = TimeUnit.NANOSECONDS.toMillis(gone - renewed);

            assertTrue(millis >= ttl * 1_000, "gone after " + millis + " ms of " + ttl + " s");
            assertNull(read(leader, "leased"));
            assertEquals("stays", read(follower, "other"));
            assertEquals(KvError.LEASE_NOT_FOUND, error(leader.kv().put(leased)));
        }
    }

    @Test
    void aRequestThatIsTooLargeIsRefused() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory)) {
            for (NodeRuntime node : cluster.nodes()) {
                Bytes large = Bytes.wrap(new byte[TestCluster.REQUEST_BYTES_MAX]);
                assertEquals(
                        KvError.REQUEST_TOO_LARGE,
                        error(node.kv().put(Op.Put.of(Bytes.utf8("large"), large))));
                Bytes fits = Bytes.wrap(new byte[TestCluster.REQUEST_BYTES_MAX - 100]);
                get(node.kv().put(Op.Put.of(Bytes.utf8("large"), fits)));
            }
        }
    }

    @Test
    void aWatchSeesEverythingInOrderAcrossChangesOfTheLeader() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory)) {
            NodeRuntime first = cluster.leader();
            NodeRuntime watched = cluster.followers().get(0);
            NodeRuntime second = cluster.followers().get(1);
            Recorder recorder = watch(watched, "k/");
            List<String> expected = new ArrayList<>();
            writeSome(first, expected);
            get(first.consensus().transferLeader(second.consensus().memberId()));
            cluster.await(() -> second.consensus().leading());
            writeSome(second, expected);
            writeSome(first, expected);
            cluster.stop(cluster.nameOf(second));
            cluster.settle();
            assertNotEquals(second.consensus().memberId(), watched.consensus().leaderId());
            writeSome(watched, expected);
            put(cluster.leader(), "other", "not watched");
            read(watched, "other");
            cluster.await(() -> recorder.events.size() >= expected.size());
            assertEquals(expected, recorder.events);
        }
    }

    private static void writeSome(NodeRuntime node, List<String> expected) throws Exception {
        for (int i = 0; i < 20; i++) {
            String key = "k/" + expected.size() % 7;
            long revision = put(node, key, "v" + expected.size()).revision();
            expected.add(key + "=v" + expected.size() + "@" + revision);
        }
    }
}
