package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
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

    private LocalCluster cluster;
    private String clientUrl;
    private final List<NodeProcess> joined = new ArrayList<>();

    @BeforeEach
    void startTheFirst() {
        cluster = new LocalCluster(List.of("file"), directory, List.of());
        cluster.start();
        cluster.awaitLeader(Await.LIMIT);
        clientUrl = cluster.clientUrls().get(0);
        Await.until("the first member's name", () -> isVoter("pd1"));
    }

    @AfterEach
    void stop() {
        joined.forEach(NodeProcess::close);
        cluster.close();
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

    private Path dataDir(String name) {
        return directory.resolve(name).resolve("data");
    }

    /** Returns a member with {@code join} as the value of {@code --join}. */
    private NodeProcess member(String name, int port, String join) {
        NodeProcess node =
                new NodeProcess(
                        name,
                        new ArrayList<>(
                                List.of(
                                        "--name=" + name,
                                        "--data-dir=" + dataDir(name),
                                        "--client-urls=http://127.0.0.1:" + port,
                                        "--peer-urls=http://127.0.0.1:" + (port + 1),
                                        "--join=" + join)),
                        directory.resolve(name + ".log"));
        joined.add(node);
        return node;
    }

    private NodeProcess startedMember(String name) {
        NodeProcess node = member(name, Ports.free(2), clientUrl);
        node.start();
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
        try (Stream<Path> paths = Files.walk(dataDir(name))) {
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
        int port = Ports.free(2);
        NodeProcess node = member("self", port, "http://127.0.0.1:" + port);
        node.start();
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

    /**
     * Adds a member to the member list without starting it, and returns its peer URL. Its ports
     * start at {@code port}.
     */
    private String added(int port) {
        String peerUrl = "http://127.0.0.1:" + (port + 1);
        members().memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build());
        return peerUrl;
    }

    /** Writes the {@code join} file that a joining member persists once it has been added. */
    private void writeJoinFile(String peerUrl) throws IOException {
        Files.createDirectories(dataDir("pd2"));
        Files.writeString(
                dataDir("pd2").resolve("join"), "pd1=" + peerUrl("pd1") + ",pd2=" + peerUrl);
    }

    /**
     * Tests that a joining member resumes from its {@code join} file if it crashed after being
     * added but before writing its first log entry. It must not give up: it already counts towards
     * the quorum, so the cluster would stay unavailable.
     */
    @Test
    void aMemberThatCrashedAfterBeingAddedResumesAndWaitsForTheCluster() throws IOException {
        int port = Ports.free(2);
        writeJoinFile(added(port));
        cluster.node("pd1").pause();
        NodeProcess node = member("pd2", port, clientUrl);
        node.start();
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
        int port = Ports.free(2);
        added(port);
        NodeProcess node = member("pd2", port, clientUrl);
        node.start();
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
        NodeProcess node = member("pd2", Ports.free(2), clientUrl);
        node.start();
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
                new NodeProcess(
                        "again",
                        new ArrayList<>(
                                List.of(
                                        "--name=pd2",
                                        "--data-dir=" + dataDir("pd2"),
                                        "--client-urls=http://127.0.0.1:" + Ports.free(1),
                                        "--peer-urls=" + peerUrl("pd2"),
                                        "--join=http://127.0.0.1:1")),
                        directory.resolve("again.log"));
        joined.add(again);
        again.start();
        Await.until(
                "its leader", () -> !again.isAlive() || again.output().contains("raft leader: "));
        assertTrue(again.isAlive(), again.output());
    }

    private String peerUrl(String name) {
        return list(false).stream()
                .filter(m -> m.getName().equals(name))
                .findFirst()
                .orElseThrow()
                .getPeerURLs(0);
    }

    private List<Member> list(boolean linearizable) {
        return members()
                .memberList(MemberListRequest.newBuilder().setLinearizable(linearizable).build())
                .getMembersList();
    }
}
