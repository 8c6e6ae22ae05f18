package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;

/** Balances region data across stores. */
final class BalanceRegion extends RangedScheduler {
    private final Cluster cluster;
    private final OperatorController operators;
    private final RegionBalancer regions;

    BalanceRegion(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        super(config);
        this.cluster = cluster;
        this.operators = operators;
        regions = new RegionBalancer(cluster, operators, name());
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.BALANCE_REGION;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        return regions.round(new ClusterScope(cluster, cluster.unreserved(spans())), trail);
    }

    @Override
    public Map<Long, BalanceScore> storeScores() {
        ClusterScope scope = new ClusterScope(cluster, spans());
        return new BalanceScorer(scope, BalanceScorer.Load.REGION_SIZE, operators)
                .storeScores(cluster.stores());
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.regions(cluster, operators);
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("disabled", false);
        config.putAll(super.config());
        return config;
    }
}
