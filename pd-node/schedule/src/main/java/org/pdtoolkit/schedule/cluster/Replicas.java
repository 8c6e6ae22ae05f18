package org.pdtoolkit.schedule.cluster;

import java.util.List;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;

/** Whether a region has the replicas that are asked for. */
public final class Replicas {
    private Replicas() {}

    /** Nothing is missing, in surplus or in another role. Down and pending peers count as well. */
    public static boolean fullyReplicated(Cluster cluster, Region region) {
        if (cluster.settings().on(Setting.ENABLE_PLACEMENT_RULES)) {
            return fit(cluster, region).satisfied();
        }
        return region.peers().stream().noneMatch(Peer::isLearner)
                && region.peers().size() == cluster.settings().count(Setting.MAX_REPLICAS);
    }

    /**
     * Which peer serves which rule. With placement rules off there is one rule, which asks for what
     * the replication settings do.
     */
    public static RegionFit fit(Cluster cluster, Region region) {
        List<Rule> rules =
                cluster.settings().on(Setting.ENABLE_PLACEMENT_RULES)
                        ? cluster.rules().of(region)
                        : List.of(RuleSet.standardRule(cluster.settings()));
        if (!cluster.settings().on(Setting.ENABLE_WITNESS)) {
            return RegionFit.of(cluster.stores(), rules, region);
        }
        return RegionFit.withWitnesses(
                cluster.stores(),
                rules,
                region,
                storeId -> cluster.regions().on(storeId).count(StoreRegions.Part.WITNESS));
    }
}
