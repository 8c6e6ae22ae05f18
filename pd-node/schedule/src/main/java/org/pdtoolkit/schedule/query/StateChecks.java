package org.pdtoolkit.schedule.query;

import java.util.List;
import java.util.Set;
import org.pdtoolkit.schedule.outage.ClusterFacts;
import org.pdtoolkit.schedule.outage.IsolationCheck;
import org.pdtoolkit.schedule.outage.RegionHealth;
import org.pdtoolkit.schedule.region.Region;

/** The checks of a {@link RegionFilter} that rest on the stores, and for which PD has no list. */
public final class StateChecks {
    public static final String NO_QUORUM = "no-quorum";
    public static final String NO_LEADER = "no-leader";
    public static final String NOT_REPORTED = "not-reported";
    public static final String ISOLATION = "isolation";

    static final List<String> NAMES = List.of(NO_QUORUM, NO_LEADER, NOT_REPORTED, ISOLATION);

    private final ClusterFacts facts;
    private final boolean noQuorum;
    private final boolean noLeader;
    private final boolean notReported;
    private final boolean reportsAreDue;

    /** Null unless that check is selected. */
    private final IsolationCheck isolation;

    /**
     * Selects checks, and ignores the names of others.
     *
     * @param locationLabels the setting {@code location-labels}; needed only for {@link #ISOLATION}
     * @param reportsAreDue whether a region that has not reported by now counts as leaderless
     */
    public StateChecks(
            Set<String> checks,
            ClusterFacts facts,
            List<String> locationLabels,
            boolean reportsAreDue) {
        this.facts = facts;
        noQuorum = checks.contains(NO_QUORUM);
        noLeader = checks.contains(NO_LEADER);
        notReported = checks.contains(NOT_REPORTED);
        this.reportsAreDue = noLeader && reportsAreDue;
        isolation = checks.contains(ISOLATION) ? new IsolationCheck(facts, locationLabels) : null;
    }

    /** Returns whether isolation is selected, but the stores have only one location. */
    public boolean lacksLocations() {
        return isolation != null && !isolation.hasLocations();
    }

    /**
     * Returns whether the region fails any selected check.
     *
     * @param reported whether the PD leader has received a heartbeat of the region
     */
    public boolean fails(Region region, boolean reported) {
        if ((notReported && !reported) || (isolation != null && isolation.fails(region))) {
            return true;
        }
        return (noQuorum || noLeader)
                && switch (new RegionHealth(facts, region, reported).state()) {
                    case NO_QUORUM -> true;
                    case NO_LEADER -> noLeader;
                    case NOT_REPORTED -> reportsAreDue;
                    case DEGRADED, HEALTHY -> false;
                };
    }
}
