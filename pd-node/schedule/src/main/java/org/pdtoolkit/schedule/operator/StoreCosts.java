package org.pdtoolkit.schedule.operator;

import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.StoreLimits.Change;

/** Charges the costs of operators against store limits. */
final class StoreCosts {
    private final Cluster cluster;

    StoreCosts(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Returns whether the operators would exceed a store limit. Urgent operators are exempt. */
    boolean exceedLimits(List<Operator> operators) {
        if (operators.isEmpty() || operators.get(0).priority() == Priority.URGENT) {
            return false;
        }
        Priority priority = operators.get(0).priority();
        Influence sum = new Influence();
        operators.forEach(operator -> sum.add(influence(operator)));
        return sum.stores().entrySet().stream()
                .anyMatch(store -> exceeds(store.getKey(), store.getValue(), priority));
    }

    private boolean exceeds(long storeId, StoreInfluence costs, Priority priority) {
        for (Change change : Change.values()) {
            long cost = costs.cost(change);
            if (cost != 0 && !cluster.limits().allows(storeId, change, cost, priority)) {
                return true;
            }
        }
        return false;
    }

    void take(Operator operator) {
        influence(operator)
                .stores()
                .forEach((storeId, costs) -> {
                    for (Change change : Change.values()) {
                        long cost = costs.cost(change);
                        if (cost != 0) {
                            cluster.limits().take(storeId, change, cost, operator.priority());
                        }
                    }
                });
    }

    void release(Operator operator) {
        influence(operator)
                .stores()
                .forEach((storeId, costs) -> {
                    for (Change change : Change.values()) {
                        long cost = costs.cost(change);
                        if (cost != 0) {
                            cluster.limits().release(storeId, change, cost);
                        }
                    }
                });
    }

    private Influence influence(Operator operator) {
        return operator.influence(cluster.regions().get(operator.regionId()));
    }
}
