package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.History.Origin;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.member.loop.Environment;
import org.pdtoolkit.member.peer.PeerHandler;
import org.pdtoolkit.member.peer.Refusal;
import org.pdtoolkit.member.start.BootstrapState;
import org.pdtoolkit.member.start.ForcedCluster;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;

/** Tests members that meet a peer with the same flags and other data. */
@Tag("slow")
class HistoryTest {
    @TempDir Path directory;

    private TestCluster cluster;
    private History first;
    private int moved;

    @BeforeEach
    void bootstrap() throws Exception {
        cluster = TestCluster.started(directory);
        awaitReady();
        first = cluster.node("m1").history();
        cluster.nodes().forEach(node -> assertEquals(first, node.history()));
        assertTrue(first.hasBegun());
        TestCluster.put(cluster.leader(), "old", "value");
        for (NodeRuntime node : cluster.nodes()) {
            assertEquals("value", TestCluster.read(node, "old"));
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aSurvivorKeepsItsDataBesideMembersThatBootstrappedAgain() throws Exception {
        stop("m1", "m2", "m3");
        wipe("m1");
        wipe("m2");
        start("m1", "m2");
        awaitReady();
        TestCluster.put(cluster.leader(), "new", "value");

        NodeRuntime survivor = cluster.start("m3");
        RaftLog.Position last = survivor.lastLogEntry();
        assertEquals(first, survivor.history());
        awaitRefusal("m3", Refusal.WRONG_DATA);
        awaitRefusal("m1", Refusal.WRONG_DATA);
        assertEquals(last, survivor.lastLogEntry());
        assertNull(TestCluster.local(survivor, "new"));

        stop("m1", "m2", "m3");
        NodeRuntime forced = cluster.force("m3");
        awaitReady();
        assertEquals("value", TestCluster.read(forced, "old"));
    }

    @Test
    void emptyMembersDoNotBootstrapBesideAPeerWithOtherIds() throws Exception {
        stop("m1", "m2", "m3");
        restore("m3", cluster.founding("restored"), 1);
        start("m3");
        wipe("m1");
        NodeStartException refused = assertThrows(NodeStartException.class, () -> start("m1"));
        assertTrue(refused.getMessage().contains("cannot bootstrap"), refused.getMessage());
    }

    @Test
    void aRemovalOutlastsTheSuccessorUntilTheOperatorDeletesIt() throws Exception {
        stop("m1", "m2", "m3");
        NodeRuntime forced = cluster.force("m1");
        History second = forced.history();
        assertEquals(Origin.FORCED, second.origin());
        assertEquals(first.id(), second.predecessor());
        awaitReady();
        NodeRuntime joined =
                cluster.join(
                        "m4", TestCluster.get(forced.members().add(cluster.reserve("m4"), true)));
        awaitReady();
        assertEquals(second, joined.history());

        awaitExit("m2");
        stop("m1", "m4");
        assertThrows(MemberRemovedException.class, () -> cluster.start("m2"));
        assertThrows(MemberRemovedException.class, () -> cluster.force("m2"));
        Files.delete(StopMarker.REMOVED.in(cluster.dataDir("m2")));
        NodeRuntime revived = cluster.force("m2");
        awaitReady();
        assertEquals("value", TestCluster.read(revived, "old"));
        assertNotEquals(second.id(), revived.history().id());
    }

    @Test
    void anOldMemberStopsAtARestoredClusterWithTheSameIds() throws Exception {
        stop("m1", "m2", "m3");
        restore("m1", cluster.founding(TestCluster.TOKEN), 1);
        restore("m2", cluster.founding(TestCluster.TOKEN), 1);
        start("m1", "m2");
        awaitReady();
        assertEquals(Origin.RESTORE, cluster.node("m1").history().origin());
        assertEquals(first.id(), cluster.node("m1").history().predecessor());

        awaitExit("m3");
        assertThrows(MemberRemovedException.class, () -> cluster.start("m3"));
        restore("m3", cluster.founding(TestCluster.TOKEN), 2);
        start("m3");
        awaitRefusal("m3", Refusal.WRONG_DATA);
        stop("m3");
        restore("m3", cluster.founding(TestCluster.TOKEN), 1);
        start("m3");
        awaitReady();
        assertEquals(cluster.node("m1").history(), cluster.node("m3").history());

        stop("m3");
        restore("m3", cluster.founding(TestCluster.TOKEN), 1);
        start("m3");
        awaitRefusal("m3", Refusal.DATA_LOST);
        assertFalse(cluster.node("m3").history().hasBegun());
    }

    @Test
    void aMemberThatWasRestoredByMistakeDoesNotStopAServingCluster() throws Exception {
        String stray = cluster.nameOf(cluster.followers().get(0));
        List<String> others = cluster.followers().stream().skip(1).map(cluster::nameOf).toList();
        stop(stray);
        List<String> urls = cluster.founding("").members().get(stray);
        restore(stray, new InitialCluster(Map.of(stray, urls), TestCluster.TOKEN), 1);
        start(stray);
        awaitReady();
        String follower = others.get(0);
        Path decision = cluster.dataDir(follower).resolve(StopMarker.OUTLIVED_FILE);
        cluster.await(() -> Files.exists(decision));

        stop(follower);
        start(follower);
        awaitRefusal(follower, Refusal.WRONG_CLUSTER);
        awaitReady();
        assertEquals("value", TestCluster.read(cluster.node(follower), "old"));
        assertEquals(first, cluster.node(follower).history());
        Consensus restored = cluster.node(stray).consensus();
        cluster.await(() -> restored.memberState() == MemberState.CONTESTED);
        assertTrue(restored.fence().isClosed());
        assertTrue(
                cluster.node(stray).machine().revision() > first.startedMillis() * 2_000,
                "the first leader has skipped the revisions of the old cluster");

        // The administrator keeps the restore, and an old member returns by accident.
        stop(
                Stream.of("m1", "m2", "m3")
                        .filter(name -> !name.equals(stray))
                        .toArray(String[]::new));
        cluster.await(() -> restored.rival().isEmpty());
        start(follower);
        awaitRefusal(follower, Refusal.WRONG_CLUSTER);
        TestCluster.put(cluster.node(stray), "kept", "value");
        assertEquals(Optional.empty(), restored.rival());
    }

    @ParameterizedTest
    @ValueSource(strings = {"m1", "m1 m2"})
    void emptyMembersRefuseClientsUntilTheOldOnesStop(String names) throws Exception {
        List<String> wiped = List.of(names.split(" "));
        stop("m1", "m2", "m3");
        Map<String, List<String>> urls = new TreeMap<>(cluster.founding("").members());
        urls.keySet().retainAll(wiped.size() == 1 ? wiped : urls.keySet());
        for (String name : wiped) {
            wipe(name);
            cluster.start(name, () -> new InitialCluster(urls, TestCluster.TOKEN));
        }
        awaitReady();
        // PD's cluster id, without the record of a first store.
        Op.Put id = Op.Put.of(Bytes.utf8("/pd/cluster_id"), Bytes.ofLong(7));
        TestCluster.get(cluster.leader().kv().put(id));
        List<Consensus> empty = cluster.nodes().stream().map(NodeRuntime::consensus).toList();
        BooleanSupplier contested = () -> empty.stream().allMatch(one -> one.rival().isPresent());
        BooleanSupplier serving = () -> empty.stream().allMatch(one -> one.rival().isEmpty());

        NodeRuntime survivor = cluster.start("m3");
        cluster.await(contested);
        assertEquals(Optional.empty(), survivor.consensus().rival());
        assertTrue(empty.get(0).rival().orElseThrow().contains("stop the old members"));

        stop("m3");
        cluster.await(serving);
        cluster.start("m3");
        cluster.await(contested);
        TestCluster.put(cluster.node("m1"), "/pd/7/raft", "a cluster with stores yields to none");
        cluster.await(serving);
    }

    @Test
    void forcingIsRefusedUntilNoPeerHasALeaderOrNewerWrites() throws Exception {
        stop("m3");
        TestCluster.put(cluster.leader(), "new", "value");
        assertEquals("value", TestCluster.read(cluster.node("m1"), "new"));
        assertForceIsRefused("has a leader");

        stop("m2");
        cluster.await(() -> cluster.node("m1").consensus().leaderId() == 0);
        assertForceIsRefused("has committed entries that this member lacks");

        stop("m1");
        NodeRuntime forced = cluster.force("m3");
        cluster.await(() -> TestCluster.leads(forced));
        assertEquals("value", TestCluster.read(forced, "old"));
        assertTrue(
                forced.machine().revision() > first.startedMillis() * 2_000,
                "the revision of the lost write is not used again");
    }

    private void assertForceIsRefused(String cause) {
        String message =
                assertThrows(NodeStartException.class, () -> cluster.force("m3")).getMessage();
        assertTrue(message.contains(cause) && message.contains("stop them first"), message);
        assertFalse(Files.exists(cluster.dataDir("m3").resolve(ForcedCluster.MARKER)));
    }

    @Test
    void theHistoryIsReadFromTheLogIfACrashHasLostTheStore() throws Exception {
        long peer = cluster.node("m2").consensus().memberId();
        stop("m1", "m2", "m3");
        Path old = wipe("m1");
        try (Storage from = StorageChoice.of("file").open(old);
                Storage to = StorageChoice.of("file").open(cluster.dataDir("m1"))) {
            to.log().initialize(from.log().metadata().orElseThrow());
            long end = from.log().lastIndex() + 1;
            to.log().append(from.log().hardState(), from.log().read(1, end, Long.MAX_VALUE));
        }
        Environment real = Environment.real();
        AtomicReference<PeerHandler> handler = new AtomicReference<>();
        Environment observed =
                (Environment)
                        Proxy.newProxyInstance(
                                Environment.class.getClassLoader(),
                                new Class<?>[] {Environment.class},
                                (proxy, method, arguments) -> {
                                    if (method.getName().equals("network")) {
                                        handler.set((PeerHandler) arguments[1]);
                                    }
                                    return method.invoke(real, arguments);
                                });
        try (NodeRuntime node =
                NodeRuntime.open(
                        cluster.options("m1"),
                        () -> cluster.founding(TestCluster.TOKEN),
                        cluster.fatal::add,
                        observed)) {
            assertEquals(0, node.appliedIndex());
            assertEquals(first, node.history());
            assertTrue(handler.get().hasPublished(peer), "a wiped peer would be accepted");
        }
    }

    @Test
    void aMemberThatWasRemovedWhileDownIsNotForced() throws Exception {
        long removed = cluster.node("m3").consensus().memberId();
        stop("m3");
        TestCluster.get(cluster.leader().members().remove(removed));
        // A restart ends the grace period in which a removed member may still connect.
        stop("m1", "m2");
        start("m1", "m2");
        awaitReady();

        assertThrows(MemberRemovedException.class, () -> cluster.force("m3"));
        Path removedData = wipe("m3");
        assertThrows(MemberRemovedException.class, () -> start("m3"));
        wipe("m3");
        Files.move(removedData, cluster.dataDir("m3"));
        stop("m1", "m2");
        assertThrows(MemberRemovedException.class, () -> cluster.force("m3"));
    }

    @Test
    void anOldMemberIsNotForcedBesideItsSuccessor() throws Exception {
        stop("m1", "m2", "m3");
        cluster.force("m1");
        awaitReady();
        assertThrows(MemberRemovedException.class, () -> cluster.force("m2"));

        stop("m1");
        restore("m1", cluster.founding("restored"), 1);
        restore("m2", cluster.founding("restored"), 1);
        start("m1", "m2");
        awaitReady();
        assertThrows(MemberRemovedException.class, () -> cluster.force("m3"));
        stop("m1", "m2");
        Files.delete(StopMarker.REMOVED.in(cluster.dataDir("m3")));
        try (NodeRuntime old = cluster.open("m3", TestCluster.TOKEN)) {
            assertEquals(first, old.history());
        }
    }

    @Test
    void aMemberThatRunsWithoutAQuorumDuringARestoreStops() throws Exception {
        stop("m1", "m2");
        restore("m1", cluster.founding(TestCluster.TOKEN), 1);
        restore("m2", cluster.founding(TestCluster.TOKEN), 1);
        cluster.await(() -> cluster.node("m3").consensus().leaderId() == 0);
        start("m1", "m2");

        assertInstanceOf(MemberRemovedException.class, cluster.awaitFatal());
        stop("m3");
        cluster.fatal.clear();
    }

    private void start(String... names) throws IOException {
        for (String name : names) {
            cluster.start(name);
        }
    }

    private void stop(String... names) {
        List.of(names).forEach(cluster::stop);
    }

    private void awaitReady() throws Exception {
        cluster.await(() -> cluster.nodes().stream().allMatch(node -> node.ready().isDone()));
    }

    private void awaitRefusal(String name, Refusal reason) throws Exception {
        NodeRuntime node = cluster.node(name);
        cluster.await(() -> node.foreignPeers().stream().anyMatch(p -> p.reason() == reason));
    }

    private void awaitExit(String name) throws Exception {
        start(name);
        assertInstanceOf(MemberRemovedException.class, cluster.awaitFatal());
        stop(name);
        cluster.fatal.clear();
    }

    private Path wipe(String name) throws IOException {
        return Files.move(cluster.dataDir(name), directory.resolve("moved" + moved++));
    }

    /** Writes the Raft state of a restore, from a snapshot of the first history without keys. */
    private void restore(String name, InitialCluster members, long checksum) throws IOException {
        wipe(name);
        BootstrapState group = BootstrapState.of(members, name);
        Lineage source = Lineage.NONE.begin(first.id(), first.startedMillis(), 0);
        Batch batch = new Batch();
        group.memberRecords().forEach((key, value) -> batch.put(Space.META, key, value));
        batch.put(Space.META, Lineage.SKIP_REVISIONS, Bytes.EMPTY);
        batch.put(Space.META, Lineage.KEY, source.successor(Origin.RESTORE, checksum).encode());
        try (Storage storage = StorageChoice.of("file").open(cluster.dataDir(name))) {
            storage.log().initialize(group.metadata());
            storage.log().reset(group.applied().index(), group.applied().term(), group.hard());
            storage.ordered().commit(batch, group.applied());
            storage.ordered().sync();
        }
    }
}
