package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/** Moves peers to random stores. Intended for testing. */
final class ShuffleRegion implements Scheduler {
    private static final String ROLES = "roles";

    /** The peer roles that can be moved, in order of preference. */
    private static final Map<String, Part> PARTS = new LinkedHashMap<>();

    static {
        PARTS.put("follower", Part.FOLLOWER);
        PARTS.put("leader", Part.LEADER);
        PARTS.put("learner", Part.LEARNER);
    }

    private final Cluster cluster;
    private final OperatorController operators;
    private final RegionPicker regions;
    private List<KeySpan> spans;
    private List<String> roles;

    ShuffleRegion(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        regions = new RegionPicker(cluster, operators);
        applyConfig(config);
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        spans = Ranges.of(config.get("ranges"));
        roles =
                config.get(ROLES) instanceof List<?> list
                        ? roles(list)
                        : List.of("leader", "follower", "learner");
    }

    private static List<String> roles(List<?> list) {
        List<String> roles = list.stream().map(String::valueOf).toList();
        for (String role : roles) {
            if (!PARTS.containsKey(role)) {
                throw SchedulerRequestException.invalid("invalid role:" + role);
            }
        }
        return roles;
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.SHUFFLE_REGION;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        SkipRecorder skips = new SkipRecorder(trail, name());
        for (Store source : RegionPicker.shuffled(cluster.stores().all(), cluster.random())) {
            Reason reason = StoreFilter.check(cluster, source, Role.REGION_SOURCE, Priority.LOW);
            reason = reason == null ? StoreFilter.specialSource(cluster, source) : reason;
            if (reason != null) {
                skips.source(source.id(), reason);
                continue;
            }
            Region region = pick(source, skips);
            if (region != null) {
                return move(region, source, skips);
            }
        }
        return List.of();
    }

    private Region pick(Store source, SkipRecorder skips) {
        Region region = null;
        for (Map.Entry<String, Part> part : PARTS.entrySet()) {
            if (region == null && roles.contains(part.getKey())) {
                region =
                        regions.pick(
                                source.id(),
                                part.getValue(),
                                spans,
                                skips,
                                regions.noOperator(Priority.LOW),
                                regions::hasLeader,
                                regions::healthy,
                                regions::replicated);
            }
        }
        return region;
    }

    private List<Operator> move(Region region, Store source, SkipRecorder skips) {
        RegionFit fit = Replicas.fit(cluster, region);
        Store taker =
                regions.store(store ->
                        regions.canMoveTo(region, fit, source, store, Priority.LOW, skips));
        if (taker == null) {
            return List.of();
        }
        long target = taker.id();
        Peer wanted = new Peer(0, target, region.peerOn(source.id()).role(), false);
        try {
            return List.of(
                    OperatorFactory.movePeer(
                                    cluster,
                                    region,
                                    name(),
                                    source.id(),
                                    wanted,
                                    OperatorKind.REGION)
                            .priority(Priority.LOW));
        } catch (OperatorRefused e) {
            skips.target(region.id(), target, Reason.CREATE_OPERATOR_FAILED);
            return List.of();
        }
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.regions(cluster, operators);
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("ranges", Ranges.plain(spans));
        config.put(ROLES, roles);
        return config;
    }

    @Override
    public Object apiConfig() {
        return roles;
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        if (!(input.get(ROLES) instanceof List<?> list)) {
            throw SchedulerRequestException.invalid(
                    "invalid roles: expected a list, got " + input.get(ROLES));
        }
        Map<String, Object> changed = config();
        changed.put(ROLES, roles(list));
        return new ConfigUpdate(changed, "Config is updated.");
    }
}
