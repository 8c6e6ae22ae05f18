package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.pdtoolkit.cluster.operator.CommandMessages;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.cluster.region.RegionHeartbeatDecoder;
import org.pdtoolkit.cluster.store.StoreHeartbeats;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreLimits.Change;

/** Runs pd-node's scheduling in this thread and in virtual time, deterministically from a seed. */
final class VirtualServer implements TrialServer {
    private static final long TICK_MILLIS = 10;

    // Ticks become longer while there are no commands, which saves most of the CPU time.
    private static final long WAITING_TICK_MILLIS = 500;
    private static final long IDLE_TICK_MILLIS = 2_500;
    private static final long IDLE_AFTER_MILLIS = 5_000;

    private static final String HOT_SCHEDULER = "balance-hot-region-scheduler";

    private final SplittableRandom random;
    private final RegionHeartbeatDecoder decoder = new RegionHeartbeatDecoder();
    private final Map<Long, Double> limits = new HashMap<>();
    private Scheduling pd;
    private SimCluster stores;
    private long now = 1_000_000;
    private long lastCommandAt;
    private long lastId;

    VirtualServer(long seed) {
        random = new SplittableRandom(seed);
        pd = new Scheduling(newCluster());
    }

    private Cluster newCluster() {
        Cluster cluster = new Cluster(() -> ++lastId, random.split());
        cluster.now(now);
        cluster.failures()
                .listener((source, cause) -> {
                    throw new AssertionError(source + " failed", cause);
                });
        return cluster;
    }

    @Override
    public boolean isLive() {
        return false;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public void bootstrap(SimCluster cluster, org.pdtoolkit.wire.metapb.Store first) {
        stores = cluster;
        set(Setting.CLUSTER_VERSION, first.getVersion());
        set(Setting.PATROL_REGION_INTERVAL, WAITING_TICK_MILLIS);
    }

    @Override
    public void step() {
        long idle = now - lastCommandAt;
        long waiting = idle < IDLE_AFTER_MILLIS ? WAITING_TICK_MILLIS : IDLE_TICK_MILLIS;
        long tick = idle == 0 ? TICK_MILLIS : waiting;
        now += tick - now % tick;
        pd.tick(now, () -> false);
        List<Command> commands = pd.takeCommands();
        lastCommandAt = commands.isEmpty() ? lastCommandAt : now;
        commands.forEach(command -> stores.execute(CommandMessages.message(command).build(), now));
    }

    @Override
    public long allocateIds(int count) {
        lastId += count;
        return lastId - count + 1;
    }

    @Override
    public void putStore(org.pdtoolkit.wire.metapb.Store store, double peersPerMinute) {
        Map<String, String> labels = new LinkedHashMap<>();
        store.getLabelsList().forEach(label -> labels.put(label.getKey(), label.getValue()));
        limits.put(store.getId(), peersPerMinute);
        put(pd.cluster(), new Store(StoreInfo.of(store.getId(), store.getAddress(), labels)));
    }

    private void put(Cluster cluster, Store store) {
        cluster.stores().put(store);
        cluster.limits().rate(store.id(), Change.ADD_PEER, limits.get(store.id()));
        cluster.limits().rate(store.id(), Change.REMOVE_PEER, limits.get(store.id()));
    }

    @Override
    public void deleteStore(long id) {
        Store store = pd.cluster().stores().get(id);
        store.info(store.info().withState(NodeState.REMOVING));
        // The server lifts this limit for a store that is being removed.
        pd.cluster().limits().rate(id, Change.REMOVE_PEER, StoreLimitConfig.UNLIMITED);
    }

    @Override
    public void reportStores() {
        stores.heartbeats
                .stores(now, now / 1_000)
                .forEach(
                        (store, stats) -> pd.storeHeartbeat(store.id, StoreHeartbeats.load(stats)));
    }

    @Override
    public boolean report(SimRegion region) {
        try {
            decoder.read(stores.heartbeats.region(region, now, now / 1_000).build().toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
        pd.regionHeartbeat(decoder.region(pd.cluster().regions().get(region.id)));
        return true;
    }

    @Override
    public void askSplit(SimRegion region, List<ByteString> keys) {
        throw new IllegalStateException("unexpected split of region " + region.id);
    }

    @Override
    public void reportSplit(List<org.pdtoolkit.wire.metapb.Region> regions) {
        throw new IllegalStateException("unexpected split into " + regions);
    }

    @Override
    public void set(Setting setting, Object value) {
        pd.cluster().settings(pd.cluster().settings().with(setting, value));
    }

    @Override
    public void configureHotScheduler(Map<String, String> settings) {
        Map<String, Object> config = new HashMap<>(pd.schedulers().get(HOT_SCHEDULER).config());
        config.putAll(settings);
        pd.schedulers().get(HOT_SCHEDULER).applyConfig(config);
    }

    @Override
    public void addTiflashRule() {
        Rule rule =
                Rule.of("tiflash", "all", Rule.Role.LEARNER, 1)
                        .withConstraints(LabelConstraint.in("engine", "tiflash"));
        pd.cluster().rules(pd.cluster().rules().with(Map.of(rule.key(), rule), Map.of()));
    }

    @Override
    public boolean isScheduling() {
        return pd.patrol().prepared();
    }

    @Override
    public void changeLeader() {
        Cluster old = pd.cluster();
        Cluster cluster = newCluster();
        cluster.settings(old.settings());
        cluster.rules(old.rules());
        for (Store known : old.stores().all()) {
            Store store = new Store(known.info());
            store.inherit(now);
            put(cluster, store);
        }
        for (Region region : old.regions().scan(KeySpan.ALL, 0)) {
            cluster.regions().put(region.toBuilder().reported(false).build());
        }
        pd = new Scheduling(cluster);
    }

    @Override
    public void close() {
        pd.schedulers().stop();
    }
}
