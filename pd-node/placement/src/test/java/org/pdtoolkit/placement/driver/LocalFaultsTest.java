package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.sim.AllocatedRanges;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.World;
import org.pdtoolkit.tests.support.Seeds;

/**
 * Runs six members in three datacentres under random faults: crashes, pauses, partitions of a
 * member or datacentre, clock jumps, and leader and allocator transfers.
 *
 * <p>Checks that timestamps are unique and that each datacentre's timestamps increase. A global
 * timestamp must be larger than all timestamps returned before its request, and smaller than all
 * requested after its response. After the faults end, the leader and every datacentre must serve
 * again.
 */
class LocalFaultsTest {
    private static final int SEEDS = Integer.getInteger("placement.seeds", 100);
    private static final long FIRST_SEED = Long.getLong("placement.seed", 1);
    private static final List<String> DATACENTRES = List.of("dc-1", "dc-2", "dc-3");
    private static final long STEP = 1L << PdDatacentres.SUFFIX_BITS;

    @Test
    void invariantsHoldForAFewSeeds() {
        long globals = 0;
        for (long seed = 1; seed <= 3; seed++) {
            globals += run(seed, 20).globals;
        }
        assertTrue(globals > 0, "no global timestamp call was answered");
    }

    @Test
    @Tag("slow")
    void invariantsHoldUnderRandomFaults() {
        long locals = 0;
        long globals = 0;
        long given = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Run run = run(seed, 20);
            locals += run.locals;
            globals += run.globals;
            given += run.given.count();
        }
        System.out.printf("placement: seeds=%d, in datacentres, timestamps=%d%n", SEEDS, given);
        // Check that the cluster made progress despite the faults.
        assertTrue(locals > SEEDS * 1_000L, "local timestamp calls answered: " + locals);
        assertTrue(globals > SEEDS * 200L, "global timestamp calls answered: " + globals);
    }

    @Test
    @Tag("long")
    @Tag("search")
    void invariantsHoldInALongRun() {
        Seeds seeds = Seeds.ofLongRun(1_000_000, 1_000);
        for (long seed = seeds.first(); seed < seeds.end(); seed++) {
            run(seed, 120);
        }
    }

    private static Run run(long seed, long seconds) {
        Run run = new Run(seed);
        try {
            run.run(seconds);
            return run;
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    "seed " + seed + "; repeat with -Dplacement.seeds=1 -Dplacement.seed=" + seed,
                    failure);
        }
    }

    private static final class Run {
        final SimCluster cluster;
        final World world;

        final AllocatedRanges given = new AllocatedRanges();

        /**
         * Largest timestamp returned so far, by datacentre. The key "" stands for global
         * timestamps.
         */
        final Map<String, Long> answered = new HashMap<>();

        final List<AssertionError> violations = new ArrayList<>();
        long locals;
        long globals;
        boolean calm;

        Run(long seed) {
            cluster = new SimCluster(seed, List.of("dc-1", "dc-1", "dc-2", "dc-2", "dc-3", "dc-3"));
            world = cluster.world;
            double chaos = world.chance(0.3) ? 0.1 : 1;
            for (SimNode node : cluster.nodes) {
                node.chaos = chaos;
                node.stalls = world.chance(0.5) ? 0 : 0.0002;
                node.clockRate = 1 + (world.random.nextDouble() - 0.5) / 50;
                node.wallOffsetMillis = world.between(-200, 200);
            }
        }

        void run(long seconds) {
            DATACENTRES.forEach(each -> world.at(0, () -> askLocal(each)));
            world.at(0, this::askGlobal);
            world.at(world.between(0, 4 * World.SECOND), this::fault);
            cluster.run(seconds * World.SECOND);
            heal();
            Map<String, Long> before = new HashMap<>(answered);
            cluster.await(() ->
                    answered.size() == DATACENTRES.size() + 1
                            && answered.entrySet().stream()
                                    .allMatch(each ->
                                            each.getValue()
                                                    > before.getOrDefault(each.getKey(), 0L)));
            check(true, "");
        }

        private SimNode anyNode() {
            return cluster.nodes.get(world.random.nextInt(cluster.nodes.size()));
        }

        private static boolean up(SimNode node) {
            return !node.paused() && !node.down;
        }

        private void askLocal(String datacentre) {
            world.at(world.between(World.MILLI / 2, 20 * World.MILLI), () -> askLocal(datacentre));
            long count = world.chance(0.1) ? world.between(1, 1 << 14) : 3;
            for (SimNode node : cluster.nodes) {
                if (!up(node)) {
                    continue;
                }
                long least = Math.max(of(datacentre), of(""));
                long last;
                try {
                    last = node.call(() -> node.driver().allocateTimestamps(datacentre, count));
                } catch (PlacementException refused) {
                    continue;
                }
                long first = last - (count - 1) * STEP;
                locals++;
                check(first > least, "a timestamp of " + datacentre + " steps back");
                for (long each = first; each <= last && count <= 3; each += STEP) {
                    claim(each, each);
                }
                if (count > 3) {
                    claim(first, first);
                    claim(last, last);
                }
                answered.merge(datacentre, last, Math::max);
            }
        }

        private long of(String datacentre) {
            return answered.getOrDefault(datacentre, 0L);
        }

        private void askGlobal() {
            world.at(world.between(World.MILLI, 50 * World.MILLI), this::askGlobal);
            SimNode node = cluster.servingNode().filter(n -> !world.chance(0.1)).orElse(anyNode());
            if (!up(node)) {
                return;
            }
            long count = world.chance(0.1) ? world.between(1, 1 << 18) : 3;
            long least = answered.values().stream().mapToLong(each -> each).max().orElse(0);
            CompletableFuture<Long> answer =
                    node.call(() -> node.driver().allocateGlobalTimestamps(count));
            var unused = answer.thenAccept(last -> answeredGlobal(last - count + 1, last, least));
        }

        private void answeredGlobal(long first, long last, long least) {
            globals++;
            try {
                check(first > least, "a global timestamp is not above one answered before it");
                claim(first, last);
            } catch (AssertionError broken) {
                violations.add(broken);
            }
            answered.merge("", last, Math::max);
        }

        private void check(boolean holds, String broken) {
            if (!violations.isEmpty()) {
                throw violations.get(0);
            }
            if (!holds) {
                throw new AssertionError(broken + cluster.describe());
            }
        }

        private void claim(long first, long last) {
            check(given.add(first, last), "given out twice: " + first + ".." + last);
        }

        private void fault() {
            if (calm) {
                return;
            }
            world.at(world.between(World.MILLI, 5 * World.SECOND), this::fault);
            SimNode leader = cluster.raft.leader();
            SimNode node = leader != null && world.chance(0.4) ? leader : anyNode();
            switch (world.random.nextInt(9)) {
                case 0 -> node.pause(1L << world.random.nextInt(23, 35));
                case 1 -> node.stallOwner(1L << world.random.nextInt(23, 33));
                case 2 -> cut(List.of(node));
                case 3 -> {
                    int first = 2 * world.random.nextInt(3);
                    cut(cluster.nodes.subList(first, first + 2));
                }
                case 4 -> {
                    if (node.crash()) {
                        world.at(world.between(World.MILLI, 6 * World.SECOND), node::restart);
                    }
                }
                case 5 -> node.wallOffsetMillis += world.chance(0.5) ? 3_600_000 : -3_600_000;
                case 6 -> {
                    if (up(node)) {
                        var unused = node.call(() -> node.driver().transferLeader(anyNode().name));
                    }
                }
                case 7 -> cluster.store.compact();
                default -> {
                    String datacentre = DATACENTRES.get(world.random.nextInt(3));
                    if (up(node)) {
                        var unused =
                                node.call(() ->
                                        node.driver()
                                                .transferAllocator(datacentre, anyNode().name));
                    }
                }
            }
        }

        private void cut(List<SimNode> nodes) {
            nodes.forEach(node -> node.cut = true);
            world.at(
                    world.between(0, 8 * World.SECOND),
                    () -> nodes.forEach(node -> node.cut = false));
        }

        private void heal() {
            calm = true;
            for (SimNode node : cluster.nodes) {
                node.cut = false;
                node.chaos = 0.01;
                node.stalls = 0;
            }
        }
    }
}
