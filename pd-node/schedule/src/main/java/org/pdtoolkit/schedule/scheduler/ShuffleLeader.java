package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/** Transfers leaders to random stores. Intended for testing. */
final class ShuffleLeader extends RangedScheduler {
    private final Cluster cluster;
    private final OperatorController operators;
    private final RegionPicker regions;

    ShuffleLeader(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        super(config);
        this.cluster = cluster;
        this.operators = operators;
        regions = new RegionPicker(cluster, operators);
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.SHUFFLE_LEADER;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        SkipRecorder skips = new SkipRecorder(trail, name());
        Store taker = regions.store(store -> isTarget(store, skips));
        if (taker == null) {
            return List.of();
        }
        long target = taker.id();
        Region region =
                regions.pick(
                        target,
                        Part.FOLLOWER,
                        spans(),
                        skips,
                        regions.noOperator(Priority.LOW),
                        regions::hasLeader,
                        regions::healthy);
        if (region == null) {
            return List.of();
        }
        try {
            return List.of(
                    OperatorFactory.transferLeader(
                                    cluster, region, name(), target, OperatorKind.ADMIN)
                            .priority(Priority.LOW));
        } catch (OperatorRefused e) {
            skips.target(region.id(), target, Reason.CREATE_OPERATOR_FAILED);
            return List.of();
        }
    }

    private boolean isTarget(Store store, SkipRecorder skips) {
        Reason reason = StoreFilter.check(cluster, store, Role.LEADER_TARGET, Priority.LOW);
        reason = reason == null ? StoreFilter.specialTarget(store) : reason;
        if (reason != null) {
            skips.target(0, store.id(), reason);
        }
        return reason == null;
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.leaders(cluster, operators);
    }
}
