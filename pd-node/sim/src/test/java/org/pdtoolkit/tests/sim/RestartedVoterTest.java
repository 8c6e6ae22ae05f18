package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.fence.PromiseFile;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Tests what a voter must remember across a restart. Each run fails if two members serve at once.
 */
@Tag("slow")
class RestartedVoterTest {
    private static final int SEEDS = 6;

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    @Test
    void keepsItsPromiseWithAShorterTimeout() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            new ShorterTimeout(seed, node -> {}).run();
        }
    }

    @Test
    void keepsThePromiseOfAReleaseThatStoredNone() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            new ShorterTimeout(seed, RestartedVoterTest::deletePromise).run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "37", "375 0\n", "x"})
    void distrustsADamagedFile(String text) {
        new ShorterTimeout(
                        2,
                        node ->
                                assertDoesNotThrow(() ->
                                        DurableFiles.replace(
                                                fileOf(node),
                                                text.getBytes(StandardCharsets.UTF_8))))
                .run();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void anUpgradeOfAllMembersAtOnceDoesNotWait(int size) {
        FailoverTest.Cluster cluster =
                new FailoverTest.Cluster(size, size, MemberSettings.DEFAULTS);
        cluster.nodes.forEach(Node::kill);
        cluster.nodes.forEach(RestartedVoterTest::deletePromise);
        cluster.nodes.forEach(node -> node.reconnectPeriodically(World.SECOND / 2));
        cluster.nodes.forEach(Node::start);
        assertServesSoon(cluster);
    }

    @Test
    void aRollingUpgradeKeepsTheFastFailover() {
        FailoverTest.Cluster cluster = new FailoverTest.Cluster(1, 5, MemberSettings.DEFAULTS);
        Node leader = cluster.leader();
        FailoverTest.follower(cluster).retire();
        for (Node node : cluster.nodes) {
            if (node != leader) {
                node.kill();
                deletePromise(node);
                node.start();
                cluster.world.runFor(2 * World.SECOND);
            }
        }
        leader.kill();
        assertServesSoon(cluster);
    }

    @Test
    void aLongPromiseIsKeptOnlyOnce() {
        FailoverTest.Cluster cluster =
                new FailoverTest.Cluster(1, 3, MemberSettings.withTick(1_000));
        cluster.leader().options.settings().fix(MemberSettings.DEFAULTS);
        cluster.nodes.forEach(Node::kill);
        cluster.nodes.forEach(Node::start);
        cluster.world.runFor(10 * World.SECOND);
        cluster.nodes.forEach(Node::losePower);
        cluster.nodes.forEach(Node::start);
        assertServesSoon(cluster);
    }

    @Test
    void neverAnswersAsALearner() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            new PromotedLearner(seed).run();
        }
    }

    private static void assertServesSoon(FailoverTest.Cluster cluster) {
        cluster.world.runFor(3 * World.SECOND);
        assertTrue(cluster.nodes.stream().anyMatch(Node::serving), cluster.nodes.toString());
    }

    private static Path fileOf(Node node) {
        return node.dataDir().resolve(PromiseFile.NAME);
    }

    private static void deletePromise(Node node) {
        assertDoesNotThrow(() -> Files.deleteIfExists(fileOf(node)));
    }
}
