package org.pdtoolkit.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Measures how long no member serves after a leader failure, and tests that minor faults do not
 * cause an election. Times are in ticks, and an election timeout is ten ticks.
 */
@Tag("slow")
class FailoverTest {
    private static final int SEEDS = 60;
    private static final MemberSettings SETTINGS = MemberSettings.withTick(50);
    private static final long TICK = SETTINGS.tickMillis() * World.MILLI;
    private static final long PATIENCE = 20 * World.SECOND;

    @BeforeAll
    static void silence() {
        Configurator.setRootLevel(Level.OFF);
    }

    /** A cluster with an elected leader. The run fails if two members ever serve at once. */
    static final class Cluster {
        final World world;
        final Network network;
        final Invariants invariants;
        final List<Node> nodes = new ArrayList<>();

        /** The member that most recently served timestamps, and when it started serving. */
        private Node server;

        private long servesSince;

        /**
         * The last time at which any member was serving timestamps, and the longest period in which
         * none was.
         */
        private long servedAt;

        private long longestGap;

        Cluster(long seed, int size) {
            this(seed, size, SETTINGS);
        }

        Cluster(long seed, int size, MemberSettings settings) {
            world = new World(seed);
            SimulationOptions options =
                    new SimulationOptions(
                            size,
                            new ReconfigurationRules(true, 1),
                            SettingsPlan.fixed(world, settings),
                            1_000,
                            50,
                            false,
                            Mutation.NONE);
            invariants =
                    new Invariants(world, new MemberHistory(world, size), !options.compaction());
            network = new Network(world, invariants);
            for (int i = 1; i <= size; i++) {
                nodes.add(
                        new Node(
                                world,
                                network,
                                invariants,
                                options,
                                i,
                                options.nameOf(i),
                                options::founding));
            }
            world.afterEvent(this::look);
            nodes.forEach(node -> node.clockRate = 1 + (world.random.nextDouble() - 0.5) / 50);
            nodes.forEach(Node::start);
            await(() -> nodes.stream().anyMatch(Node::serving));
            // Let all members learn the leader, and randomize the phase of their timers.
            world.runFor(world.between(World.SECOND, 2 * World.SECOND));
        }

        private void look() {
            List<Node> serving = nodes.stream().filter(Node::serving).toList();
            world.check(serving.size() < 2, () -> serving + " serve");
            if (!serving.isEmpty()) {
                longestGap = Math.max(longestGap, world.now() - servedAt);
                servedAt = world.now();
            }
            if (!serving.isEmpty() && serving.get(0) != server) {
                server = serving.get(0);
                servesSince = world.now();
            }
        }

        Node leader() {
            return nodes.stream().filter(Node::serving).findFirst().orElseThrow();
        }

        /** Adds a learner through the leader, and returns its node, which is not started yet. */
        Node addLearner(String name) {
            Node leader = leader();
            MemberChanges.Changed added =
                    await(
                            leader.runtime()
                                    .members()
                                    .add(List.of(SimulationOptions.peerUrlOf(name)), true));
            ColdStart.Joining joining =
                    new ColdStart.Joining(
                            leader.runtime().raftClusterId(), added.member(), added.members());
            Node node =
                    new Node(
                            world,
                            network,
                            invariants,
                            leader.options,
                            nodes.size() + 1,
                            name,
                            new Node.Newcomer(joining));
            nodes.add(node);
            return node;
        }

        <T> T await(CompletableFuture<T> result) {
            await(result::isDone);
            return result.join();
        }

        void separate(Node one, Node other, long nanos) {
            network.cut(one, other, nanos);
            network.cut(other, one, nanos);
        }

        void await(BooleanSupplier condition) {
            long begin = world.now();
            while (!condition.getAsBoolean()) {
                world.check(world.now() - begin < PATIENCE, () -> "nobody serves: " + nodes);
                world.runFor(10 * World.MILLI);
            }
        }

        /**
         * Injects {@code fault} into the leader, and returns the ticks until another member serves.
         */
        double replaced(BiConsumer<Cluster, Node> fault) {
            Node old = leader();
            fault.accept(this, old);
            long begin = world.now();
            await(() -> server != old);
            return (double) (servesSince - begin) / TICK;
        }
    }

    /**
     * Tests that a leader transfer waits for only two sequential log writes: one for a voter's
     * vote, and one for the new leader's first entry together with its writes as PD leader. Message
     * latency is at most a tenth of the write latency here, so the writes dominate the measured
     * time.
     */
    @Test
    void aTransferWaitsForTwoWritesOfTheLog() {
        long write = 20 * World.MILLI;
        for (long seed = 1; seed <= SEEDS / 6; seed++) {
            Cluster cluster = new Cluster(seed, 3);
            cluster.nodes.forEach(node -> node.logWriteNanos = write);
            cluster.world.runFor(World.SECOND);
            Node old = cluster.leader();
            String target = follower(cluster).name;
            cluster.longestGap = 0;
            old.arrive(() -> old.driver().transferLeader(target));
            cluster.await(() -> cluster.server != old);
            double writes = (double) cluster.longestGap / write;
            assertTrue(writes < 2.9, "seed " + seed + " took " + writes);
        }
    }

    private static double[] sorted(int size, BiConsumer<Cluster, Node> fault) {
        double[] ticks = new double[SEEDS];
        for (int i = 0; i < SEEDS; i++) {
            ticks[i] = new Cluster(i + 1, size).replaced(fault);
        }
        Arrays.sort(ticks);
        return ticks;
    }

    private static void assertAtMost(double median, double worst, double[] ticks) {
        String text = Arrays.toString(ticks);
        assertTrue(ticks[SEEDS / 2] <= median, text);
        assertTrue(ticks[SEEDS * 95 / 100] <= worst, text);
    }

    @Test
    void aDeadLeaderIsReplacedOnceThePromisesExpire() {
        assertAtMost(8, 9, sorted(3, (cluster, leader) -> leader.kill()));
        assertAtMost(8, 12, sorted(5, (cluster, leader) -> leader.kill()));
    }

    @Test
    void afterARestartOfAllTheElectionBeginsOnceThePromisesExpire() {
        double[] ticks = new double[SEEDS];
        for (int i = 0; i < SEEDS; i++) {
            Cluster cluster = new Cluster(i + 1, 3);
            cluster.nodes.forEach(Node::kill);
            cluster.nodes.forEach(Node::start);
            long begin = cluster.world.now();
            cluster.await(() -> cluster.nodes.stream().anyMatch(Node::serving));
            ticks[i] = (double) (cluster.world.now() - begin) / TICK;
        }
        Arrays.sort(ticks);
        assertAtMost(10, 13, ticks);
    }

    @Test
    void aRestartedFollowerDoesNotDisturbTheLeader() {
        for (long seed = 1; seed <= SEEDS / 6; seed++) {
            Cluster cluster = new Cluster(seed, 3);
            Node restarted = follower(cluster);
            cluster.longestGap = 0;
            restarted.kill();
            restarted.start();
            cluster.world.runFor(30 * TICK);
            assertTrue(cluster.longestGap <= TICK, "seed " + seed);
        }
    }

    @Test
    void aLeaderThatResumesRevokesNoLeaseThatItsSuccessorRenewed() {
        for (long seed = 1; seed <= SEEDS / 3; seed++) {
            new PausedLeaders(seed).run();
        }
    }

    @ParameterizedTest
    @EnumSource
    void theClusterSurvivesAFaultDuringARemoval(MemberRemoval.Fault fault) {
        for (long seed = 1; seed <= SEEDS / 3; seed++) {
            new MemberRemoval(seed, fault).run();
        }
    }

    @Test
    void aLeaderThatRestartsAtOnceDoesNotDelayTheElection() {
        for (long seed = 1; seed <= SEEDS / 6; seed++) {
            Cluster cluster = new Cluster(seed, 3);
            Node old = cluster.leader();
            old.kill();
            cluster.world.runFor(2 * TICK);
            old.start();
            cluster.await(() -> cluster.nodes.stream().anyMatch(Node::serving));
            assertTrue(cluster.longestGap < 12 * TICK, "seed " + seed + ": " + cluster.longestGap);
        }
    }

    @Test
    void aLeaderWhoseMachineIsLostIsReplacedLikeADeadOne() {
        BiConsumer<Cluster, Node> powerCut =
                (cluster, leader) -> {
                    leader.pause(30 * World.SECOND);
                    cluster.network.lostMachines.add(leader);
                };
        assertAtMost(9, 10, sorted(3, powerCut));
    }

    @Test
    void aSilentLeaderIsReplacedAfterThreeElectionTimeouts() {
        assertAtMost(31, 34, sorted(3, (cluster, leader) -> leader.pause(30 * World.SECOND)));
    }

    /**
     * A leader whose disk hangs stops serving and sending heartbeats four election timeouts after
     * its last fsync. The followers then treat it like any silent leader.
     */
    @Test
    void aLeaderWhoseDiskHangsIsReplacedWithinSevenElectionTimeouts() {
        assertAtMost(65, 72, sorted(3, (cluster, leader) -> leader.stickDisk(30 * World.SECOND)));
    }

    @Test
    void aLeaderStopsServingWhenTheDisksOfAllFollowersHang() {
        Cluster cluster = new Cluster(1, 2);
        Node leader = cluster.leader();
        follower(cluster).stickDisk(30 * World.SECOND);
        cluster.world.at(
                7 * World.SECOND,
                "check",
                () -> cluster.world.check(!leader.serving(), "serves without a working quorum"));
        cluster.world.runFor(8 * World.SECOND);
        cluster.world.throwViolation();
    }

    /** Every member's disk, or only some, stall for up to two election timeouts. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void stalledDisksDoNotInterruptTheService(int size) {
        for (long seed = 1; seed <= SEEDS / 12; seed++) {
            Cluster cluster = new Cluster(seed, size);
            cluster.longestGap = 0;
            for (int i = 0; i < 20; i++) {
                long stall = cluster.world.between(2 * TICK, 20 * TICK);
                cluster.nodes.stream()
                        .filter(node -> cluster.world.chance(0.7))
                        .forEach(node -> node.stickDisk(stall));
                cluster.world.runFor(stall + cluster.world.between(TICK, 20 * TICK));
            }
            assertTrue(cluster.longestGap < TICK, "seed " + seed + ": " + cluster.longestGap);
        }
    }

    /** The member serves whenever it runs, and its leader key is never written again. */
    @Test
    void aMemberThatIsAloneNeverLosesItsLeadership() {
        for (long seed = 1; seed <= SEEDS / 6; seed++) {
            Cluster cluster = new Cluster(seed, 1);
            World world = cluster.world;
            Node node = cluster.leader();
            KeyValue key = leaderKey(node);
            world.afterEvent(() -> world.check(node.isPaused() || node.serving(), "not serving"));
            for (int i = 0; i < 12; i++) {
                long length = world.logUniform(World.SECOND, 60 * World.SECOND);
                switch (i % 3) {
                    case 0 -> node.pause(length);
                    case 1 -> node.stickDisk(length);
                    default -> node.stalls = 0.01;
                }
                world.runFor(length + world.between(0, 2 * World.SECOND));
                node.stalls = 0;
            }
            world.runFor(5 * World.SECOND);
            world.throwViolation();
            assertEquals(key, leaderKey(node), "seed " + seed);
        }
    }

    private static KeyValue leaderKey(Node node) {
        Bytes key = new KeyPath(node.driver().clusterId()).leader();
        return Objects.requireNonNull(node.runtime().machine().range(Op.Range.of(key)).first());
    }

    @Test
    void aPauseOfAllMembersCostsNoLeader() {
        for (long seed = 1; seed <= SEEDS / 6; seed++) {
            Cluster cluster = new Cluster(seed, 3);
            KeyValue key = leaderKey(cluster.leader());
            cluster.nodes.forEach(node -> node.pause(10 * World.SECOND));
            cluster.world.runFor(12 * World.SECOND);
            assertEquals(key, leaderKey(cluster.leader()), "seed " + seed);
        }
    }

    @Test
    void aResponseThatArrivesAfterTheRetryCompletesARead() {
        Cluster cluster = new Cluster(1, 3);
        Node leader = cluster.leader();
        Node reader = follower(cluster);
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        leader.pause(8 * TICK);
        reader.arrive(() -> reads.add(reader.runtime().etcd().barrier()));
        cluster.world.runFor(TICK);
        // Drop the retries, so that only the first request can get a response.
        cluster.network.cut(reader, leader, 6 * TICK);
        cluster.world.runFor(8 * TICK);
        assertTrue(reads.get(0).isDone() && !reads.get(0).isCompletedExceptionally());
    }

    /** The member notices the partition at once, or only after its priority was first checked. */
    @ParameterizedTest
    @ValueSource(ints = {4, 5, 7})
    void aPreferredMemberWithoutAQuorumCausesNoElection(int size) {
        for (long seed = 1; seed <= 4; seed++) {
            Cluster cluster = new Cluster(seed, size);
            Node leader = cluster.leader();
            Node preferred = follower(cluster);
            long term = leader.runtime().consensus().term();
            leader.arrive(() -> leader.driver().setLeaderPriority(preferred.name, 5));
            cluster.world.runFor(seed % 2 * 6 * World.SECOND);
            cluster.nodes.stream()
                    .filter(node -> node != leader)
                    .forEach(node -> cluster.separate(preferred, node, 21 * World.SECOND));
            cluster.world.runFor(World.SECOND);
            leader.arrive(() -> leader.driver().transferLeader(preferred.name));
            leader.arrive(() -> leader.runtime().consensus().transferLeader(preferred.memberId()));
            cluster.world.runFor(19 * World.SECOND);
            assertEquals(term, cluster.leader().runtime().consensus().term(), "seed " + seed);
            cluster.await(preferred::serving);
        }
    }

    @Test
    void aLeaderWaitsForPausedFollowers() {
        assertKeepsItsLeader(
                SEEDS / 12,
                (cluster, any) -> {
                    Node leader = cluster.leader();
                    long pause = cluster.world.between(TICK, 26 * TICK);
                    cluster.nodes.stream()
                            .filter(node -> node != leader)
                            .forEach(node -> node.pause(pause));
                    cluster.world.runFor(pause);
                });
    }

    @Test
    void aLeaderWithoutAQuorumStepsDown() {
        for (long seed = 1; seed <= SEEDS / 6; seed++) {
            Cluster cluster = new Cluster(seed, 2);
            Node leader = cluster.leader();
            boolean exited = seed % 2 == 0;
            if (exited) {
                follower(cluster).kill();
            } else {
                follower(cluster).pause(30 * World.SECOND);
            }
            cluster.world.runFor(8 * TICK);
            assertFalse(leader.serving(), "seed " + seed);
            cluster.world.runFor((exited ? 14 : 34) * TICK);
            assertFalse(leader.runtime().consensus().leading(), "seed " + seed);
        }
    }

    /**
     * Repeatedly injects the fault {@code trouble} into random members, and asserts that the Raft
     * term does not change.
     */
    private static void assertKeepsItsLeader(BiConsumer<Cluster, Node> trouble) {
        assertKeepsItsLeader(SEEDS / 2, trouble);
    }

    private static void assertKeepsItsLeader(int seeds, BiConsumer<Cluster, Node> trouble) {
        for (long seed = 1; seed <= seeds; seed++) {
            Cluster cluster = new Cluster(seed, 3);
            ToLongFunction<Node> term = node -> node.runtime().consensus().term();
            long before = term.applyAsLong(cluster.leader());
            for (int i = 0; i < 40; i++) {
                Node any = cluster.nodes.get(cluster.world.random.nextInt(3));
                trouble.accept(cluster, any);
                cluster.world.runFor(cluster.world.between(5 * TICK, 20 * TICK));
            }
            cluster.world.runFor(World.SECOND);
            assertEquals(before, term.applyAsLong(cluster.leader()), "seed " + seed);
        }
    }

    @Test
    void pausesOfAnyMemberCostNoLeader() {
        assertKeepsItsLeader(
                SEEDS / 4,
                (cluster, node) -> {
                    long pause = cluster.world.between(World.MILLI, 27 * TICK);
                    node.pause(pause);
                    cluster.world.runFor(pause);
                });
    }

    @Test
    void aSlowDiskCostsNoLeader() {
        assertKeepsItsLeader((cluster, node) -> {
            node.slowDisk = 0.5;
            node.slowDiskMax = TICK;
            node.stickDisk(cluster.world.logUniform(World.MILLI, 6 * TICK));
        });
    }

    /**
     * A firewall that resets connections makes the leader look like a dead process. Its heartbeats
     * still arrive, so it must remain the leader.
     */
    @Test
    void aLeaderThatOnlySeemsGoneKeepsItsPlace() {
        assertKeepsItsLeader((cluster, any) ->
                cluster.network.cut(follower(cluster), cluster.leader(), 15 * TICK));
    }

    @Test
    void aMemberThatWasCutOffCostsNoLeader() {
        assertKeepsItsLeader((cluster, any) -> {
            for (Node node : cluster.nodes) {
                cluster.network.cut(follower(cluster), node, 15 * TICK);
                cluster.network.cut(node, follower(cluster), 15 * TICK);
            }
        });
    }

    /** Returns the same follower every time, so that the leader keeps its quorum. */
    static Node follower(Cluster cluster) {
        Node leader = cluster.leader();
        return cluster.nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
    }
}
