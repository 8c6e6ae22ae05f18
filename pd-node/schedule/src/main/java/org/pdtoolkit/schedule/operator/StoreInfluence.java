package org.pdtoolkit.schedule.operator;

import org.pdtoolkit.schedule.store.StoreLimits.Change;

/**
 * The effect of operators on one store, and their cost against its limits. The first five
 * components are deltas and may be negative.
 *
 * @param leaders the change in the number of leaders
 * @param addCost tokens of the add-peer limit
 * @param removeCost tokens of the remove-peer limit
 * @param snapshotCost tokens of the send-snapshot limit
 */
public record StoreInfluence(
        long leaders,
        long leaderMib,
        long regions,
        long regionMib,
        long witnesses,
        long addCost,
        long removeCost,
        long snapshotCost) {
    public static final StoreInfluence NONE = new StoreInfluence(0, 0, 0, 0, 0, 0, 0, 0);

    static StoreInfluence ofLeaders(long count, long mib) {
        return new StoreInfluence(count, mib, 0, 0, 0, 0, 0, 0);
    }

    static StoreInfluence ofRegions(long count, long mib) {
        return new StoreInfluence(0, 0, count, mib, 0, 0, 0, 0);
    }

    static StoreInfluence ofWitnesses(long count) {
        return new StoreInfluence(0, 0, 0, 0, count, 0, 0, 0);
    }

    static StoreInfluence ofCost(long add, long remove, long snapshot) {
        return new StoreInfluence(0, 0, 0, 0, 0, add, remove, snapshot);
    }

    /** Returns how many store limit tokens this influence consumes for the given kind of change. */
    public long cost(Change change) {
        return switch (change) {
            case ADD_PEER -> addCost;
            case REMOVE_PEER -> removeCost;
            case SEND_SNAPSHOT -> snapshotCost;
        };
    }

    /** Returns the sum of both influences. */
    public StoreInfluence plus(StoreInfluence other) {
        return plus(other, 1);
    }

    StoreInfluence plus(StoreInfluence other, int times) {
        return new StoreInfluence(
                leaders + times * other.leaders,
                leaderMib + times * other.leaderMib,
                regions + times * other.regions,
                regionMib + times * other.regionMib,
                witnesses + times * other.witnesses,
                addCost + times * other.addCost,
                removeCost + times * other.removeCost,
                snapshotCost + times * other.snapshotCost);
    }
}
