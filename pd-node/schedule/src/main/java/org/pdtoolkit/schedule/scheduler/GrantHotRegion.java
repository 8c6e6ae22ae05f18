package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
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
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Moves the peers of hot regions to the configured stores, and their leaders to the one store that
 * is configured for leaders.
 *
 * <p>A region first gets a peer on that store, then its leader is transferred there, and finally
 * its other peers move to the configured stores.
 */
final class GrantHotRegion implements Scheduler {
    private static final String STORES = "store-id";
    private static final int STORES_MAX = 1_024;
    private static final String LEADERS = "store-leader-id";

    private final Cluster cluster;
    private final OperatorController operators;
    private final RegionPicker regions;
    private List<Long> stores;
    private long leaders;

    GrantHotRegion(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        regions = new RegionPicker(cluster, operators);
        applyConfig(config);
    }

    /**
     * @param arguments the id of the leader store, and a comma-separated list of all store ids
     */
    static Map<String, Object> config(List<String> arguments) {
        if (arguments.size() != 2) {
            throw SchedulerRequestException.wrongConfig("id");
        }
        long leaders = id(arguments.get(0));
        String[] ids = arguments.get(1).split(",", STORES_MAX + 1);
        if (ids.length > STORES_MAX) {
            throw SchedulerRequestException.invalid(
                    "invalid store-id: expected at most " + STORES_MAX + " stores");
        }
        Set<Long> stores = new LinkedHashSet<>();
        for (String text : ids) {
            stores.add(id(text));
        }
        stores.add(leaders);
        Map<String, Object> config = new LinkedHashMap<>();
        config.put(STORES, List.copyOf(stores));
        config.put(LEADERS, leaders);
        return config;
    }

    private static long id(String text) {
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw new SchedulerRequestException(Problem.NO_ID);
        }
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        stores = List.copyOf(ConfigValues.ids(config.get(STORES)));
        leaders = config.get(LEADERS) instanceof Number id ? id.longValue() : 0;
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.GRANT_HOT_REGION;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        SkipRecorder skips = new SkipRecorder(trail, name());
        Traffic traffic = cluster.random().nextBoolean() ? Traffic.READ : Traffic.WRITE;
        for (StoreLoad load : cluster.hot().leaderLoads(traffic)) {
            for (HotPeer hot : load.peers()) {
                Region region = cluster.regions().get(hot.regionId());
                Operator found = region == null ? null : gather(region, skips);
                if (found != null) {
                    return List.of(found.priority(Priority.HIGH));
                }
            }
        }
        return List.of();
    }

    /**
     * Returns the next operator for the region, or null if the region is already in place or cannot
     * move now.
     */
    private Operator gather(Region region, SkipRecorder skips) {
        if (!regions.movable(region, Priority.HIGH, skips)) {
            return null;
        }
        if (region.peerOn(leaders) == null) {
            return move(region, List.of(leaders), skips);
        }
        if (region.leader().storeId() != leaders) {
            return transferLeader(region, skips);
        }
        return outside(region).isEmpty() ? null : move(region, stores, skips);
    }

    private List<Peer> outside(Region region) {
        return region.peers().stream().filter(peer -> !stores.contains(peer.storeId())).toList();
    }

    private Operator transferLeader(Region region, SkipRecorder skips) {
        Store target = cluster.stores().get(leaders);
        Reason reason = StoreFilter.check(cluster, target, Role.LEADER_TARGET, Priority.HIGH);
        try {
            if (reason == null) {
                return OperatorFactory.transferLeader(
                        cluster, region, name() + "-leader", leaders, OperatorKind.LEADER);
            }
        } catch (OperatorRefused e) {
            reason = Reason.CREATE_OPERATOR_FAILED;
        }
        skips.target(region.id(), leaders, reason);
        return null;
    }

    /**
     * Moves one peer to one of {@code targets}, preferring a peer outside the configured stores.
     */
    private Operator move(Region region, List<Long> targets, SkipRecorder skips) {
        List<Peer> from = outside(region).isEmpty() ? region.peers() : outside(region);
        RegionFit fit = Replicas.fit(cluster, region);
        for (Peer old : RegionPicker.shuffled(from, cluster.random())) {
            Store source = cluster.stores().get(old.storeId());
            Store target =
                    source == null
                            ? null
                            : regions.store(store ->
                                    targets.contains(store.id())
                                            && regions.canMoveTo(
                                                    region,
                                                    fit,
                                                    source,
                                                    store,
                                                    Priority.HIGH,
                                                    skips));
            if (target == null) {
                continue;
            }
            try {
                Peer wanted = new Peer(0, target.id(), old.role(), false);
                return OperatorFactory.movePeer(
                        cluster,
                        region,
                        name() + "-move",
                        old.storeId(),
                        wanted,
                        OperatorKind.REGION);
            } catch (OperatorRefused e) {
                skips.target(region.id(), target.id(), Reason.CREATE_OPERATOR_FAILED);
            }
        }
        return null;
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.regions(cluster, operators)
                || ScheduleLimits.leaders(cluster, operators);
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put(STORES, stores);
        config.put(LEADERS, leaders);
        return config;
    }

    @Override
    public Object apiConfig() {
        return config();
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        if (input.get(STORES) instanceof String ids && input.get(LEADERS) instanceof String id) {
            return new ConfigUpdate(config(List.of(id, ids)), null);
        }
        throw SchedulerRequestException.wrongConfig("id");
    }
}
