package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.StoreRegions.Part;

/**
 * Evicts all leaders from the stores that are in maintenance, under the same limit as evict-leader.
 * This scheduler is not in the scheduler list, so clients cannot pause, configure or remove it.
 */
final class MaintenanceEviction implements Scheduler {
    private static final long IDLE_MILLIS_MAX = 500;

    private final Cluster cluster;
    private final OperatorController operators;
    private final LeaderEviction eviction;

    MaintenanceEviction(Cluster cluster, OperatorController operators) {
        this.cluster = cluster;
        this.operators = operators;
        eviction = new LeaderEviction(cluster, operators, name());
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.EVICT_LEADER;
    }

    @Override
    public String name() {
        return "store-maintenance";
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        Map<Long, List<KeySpan>> leading = new TreeMap<>(Long::compareUnsigned);
        for (long id : cluster.stores().inMaintenance()) {
            if (cluster.regions().onStore(id).count(Part.LEADER) > 0) {
                leading.put(id, Ranges.ALL);
            }
        }
        return leading.isEmpty() ? List.of() : eviction.round(leading, EvictLeader.BATCH, trail);
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.leaders(cluster, operators);
    }

    @Override
    public long nextInterval(long millis) {
        return Math.min(Scheduler.super.nextInterval(millis), IDLE_MILLIS_MAX);
    }

    @Override
    public Map<String, Object> config() {
        return Map.of();
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        throw new SchedulerRequestException(SchedulerRequestException.Problem.NOT_CONFIGURABLE);
    }
}
