package org.pdtoolkit.schedule.scheduler;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Balances witnesses across stores by swapping the roles of a witness and a full peer of the same
 * region.
 */
final class BalanceWitness implements Scheduler {
    private static final int BATCH_MAX = 10;

    /**
     * The tolerated difference in witness count, applied to both the source store and the target
     * store.
     */
    private static final int TOLERATED = 5;

    private final Cluster cluster;
    private final OperatorController operators;
    private final RegionPicker regions;
    private BatchedRanges settings;

    BalanceWitness(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        regions = new RegionPicker(cluster, operators);
        applyConfig(config);
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        settings = BatchedRanges.of(config, BATCH_MAX);
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.BALANCE_WITNESS;
    }

    /**
     * Creates at most one operator, so that the next scheduling round can take that operator's
     * effect on the stores into account.
     */
    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        SkipRecorder skips = new SkipRecorder(trail, name());
        Store source =
                cluster.stores().all().stream()
                        .filter(store -> !store.removed())
                        .max(Comparator.comparingLong(this::witnesses))
                        .orElse(null);
        if (source == null) {
            return List.of();
        }
        Region region =
                regions.pick(
                        source.id(),
                        Part.WITNESS,
                        settings.spans(),
                        skips,
                        regions.noOperator(Priority.MEDIUM),
                        regions::hasLeader,
                        regions::healthy,
                        regions::notHot);
        return region == null ? List.of() : change(region, source, skips);
    }

    private long witnesses(Store store) {
        return cluster.regions().onStore(store.id()).count(Part.WITNESS) + pendingWitnesses(store);
    }

    private long pendingWitnesses(Store store) {
        return operators.influence(store.id()).witnesses();
    }

    private List<Operator> change(Region region, Store source, SkipRecorder skips) {
        RegionFit fit = Replicas.fit(cluster, region);
        List<Store> full =
                region.peers().stream()
                        .filter(peer -> !peer.witness() && !peer.isLearner())
                        .map(Peer::storeId)
                        .map(cluster.stores()::get)
                        .filter(store -> store != null)
                        .sorted(Comparator.comparingLong(this::witnesses))
                        .toList();
        for (Store target : full) {
            Reason reason = StoreFilter.check(cluster, target, Role.REGION_TARGET, Priority.MEDIUM);
            if (reason == null && !improvesBalance(source, target)) {
                reason = Reason.STORE_SCORE_DISALLOWED;
            } else if (reason == null
                    && !(allows(fit, source, target) && allows(fit, target, source))) {
                reason = Reason.STORE_NOT_MATCH_RULE;
            }
            if (reason != null) {
                skips.target(region.id(), target.id(), reason);
                continue;
            }
            try {
                return List.of(
                        OperatorBuilder.of(cluster, region, name())
                                .witness(source.id(), false)
                                .witness(target.id(), true)
                                .kinds(OperatorKind.WITNESS)
                                .build());
            } catch (OperatorRefused e) {
                skips.target(region.id(), target.id(), Reason.CREATE_OPERATOR_FAILED);
            }
        }
        return List.of();
    }

    private static boolean allows(RegionFit fit, Store from, Store to) {
        return fit.on(from.id()) != null && fit.on(from.id()).rule().allows(to);
    }

    private boolean improvesBalance(Store source, Store target) {
        long from = witnesses(source) - Math.abs(pendingWitnesses(source)) - TOLERATED;
        return from > witnesses(target) + Math.abs(pendingWitnesses(target)) + TOLERATED;
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.reached(
                cluster, operators, OperatorKind.WITNESS, Setting.WITNESS_SCHEDULE_LIMIT);
    }

    @Override
    public Map<String, Object> config() {
        return settings.shown();
    }

    @Override
    public Object apiConfig() {
        return settings.shown();
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        return BatchedRanges.changed(
                config(), input, BATCH_MAX, "balanceWitnessSchedulerConfig.batch");
    }
}
