package org.pdtoolkit.schedule.checker;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.schedule.rule.RuleSet;

/**
 * The key ranges whose placement rules or region labels have changed. Their regions are queued for
 * an early check, 1,024 regions every 100 ms.
 */
final class ChangedRanges {
    private static final int REGIONS_A_TIME = 1_024;
    private static final long INTERVAL_MILLIS = 100;
    private static final long KEPT_MILLIS = 180_000;

    /**
     * The maximum number of ranges. Further ranges are dropped, because the patrol reaches their
     * regions anyway.
     */
    private static final int RANGES_MAX = 100_000;

    private final Cluster cluster;
    private final Map<KeySpan, Long> ranges = new LinkedHashMap<>();
    private RuleSet rules;
    private RegionLabels labels;
    private long nextAt;

    ChangedRanges(Cluster cluster) {
        this.cluster = cluster;
        rules = cluster.rules();
        labels = cluster.labels();
    }

    void add(KeySpan span) {
        if (ranges.size() < RANGES_MAX) {
            ranges.put(span, cluster.now() + KEPT_MILLIS);
        }
    }

    /** Adds the next batch of affected regions to {@code pending}. */
    void tick(PendingRegions pending) {
        if (rules != cluster.rules()) {
            cluster.rules().changedSince(rules).forEach(this::add);
            rules = cluster.rules();
        }
        if (labels != cluster.labels()) {
            cluster.labels().changedSince(labels).forEach(this::add);
            labels = cluster.labels();
        }
        if (ranges.isEmpty() || cluster.now() < nextAt) {
            return;
        }
        nextAt = cluster.now() + INTERVAL_MILLIS;
        for (int left = REGIONS_A_TIME; left > 0 && !ranges.isEmpty(); ) {
            KeySpan span = ranges.keySet().iterator().next();
            long until = ranges.remove(span);
            List<Region> regions =
                    until > cluster.now() ? cluster.regions().scan(span, left) : List.of();
            regions.forEach(region -> pending.recheckSoon(region.id()));
            left -= Math.max(1, regions.size());
            Bytes reached = regions.isEmpty() ? Bytes.EMPTY : regions.getLast().endKey();
            if (!reached.isEmpty() && span.contains(reached)) {
                ranges.put(new KeySpan(reached, span.end()), until);
            }
        }
    }
}
