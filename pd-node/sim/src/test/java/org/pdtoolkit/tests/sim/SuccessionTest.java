package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.kv.group.RaftElection;
import org.pdtoolkit.kv.group.VoteRound;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.Voting;

/** Tests the choice of a successor and the record of an election on whole members. */
@Tag("slow")
class SuccessionTest {
    private static final int SEEDS = 10;

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    private static <T> T call(
            FailoverTest.Cluster cluster, Node node, Supplier<CompletableFuture<T>> request) {
        List<CompletableFuture<T>> started = new ArrayList<>();
        node.arrive(() -> started.add(request.get()));
        cluster.await(() -> !started.isEmpty() && started.get(0).isDone());
        return started.get(0).join();
    }

    private static Node next(FailoverTest.Cluster cluster, Node old) {
        cluster.await(() -> cluster.nodes.stream().anyMatch(one -> one != old && one.serving()));
        return cluster.leader();
    }

    @ParameterizedTest(name = "by its removal: {0}")
    @ValueSource(booleans = {false, true})
    void aLeaderHandsOverToTheHighestPriority(boolean removal) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            FailoverTest.Cluster cluster = new FailoverTest.Cluster(seed, 5);
            cluster.world.runFor(6 * World.SECOND);
            Node old = cluster.leader();
            Node preferred =
                    cluster.nodes.stream().filter(node -> node != old).toList().get((int) seed % 4);
            // No check of the priorities moves the leader, because they are equal.
            call(cluster, old, () -> old.driver().setLeaderPriority(old.name, 3));
            call(cluster, old, () -> old.driver().setLeaderPriority(preferred.name, 3));

            old.arrive(
                    removal
                            ? () -> old.runtime().members().remove(old.memberId())
                            : () -> old.driver().resignLeader());

            assertEquals(preferred, next(cluster, old), "seed " + seed);
        }
    }

    @Test
    void theRecordCoversTheOutageAndNamesTheVotes() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            FailoverTest.Cluster cluster = new FailoverTest.Cluster(seed, 3);
            cluster.world.runFor(World.SECOND);
            Node old = cluster.leader();
            long frozen = cluster.world.now();
            old.pause(60 * World.SECOND);
            Node winner = next(cluster, old);
            long outageMillis = (cluster.world.now() - frozen) / World.MILLI;
            cluster.world.runFor(World.SECOND);

            PdLeadership.Election record =
                    call(cluster, winner, () -> winner.driver().elections()).get(0);

            long total =
                    record.voting().detectionMillis()
                            + record.leaderlessMillis()
                            + record.claimMillis()
                            + record.prepareMillis();
            assertEquals((double) outageMillis, (double) total, 150, "seed " + seed);
            List<Voting.Round> rounds = record.voting().rounds();
            Voting.Round last =
                    rounds.stream()
                            .filter(round -> round.candidate().equals(winner.name))
                            .reduce((earlier, later) -> later)
                            .orElseThrow();
            assertEquals("vote", last.kind());
            for (Voting.Vote vote : last.votes()) {
                assertEquals(
                        vote.voter().equals(old.name) ? "no response" : "granted", vote.result());
            }
            assertEquals(2, last.votes().size());
        }
    }

    @Test
    void aCandidateLearnsWhyItWasRefusedAndKeepsFewRounds() {
        FailoverTest.Cluster cluster = new FailoverTest.Cluster(1, 3);
        Node leader = cluster.leader();
        Node isolated =
                cluster.nodes.stream().filter(one -> one != leader).findFirst().orElseThrow();
        cluster.nodes.forEach(node -> cluster.separate(isolated, node, 40 * World.SECOND));
        cluster.world.runFor(39 * World.SECOND);

        RaftElection endless = isolated.runtime().consensus().latestElection();
        assertEquals(16, endless.rounds().size());
        assertTrue(endless.omittedRounds() > 0);

        // The remaining voter has the newer log, and is slow to campaign itself.
        Node other =
                cluster.nodes.stream()
                        .filter(one -> one != leader && one != isolated)
                        .findFirst()
                        .orElseThrow();
        other.setBlocked("cluster", true);
        leader.kill();
        cluster.await(() ->
                isolated.runtime().consensus().latestElection().rounds().stream()
                        .filter(round -> round.candidate() == isolated.memberId())
                        .flatMap(round -> round.votes().stream())
                        .anyMatch(vote -> vote.result() == VoteRound.Result.NEWER_LOG));
    }
}
