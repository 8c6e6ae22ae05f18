package org.pdtoolkit.schedule.forecast;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.forecast.Outcome.Cause;
import org.pdtoolkit.schedule.forecast.Outcome.Obstacle;
import org.pdtoolkit.schedule.forecast.Outcome.StoreUsage;
import org.pdtoolkit.schedule.forecast.RepairRun.Tracked;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/** Finds the consequences of a change that do not block it, but that its author should know. */
final class Risks {
    /** A store whose disk usage ends this close to {@code low-space-ratio} is reported. */
    private static final double SPACE_MARGIN = 0.05;

    private Risks() {}

    /** Returns the warnings for a model on which the checkers have run. */
    static List<String> of(
            ClusterChange change,
            ModelCluster model,
            RepairRun run,
            List<Tracked> regions,
            List<Obstacle> obstacles) {
        List<String> warnings = new ArrayList<>(lostTolerance(change, regions));
        warnings.addAll(lostSite(change, regions));
        double ratio = model.cluster.settings().ratio(Setting.LOW_SPACE_RATIO);
        List<Long> nearlyFull =
                model.usage().stream()
                        .filter(store -> store.peersAfter() > store.peers())
                        .filter(store -> exceeds(store, ratio - SPACE_MARGIN))
                        .map(StoreUsage::id)
                        .toList();
        if (!nearlyFull.isEmpty()
                && obstacles.stream().noneMatch(one -> one.cause() == Cause.LOW_SPACE)) {
            warnings.add(
                    "the disk usage of %s would be near or above low-space-ratio (%s), where a"
                                    .formatted(Phrases.stores(nearlyFull), Phrases.number(ratio))
                            + " store gets no more peers");
        }
        List<Long> silent =
                model.cluster.stores().all().stream()
                        .filter(store -> store.up() && !model.live(store.id()))
                        .map(Store::id)
                        .toList();
        if (!silent.isEmpty() && run.caused.peers > 0) {
            warnings.add(
                    "no heartbeats arrive from %s, so the forecast moves no peers there"
                            .formatted(Phrases.stores(silent)));
        }
        long lost =
                Math.round(
                        regions.stream()
                                .filter(one -> !one.caused && !model.hasQuorum(one.original))
                                .mapToDouble(one -> one.weight)
                                .sum());
        if (lost > 0) {
            warnings.add(
                    "apart from this change, the quorum of %s is lost; see 'pdctl doctor'"
                            .formatted(Phrases.count(lost, "region")));
        }
        if (run.balanced.peers > 0) {
            warnings.add(
                    "balance-region-scheduler has to move "
                            + Phrases.count(Math.round(run.balanced.peers), "peer")
                            + " off full stores to make room; the figures include them");
        }
        if (run.backlog.peers > 0) {
            warnings.add(
                    "earlier changes or failures still need "
                            + Phrases.count(Math.round(run.backlog.peers), "peer")
                            + " copied; the time and the disk usage include them");
        }
        return warnings;
    }

    private static List<String> lostSite(ClusterChange change, List<Tracked> regions) {
        SiteReplication mode = change.after.replication();
        RegionTally tally = new RegionTally();
        for (Tracked one : regions) {
            if (mode.enabled()
                    && one.caused
                    && mode.inBothSites(one.original.peers(), change.before::site)
                    && !mode.inBothSites(one.region.peers(), change.after::site)) {
                tally.add(one.original, 1, one.weight);
            }
        }
        return tally.count() == 0
                ? List.of()
                : List.of(
                        "afterwards, dr-auto-sync does not protect %s without a voter in each site"
                                .formatted(Phrases.count(tally.count(), "region")));
    }

    private static boolean exceeds(StoreUsage store, double ratio) {
        return store.usedBytesAfter() > ratio * store.capacityBytes();
    }

    private static List<String> lostTolerance(ClusterChange change, List<Tracked> regions) {
        Map<String, RegionTally> byLabel = new TreeMap<>();
        for (Tracked tracked : regions) {
            String label = tracked.caused ? criticalLabel(change.after, tracked.region) : null;
            if (label != null && !label.equals(criticalLabel(change.before, tracked.original))) {
                byLabel.computeIfAbsent(label, key -> new RegionTally())
                        .add(tracked.original, 1, tracked.weight);
            }
        }
        List<String> warnings = new ArrayList<>();
        byLabel.forEach((label, tally) ->
                warnings.add(
                        "afterwards, the failure of one %s can cost %s their quorum"
                                .formatted(label, Phrases.count(tally.count(), "region"))));
        return warnings;
    }

    /**
     * Returns the top location label of the region's voters if the region cannot survive the loss
     * of one such location, and otherwise null.
     */
    private static String criticalLabel(Cluster cluster, Region region) {
        for (RegionFit.RuleFit served : Replicas.fit(cluster, region).rules()) {
            Rule rule = served.rule();
            if (rule.role() != Rule.Role.LEARNER && !rule.locationLabels().isEmpty()) {
                String label = rule.locationLabels().get(0);
                List<String> locations =
                        region.peers().stream().map(p -> location(cluster, p, label)).toList();
                for (String lost : locations) {
                    if (!lost.isEmpty()
                            && !Quorum.holds(
                                    region.peers(),
                                    i -> !locations.get(i).equalsIgnoreCase(lost))) {
                        return label;
                    }
                }
            }
        }
        return null;
    }

    private static String location(Cluster cluster, Peer peer, String label) {
        Store store = cluster.stores().get(peer.storeId());
        return store == null ? "" : store.info().label(label);
    }
}
