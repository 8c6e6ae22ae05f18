package org.pdtoolkit.cluster.resource;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Divides the {@link ServiceLimit} of a keyspace among its groups. The most important ones come
 * first, by what they really use. Of equal ones each first gets what its own rate entitles it to,
 * then what it uses beyond that.
 *
 * <p>Pure. Source: {@code conciliateFillRates} in PD's {@code
 * pkg/mcs/resourcemanager/server/keyspace_manager.go}.
 */
final class ServiceShares {
    /** The group's own setting counts. */
    static final int OWN = -1;

    /**
     * What a group would like.
     *
     * @param demand tokens a second that its clients ask for; 0: it is idle
     */
    record Wish(int priority, TokenLimit limit, double demand) {
        /** What it uses within its rate. */
        double basic() {
            return Math.min(demand, limit.fillRate());
        }

        /** What it uses beyond that, if it may. */
        double extra() {
            boolean may = limit.burst() < 0 || limit.burst() > limit.fillRate();
            return may ? Math.max(0, demand - limit.fillRate()) : 0;
        }
    }

    /**
     * What a group gets instead of its own limit; {@link #OWN} leaves that as it is.
     *
     * @param fillRate tokens a second
     */
    record Share(double fillRate, long burst) {}

    private final Map<GroupId, Share> shares = new TreeMap<>();
    private double left;

    private ServiceShares(double limit) {
        left = limit;
    }

    /**
     * Groups that are idle while nothing is left keep what they had: they are not in the answer.
     */
    static Map<GroupId, Share> of(double limit, Map<GroupId, Wish> wishes) {
        ServiceShares divided = new ServiceShares(limit);
        Map<Integer, Map<GroupId, Wish>> byPriority = new TreeMap<>(Comparator.reverseOrder());
        wishes.forEach(
                (id, wish) ->
                        byPriority
                                .computeIfAbsent(wish.priority(), key -> new TreeMap<>())
                                .put(id, wish));
        byPriority.values().forEach(divided::divide);
        return divided.shares;
    }

    private void divide(Map<GroupId, Wish> equals) {
        double basic = equals.values().stream().mapToDouble(Wish::basic).sum();
        double extra = equals.values().stream().mapToDouble(Wish::extra).sum();
        if (left <= 0) {
            equals.forEach(
                    (id, wish) -> {
                        if (wish.demand() > 0) {
                            shares.put(id, new Share(0, 0));
                        }
                    });
        } else if (basic + extra == 0) {
            return;
        } else if (basic + extra < left) {
            equals.forEach(
                    (id, wish) ->
                            shares.put(
                                    id,
                                    new Share(OWN, wish.limit().burst() >= 0 ? OWN : (long) left)));
            left -= basic + extra;
        } else if (basic >= left) {
            divideRates(equals);
        } else {
            left -= basic;
            divideExtra(equals, extra);
        }
    }

    /** Those that use least of their rates first: what they leave over is for the others. */
    private void divideRates(Map<GroupId, Wish> equals) {
        List<Map.Entry<GroupId, Wish>> modestFirst = new ArrayList<>(equals.entrySet());
        modestFirst.sort(
                Comparator.comparingDouble(
                        each -> each.getValue().basic() / each.getValue().limit().fillRate()));
        double rates = equals.values().stream().mapToDouble(wish -> wish.limit().fillRate()).sum();
        for (Map.Entry<GroupId, Wish> each : modestFirst) {
            Wish wish = each.getValue();
            // Not a division by zero when only groups without a rate are left.
            double own = wish.limit().fillRate();
            double part = own < rates ? left * own / rates : left;
            double rate = Math.min(wish.basic(), part);
            shares.put(each.getKey(), new Share(rate, (long) rate));
            left -= rate;
            rates -= own;
        }
    }

    private void divideExtra(Map<GroupId, Wish> equals, double extra) {
        double whole = left;
        for (Map.Entry<GroupId, Wish> each : equals.entrySet()) {
            Wish wish = each.getValue();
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
