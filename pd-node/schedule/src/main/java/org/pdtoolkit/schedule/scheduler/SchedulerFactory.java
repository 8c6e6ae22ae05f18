package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.region.KeySpan;

/** Creates schedulers of every type from arguments or from a persisted configuration. */
final class SchedulerFactory {
    private final Cluster cluster;
    private final OperatorController operators;

    SchedulerFactory(Cluster cluster, OperatorController operators) {
        this.cluster = cluster;
        this.operators = operators;
    }

    /**
     * @param config a result of {@link Scheduler#config()}; missing settings get their defaults
     * @throws SchedulerRequestException if a value is invalid
     */
    Scheduler create(SchedulerType type, Map<String, Object> config) {
        return switch (type) {
            case BALANCE_HOT_REGION -> new BalanceHotRegion(cluster, operators, config);
            case BALANCE_LEADER -> new BalanceLeader(cluster, operators, config);
            case BALANCE_RANGE -> new BalanceRange(cluster, operators, config);
            case BALANCE_REGION -> new BalanceRegion(cluster, operators, config);
            case BALANCE_WITNESS -> new BalanceWitness(cluster, operators, config);
            case EVICT_LEADER -> new EvictLeader(cluster, operators, config);
            case EVICT_SLOW_STORE -> new EvictSlowStore(cluster, operators, config);
            case EVICT_SLOW_TREND -> new EvictSlowTrend(cluster, operators, config);
            case EVICT_STOPPING_STORE -> new EvictStoppingStore(cluster, operators, config);
            case GRANT_HOT_REGION -> new GrantHotRegion(cluster, operators, config);
            case GRANT_LEADER -> new GrantLeader(cluster, operators, config);
            case LABEL -> new LabelScheduler(cluster, operators, config);
            case RANDOM_MERGE -> new RandomMerge(cluster, operators, config);
            case SCATTER_RANGE -> new ScatterRange(cluster, operators, config);
            case SHUFFLE_HOT_REGION -> new ShuffleHotRegion(cluster, operators, config);
            case SHUFFLE_LEADER -> new ShuffleLeader(cluster, operators, config);
            case SHUFFLE_REGION -> new ShuffleRegion(cluster, operators, config);
            case TRANSFER_WITNESS_LEADER -> new TransferWitnessLeader(cluster, operators, config);
        };
    }

    /**
     * Converts scheduler arguments to a configuration.
     *
     * @param arguments the arguments as stored in {@code schedulers-v2}, with URL-escaped keys
     */
    Map<String, Object> config(SchedulerType type, List<String> arguments) {
        Map<String, Object> config = new LinkedHashMap<>();
        switch (type) {
            case EVICT_LEADER, GRANT_LEADER -> {
                if (arguments.isEmpty()) {
                    throw SchedulerRequestException.wrongConfig("id");
                }
                long id = ConfigValues.storeId(arguments.get(0));
                if (cluster.stores().get(id) == null) {
                    throw SchedulerRequestException.unknownStore(id);
                }
                List<String> ranges = arguments.subList(1, arguments.size());
                config.put(
                        PausedStores.NAME,
                        ConfigValues.plain(Map.of(id, Ranges.ofArguments(ranges))));
            }
            case SCATTER_RANGE -> {
                if (arguments.size() != 3) {
                    throw SchedulerRequestException.wrongConfig("ranges and name");
                }
                KeySpan span = Ranges.ofArguments(arguments.subList(0, 2)).get(0);
                String name = ConfigValues.name("range_name", arguments.get(2));
                config.putAll(ScatterRange.config(name, span.start(), span.end()));
            }
            case BALANCE_RANGE ->
                    config.putAll(BalanceRange.config(arguments, cluster.unixMillis()));
            case GRANT_HOT_REGION -> config.putAll(GrantHotRegion.config(arguments));
            case SHUFFLE_HOT_REGION -> config.putAll(ShuffleHotRegion.config(arguments));
            case BALANCE_HOT_REGION, EVICT_SLOW_STORE, EVICT_SLOW_TREND, EVICT_STOPPING_STORE -> {}
            default -> config.put("ranges", Ranges.plain(Ranges.ofArguments(arguments)));
        }
        return config;
    }
}
