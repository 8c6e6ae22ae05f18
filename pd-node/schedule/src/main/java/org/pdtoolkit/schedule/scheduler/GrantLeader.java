package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/** Forces leaders onto the configured stores, overriding label properties. */
final class GrantLeader implements Scheduler {
    private final Cluster cluster;
    private final OperatorController operators;
    private final RegionPicker regions;
    private final PausedStores stores;

    GrantLeader(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        regions = new RegionPicker(cluster, operators);
        stores = new PausedStores(cluster, Store::pauseLeaderOut, Store::resumeLeaderOut);
        applyConfig(config);
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        stores.update(ConfigValues.stores(config.get(PausedStores.NAME)));
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.GRANT_LEADER;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        SkipRecorder skips = new SkipRecorder(trail, name());
        List<Operator> found = new ArrayList<>();
        stores.all().forEach((id, spans) -> grant(id, spans, skips, found));
        return found;
    }

    private void grant(
            long storeId, List<KeySpan> spans, SkipRecorder skips, List<Operator> found) {
        Region region =
                regions.pick(
                        storeId,
                        Part.FOLLOWER,
                        spans,
                        skips,
                        regions::hasLeader,
                        regions::healthy,
                        regions.noOperator(Priority.HIGH),
                        this::ledElsewhere);
        if (region == null) {
            return;
        }
        Store store = cluster.stores().get(storeId);
        Reason reason =
                store == null
                        ? Reason.STORE_NOT_EXISTED
                        : StoreFilter.check(
                                cluster,
                                store,
                                StoreFilter.Role.GRANTED_LEADER_TARGET,
                                Priority.HIGH);
        if (reason != null) {
            skips.target(region.id(), storeId, reason);
            return;
        }
        try {
            found.add(
                    OperatorFactory.forceLeader(
                                    cluster,
                                    region,
                                    name(),
                                    storeId,
                                    List.of(),
                                    OperatorKind.LEADER)
                            .withinRules()
                            .priority(Priority.HIGH));
        } catch (OperatorRefused e) {
            skips.target(region.id(), storeId, Reason.CREATE_OPERATOR_FAILED);
        }
    }

    /**
     * Skips regions whose leader is already on a configured store. Otherwise two configured stores
     * would take leaders from each other forever.
     */
    private Reason ledElsewhere(Region region) {
        return stores.all().containsKey(region.leader().storeId())
                ? Reason.STORE_REJECT_LEADER
                : null;
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.leaders(cluster, operators);
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put(PausedStores.NAME, ConfigValues.plain(stores.all()));
        return config;
    }

    @Override
    public Object apiConfig() {
        return config();
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        if (!(input.get("store_id") instanceof Number)) {
            throw SchedulerRequestException.wrongConfig("id");
        }
        Map<String, Object> changed = config();
        changed.put(PausedStores.NAME, stores.changed(input));
        return new ConfigUpdate(changed, PausedStores.APPLIED);
    }

    @Override
    public Map<String, Object> configWithoutStore(long storeId) {
        return stores.without(storeId, config());
    }

    @Override
    public void start() {
        stores.start();
    }

    @Override
    public void stop() {
        stores.stop();
    }
}
