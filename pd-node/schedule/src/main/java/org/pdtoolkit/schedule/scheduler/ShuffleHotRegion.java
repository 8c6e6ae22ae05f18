package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/** Moves the leaders of hot regions to random stores. Intended for testing. */
final class ShuffleHotRegion implements Scheduler {
    private static final String LIMIT = "limit";
    private static final String MOVE = "random-move-hot-leader";

    private final Cluster cluster;
    private final OperatorController operators;
    private final RegionPicker regions;
    private long limit;

    ShuffleHotRegion(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        regions = new RegionPicker(cluster, operators);
        applyConfig(config);
    }

    static Map<String, Object> config(List<String> arguments) {
        try {
            return withLimit(arguments.isEmpty() ? 1 : Long.parseLong(arguments.get(0)));
        } catch (NumberFormatException e) {
            throw SchedulerRequestException.wrongConfig(LIMIT);
        }
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        limit = ConfigValues.stored(config, LIMIT, 1, Integer.MAX_VALUE);
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.SHUFFLE_HOT_REGION;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        SkipRecorder skips = new SkipRecorder(trail, name());
        Traffic traffic = cluster.random().nextBoolean() ? Traffic.READ : Traffic.WRITE;
        List<StoreLoad> loads = cluster.hot().leaderLoads(traffic);
        for (StoreLoad load : RegionPicker.shuffled(loads, cluster.random())) {
            for (HotPeer hot : RegionPicker.shuffled(load.peers(), cluster.random())) {
                Region region = cluster.regions().get(hot.regionId());
                if (region != null && regions.movable(region, Priority.LOW, skips)) {
                    return move(region, skips);
                }
            }
        }
        return List.of();
    }

    private List<Operator> move(Region region, SkipRecorder skips) {
        Store source = cluster.stores().get(region.leader().storeId());
        RegionFit fit = Replicas.fit(cluster, region);
        Store taker =
                regions.store(store ->
                        regions.canMoveTo(region, fit, source, store, Priority.LOW, skips));
        if (taker == null) {
            return List.of();
        }
        try {
            Peer wanted = Peer.voter(0, taker.id());
            return List.of(
                    OperatorFactory.moveLeader(
                                    cluster,
                                    region,
                                    MOVE,
                                    source.id(),
                                    wanted,
                                    OperatorKind.REGION,
                                    OperatorKind.LEADER)
                            .priority(Priority.LOW));
        } catch (OperatorRefused e) {
            skips.target(region.id(), taker.id(), Reason.CREATE_OPERATOR_FAILED);
            return List.of();
        }
    }

    @Override
    public boolean limitReached() {
        return operators.count(OperatorKind.HOT_REGION) >= limit
                || ScheduleLimits.regions(cluster, operators)
                || ScheduleLimits.leaders(cluster, operators);
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put(LIMIT, limit);
        return config;
    }

    @Override
    public Object apiConfig() {
        return config();
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        return new ConfigUpdate(withLimit(input.get(LIMIT)), null);
    }

    private static Map<String, Object> withLimit(Object value) {
        Long wanted = ConfigValues.integerInRange(value, 1, Integer.MAX_VALUE);
        if (wanted == null) {
            throw SchedulerRequestException.invalid("invalid limit");
        }
        return Map.of(LIMIT, wanted);
    }
}
