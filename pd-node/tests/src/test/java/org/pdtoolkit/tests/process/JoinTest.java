package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveRequest;

/** Tests each case of PD's {@code --join} with real processes. */
@Tag("long")
class JoinTest {
    private static final int REMOVED = 11;

    @TempDir Path directory;

    @AutoClose private ProcessCluster cluster;
    private String clientUrl;

    @BeforeEach
    void startTheFirst() {
        cluster = new ProcessCluster(ClusterSpec.of(1, directory));
        cluster.start();
        cluster.awaitLeader();
        clientUrl = cluster.clientUrls().get(0);
        Await.until("the first member's name", () -> isVoter("pd1"));
    }

    private ClusterGrpc.ClusterBlockingStub members() {
        ManagedChannel channel = cluster.endpoints().channel(clientUrl);
        return ClusterGrpc.newBlockingStub(channel);
    }

    private List<Member> list() {
        return members().memberList(MemberListRequest.getDefaultInstance()).getMembersList();
    }

    private boolean isVoter(String name) {
        return list().stream().anyMatch(m -> m.getName().equals(name) && !m.getIsLearner());
    }

    private NodeProcess startedMember(String name) {
        NodeProcess node = cluster.start(name, "--join=" + clientUrl);
        awaitVoter(node);
        return node;
    }

    private void awaitVoter(NodeProcess node) {
        try {
            Await.until(node.name() + " among the voters", () -> isVoter(node.name()));
        } catch (IllegalStateException late) {
            throw new AssertionError(
                    late.getMessage()
                            + "; it "
                            + (node.isAlive() ? "runs" : "has exited")
                            + "\n"
                            + node.output()
                            + "\npd1:\n"
                            + cluster.node("pd1").output(),
                    late);
        }
    }

    private static void refused(NodeProcess node, String because) {
        assertEquals(1, node.await(Await.SECONDS), node.output());
        assertTrue(node.output().contains(because), node.output());
    }

    private void wipe(String name) throws IOException {
        try (Stream<Path> paths = Files.walk(cluster.dataDir(name))) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private void remove(String name) {
        long id =
                list().stream()
                        .filter(m -> m.getName().equals(name))
                        .findFirst()
                        .orElseThrow()
                        .getID();
        Await.until("a cluster healthy enough", () -> removed(id));
    }

    private boolean removed(long id) {
        try {
            members().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
            return true;
        } catch (io.grpc.StatusRuntimeException tooYoung) {
            return false;
        }
    }

    @Test
    void aRejectedJoinReportsTheReason() {
        joiningOneselfIsForbidden();
        anotherMemberThatHasNotStartedKeepsNewOnesOut();
    }

    @Test
    void membersJoinAndComeBackWithTheirDataOrAsNewOnes() throws IOException {
        NodeProcess second = newMembersJoinOneAfterTheOther();
        aMemberThatLostItsDataIsRejectedUntilItIsRemoved(second);
        aRemovedMemberRejoinsOnlyAsANewMember(second);
        aMemberWithDataIgnoresTheJoinUrl(second);
    }

    private void joiningOneselfIsForbidden() {
        NodeProcess node = cluster.start("self", "--join=" + cluster.clientUrl("self"));
        refused(node, "join self is forbidden");
    }

    /** Grows the cluster from one member to two, then three, without restarting the first. */
    private NodeProcess newMembersJoinOneAfterTheOther() {
        long pid = cluster.nodes().get(0).pid();
        NodeProcess second = startedMember("pd2");
        startedMember("pd3");
        assertEquals(3, list().size());
        assertEquals(pid, cluster.nodes().get(0).pid());
        assertTrue(cluster.nodes().get(0).isAlive());
        return second;
    }

    /** Adds pd2 to the member list without starting it, and returns its peer URL. */
    private String added() {
        String peerUrl = cluster.peerUrl("pd2");
        members().memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build());
        return peerUrl;
    }

    /** Writes the {@code join} file that a joining member persists once it has been added. */
    private void writeJoinFile(String peerUrl) throws IOException {
        Files.createDirectories(cluster.dataDir("pd2"));
        Files.writeString(
                cluster.dataDir("pd2").resolve("join"),
                "pd1=" + cluster.peerUrl("pd1") + ",pd2=" + peerUrl);
    }

    /**
     * Tests that a joining member resumes from its {@code join} file if it crashed after being
     * added but before writing its first log entry. It must not give up: it already counts towards
     * the quorum, so the cluster would stay unavailable.
     */
    @Test
    void aMemberThatCrashedAfterBeingAddedResumesAndWaitsForTheCluster() throws IOException {

        writeJoinFile(added());
        cluster.node("pd1").pause();
        NodeProcess node = cluster.start("pd2", "--join=" + clientUrl);
        Await.value(
                "a failed attempt to join",
                node::output,
                log -> log.contains("cannot add this member yet, retrying"));
        cluster.node("pd1").resume();
        awaitVoter(node);
        assertEquals(2, list().size());
    }

    /**
     * Tests that a joining member reuses its entry in the member list if it was added but never
     * persisted the response, because it was killed or disconnected.
     */
    @Test
    void aMemberThatMissedTheAddResponseReusesItsEntry() {

        added();
        NodeProcess node = cluster.start("pd2", "--join=" + clientUrl);
        awaitVoter(node);
        assertEquals(2, list().size());
    }

    /**
     * Checks that a join is rejected while another added voter, with a different peer URL, has not
     * started yet.
     */
    private void anotherMemberThatHasNotStartedKeepsNewOnesOut() {
        members()
                .memberAdd(MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:1").build());
        NodeProcess node = cluster.start("pd2", "--join=" + clientUrl);
        refused(node, "there is a member that has not joined successfully");
    }

    private void aMemberThatLostItsDataIsRejectedUntilItIsRemoved(NodeProcess node)
            throws IOException {
        node.kill();
        wipe("pd2");
        node.start();
        refused(node, "missing data or join a duplicated pd");

        remove("pd2");
        node.start();
        awaitVoter(node);
    }

    private void aRemovedMemberRejoinsOnlyAsANewMember(NodeProcess node) throws IOException {
        remove("pd2");
        assertEquals(REMOVED, node.await(Await.SECONDS), node.output());
        assertTrue(node.output().contains("was removed from the cluster"), node.output());
        node.start();
        assertEquals(REMOVED, node.await(Await.SECONDS), node.output());

        wipe("pd2");
        node.start();
        awaitVoter(node);
    }

    private void aMemberWithDataIgnoresTheJoinUrl(NodeProcess node) {
        node.stop();
        NodeProcess again =
                cluster.start(
                        "again",
                        "--name=pd2",
                        "--data-dir=" + cluster.dataDir("pd2"),
                        "--peer-urls=" + cluster.peerUrl("pd2"),
                        "--join=http://127.0.0.1:1");
        Await.until(
                "its leader", () -> !again.isAlive() || again.output().contains("raft leader: "));
        assertTrue(again.isAlive(), again.output());
    }
}
