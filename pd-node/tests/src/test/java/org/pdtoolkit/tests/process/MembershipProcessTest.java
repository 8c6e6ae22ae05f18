package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberPromoteRequest;

/**
 * Adds and removes members under load. No acknowledged write may be lost and no timestamp repeated.
 */
class MembershipProcessTest {
    private static final Duration STEADY = Duration.ofSeconds(4);
    private static final int CALL_SECONDS = 5;
    private static final int FOUNDERS = 3;
    private static final int REMOVED = 11;
    private static final int CLIENTS = 3;

    @TempDir Path directory;

    private final TestHttp http = TestHttp.plain();
    private ProcessCluster cluster;
    private final List<TsoClient> clients = new ArrayList<>();
    private PdEndpoints endpoints;
    private KvWriter writer;
    private long startedNanos;

    @AfterEach
    void stop() {
        clients.forEach(TsoClient::close);
        if (writer != null) {
            writer.close();
        }
        cluster.close();
        endpoints.close();
    }

    @Test
    void threeBecomeFiveAndThreeAgain() {
        start();
        join("pd4");
        addLearner("pd5");
        awaitLoad("five members");
        assertEquals(5, list().size());

        replaceAfterLoss("pd2");
        awaitLoad("a replaced member");

        awaitSteadyLinks();
        String leader = leader().orElseThrow();
        remove(leader);
        assertEquals(
                REMOVED, cluster.node(leader).await(Await.SECONDS), cluster.node(leader).output());
        Await.until(
                "another leader", () -> leader().filter(name -> !name.equals(leader)).isPresent());
        awaitLoad("a new leader");
        String follower =
                list().stream()
                        .map(Member::getName)
                        .filter(name -> !leader().orElse(name).equals(name))
                        .findFirst()
                        .orElseThrow();
        remove(follower);
        assertEquals(
                REMOVED,
                cluster.node(follower).await(Await.SECONDS),
                cluster.node(follower).output());
        awaitLoad("three members");
        assertEquals(3, list().size());

        clients.forEach(TsoClient::close);
        writer.close();
        assertEquals(
                List.of(),
                TsoHistory.violations(clients.stream().map(TsoClient::history).toList()));
        Await.until("a leader to read from", () -> leader().isPresent());
        assertEquals(List.of(), writer.lost());
    }

    private void start() {
        cluster = new ProcessCluster(ClusterSpec.of(FOUNDERS, directory));
        endpoints =
                new PdEndpoints(
                        Stream.of("pd1", "pd2", "pd3", "pd4", "pd5")
                                .map(cluster::clientUrl)
                                .toList());
        cluster.start();
        Await.until("a leader", () -> leader().isPresent());
        writer = new KvWriter(endpoints).start();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new TsoClient(endpoints, i).start());
        }
        Await.until("the names of the initial members", () -> started() == FOUNDERS);
        awaitLoad("three members");
    }

    private void start(NodeProcess node) {
        node.start();
        String url = cluster.clientUrl(node.name());
        endpoints.awaitQuietly(
                "start of " + node.name(),
                Await.LIMIT,
                () -> !node.isAlive() || endpoints.members(url).isPresent());
        startedNanos = System.nanoTime();
    }

    /**
     * Waits until the peers have been connected long enough for a membership change to be accepted.
     * The load is throttled during this wait, but not during the change itself.
     */
    private void awaitSteadyLinks() {
        endpoints.awaitQuietly(
                "steady links",
                Await.LIMIT,
                () -> System.nanoTime() - startedNanos > STEADY.toNanos());
    }

    private void join(String name) {
        start(cluster.add(name, "--storage=h2", "--join=" + cluster.clientUrl("pd1")));
        Await.until(name + " among the members", () -> named(name).isPresent());
    }

    /** Adds a learner with etcd's procedure, and promotes it once it has caught up. */
    private void addLearner(String name) {
        awaitSteadyLinks();
        Await.until("a cluster healthy enough", () -> answered(() -> add(name)));
        long id =
                list().stream()
                        .filter(m -> m.getPeerURLsList().contains(cluster.peerUrl(name)))
                        .findFirst()
                        .orElseThrow()
                        .getID();
        StatusRuntimeException refused =
                assertThrows(StatusRuntimeException.class, () -> promote(id));
        assertTrue(refused.getMessage().contains("in sync with leader"), refused.getMessage());

        String all =
                list().stream()
                        .map(m -> (m.getID() == id ? name : m.getName()) + "=" + m.getPeerURLs(0))
                        .collect(Collectors.joining(","));
        start(cluster.add(name, "--initial-cluster=" + all, "--initial-cluster-state=existing"));
        Await.until(name + " in sync", () -> answered(() -> promote(id)));
        Await.until(
                name + " among the voters",
                () -> named(name).filter(m -> !m.getIsLearner()).isPresent());
    }

    /** Replaces a member that has lost its disk. The node may rejoin only as a new member. */
    private void replaceAfterLoss(String name) {
        NodeProcess lost = cluster.node(name);
        lost.kill();
        wipe(name);
        start(lost);
        assertEquals(1, lost.await(Await.SECONDS), lost.output());
        assertTrue(lost.output().contains("has already been bootstrapped"), lost.output());
        String lastWords = lost.output().substring(lost.output().lastIndexOf(" starts: "));
        assertTrue(lastWords.contains("pd-node:") && !lastWords.contains("\tat "), lastWords);

        wipe(name);
        remove(name);
        join(name);
    }

    // ---- steps

    /** Waits until every client has a response to a request that was sent after this call. */
    private void awaitLoad(String with) {
        int writes = writer.acknowledged() + 50;
        TsoClient.awaitMore(clients, 50, Await.LIMIT);
        Await.until("writes with " + with, () -> writer.acknowledged() >= writes);
    }

    private void wipe(String name) {
        try (Stream<Path> paths = Files.walk(cluster.dataDir(name))) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the name of the PD leader, as reported by that member itself. */
    private Optional<String> leader() {
        return endpoints.servingLeader().map(member -> member.getName());
    }

    private ClusterGrpc.ClusterBlockingStub members() {
        List<String> url = new ArrayList<>();
        Await.until(
                "a PD leader",
                () -> {
                    endpoints.leaderUrl().ifPresent(url::add);
                    return !url.isEmpty();
                });
        return ClusterGrpc.newBlockingStub(endpoints.channel(url.get(0)))
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private List<Member> list() {
        MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
        List<Member> list = new ArrayList<>();
        Await.until(
                "the list of members",
                () -> answered(() -> list.addAll(members().memberList(request).getMembersList())));
        return list;
    }

    private Optional<Member> named(String name) {
        return list().stream().filter(m -> m.getName().equals(name)).findFirst();
    }

    private long started() {
        return list().stream().filter(m -> !m.getName().isEmpty()).count();
    }

    private void add(String name) {
        MemberAddRequest request =
                MemberAddRequest.newBuilder()
                        .addPeerURLs(cluster.peerUrl(name))
                        .setIsLearner(true)
                        .build();
        assertTrue(members().memberAdd(request).getMember().getIsLearner());
    }

    private void promote(long id) {
        assertEquals(
                list().size(),
                members()
                        .memberPromote(MemberPromoteRequest.newBuilder().setID(id).build())
                        .getMembersCount());
    }

    private static boolean answered(Runnable call) {
        try {
            call.run();
            return true;
        } catch (StatusRuntimeException notNow) {
            return false;
        }
    }

    /**
     * Removes a member through PD's HTTP API, once the other members have been connected long
     * enough.
     */
    private void remove(String name) {
        Await.until("a removal of " + name, () -> removed(name));
        assertTrue(named(name).isEmpty());
    }

    private boolean removed(String name) {
        String url =
                endpoints.leaderUrl().orElse(cluster.clientUrl(name)) + "/pd/api/v1/members/name/";
        HttpRequest.Builder request =
                TestHttp.request("DELETE", url + name, "")
                        .timeout(Duration.ofSeconds(CALL_SECONDS));
        try {
            HttpResponse<String> answer = http.send(request);
            if (answer.statusCode() == 200) {
                assertEquals("\"removed, pd: " + name + "\"\n", answer.body());
            }
            // Accept 404 too: an earlier attempt may have removed the member although its response
            // timed out.
            return answer.statusCode() == 200 || answer.statusCode() == 404;
        } catch (UncheckedIOException e) {
            return false;
        }
    }
}
