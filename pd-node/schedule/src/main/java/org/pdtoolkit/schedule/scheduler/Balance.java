package org.pdtoolkit.schedule.scheduler;

import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Influence;
import org.pdtoolkit.schedule.operator.Operators;
import org.pdtoolkit.schedule.operator.StoreInfluence;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * Whether a move from one store to another evens them out, with all that is on its way already.
 *
 * <p>A store that running operators change counts as worse in both parts: it is neither emptied nor
 * filled further until they are through. Together with the tolerance on both sides this keeps
 * regions from going back and forth.
 */
final class Balance {
    /** What is evened out. */
    enum Load {
        LEADER_COUNT,
        LEADER_SIZE,
        REGION_SIZE
    }

    private static final double LEADERS_TOLERATED = 5;

    /**
     * Leaders tolerated in addition for each peer of a store that is away. It takes its leaders
     * back, or new peers offer shorter ways: a fine balance until then would only be undone.
     */
    private static final double AWAY_PART = 0.01;

    /** Tolerance in regions for each region on the fullest store, and the least there is. */
    private static final double TOLERATED_PART = 0.005;

    private static final double REGIONS_TOLERATED_MIN = 1;

    /** Moving data takes long, so what is on its way counts for more than it is. */
    private static final int REGION_INFLUENCE = 5;

    private final Field field;
    private final Load load;
    private final Operators operators;
    private final Influence planned = new Influence();
    private final long tolerated;

    Balance(Field field, Load load, Operators operators) {
        this.field = field;
        this.load = load;
        this.operators = operators;
        tolerated = tolerated(field, load);
    }

    /** Of leaders by count or by size, as the configuration says. */
    static Balance ofLeaders(Field field, Cluster cluster, Operators operators) {
        return new Balance(field, leaderLoad(cluster), operators);
    }

    static Load leaderLoad(Cluster cluster) {
        String policy = cluster.settings().text(Setting.LEADER_SCHEDULE_POLICY);
        return policy.equals("size") ? Load.LEADER_SIZE : Load.LEADER_COUNT;
    }

    static long tolerated(Field field, Load load) {
        double ratio = field.tolerance();
        if (load == Load.LEADER_COUNT) {
            double usual = LEADERS_TOLERATED + AWAY_PART * field.mostRegionsAway();
            return (long) (ratio == 0 ? usual : ratio);
        }
        if (ratio == 0) {
            ratio = Math.max(REGIONS_TOLERATED_MIN, TOLERATED_PART * field.mostRegions());
        }
        return (long) (field.averageRegionMib() * ratio);
    }

    /** Counts an operator in that is about to be sent. */
    void add(Influence more) {
        planned.add(more);
    }

    /** How full the store will be: what stores are ordered by. */
    double score(Store store) {
        return score(store, onItsWay(store.id()));
    }

    /** All stores that there are, by their ids. */
    Map<Long, Standing> standings(StoreTable stores) {
        Map<Long, Standing> standings = new TreeMap<>(Long::compareUnsigned);
        for (Store store : stores.all()) {
            double now = score(store, 0);
            standings.put(store.id(), new Standing(now, sourceScore(store), targetScore(store)));
        }
        return standings;
    }

    /** Must be above the target's {@link #targetScore} for a move to be worth it. */
    double sourceScore(Store store) {
        return score(store, -weighed(store.id()) - tolerated);
    }

    double targetScore(Store store) {
        return score(store, weighed(store.id()) + tolerated);
    }

    /**
     * Whether a move of this very region leaves the target emptier than the source is now, by a
     * tenth of the region at least. One much larger than most would otherwise go back and forth for
     * ever. It is looked at from both stores, since an empty one is scored by another formula.
     */
    boolean evens(Region region, Store source, Store target) {
        long size = load == Load.LEADER_COUNT ? 1 : region.flow().sizeMib();
        return score(target, onItsWay(target.id()) + size + size / 10) < score(source)
                && score(source, onItsWay(source.id()) - size) > score(target);
    }

    /**
     * A store's disk shows what has been moved only after its next heartbeat. Until then that
     * counts as well, or a disk that is nearly full would get too much.
     */
    private long weighed(long storeId) {
        long moving = Math.abs(onItsWay(storeId));
        return load == Load.REGION_SIZE
                ? moving * REGION_INFLUENCE
                        + Math.abs(operators.recentInfluence(storeId).regionMib())
                : moving;
    }

    private long onItsWay(long storeId) {
        return change(operators.influence(storeId)) + change(planned.on(storeId));
    }

    private long change(StoreInfluence change) {
        return switch (load) {
            case LEADER_COUNT -> change.leaders();
            case LEADER_SIZE -> change.leaderMib();
            case REGION_SIZE -> change.regionMib();
        };
    }

    private double score(Store store, long delta) {
        return load == Load.REGION_SIZE
                ? field.regionScore(store, delta)
                : field.leaderScore(store, delta);
    }
}
