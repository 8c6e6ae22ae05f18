package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/** PD's label scheduler: evicts leaders from stores with the reject-leader label property. */
final class LabelScheduler extends RangedScheduler {
    private static final String DESCRIPTION = "label-reject-leader";

    private final Cluster cluster;
    private final OperatorController operators;
    private final LeaderEviction eviction;

    LabelScheduler(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        super(config);
        this.cluster = cluster;
        this.operators = operators;
        eviction = new LeaderEviction(cluster, operators, DESCRIPTION, Priority.MEDIUM);
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.LABEL;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        for (Store store : cluster.stores().all()) {
            if (StoreFilter.rejectsLeaders(cluster, store)) {
                List<Operator> found = eviction.round(Map.of(store.id(), spans()), 1, trail);
                if (!found.isEmpty()) {
                    return found;
                }
            }
        }
        return List.of();
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.leaders(cluster, operators);
    }
}
