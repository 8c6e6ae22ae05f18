package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * Judges how evenly the stores hold regions and leaders, from the store list alone.
 *
 * <p>The list cannot show that placement rules forbid every further move, but it can show that one
 * is possible: if a location holds fewer peers than a store outside it, that store has a region
 * without a peer there. Only such pairs of stores count as {@link #unfinished}.
 */
public final class StoreBalance {

    // The tolerances of the balance schedulers when tolerant-size-ratio is 0.
    private static final double TOLERANCE_RATIO = 0.005;
    private static final double LEADERS_TOLERATED = 5;

    /** In a cluster with this many regions, empty regions are not moved. */
    private static final long NEW_CLUSTER_REGIONS = 100;

    /** A score above this includes a penalty for little free space, and says little about size. */
    private static final double PENALTY_SCORE = 1e8;

    private static final double NEARLY_EMPTY = 0.25;

    private final List<Load> stores = new ArrayList<>();
    private final ConfigApi.Schedule schedule;
    private final double regionMib;
    private final Set<String> constraintKeys =
            new TreeSet<>(Set.of("engine", "specialuse", "exclusive"));
    private final List<List<String>> locationLabels = new ArrayList<>();
    private final Map<List<String>, Long> peersByLocation = new HashMap<>();

    /** A store that is not being removed. Label keys and values are in lower case. */
    private record Load(
            long id,
            Map<String, String> labels,
            long regions,
            double mib,
            double score,
            double weight,
            StoreStatus status) {
        static Load of(StoreStatus store) {
            Map<String, String> labels = new TreeMap<>();
            store.labels().forEach((key, value) -> labels.put(lower(key), lower(value)));
            return new Load(
                    store.id(),
                    labels,
                    store.regionCount(),
                    store.status().regionSize(),
                    store.status().regionScore(),
                    Math.max(1e-6, store.status().regionWeight()),
                    store);
        }

        String label(String key) {
            return labels.getOrDefault(key, "");
        }

        StoreApi.StoreStatistics figures() {
            return status.status();
        }

        /** Returns the score of one MiB at weight 1, or NaN if the store does not show it. */
        double slope() {
            return mib > 0 && score > 0 && score * weight < PENALTY_SCORE
                    ? score * weight / mib
                    : Double.NaN;
        }
    }

    /**
     * What a store has and should have.
     *
     * @param regionMib the average size of a region
     */
    public record Share(long store, double mib, double targetMib, double regionMib) {
        public double missingMib() {
            return targetMib - mib;
        }

        public double fraction() {
            return targetMib == 0 ? 1 : mib / targetMib;
        }

        public boolean nearlyEmpty() {
            return fraction() < NEARLY_EMPTY && missingMib() > 2 * regionMib;
        }
    }

    /** Takes the stores and the response of {@code config/schedule}. */
    public StoreBalance(StoreLiveness liveness, ConfigApi.Schedule schedule) {
        this.schedule = schedule;
        liveness.stores().values().stream()
                .filter(StoreStatus::stays)
                .map(Load::of)
                .forEach(stores::add);
        regionMib = sum(stores, Load::mib) / Math.max(1, sum(stores, Load::regions));
    }

    /**
     * Reads the label keys that restrict moves. Call before {@link #unfinished} and {@link
     * #shares}.
     */
    public StoreBalance readRules(PdClient client) {
        ConfigApi.Replication replication =
                client.get("get the replication settings", ConfigApi.REPLICATION);
        if (!replication.enablePlacementRules()) {
            addLocationLabels(replication.locationKeys());
        } else {
            for (RuleApi.PlacementRule rule : client.get("get the rules", RuleApi.RULES)) {
                addLocationLabels(rule.locationLabels());
                rule.labelConstraints().forEach(one -> constraintKeys.add(lower(one.key())));
            }
        }
        stores.forEach(store ->
                store.labels.keySet().stream()
                        .filter(key -> key.startsWith("$"))
                        .forEach(constraintKeys::add));
        return this;
    }

    private void addLocationLabels(List<String> keys) {
        List<String> labels = keys.stream().map(StoreBalance::lower).toList();
        if (!locationLabels.contains(labels)) {
            locationLabels.add(labels);
        }
    }

    /** Returns false if PD has regions but no sizes, as after a restart of all members. */
    public boolean sizesKnown() {
        return regionMib > 0 || sum(stores, Load::regions) == 0;
    }

    /** Returns whether all stores of an engine are within the tolerance, by size and by score. */
    public boolean regionsEven() {
        double tolerance = toleratedMib(0);
        return pairs().noneMatch(
                        pair -> pair.sizesDiffer(tolerance) || pair.scoresDiffer(tolerance));
    }

    /** Returns whether the stores that may lead are within the tolerance. */
    public boolean leadersEven() {
        boolean bySize = schedule.leaderSchedulePolicy().equals("size");
        double tolerance = bySize ? toleratedMib(0) : LEADERS_TOLERATED;
        double highest = Double.NEGATIVE_INFINITY;
        double lowest = Double.POSITIVE_INFINITY;
        for (Load store : stores) {
            if (!store.status.info().tiflash() && !store.status.refusesLeaders()) {
                double margin = tolerance / Math.max(1e-6, store.figures().leaderWeight());
                highest = Math.max(highest, store.figures().leaderScore() - margin);
                lowest = Math.min(lowest, store.figures().leaderScore() + margin);
            }
        }
        return highest <= lowest;
    }

    /** Returns the sum of the leader scores' distances from their mean, which balancing lowers. */
    public double leaderSpread() {
        double mean =
                sum(stores, store -> store.figures().leaderScore()) / Math.max(1, stores.size());
        return sum(stores, store -> Math.abs(store.figures().leaderScore() - mean));
    }

    /** Like {@link #leaderSpread}, for the region sizes at weight 1. */
    public double regionSpread() {
        double mean = sum(stores, Load::mib) / Math.max(1e-6, sum(stores, Load::weight));
        return sum(stores, store -> Math.abs(store.mib - mean * store.weight));
    }

    /** Returns whether a store is busy or has pending peers, which delays the schedulers. */
    public boolean throttled() {
        return stores.stream()
                .anyMatch(store ->
                        store.status.isBusy()
                                || store.figures().pendingPeerCount()
                                        > schedule.maxPendingPeerCount());
    }

    /**
     * Returns whether a region can move to a store that is clearly emptier.
     *
     * @param unmovable how many regions of any store may be unable to move
     */
    public boolean unfinished(long unmovable) {
        double tolerance = 2 * toleratedMib(schedule.tolerantSizeRatio());
        return pairs().anyMatch(pair ->
                pair.sizesDiffer(tolerance)
                        && pair.scoresDiffer(tolerance)
                        && !Double.isNaN(pair.source.slope())
                        && canMove(pair, unmovable));
    }

    /** Returns how many regions the balancer leaves alone because they are empty. */
    public static long emptyRegions(PdClient client) {
        RegionApi.RangeStatistics stats = client.get("count the empty regions", RegionApi.STATS);
        return stats.count() < NEW_CLUSTER_REGIONS ? 0 : stats.emptyCount();
    }

    /**
     * Returns each store's share of the data that it can exchange with other stores, emptiest
     * first.
     *
     * @param unmovable see {@link #unfinished}
     */
    public List<Share> shares(long unmovable) {
        Map<Long, Long> groups = new HashMap<>();
        stores.forEach(store -> groups.put(store.id, store.id));
        pairs().forEach(pair -> {
            long from = groups.get(pair.source.id);
            long to = groups.get(pair.target.id);
            if (from != to && canMove(pair, unmovable)) {
                groups.replaceAll((store, group) -> group == from ? to : group);
            }
        });
        return stores.stream()
                .collect(Collectors.groupingBy(store -> groups.get(store.id)))
                .values()
                .stream()
                .flatMap(this::sharesWithin)
                .sorted(Comparator.comparingDouble(Share::fraction).thenComparingLong(Share::store))
                .toList();
    }

    private Stream<Share> sharesWithin(List<Load> group) {
        double usual =
                group.stream()
                        .mapToDouble(Load::slope)
                        .filter(Double::isFinite)
                        .average()
                        .orElse(1);
        ToDoubleFunction<Load> part =
                store -> store.weight / (Double.isNaN(store.slope()) ? usual : store.slope());
        double perPart = sum(group, Load::mib) / sum(group, part);
        return group.stream()
                .map(store ->
                        new Share(
                                store.id,
                                store.mib,
                                perPart * part.applyAsDouble(store),
                                regionMib));
    }

    private double toleratedMib(double ratio) {
        double most = stores.stream().mapToLong(Load::regions).max().orElse(0);
        return regionMib * Math.max(ratio, Math.max(1, TOLERANCE_RATIO * most));
    }

    private record Pair(Load source, Load target) {
        boolean sizesDiffer(double toleratedMib) {
            return (source.mib - toleratedMib) / source.weight
                    > (target.mib + toleratedMib) / target.weight;
        }

        boolean scoresDiffer(double toleratedMib) {
            double slope = Double.isNaN(source.slope()) ? 1 : source.slope();
            double targetSlope = Double.isNaN(target.slope()) ? slope : target.slope();
            return source.score - toleratedMib * slope / source.weight
                    > target.score + toleratedMib * targetSlope / target.weight;
        }
    }

    private Stream<Pair> pairs() {
        return stores.stream()
                .flatMap(source -> stores.stream().map(target -> new Pair(source, target)))
                .filter(pair -> pair.source.id != pair.target.id)
                .filter(pair -> pair.source.label("engine").equals(pair.target.label("engine")));
    }

    /** Returns true only if the source has a region whose peer the rules allow on the target. */
    private boolean canMove(Pair pair, long unmovable) {
        long movable = pair.source.regions - unmovable;
        return pair.target.regions < movable
                && pair.target.label("specialuse").isEmpty()
                && constraintKeys.stream()
                        .allMatch(key -> pair.source.label(key).equals(pair.target.label(key)))
                && locationLabels.stream().allMatch(keys -> peersNearTarget(pair, keys) < movable);
    }

    /** Counts the peers in the target's largest location that does not contain the source. */
    private long peersNearTarget(Pair pair, List<String> keys) {
        List<String> location = new ArrayList<>();
        for (int level = 0; level < keys.size(); level++) {
            String value = pair.target.label(keys.get(level));
            String other = pair.source.label(keys.get(level));
            location.addAll(List.of(keys.get(level), value));
            if (!value.equals(other)) {
                // PD takes a missing label to equal every value, which lowers the isolation.
                return value.isEmpty()
                        ? Long.MAX_VALUE
                        : peersByLocation.computeIfAbsent(location, this::peersIn);
            }
        }
        return pair.target.regions;
    }

    /** Counts the peers in a location, which is given as alternating keys and values. */
    private long peersIn(List<String> location) {
        Stream<Load> inside = stores.stream();
        for (int i = 0; i < location.size(); i += 2) {
            String key = location.get(i);
            String value = location.get(i + 1);
            inside =
                    inside.filter(
                            store -> store.label(key).isEmpty() || store.label(key).equals(value));
        }
        return inside.mapToLong(Load::regions).sum();
    }

    private static double sum(List<Load> stores, ToDoubleFunction<Load> value) {
        return stores.stream().mapToDouble(value).sum();
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
