package org.pdtoolkit.schedule.query;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.RegionStateCounts;
import org.pdtoolkit.schedule.cluster.RegionStateCounts.Condition;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.outage.ClusterFacts;
import org.pdtoolkit.schedule.outage.StoreHealth;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionRanking;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.store.Store;

/**
 * One scan of a snapshot for the regions that pass a filter. It may run on any thread, and needs
 * memory only for the regions that it lists.
 */
public final class RegionQuery {
    /**
     * The listed regions, and counts of those that the scan has examined.
     *
     * @param regions copies that have the size and load for which they were selected
     * @param matched the regions that passed the filter
     * @param unreported the regions without a heartbeat to this member as PD leader
     */
    public record Result(List<Region> regions, int matched, int unreported) {}

    private final RegionReader regions;
    private final Predicate<Region> wanted;
    private int matched;
    private int unreported;

    private RegionQuery(RegionReader regions, Predicate<Region> wanted) {
        this.regions = regions;
        this.wanted = wanted;
    }

    /** Creates a query for a filter without checks, which a follower can also run. */
    public static RegionQuery of(RegionReader snapshot, RegionFilter filter) {
        return new RegionQuery(snapshot, filter::accepts);
    }

    /**
     * Creates a query for a filter with checks. Call this on the "regions" thread; it takes no time
     * per region.
     *
     * @param reportsAreDue see {@link StateChecks}
     */
    public static RegionQuery of(Cluster cluster, RegionFilter filter, boolean reportsAreDue) {
        List<StoreHealth> stores =
                Stream.concat(
                                cluster.stores().all().stream().map(Store::id),
                                cluster.regions().storeIds().sorted())
                        .distinct()
                        .map(id -> new StoreHealth(cluster.assess(id), 0, null))
                        .toList();
        StateChecks states =
                new StateChecks(
                        filter.checks(),
                        new ClusterFacts(stores, Map.of(), Set.of()),
                        cluster.settings().strings(Setting.LOCATION_LABELS),
                        reportsAreDue);
        RegionStateCounts survey = RegionStateCounts.of(cluster);
        RegionReader snapshot = cluster.regions().snapshot();
        Predicate<Region> misplaced =
                filter.checks().contains(PlacementCheck.NAME)
                        ? new PlacementCheck(cluster)
                        : region -> false;
        Predicate<Region> fails =
                filter.checks().stream()
                        .map(Condition::of)
                        .flatMap(Optional::stream)
                        .map(survey::matcher)
                        .reduce(
                                misplaced.or(
                                        region -> states.fails(region, snapshot.reported(region))),
                                Predicate::or);
        return new RegionQuery(snapshot, region -> filter.accepts(region) && fails.test(region));
    }

    /** Lists the first regions of a span in key order. The scan ends at the last one. */
    public Result first(KeySpan span, int limit) {
        List<Region> found = new ArrayList<>();
        for (Iterator<Region> all = regions.iterator(span);
                found.size() < limit && all.hasNext(); ) {
            Region region = regions.published(all.next());
            if (examine(region)) {
                Optional.of(region.frozen()).filter(wanted).ifPresent(found::add);
            }
        }
        return new Result(found, found.size(), unreported);
    }

    /** Lists the regions of a span with the largest values, after a scan of the whole span. */
    public Result largest(KeySpan span, RegionMeasure measure, int limit) {
        RegionRanking ranking = new RegionRanking(measure::of, limit);
        Consumer<Region> rank =
                cached -> {
                    Region region = regions.published(cached);
                    if (examine(region)) {
                        ranking.offer(region, wanted);
                    }
                };
        if (span.equals(KeySpan.ALL)) {
            regions.each(rank);
        } else {
            regions.iterator(span).forEachRemaining(rank);
        }
        return new Result(ranking.result(), matched, unreported);
    }

    /** Applies the filter to a later version of a region. */
    public boolean accepts(Region region) {
        return wanted.test(region);
    }

    private boolean examine(Region region) {
        boolean passes = wanted.test(region);
        matched += passes ? 1 : 0;
        unreported += regions.reported(region) ? 0 : 1;
        return passes;
    }
}
