package org.pdtoolkit.schedule.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.SimulatedRegion;
import org.pdtoolkit.schedule.StepNotation;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Operator.Status;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/** Moves random regions to random target peers, with both reliable and faulty stores. */
@Tag("slow")
class OperatorPropertyTest {
    private static final int STORES = 7;
    private static final long SECOND = 1_000;
    private static final long STORE_HEARTBEAT_MILLIS = 10 * SECOND;

    private record Sent(long at, Command command) {}

    /** One region and its operator, generated from one seed. */
    private static final class Run {
        private final SplittableRandom random;
        private final boolean disturbed;
        private final Cluster cluster = Fixture.cluster();
        private final OperatorController operators = new OperatorController(cluster);
        private final List<Sent> underWay = new ArrayList<>();
        private final String name;
        private final long dead;
        private SimulatedRegion region;
        private Region known;

        Run(long seed, boolean joint, boolean disturbed) {
            random = new SplittableRandom(seed);
            this.disturbed = disturbed;
            name = "seed " + seed;
            dead = disturbed && random.nextInt(3) == 0 ? 1 + random.nextInt(STORES) : 0;
            Fixture.stores(cluster, STORES);
            cluster.settings(cluster.settings().with(Setting.ENABLE_JOINT_CONSENSUS, joint));
            pass(Store.DISCONNECTED_MILLIS + 1);
        }

        private boolean alive(long storeId) {
            return storeId != dead;
        }

        private void pass(long millis) {
            long before = cluster.now() / STORE_HEARTBEAT_MILLIS;
            cluster.now(cluster.now() + millis);
            for (Store store : cluster.stores().all()) {
                if (alive(store.id()) && cluster.now() / STORE_HEARTBEAT_MILLIS > before) {
                    store.heartbeat(store.stats(), cluster.now());
                }
            }
        }

        /** Returns random peers in {@link Fixture} notation. The first is a reachable voter. */
        private String anyPeers(boolean leader) {
            List<Long> stores = new ArrayList<>();
            for (long id = 1; id <= STORES; id++) {
                stores.add(random.nextInt(stores.size() + 1), id);
            }
            stores.remove(dead);
            if (dead != 0) {
                stores.add(1 + random.nextInt(stores.size()), dead);
            }
            StringBuilder peers = new StringBuilder(stores.get(0) + (leader ? "*" : ""));
            for (int i = 1 + random.nextInt(5); i > 1; i--) {
                peers.append(',').append(stores.get(i)).append(random.nextInt(4) == 0 ? "L" : "");
            }
            return "{" + peers + "}";
        }

        private void begin(String peers) {
            region = new SimulatedRegion(Fixture.region(1, peers), this::alive);
            report();
        }

        private void report() {
            Region next = region.report(cluster.now());
            assertTrue(known == null || !next.epoch().behind(known.epoch()), name);
            known = next;
            cluster.regions().put(next);
            operators.onHeartbeat(next);
        }

        private void play(Operator operator) {
            long begun = cluster.now();
            while (operators.get(1) != null) {
                sendCommands();
                pass(2 * SECOND);
                deliver();
                if (disturbed && random.nextInt(20) == 0) {
                    region.lead(1 + random.nextInt(STORES), cluster.now());
                }
                if (!disturbed || random.nextInt(3) > 0) {
                    report();
                }
                operators.tick();
                assertTrue(
                        cluster.now() - begun <= operator.timeoutMillis() + 10 * SECOND,
                        () -> name + " does not end: " + operator);
            }
            assertTrue(operator.status().ended(), name);
        }

        private void sendCommands() {
            for (Command command : operators.takeCommands()) {
                int copies = disturbed ? random.nextInt(3) : 1 + random.nextInt(2);
                for (int i = 0; i < copies; i++) {
                    underWay.add(new Sent(cluster.now() + random.nextInt(8) * SECOND, command));
                }
            }
        }

        private void deliver() {
            long now = cluster.now();
            for (Sent sent : List.copyOf(underWay)) {
                if (sent.at() <= now) {
                    underWay.remove(sent);
                    boolean before = region.quorum(now);
                    long copied = now + random.nextInt(60) * SECOND;
                    region.execute(sent.command(), now, copied);
                    assertTrue(
                            !before || region.quorum(now),
                            () -> name + " has no quorum after " + sent.command().action());
                }
            }
        }
    }

    private static Map<Long, Peer> wanted(String peers) {
        Map<Long, Peer> byStore = new TreeMap<>();
        for (Peer peer : Fixture.region(1, peers).peers()) {
            byStore.put(peer.storeId(), new Peer(0, peer.storeId(), peer.role(), false));
        }
        return byStore;
    }

    private static String places(Iterable<Peer> peers) {
        Map<Long, String> places = new TreeMap<>();
        peers.forEach(peer -> places.put(peer.storeId(), peer.isLearner() ? "L" : ""));
        return places.entrySet().stream()
                .map(place -> place.getKey() + place.getValue())
                .collect(Collectors.joining(","));
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void undisturbedRegionsGetThePeersThatAreWanted(boolean joint) {
        int built = 0;
        for (long seed = 0; seed < 2_000; seed++) {
            Run run = new Run(seed, joint, false);
            run.begin(run.anyPeers(true));
            Map<Long, Peer> wanted = wanted(run.anyPeers(false));
            Operator operator = build(run, wanted);
            if (operator != null && run.operators.add(operator)) {
                run.play(operator);
                String steps = run.name + " " + StepNotation.of(operator);
                assertEquals(Status.SUCCESS, operator.status(), steps + operator.info());
                assertEquals(places(wanted.values()), places(run.known.peers()), steps);
                assertFalse(run.region.joint(), steps);
                built++;
            }
        }
        assertTrue(built > 1_600, "built " + built);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void everyOperatorEndsAndNoRegionLosesItsQuorum(boolean joint) {
        int finished = 0;
        for (long seed = 0; seed < 2_000; seed++) {
            Run run = new Run(seed, joint, true);
            run.begin(run.anyPeers(true));
            Operator operator = build(run, wanted(run.anyPeers(false)));
            if (operator != null && run.operators.add(operator)) {
                run.play(operator);
                finished += operator.status() == Status.SUCCESS ? 1 : 0;
                for (int tries = 0; run.region.joint(); tries++) {
                    assertTrue(tries < 20, run.name + " stays in the joint state");
                    run.report();
                    Operator leave = OperatorFactory.leaveJoint(run.cluster, run.known);
                    if (run.operators.add(leave)) {
                        run.play(leave);
                    }
                }
            }
        }
        assertTrue(finished > 700, "finished " + finished);
    }

    /**
     * Builds an operator that moves the region to the wanted peers. Returns null if there is
     * nothing to change or no peer may be the leader.
     */
    private static Operator build(Run run, Map<Long, Peer> wanted) {
        try {
            return OperatorBuilder.ignoringRules(run.cluster, run.known, "test")
                    .peers(wanted)
                    .build();
        } catch (OperatorRefused e) {
            return null;
        }
    }
}
