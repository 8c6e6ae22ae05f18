package org.pdtoolkit.schedule.cluster;

import java.util.List;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;

/** Checks whether a region has the required replicas. */
public final class Replicas {
    private Replicas() {}

    /**
     * Returns whether no peer is missing, extra or in the wrong role. Down and pending peers count
     * as present.
     */
    public static boolean fullyReplicated(Cluster cluster, Region region) {
        if (cluster.settings().enabled(Setting.ENABLE_PLACEMENT_RULES)) {
            return fit(cluster, region).satisfied();
        }
        return region.peers().stream().noneMatch(Peer::isLearner)
                && region.peers().size() == cluster.settings().count(Setting.MAX_REPLICAS);
    }

    /**
     * Matches the region's peers to its rules. If placement rules are disabled, a single rule is
     * derived from the replication settings.
     */
    public static RegionFit fit(Cluster cluster, Region region) {
        List<Rule> rules =
                cluster.settings().enabled(Setting.ENABLE_PLACEMENT_RULES)
                        ? cluster.rules().of(region)
                        : List.of(RuleSet.defaultRule(cluster.settings()));
        if (!cluster.settings().enabled(Setting.ENABLE_WITNESS)) {
            return RegionFit.of(cluster.stores(), rules, region);
        }
        return RegionFit.withWitnesses(
                cluster.stores(),
                rules,
                region,
                storeId -> cluster.regions().onStore(storeId).count(StoreRegions.Part.WITNESS));
    }
}
