package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Feature;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.HotPendingInfluence.Pending;
import org.pdtoolkit.schedule.scheduler.HotSearch.Solution;
import org.pdtoolkit.schedule.store.Store;

/**
 * Balances read and write load across stores by moving hot peers and leaders, and by splitting
 * regions that are too hot to move.
 *
 * <p>Each scheduling round picks one {@link HotKind} and applies the best move that {@link
 * HotSearch} finds, as ranked by {@link HotRank}. Three rules keep regions from moving back and
 * forth: a store must stay hot or cold for minutes ({@link StoreLoadSamples}), the load of
 * unfinished moves is counted on both the source and the target store ({@link
 * HotPendingInfluence}), and nearly balanced stores are left unchanged.
 */
final class BalanceHotRegion implements Scheduler {
    private static final long INTERVAL_MILLIS = 1_000;
    private static final long NEXT_INTERVAL_MILLIS = 1_300;

    private static final HotKind[] KINDS = HotKind.values();

    /**
     * Records a failed search for a hot peer move, so that the search is not repeated with the same
     * inputs.
     *
     * @param at the time of the search
     * @param movedBack whether the search also tried moving a second peer in the opposite direction
     */
    private record Attempt(long at, boolean movedBack) {}

    private final Cluster cluster;
    private final OperatorController operators;
    private final HotPendingInfluence plans;
    private HotConfig config;
    private StoreLoadSamples history;

    /**
     * The kinds of load whose last search found no good move. For these kinds, the next search also
     * tries revert moves, which move a second peer from the target store back to the source store.
     */
    private final Set<HotKind> movesBack = EnumSet.noneOf(HotKind.class);

    private final Map<HotKind, Attempt> failedSearches = new EnumMap<>(HotKind.class);

    /**
     * The store loads computed at time {@link #comparedAt}. They are cached because a scheduling
     * round that creates no operator is retried immediately.
     */
    private final Map<HotKind, List<HotStore>> compared = new EnumMap<>(HotKind.class);

    private long comparedAt;

    // Whether the stores reported query statistics when the scheduler last ran. The next field
    // records the same for CPU statistics.
    private boolean queries;
    private boolean cpu;

    BalanceHotRegion(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        plans = new HotPendingInfluence(cluster);
        history = new StoreLoadSamples(0, 0);
        applyConfig(config);
    }

    @Override
    public void applyConfig(Map<String, Object> plain) {
        config = HotConfig.stored(plain);
        history =
                history.with(
                        config.millis(HotSetting.HISTORY_SAMPLE_DURATION),
                        config.millis(HotSetting.HISTORY_SAMPLE_INTERVAL));
        cluster.hot().setCapacity(config.count(HotSetting.MAX_PEER_NUMBER));
        failedSearches.clear();
        compared.clear();
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.BALANCE_HOT_REGION;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        return schedule(KINDS[cluster.random().nextInt(KINDS.length)], trail);
    }

    List<Operator> schedule(HotKind kind, DiagnosisListener trail) {
        long now = cluster.now();
        if (now != comparedAt || compared.isEmpty()) {
            queries = Feature.QUERY_STATISTICS.supported(cluster.settings());
            cpu = Feature.READ_CPU_STATISTICS.supported(cluster.settings());
            plans.removeExpired(history);
            comparedAt = now;
            compared.clear();
        }
        history.sample(now, sampled -> computeStoreLoads(sampled, false));
        if (config.forbids(kind.traffic())) {
            return List.of();
        }
        SkipRecorder skips = new SkipRecorder(trail, name());
        Solution found =
                kind.traffic() == Traffic.READ
                        ? better(
                                search(HotKind.READ_LEADER, skips),
                                search(HotKind.READ_PEER, skips))
                        : search(kind, skips);
        if (found == null) {
            return List.of();
        }
        plan(found);
        return found.operators();
    }

    /**
     * Returns the better of a leader move and a peer move; either may be null. Balancing read load
     * always searches for both kinds of move.
     */
    private Solution better(Solution leader, Solution peer) {
        if (leader == null || peer == null) {
            return leader == null ? peer : leader;
        }
        return leader.rank().better(leader.move(), peer.move()) ? leader : peer;
    }

    /**
     * Returns the best move, or null if none helps or nothing has changed since the last failed
     * search.
     */
    private Solution search(HotKind kind, SkipRecorder skips) {
        Attempt attempt = new Attempt(cluster.now(), movesBack.contains(kind));
        if (attempt.equals(failedSearches.get(kind))) {
            return null;
        }
        List<HotStore> stores = stores(kind);
        HotRank rank = HotRank.of(kind, config, dimensions(kind), stores);
        Solution found =
                new HotSearch(cluster, operators, config, rank, history, stores, skips)
                        .best(attempt.movedBack());
        // Try swapping two peers between the stores in the next search only if this search found no
        // good single move, because a swap costs more than one move.
        boolean good =
                found != null && found.move().verdict().rank() != 2 && found.move().back() == null;
        if (good || !config.usesRankV2()) {
            movesBack.remove(kind);
        } else {
            movesBack.add(kind);
        }
        if (found == null) {
            failedSearches.put(kind, attempt);
        } else {
            failedSearches.remove(kind);
        }
        return found;
    }

    private List<Dimension> dimensions(HotKind kind) {
        return config.dimensions(kind, queries, cpu);
    }

    private List<HotStore> stores(HotKind kind) {
        return compared.computeIfAbsent(kind, key -> computeStoreLoads(key, true));
    }

    private List<HotStore> computeStoreLoads(HotKind kind, boolean smooth) {
        Map<Long, Pending> changes = plans.changes(kind, config.number(HotSetting.PENDING_WEIGHT));
        List<StoreLoad> loads = new ArrayList<>();
        for (StoreLoad load : kind.loads(cluster.hot())) {
            Store store = load.store();
            if (!cluster.assess(store).absent()) {
                boolean pending = changes.containsKey(store.id());
                Loads rates =
                        smooth
                                ? history.smooth(kind, store.id(), load.rates(), pending)
                                : load.rates();
                loads.add(new StoreLoad(store, rates, load.peers()));
            }
        }
        HotStores.Parameters question =
                new HotStores.Parameters(
                        kind,
                        dimensions(kind),
                        peer -> !plans.contains(peer.regionId()) && !inCooldown(peer),
                        peer -> plans.movesSibling(peer) && !inCooldown(peer),
                        // Peers move one after the other anyway, which needs fewer copies.
                        (id, dimension) -> kind.leaders() && history.isSteady(kind, id, dimension),
                        config.count(HotSetting.MAX_PEER_NUMBER));
        return HotStores.of(cluster, question, loads, changes);
    }

    /** A follower's writes do not depend on where the leader is, so they need no cooldown. */
    private boolean inCooldown(HotPeer peer) {
        long rest = cluster.settings().count(Setting.HOT_REGION_CACHE_HITS_THRESHOLD);
        return (peer.leads() || peer.traffic() == Traffic.READ)
                && peer.inTransferCooldown(cluster.now(), rest);
    }

    private void plan(Solution found) {
        compared.clear();
        HotMove move = found.move();
        Operator first = found.operators().get(0);
        long settling = settlingMillis(found);
        if (found.split()) {
            Region region = cluster.regions().get(first.regionId());
            List<Long> stores = region.peers().stream().map(Peer::storeId).toList();
            plans.add(first, move.peer().peer(), stores, 0, settling);
            return;
        }
        long from = move.from().id();
        long to = move.to().id();
        plans.add(first, move.peer().peer(), List.of(from), to, settling);
        if (move.back() != null) {
            plans.add(found.operators().get(1), move.back().peer(), List.of(to), from, settling);
        }
    }

    /**
     * Returns how long the statistics take to reflect a move. Loads summed from region heartbeats
     * lag more than loads from store heartbeats.
     */
    private long settlingMillis(Solution found) {
        boolean sums =
                found.rank().kind == HotKind.WRITE_LEADER
                        ? found.rank().first != Dimension.QUERY
                        : found.move().from().store().info().tiflash();
        Traffic reports = sums ? Traffic.WRITE : Traffic.READ;
        return 1_000L * config.count(HotSetting.MAX_ZOMBIE_ROUNDS) * reports.intervalSeconds();
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.reached(
                cluster, operators, OperatorKind.HOT_REGION, Setting.HOT_REGION_SCHEDULE_LIMIT);
    }

    @Override
    public long firstInterval() {
        return INTERVAL_MILLIS;
    }

    @Override
    public long nextInterval(long millis) {
        return NEXT_INTERVAL_MILLIS;
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> plain = new LinkedHashMap<>();
        plain.put("disabled", false);
        plain.putAll(config.plain());
        return plain;
    }

    @Override
    public Object apiConfig() {
        return config.shown(queries, cpu);
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        HotConfig wanted = config.with(input);
        Map<String, Object> changed = config();
        changed.putAll(wanted.plain());
        if (!changed.equals(config())) {
            return new ConfigUpdate(changed, "Config is updated.");
        }
        for (HotSetting setting : HotSetting.values()) {
            if (input.containsKey(setting.text())) {
                return new ConfigUpdate(changed, "Config is the same with origin, so do nothing.");
            }
        }
        throw SchedulerRequestException.invalid("Config item is not found.");
    }
}
