package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

/**
 * Simulates eight stores with 400 regions that execute commands immediately, with only the hot
 * region scheduler running. Prints the cost of each run.
 */
@Tag("slow")
class HotSimulationTest {
    private static final int STORES = 8;
    private static final int REGIONS = 400;
    private static final double MIB = 1 << 20;
    private static final long HOUR = 3_600;
    private static final String HOT = SchedulerType.BALANCE_HOT_REGION.text();

    private Cluster cluster;
    private OperatorController operators;
    private Schedulers schedulers;
    private FakeStores stores;
    private Workload load;

    @BeforeEach
    void prepare() {
        cluster = Fixture.cluster();
        cluster.settings(
                cluster.settings()
                        .with(Setting.DEFAULT_ADD_PEER_LIMIT, 0.0)
                        .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, 0.0));
        operators = new OperatorController(cluster);
        schedulers = new Schedulers(cluster, operators);
        schedulers.applyPersisted(
                List.of(new Schedulers.Entry("hot-region", List.of(), false)), Map.of());
        Fixture.stores(cluster, STORES);
        stores = new FakeStores(cluster, operators);
        load = new Workload(cluster);
        for (int i = 0; i < REGIONS; i++) {
            int first = i % STORES;
            int second = (first + 1 + i / STORES % 3) % STORES;
            int third = (second + 1 + i / STORES % 4) % STORES;
            String start = i == 0 ? "" : String.format("%05d", i);
            String end = i == REGIONS - 1 ? "" : String.format("%05d", i + 1);
            String peers = String.format("{%d*,%d,%d}", first + 1, second + 1, third + 1);
            cluster.regions().put(Fixture.region(i + 1, start, end, peers));
        }
    }

    private void run(long seconds) {
        load.run(
                seconds,
                () -> {
                    schedulers.tick();
                    operators.tick();
                    stores.executeCommands();
                });
    }

    private static Loads loads(double mib) {
        return new Loads(mib * MIB, mib * 10_000, mib * 1_000, mib * 10);
    }

    /** Returns how far the most loaded store exceeds the average load. */
    private static double excess(LongToDoubleFunction load) {
        double[] all = LongStream.rangeClosed(1, STORES).mapToDouble(load).toArray();
        double average = DoubleStream.of(all).average().orElseThrow();
        double most = DoubleStream.of(all).max().orElseThrow();
        return average == 0 ? 0 : most / average - 1;
    }

    private double readExcess() {
        return excess(id -> load.on(id, false).cpu());
    }

    private double writeExcess() {
        return excess(id -> load.on(id, true).bytes());
    }

    private void print(String name) {
        System.out.printf(
                "%s: reads %+.0f %%, writes %+.0f %%, %d peers, %d leaders moved, %d came back%n",
                name,
                100 * readExcess(),
                100 * writeExcess(),
                stores.peersMoved(),
                stores.leadersMoved(),
                stores.comebacks());
    }

    @Test
    void skewedLoadBecomesEvenAndThenNothingMoves() {
        for (long id = 1; id <= REGIONS; id++) {
            // Skew the load: the first two stores lead the hottest read regions and hold the
            // hottest write regions.
            long leader = (id - 1) % STORES + 1;
            load.reads.put(id, loads(leader <= 2 ? 4 : 1));
            load.writes.put(id, loads(leader <= 2 ? 2 : 0.5));
        }
        print("skewed, before");
        assertTrue(readExcess() > 1);
        run(3 * HOUR);
        print("skewed, after three hours");
        assertTrue(readExcess() < 0.15, "reads differ by " + readExcess());
        assertTrue(writeExcess() < 0.15, "writes differ by " + writeExcess());
        assertEquals(0, stores.comebacks(), "peers that came back to a store they had left");
        int moved = stores.commands();
        run(HOUR);
        print("skewed, an hour later");
        assertEquals(moved, stores.commands(), "commands in a balanced cluster");
    }

    @Test
    void loadThatComesAndGoesMovesNothing() {
        SplittableRandom chance = new SplittableRandom(7);
        int busy = 0;
        for (int i = 0; i < 60; i++) {
            // Every few minutes, a different store's leaders get four times the read load.
            for (long id = 1; id <= REGIONS; id++) {
                load.reads.put(id, loads((id - 1) % STORES == busy ? 4 : 1));
            }
            run(60 * (1 + chance.nextInt(4)));
            busy = (busy + 1 + chance.nextInt(STORES - 1)) % STORES;
        }
        print("bursts of up to four minutes");
        assertTrue(readExcess() > 1);
        assertEquals(0, stores.commands());
        Map<String, Object> hasty = new HashMap<>(schedulers.get(HOT).config());
        hasty.put("history-sample-duration", "0s");
        schedulers.applyPersisted(schedulers.list(), Map.of(HOT, hasty));
        run(60);
        assertTrue(stores.commands() > 0, "without patience");
    }

    @Test
    void evenLoadMovesNothing() {
        for (long id = 1; id <= REGIONS; id++) {
            load.reads.put(id, loads(1));
            load.writes.put(id, loads(0.5));
        }
        run(2 * HOUR);
        print("even for two hours");
        assertEquals(0, stores.commands());
    }

    @ParameterizedTest
    @ValueSource(strings = {"rule", "reserved", "maintenance", "evicted", "offline"})
    void idleStoresThatTakeNoLoadDoNotStopBalancing(String cause) {
        Rule rule =
                RuleSet.defaultRule(cluster.settings())
                        .withConstraints(LabelConstraint.in("zone", "east"));
        cluster.rules(cluster.rules().with(Map.of(rule.key(), rule), Map.of()));
        for (long id = 1; id <= 2 * STORES; id++) {
            Store store = Fixture.store(cluster, id, Map.of("zone", "east"));
            switch (id <= STORES ? "" : cause) {
                case "rule" -> Fixture.store(cluster, id, Map.of("zone", "west"));
                case "reserved" ->
                        Fixture.store(
                                cluster, id, Map.of("zone", "east", "specialUse", "reserved"));
                case "maintenance" -> store.maintenance(new Maintenance(0, Long.MAX_VALUE, "", 0));
                case "evicted" -> store.pauseLeaderIn();
                case "offline" -> store.info(store.info().withState(NodeState.REMOVING));
                default -> {}
            }
        }
        for (long id = 1; id <= 18 * STORES; id++) {
            if (id <= 6 * STORES || id % STORES == 1) {
                load.reads.put(id, loads(4));
            }
        }
        run(HOUR / 3);
        assertTrue(readExcess() < 0.3, "excess " + readExcess());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCoolPoolDoesNotStopBalancing(boolean overlapping) {
        KeySpan cool = new KeySpan(Bytes.utf8("00399"), Bytes.EMPTY);
        Rule any = RuleSet.defaultRule(cluster.settings());
        Rule east =
                any.withSpan(new KeySpan(Bytes.EMPTY, cool.start()))
                        .withConstraints(LabelConstraint.in("zone", "east"));
        Rule other = Rule.of("pd", "other", Rule.Role.VOTER, 3).withSpan(cool);
        other = overlapping ? other : other.withConstraints(LabelConstraint.in("zone", "west"));
        cluster.rules(cluster.rules().with(Map.of(east.key(), east, other.key(), other), Map.of()));
        for (long id = 1; id <= STORES; id++) {
            Fixture.store(cluster, id, Map.of("zone", "east"));
            Fixture.store(cluster, STORES + id, Map.of("zone", "west"));
            String peers = "{%d*,%d,%d}".formatted(9 + id % 8, 9 + (id + 1) % 8, 9 + (id + 2) % 8);
            cluster.regions().put(Fixture.region(REGIONS + id, "a" + id, "a" + (id + 1), peers));
            load.reads.put(REGIONS + id, loads(0.5));
        }
        for (long id = 1; id <= 18 * STORES; id++) {
            if (id <= 6 * STORES || id % STORES == 1) {
                load.reads.put(id, loads(4));
            }
        }
        run(HOUR / 3);
        assertTrue(readExcess() < 0.3, "excess " + readExcess());
    }
}
