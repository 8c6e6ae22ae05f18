package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.sim.LayoutOracle;
import org.pdtoolkit.schedule.sim.LayoutOracle.Layout;
import org.pdtoolkit.schedule.sim.LayoutOracle.Need;
import org.pdtoolkit.schedule.sim.Topology;
import org.pdtoolkit.tools.simulator.BalanceTrial.Shape;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.Region;

/**
 * Runs a generated {@link Topology} against a server, under a {@link RuleAudit}.
 *
 * <p>The default schedulers run throughout. The regions are scattered, and one store each is
 * evicted, drained and stopped, in random order. The seed decides the cluster and these events, and
 * their times are fixed. Stores are named by their numbers, because each server assigns other ids.
 */
final class PlacementTrial {
    private static final int REGIONS = 60;
    private static final double REGION_MIB = 96;
    private static final long CAPACITY_GIB = 1_000;
    private static final int SPEED = 10;
    private static final long EVENTS_APART_MILLIS = 12_000;

    /** PD counts a store as disconnected after 20 s, whatever the settings. */
    private static final long DOWN_MILLIS = 20_000;

    /** PD's default of 10 ms would check these few regions a hundred times a second. */
    private static final long PATROL_MILLIS = 100;

    private enum Event {
        SCATTER,
        EVICT,
        DRAIN,
        STOP
    }

    private final LiveServer pd;
    private final BalanceTrial trial;
    private final Topology topology;
    private final LayoutOracle oracle;
    private final RuleAudit audit;
    private final Map<Long, SimStore> byNumber = new HashMap<>();

    PlacementTrial(LiveServer pd, long seed) {
        this.pd = pd;
        trial = new BalanceTrial(pd, new Shape(0, false, false), seed, SPEED);
        topology = new Topology(trial.random);
        oracle = satisfiableRules();
        audit = new RuleAudit(oracle);
    }

    /** Skips the rule sets that no layout meets, because no operator can break those. */
    private LayoutOracle satisfiableRules() {
        while (true) {
            LayoutOracle rules = topology.rules();
            if (rules.anyValid(List.copyOf(topology.labels.keySet()), 0) != null) {
                return rules;
            }
        }
    }

    /** Returns the rules and the labels of the stores. */
    String describe() {
        return "rules " + oracle.needs() + "\nstores " + topology.labels;
    }

    RuleAudit run() {
        topology.labels.forEach(
                (number, labels) -> byNumber.put(number, trial.addStore(CAPACITY_GIB, labels)));
        pd.set(Setting.MAX_STORE_DOWN_TIME, DOWN_MILLIS);
        pd.set(Setting.PATROL_REGION_INTERVAL, PATROL_MILLIS);
        pd.setRules(rules());
        addRegions();
        trial.beforeHeartbeat =
                region -> audit.observe(region.id, state(region), () -> pd.operator(region.id));
        List<Event> events = new ArrayList<>(List.of(Event.values()));
        Collections.shuffle(events, new Random(trial.random.nextLong()));
        trial.begin();
        long due = pd.now() + EVENTS_APART_MILLIS;
        for (Event event : events) {
            trial.run(due - pd.now());
            apply(event, 1 + trial.random.nextLong(byNumber.size()));
            due += EVENTS_APART_MILLIS;
        }
        trial.run(due + DOWN_MILLIS - pd.now());
        return audit;
    }

    private void apply(Event event, long number) {
        SimStore store = byNumber.get(number);
        switch (event) {
            case SCATTER -> pd.scatter(trial.cluster.regions().stream().map(r -> r.id).toList());
            case EVICT -> {
                audit.evicted = number;
                pd.evictLeaders(store.id);
            }
            case DRAIN -> {
                audit.draining.add(number);
                trial.delete(store);
            }
            case STOP -> {
                audit.stopped.add(number);
                trial.cluster.stop(store, pd.now());
            }
        }
    }

    private void addRegions() {
        trial.cluster.snapshotMibPerMilli *= SPEED;
        List<ByteString> keys = BalanceTrial.boundaries(REGIONS);
        long id = pd.allocateIds(REGIONS * (1 + byNumber.size()));
        for (int i = 0; i < REGIONS; i++) {
            Layout layout = topology.layout(oracle);
            Region.Builder meta = Region.newBuilder().setId(id++);
            meta.setStartKey(keys.get(i)).setEndKey(keys.get(i + 1));
            meta.getRegionEpochBuilder().setVersion(2).setConfVer(9);
            List<Long> stores = new ArrayList<>(layout.learners().keySet());
            Collections.shuffle(stores, new Random(trial.random.nextLong()));
            long leader = id + stores.indexOf(layout.leader());
            for (long store : stores) {
                meta.addPeersBuilder()
                        .setId(id++)
                        .setStoreId(byNumber.get(store).id)
                        .setRole(layout.learners().get(store) ? PeerRole.Learner : PeerRole.Voter);
            }
            trial.cluster.add(new SimRegion(meta.build(), leader, REGION_MIB));
        }
    }

    private RuleAudit.State state(SimRegion region) {
        Map<Long, Boolean> learners = new TreeMap<>();
        boolean joint = false;
        for (Peer peer : region.peers()) {
            learners.put(number(peer), !SimRegion.votes(peer));
            joint |= SimRegion.votes(peer) && peer.getRole() != PeerRole.Voter;
        }
        Set<Long> pending = region.pending().stream().map(this::number).collect(Collectors.toSet());
        return new RuleAudit.State(new Layout(learners, number(region.leader())), joint, pending);
    }

    private long number(Peer peer) {
        return trial.cluster.store(peer.getStoreId()).number;
    }

    private List<String> rules() {
        List<String> rules = new ArrayList<>();
        for (Need need : oracle.needs()) {
            String constraint =
                    need.key().isEmpty()
                            ? ""
                            : "{\"key\":\"%s\",\"op\":\"in\",\"values\":%s}"
                                    .formatted(need.key(), json(need.values()));
            rules.add(
                    """
                    {"group_id":"pd","id":"%d","role":"%s","count":%d,"label_constraints":[%s],
                     "location_labels":%s,"isolation_level":"%s"}
                    """
                            .formatted(
                                    rules.size(),
                                    need.role(),
                                    need.count(),
                                    constraint,
                                    json(LayoutOracle.LOCATION),
                                    need.level()));
        }
        return rules;
    }

    private static String json(List<String> words) {
        return words.stream().collect(Collectors.joining("\",\"", "[\"", "\"]"));
    }
}
