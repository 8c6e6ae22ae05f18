package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.MergeEligibility;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/** Merges random adjacent regions regardless of their size and age. Intended for testing. */
final class RandomMerge extends RangedScheduler {
    private final Cluster cluster;
    private final OperatorController operators;
    private final RegionPicker regions;

    RandomMerge(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        super(config);
        this.cluster = cluster;
        this.operators = operators;
        regions = new RegionPicker(cluster, operators);
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.RANDOM_MERGE;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        SkipRecorder skips = new SkipRecorder(trail, name());
        Store source = regions.store(each -> isSource(each, skips));
        if (source == null) {
            return List.of();
        }
        long store = source.id();
        Region region =
                regions.pick(
                        store,
                        Part.LEADER,
                        spans(),
                        skips,
                        regions.noOperator(Priority.LOW),
                        this::mergeable);
        Region target = region == null ? null : neighbour(region);
        if (target == null) {
            return List.of();
        }
        Reason reason = rejectReason(region, target);
        if (reason != null) {
            skips.region(target.id(), store, reason);
            return List.of();
        }
        try {
            List<Operator> pair =
                    OperatorFactory.mergePair(cluster, region, target, name(), OperatorKind.MERGE);
            pair.forEach(operator -> operator.priority(Priority.LOW));
            return pair;
        } catch (OperatorRefused e) {
            skips.region(region.id(), store, Reason.CREATE_OPERATOR_FAILED);
            return List.of();
        }
    }

    private boolean isSource(Store store, SkipRecorder skips) {
        Reason reason = StoreFilter.check(cluster, store, Role.REGION_SOURCE, Priority.LOW);
        if (reason != null) {
            skips.source(store.id(), reason);
        }
        return reason == null;
    }

    /** Returns the previous or the next region, or null if there is no neighbour. */
    private Region neighbour(Region region) {
        Region next = cluster.regions().next(region);
        if (cluster.settings().enabled(Setting.ENABLE_ONE_WAY_MERGE)) {
            return next;
        }
        Region previous = cluster.regions().previous(region);
        boolean back = next == null || (previous != null && cluster.random().nextBoolean());
        return back ? previous : next;
    }

    private Reason rejectReason(Region region, Region target) {
        if (!MergeEligibility.mayMerge(cluster, region, target)) {
            return Reason.REGION_BORDER;
        }
        Reason reason = regions.noOperator(Priority.LOW).apply(target);
        return reason == null ? mergeable(target) : reason;
    }

    private Reason mergeable(Region region) {
        Reason reason = regions.healthy(region);
        reason = reason == null ? regions.replicated(region) : reason;
        return reason == null ? regions.notHot(region) : reason;
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.reached(
                cluster, operators, OperatorKind.MERGE, Setting.MERGE_SCHEDULE_LIMIT);
    }
}
