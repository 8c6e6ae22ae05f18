package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.member.TestCluster.get;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.group.JoinRequest;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges.Changed;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.JoinState;
import org.pdtoolkit.tests.support.Await;

/** Tests joining as a learner, and moving members to other peer URLs. */
@Tag("slow")
class JoinAndMoveTest {
    @TempDir Path directory;

    private TestCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    private NodeRuntime start(int size) throws Exception {
        cluster = new TestCluster(directory, size, 10_000);
        cluster.reconfiguration(ReconfigurationRules.DEFAULT);
        cluster.startAll();
        cluster.await(() -> cluster.nodes().stream().allMatch(node -> node.ready().isDone()));
        return cluster.leader();
    }

    private static Changed join(NodeRuntime via, String name, List<String> urls, long previous)
            throws Exception {
        return get(via.members().join(new JoinRequest(name, urls, previous)));
    }

    private static List<String> voters(NodeRuntime node) {
        return node.consensus().members().stream()
                .filter(member -> !member.learner())
                .map(Member::name)
                .sorted()
                .toList();
    }

    private static PeerStatus status(NodeRuntime node, String name) {
        return node.members().peers().stream()
                .filter(peer -> peer.member().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aMemberListsItsOwnClientUrlsBeforeItHasPublishedThem() throws Exception {
        cluster = new TestCluster(directory, 3, 10_000);
        NodeRuntime first = cluster.start("m1");
        cluster.await(() -> first.consensus().members().size() == 3);
        List<Member> withoutQuorum = get(first.members().list(false));
        cluster.start("m2");
        List<Member> elected =
                Await.success("a quorum", () -> get(first.members().list(true)), failure -> true);

        for (List<Member> members : List.of(withoutQuorum, elected)) {
            assertEquals(
                    List.of(cluster.options("m1").advertiseClientUrls()),
                    members.stream()
                            .filter(member -> member.name().equals("m1"))
                            .map(Member::clientUrls)
                            .toList());
        }
    }

    @Test
    void simultaneousJoinsBecomeVotersBesideAnAdministratorsLearner() throws Exception {
        NodeRuntime first = start(1);
        NodeRuntime learner =
                cluster.join("kept", get(first.members().add(cluster.reserve("kept"), true)));
        cluster.await(() -> learner.ready().isDone());
        Map<String, Changed> added = new HashMap<>();
        for (String name : List.of("m2", "m3", "m4")) {
            added.put(name, join(first, name, cluster.reserve(name), 0));
        }
        assertEquals(List.of("m1"), voters(first));
        for (String name : added.keySet()) {
            cluster.join(name, added.get(name));
        }

        cluster.await(() -> voters(first).size() >= 4);

        assertEquals(List.of("m1", "m2", "m3", "m4"), voters(first));
    }

    @Test
    void anUnreachableJoinerStaysALearnerAndResumesWithTheRightUrl() throws Exception {
        NodeRuntime first = start(1);
        List<String> wrong = cluster.reserve("nobody");
        List<String> right = cluster.reserve("m2");
        cluster.advertise("m2", wrong);
        Changed added = join(first, "m2", wrong, 0);
        NodeRuntime deaf = cluster.join("m2", added);
        cluster.await(() -> deaf.peersUp() == 1);
        TestCluster.put(first, "k", "v");
        assertEquals(List.of("m1"), voters(first));
        cluster.stop("m2");

        cluster.advertise("m2", right);
        Changed resumed = join(first, "m2", right, added.member().id());
        cluster.join("m2", resumed);

        cluster.await(() -> voters(first).equals(List.of("m1", "m2")));
        assertEquals(added.member().id(), resumed.member().id());
    }

    @Test
    void aJoinWithAnotherDataDirReplacesTheLeftover() throws Exception {
        NodeRuntime first = start(1);
        List<String> urls = cluster.reserve("m2");
        Changed lost = join(first, "m2", urls, 0);

        Changed again = join(first, "m2", urls, 0);

        assertNotEquals(lost.member().id(), again.member().id());
        assertEquals(2, again.members().size());
    }

    @Test
    void aFailedJoinDoesNotCountTowardMaxLearners() throws Exception {
        NodeRuntime first = start(1);
        join(first, "m2", cluster.reserve("m2"), 0);

        assertTrue(get(first.members().add(cluster.reserve("m3"), true)).member().learner());

        assertEquals(
                KvError.TOO_MANY_LEARNERS,
                TestCluster.error(first.members().add(cluster.reserve("m4"), true)));
    }

    /** A cluster of an earlier version assigns an ordinary id, so only the file has the intent. */
    @Test
    void theStateFileCompletesAJoinAfterARestartButADeadLearnerIsNotPromoted() throws Exception {
        NodeRuntime first = start(1);
        Changed added = get(first.members().add(cluster.reserve("m2"), true));
        long id = added.member().id();
        NodeRuntime learner = cluster.join("m2", added);
        cluster.await(() -> learner.ready().isDone());
        cluster.stop("m2");
        cluster.await(() -> !status(first, "m2").isLinked());
        assertEquals(KvError.LEARNER_NOT_READY, TestCluster.error(first.members().promote(id)));

        JoinState.write(cluster.dataDir("m2"), id);
        NodeRuntime restarted = cluster.start("m2");

        cluster.await(() -> restarted.ready().isDone());
        assertEquals(List.of("m1", "m2"), voters(restarted));
        assertFalse(Files.exists(cluster.dataDir("m2").resolve(JoinState.FILE)));
    }

    @Test
    void aForcedSurvivorStoresItsNewUrl() throws Exception {
        start(2);
        cluster.stop("m2");
        cluster.stop("m1");
        List<String> urls = cluster.reserve("m1");

        NodeRuntime forced = cluster.force("m1");

        cluster.await(() -> status(forced, "m1").member().peerUrls().equals(urls));
    }

    @Test
    void aMovedMemberIsNotDialledUntilItsEntryIsUpdated() throws Exception {
        start(3);
        cluster.stop("m3");
        List<String> urls = cluster.reserve("m3");
        NodeRuntime moved = cluster.start("m3");
        NodeRuntime first = cluster.node("m1");
        cluster.await(() -> status(first, "m3").announcedUrls().orElse(List.of()).equals(urls));
        long id = moved.consensus().memberId();

        assertFalse(status(first, "m3").connected());
        String warning = NoLeaderWarning.message(moved.members().peers(), id);
        assertTrue(warning.startsWith("no quorum: 1 of 3 members are connected"), warning);

        get(cluster.leader().members().update(id, urls));
        cluster.await(() -> status(moved, "m3").member().peerUrls().equals(urls));
    }

    @Test
    void membersThatAllMovedFormAQuorumAfterARedirectAlsoIfInterrupted() throws Exception {
        TestCluster.put(start(2), "k", "v");
        Map<Long, List<String>> urls = new HashMap<>();
        for (String name : List.of("m1", "m2")) {
            urls.put(cluster.node(name).consensus().memberId(), cluster.reserve(name));
            cluster.stop(name);
        }
        for (long id : urls.keySet()) {
            // Each round stores one URL and then loses the redirects.
            cluster.start("m1").members().redirect(urls);
            cluster.start("m2").members().redirect(urls);
            get(cluster.leader().members().update(id, urls.get(id)));
            cluster.settle();
            cluster.stop("m1");
            cluster.stop("m2");
        }

        cluster.startAll();

        assertEquals("v", TestCluster.read(cluster.leader(), "k"));
    }
}
