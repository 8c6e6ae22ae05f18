package org.pdtoolkit.schedule.outage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * Finds regions with more voters in one zone, rack or host than the stores' labels make necessary.
 */
public final class IsolationCheck {
    private record Level(Map<Long, String> domains, int count) {}

    private final List<Level> levels = new ArrayList<>();

    /** Checks the hosts, the given labels, and the usual location labels that stores have. */
    public IsolationCheck(ClusterFacts facts, List<String> locationLabels) {
        for (FailureDomains domains : FailureDomains.of(facts.stores(), locationLabels)) {
            boolean location =
                    FaultTolerance.LOCATION_LABELS.contains(domains.level())
                            || locationLabels.stream().anyMatch(domains.level()::equalsIgnoreCase);
            if (location && domains.count() > 1) {
                levels.add(new Level(domains.names(), domains.count()));
            }
        }
    }

    /** Returns whether the stores are in different locations at all. */
    public boolean hasLocations() {
        return !levels.isEmpty();
    }

    public boolean fails(Region region) {
        for (Level level : levels) {
            List<String> domains = new ArrayList<>();
            for (Peer peer : region.peers()) {
                if (!peer.isLearner()) {
                    domains.add(level.domains().get(peer.storeId()));
                }
            }
            int needed = (domains.size() + level.count() - 1) / level.count();
            for (String domain : domains) {
                if (domain != null && Collections.frequency(domains, domain) > needed) {
                    return true;
                }
            }
        }
        return false;
    }
}
