package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;

/** Balances leaders across stores. */
final class BalanceLeader implements Scheduler {
    private static final int BATCH_MAX = 100;

    private final Cluster cluster;
    private final OperatorController operators;
    private final LeaderBalancer leaders;
    private BatchedRanges settings;

    BalanceLeader(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        leaders = new LeaderBalancer(cluster, operators, name());
        applyConfig(config);
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        settings = BatchedRanges.of(config, BATCH_MAX);
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.BALANCE_LEADER;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        return leaders.round(
                new ClusterScope(cluster, cluster.unreserved(settings.spans())),
                settings.batch(),
                trail);
    }

    @Override
    public Map<Long, BalanceScore> storeScores() {
        return BalanceScorer.ofLeaders(
                        new ClusterScope(cluster, settings.spans()), cluster, operators)
                .storeScores(cluster.stores());
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.leaders(cluster, operators);
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("disabled", false);
        config.putAll(apiConfig());
        return config;
    }

    @Override
    public Map<String, Object> apiConfig() {
        return settings.shown();
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        return BatchedRanges.changed(
                config(), input, BATCH_MAX, "balanceLeaderSchedulerParam.batch");
    }
}
