package org.pdtoolkit.cluster.resource;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Divides the {@link ServiceLimit} of a keyspace among its groups, by demand and in order of
 * priority. Within one priority, demand up to each group's fill rate is met first, then burst
 * demand.
 *
 * <p>Has no side effects. Source: {@code conciliateFillRates} in PD's {@code
 * pkg/mcs/resourcemanager/server/keyspace_manager.go}.
 */
final class ServiceShares {
    /**
     * Sentinel for the fill rate or burst of a {@link Share}: the group keeps its own configured
     * value.
     */
    static final int OWN = -1;

    /**
     * A group's priority, limit and demand.
     *
     * @param demand the tokens per second that the group's clients request; 0 if the group is idle
     */
    record Usage(int priority, TokenLimit limit, double demand) {
        /** Returns the demand up to the fill rate. */
        double basic() {
            return Math.min(demand, limit.fillRate());
        }

        /** Returns the demand above the fill rate, or 0 if the group may not burst. */
        double extra() {
            boolean may = limit.burst() < 0 || limit.burst() > limit.fillRate();
            return may ? Math.max(0, demand - limit.fillRate()) : 0;
        }
    }

    /**
     * A group's share of the service limit. The fill rate and the burst each override the group's
     * own setting, unless set to {@link #OWN}.
     *
     * @param fillRate tokens per second
     */
    record Share(double fillRate, long burst) {}

    private final Map<GroupId, Share> shares = new TreeMap<>();
    private double left;

    private ServiceShares(double limit) {
        left = limit;
    }

    /**
     * Returns each group's new share of the service limit. Idle groups are omitted from the result
     * and keep their current share.
     */
    static Map<GroupId, Share> of(double limit, Map<GroupId, Usage> wishes) {
        ServiceShares divided = new ServiceShares(limit);
        Map<Integer, Map<GroupId, Usage>> byPriority = new TreeMap<>(Comparator.reverseOrder());
        wishes.forEach((id, wish) ->
                byPriority.computeIfAbsent(wish.priority(), key -> new TreeMap<>()).put(id, wish));
        byPriority.values().forEach(divided::divide);
        return divided.shares;
    }

    private void divide(Map<GroupId, Usage> equals) {
        double basic = equals.values().stream().mapToDouble(Usage::basic).sum();
        double extra = equals.values().stream().mapToDouble(Usage::extra).sum();
        if (left <= 0) {
            equals.forEach((id, wish) -> {
                if (wish.demand() > 0) {
                    shares.put(id, new Share(0, 0));
                }
            });
        } else if (basic + extra == 0) {
            return;
        } else if (basic + extra < left) {
            equals.forEach((id, wish) ->
                    shares.put(id, new Share(OWN, wish.limit().burst() >= 0 ? OWN : (long) left)));
            left -= basic + extra;
        } else if (basic >= left) {
            divideRates(equals);
        } else {
            left -= basic;
            divideExtra(equals, extra);
        }
    }

    /**
     * Divides the remaining rate among groups of equal priority, in proportion to their fill rates.
     * Groups with the lowest utilization go first, so that their unused share passes to the others.
     */
    private void divideRates(Map<GroupId, Usage> equals) {
        List<Map.Entry<GroupId, Usage>> modestFirst = new ArrayList<>(equals.entrySet());
        modestFirst.sort(
                Comparator.comparingDouble(
                        each -> each.getValue().basic() / each.getValue().limit().fillRate()));
        double rates = equals.values().stream().mapToDouble(wish -> wish.limit().fillRate()).sum();
        for (Map.Entry<GroupId, Usage> each : modestFirst) {
            Usage wish = each.getValue();
            // The "own < rates" check below avoids a division by zero if all remaining groups have
            // a fill rate of 0.
            double own = wish.limit().fillRate();
            double part = own < rates ? left * own / rates : left;
            double rate = Math.min(wish.basic(), part);
            shares.put(each.getKey(), new Share(rate, (long) rate));
            left -= rate;
            rates -= own;
        }
    }

    private void divideExtra(Map<GroupId, Usage> equals, double extra) {
        double whole = left;
        for (Map.Entry<GroupId, Usage> each : equals.entrySet()) {
            Usage wish = each.getValue();
            double own = wish.limit().fillRate();
            double burst = own + whole * wish.extra() / extra;
            if (wish.limit().burst() > 0) {
                burst = Math.min(burst, wish.limit().burst());
            }
            shares.put(each.getKey(), new Share(OWN, (long) burst));
            left -= Math.max(0, burst - own);
        }
    }
}
