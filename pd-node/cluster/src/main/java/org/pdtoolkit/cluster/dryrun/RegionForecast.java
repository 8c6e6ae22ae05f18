package org.pdtoolkit.cluster.dryrun;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.forecast.AffectedRegions.Action;
import org.pdtoolkit.schedule.forecast.ClusterChange;
import org.pdtoolkit.schedule.forecast.ClusterStatus;
import org.pdtoolkit.schedule.forecast.Forecast;
import org.pdtoolkit.schedule.forecast.Outcome;
import org.pdtoolkit.schedule.forecast.RecoveryForecast;
import org.pdtoolkit.schedule.forecast.RegionTally;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.store.Store;

/**
 * Predicts the scheduling that follows a metadata change. Loads the stores and rules from before
 * and after the change into private clusters, and passes them to {@link Forecast}.
 */
final class RegionForecast {
    private static final String EVICTIONS =
            KeyPath.SCHEDULER_CONFIGS + SchedulerType.EVICT_LEADER.text();

    /** The records that determine where peers go, and how fast. */
    static final Set<String> PLACEMENT_PATHS =
            Set.of(
                    KeyPath.CONFIG,
                    KeyPath.CONFIG_TTL,
                    KeyPath.DR_STATE,
                    KeyPath.STORES,
                    KeyPath.STORE_WEIGHTS,
                    KeyPath.DOWN_STORES,
                    KeyPath.LIMITS_BEFORE_REMOVAL,
                    KeyPath.RULES,
                    KeyPath.RULE_GROUPS);

    private final Cluster before;
    private final Cluster after;

    private RegionForecast(Cluster before, Cluster after) {
        this.before = before;
        this.after = after;
    }

    /**
     * Returns the forecast. Its changes are estimates of the balance that new weights lead to.
     *
     * @param stored the records to which the regions have been scheduled so far
     * @param before the same, or the records after earlier requests that are assumed to be applied
     */
    static Preview of(
            Records stored,
            Records before,
            Records after,
            ClusterStatus status,
            RegionReader regions) {
        Cluster old = load(before);
        Cluster next = load(after);
        Outcome outcome;
        if (new ClusterChange(old, next).affectsPlacement()) {
            ClusterChange all = new ClusterChange(stored == before ? old : load(stored), next);
            outcome = new Forecast(all, status).of(regions);
        } else {
            outcome =
                    evictions(before, after, regions)
                            .withWarnings(new ClusterChange(old, next).siteWarnings());
        }
        return new Preview(new RegionForecast(old, next).shares(regions), outcome);
    }

    /** Returns the forecast of an unsafe recovery; {@code failed} is empty to detect the stores. */
    static Outcome ofRecovery(
            Set<Long> failed, Records stored, ClusterStatus status, RegionReader regions) {
        RecoveryForecast forecast = new RecoveryForecast(failed, load(stored), status);
        regions.each(forecast::add);
        return forecast.finish(regions.holes().size());
    }

    private static Cluster load(Records records) {
        return ClusterReaders.load(records, PLACEMENT_PATHS, System::currentTimeMillis).cluster();
    }

    private static Outcome evictions(Records before, Records after, RegionReader regions) {
        Set<String> evicted = evictedStores(after);
        evicted.removeAll(evictedStores(before));
        RegionTally led = new RegionTally();
        if (!evicted.isEmpty()) {
            regions.each(region -> {
                Peer leader = region.leader();
                if (leader != null && evicted.contains(Long.toUnsignedString(leader.storeId()))) {
                    led.add(region);
                }
            });
        }
        return led.count() == 0
                ? Outcome.NONE
                : new Outcome(List.of(led.as(Action.TRANSFER_LEADER)), List.of(), List.of(), null);
    }

    private static Set<String> evictedStores(Records records) {
        Set<String> ids = new HashSet<>();
        Bytes stored = records.get(EVICTIONS);
        if (stored != null
                && RecordDiff.json(stored) instanceof Map<?, ?> config
                && config.get("store-id-ranges") instanceof Map<?, ?> stores) {
            stores.keySet().forEach(id -> ids.add(id.toString()));
        }
        return ids;
    }

    /** Estimates the leaders and peers of each store whose weight changes, once it is balanced. */
    private List<Effect> shares(RegionReader regions) {
        List<Effect> estimates = new ArrayList<>();
        for (Store store : after.stores().all()) {
            Store old = before.stores().get(store.id());
            if (old == null || !store.up()) {
                continue;
            }
            if (old.leaderWeight() != store.leaderWeight()) {
                estimates.add(
                        share(
                                "leaders",
                                store,
                                Store::leaderWeight,
                                regions,
                                region ->
                                        region.leader() == null
                                                ? List.of()
                                                : List.of(region.leader())));
            }
            if (old.regionWeight() != store.regionWeight()) {
                estimates.add(share("regions", store, Store::regionWeight, regions, Region::peers));
            }
        }
        estimates.removeIf(estimate -> estimate.before().equals(estimate.after()));
        return estimates;
    }

    private Effect share(
            String name,
            Store store,
            ToDoubleFunction<Store> weight,
            RegionReader regions,
            Function<Region, List<Peer>> counted) {
        Map<Long, Long> counts = new HashMap<>();
        regions.each(region ->
                counted.apply(region).forEach(peer -> counts.merge(peer.storeId(), 1L, Long::sum)));
        long total = 0;
        double weights = 0;
        for (Store other : after.stores().all()) {
            if (other.up() && other.info().tiflash() == store.info().tiflash()) {
                total += counts.getOrDefault(other.id(), 0L);
                weights += weight.applyAsDouble(other);
            }
        }
        long now = counts.getOrDefault(store.id(), 0L);
        long target =
                weights == 0 ? now : Math.round(total * weight.applyAsDouble(store) / weights);
        return new Effect(
                name + " on store " + Long.toUnsignedString(store.id()) + " (estimate)",
                now,
                Math.min(target, regions.size()));
    }
}
