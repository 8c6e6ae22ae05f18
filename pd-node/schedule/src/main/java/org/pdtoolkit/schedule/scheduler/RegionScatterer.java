package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Moves;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.scheduler.ScatterListener.ScatterOutcome;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Scatters regions across stores immediately, before they receive data. The regions of a scatter
 * group are spread evenly, regardless of the stores' other regions.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class RegionScatterer {
    static final String DESCRIPTION = OperatorFactory.SCATTER_REGION;

    /** The key in {@link Operator#info()} that holds the scatter group name. */
    static final String GROUP = "group";

    /** A scatter group expires if no region is added to it for this long. */
    private static final long GROUP_MILLIS = 180_000;

    private static final int GROUPS_MAX = 16_384;
    private static final int GROUP_NAME_MAX = 1_024;

    private final Cluster cluster;
    private final OperatorController operators;
    private final LongConsumer toCheck;

    /** The groups by name, least recently used first. */
    private final Map<String, ScatterGroup> groups = new LinkedHashMap<>(16, 0.75f, true);

    private ScatterListener listener = ScatterListener.NONE;

    /**
     * @param toCheck receives the id of each region that is not fully replicated and needs repair
     *     first
     */
    public RegionScatterer(Cluster cluster, OperatorController operators, LongConsumer toCheck) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.operators = Objects.requireNonNull(operators, "operators");
        this.toCheck = Objects.requireNonNull(toCheck, "toCheck");
    }

    public void setListener(ScatterListener listener) {
        this.listener = listener;
    }

    /** Records a scatter request for an unknown region. */
    void recordUnknownRegion() {
        listener.ended(ScatterOutcome.UNKNOWN);
    }

    /**
     * Chooses stores for the peers and the leader of a region.
     *
     * @param group the name of the group whose regions are spread evenly; may be empty
     * @param freeRemovals whether to bypass the remove-peer store limit; the add-peer limit is
     *     always bypassed
     * @return the operator, or null if the region needs no move or is already being scattered
     * @throws OperatorRefused if the region cannot be moved now; a retry may succeed
     */
    public Operator scatter(Region region, String group, boolean freeRemovals) {
        if (group.length() > GROUP_NAME_MAX) {
            throw new OperatorRefused(
                    "the group name has "
                            + group.length()
                            + " characters, expected at most "
                            + GROUP_NAME_MAX);
        }
        expireGroups();
        if (needsNoScatter(region, group, DESCRIPTION)) {
            return null;
        }
        if (cluster.hot().hot(region.id())) {
            listener.ended(ScatterOutcome.HOT);
            throw refused(region, "is hot");
        }
        ScatterGroup counts = groups.computeIfAbsent(group, name -> new ScatterGroup());
        counts.usedAt(cluster.now());
        Plan plan = new Plan(region, counts, false);
        plan.choose();
        Operator operator = plan.operator(DESCRIPTION, freeRemovals, OperatorKind.ADMIN);
        plan.count();
        return operator == null ? null : operator.info(GROUP, group).priority(Priority.HIGH);
    }

    /**
     * Starts the operator that {@link #scatter} has just returned. The operator may be rejected,
     * usually by a store's remove-peer limit. The region is then removed from its scatter group's
     * per-store counts.
     */
    public boolean start(Operator operator) {
        if (operators.add(operator)) {
            return true;
        }
        groups.get(operator.info().get(GROUP)).undoPlace();
        return false;
    }

    /**
     * Like {@link #scatter}, but moves the region only if that reduces the imbalance between
     * stores.
     *
     * @param counts the group's current peer and leader counts per store
     */
    Operator scatterIfImproved(
            Region region, String group, ScatterGroup counts, String description) {
        if (needsNoScatter(region, group, description)) {
            return null;
        }
        Plan plan = new Plan(region, counts, true);
        plan.choose();
        Operator operator = plan.operator(description, false, OperatorKind.SPLIT_SCATTER);
        return operator == null ? null : operator.info(GROUP, group).priority(Priority.HIGH);
    }

    private void expireGroups() {
        Iterator<ScatterGroup> oldest = groups.values().iterator();
        while (oldest.hasNext()
                && (cluster.now() - oldest.next().usedAt() > GROUP_MILLIS
                        || groups.size() > GROUPS_MAX)) {
            oldest.remove();
        }
    }

    private boolean needsNoScatter(Region region, String group, String description) {
        if (!Replicas.fullyReplicated(cluster, region)) {
            toCheck.accept(region.id());
            listener.ended(ScatterOutcome.NOT_REPLICATED);
            throw refused(region, "is not fully replicated");
        }
        Operator running = operators.get(region.id());
        if (running != null && running.priority().compareTo(Priority.HIGH) >= 0) {
            boolean same =
                    running.description().equals(description)
                            && group.equals(running.info().get(GROUP));
            if (same && running.epoch().equals(region.epoch())) {
                listener.ended(ScatterOutcome.RUNS);
                return true;
            }
            listener.ended(ScatterOutcome.BUSY);
            throw new OperatorRefused(
                    "the operator of region "
                            + Long.toUnsignedString(region.id())
                            + (same ? " already exist with different epoch" : " already exist"));
        }
        if (region.leader() == null) {
            listener.ended(ScatterOutcome.LEADERLESS);
            throw refused(region, "has no leader");
        }
        // A region in an affinity group must stay where it is. Skip it instead of throwing, because
        // a retry would not help.
        boolean bound = cluster.affinity().excludesFromBalancing(region);
        if (bound) {
            listener.ended(ScatterOutcome.BOUND);
        }
        return bound;
    }

    private static OperatorRefused refused(Region region, String why) {
        return new OperatorRefused("region " + Long.toUnsignedString(region.id()) + " " + why);
    }

    /** The target placement of one region. */
    private final class Plan {
        private final Region region;
        private final ScatterGroup counts;
        private final boolean onlyIfEvener;

        /** The region with the peers that have been moved so far, and its fit. */
        private Region planned;

        private RegionFit fit;
        private final Map<Long, Peer> peers = new TreeMap<>(Long::compareUnsigned);
        private final Set<Long> closed = new HashSet<>();
        private final List<Long> mayLead = new ArrayList<>();
        private long leader;

        Plan(Region region, ScatterGroup counts, boolean onlyIfEvener) {
            this.region = region;
            this.counts = counts;
            this.onlyIfEvener = onlyIfEvener;
        }

        void choose() {
            Store led = cluster.stores().get(region.leader().storeId());
            choose(onlyIfEvener && !isLeaderSource(led));
            if (leader == 0) {
                // None of the chosen stores takes leaders, so scatter only the followers.
                peers.clear();
                closed.clear();
                mayLead.clear();
                choose(true);
            }
        }

        private void choose(boolean leaderStays) {
            long led = region.leader().storeId();
            plan(region);
            if (leaderStays) {
                peers.put(led, region.leader());
                closed.add(led);
            }
            for (Peer peer : region.peers()) {
                Store store = cluster.stores().get(peer.storeId());
                if (store == null) {
                    throw refused(region, "has a peer on an unknown store");
                }
                long place =
                        peers.containsKey(peer.storeId()) ? peer.storeId() : place(peer, store);
                if (!store.info().tiflash() && peer.canLead()) {
                    mayLead.add(place);
                }
            }
            LayoutJudge judge = Replicas.judge(cluster, region);
            mayLead.retainAll(judge.bestLeaders(planned.peers(), mayLead));
            leader = leaderStays ? led : chooseLeader();
        }

        private boolean isLeaderSource(Store store) {
            return store != null
                    && StoreFilter.check(cluster, store, Role.LEADER_SOURCE, Priority.LOW) == null;
        }

        private void plan(Region layout) {
            planned = layout;
            fit = Replicas.fit(cluster, layout);
        }

        private void planMove(Peer peer, long store) {
            Peer moved = new Peer(peer.id(), store, peer.role(), peer.witness());
            List<Peer> all = new ArrayList<>(planned.peers());
            all.set(all.indexOf(peer), moved);
            Peer leads = planned.leader().id() == peer.id() ? moved : planned.leader();
            plan(planned.toBuilder().peers(all).leader(leads).build());
        }

        /**
         * Returns the id of the store that the peer should move to. If the best store already holds
         * another peer of the region, that other peer stays there and the search continues with the
         * remaining stores.
         */
        private long place(Peer peer, Store from) {
            while (true) {
                long store = best(from);
                Peer there = region.peerOn(store);
                peers.put(store, there == null ? new Peer(0, store, peer.role(), false) : there);
                closed.add(store);
                if (there == null) {
                    planMove(peer, store);
                }
                if (store == from.id() || there == null) {
                    closed.add(from.id());
                    return store;
                }
            }
        }

        /**
         * A store that has a peer may keep it in place of {@code from}, if the role is the same.
         */
        private boolean mayTake(Store from, Store to) {
            RegionFit.RuleFit source = fit.on(from.id());
            RegionFit.RuleFit target = fit.on(to.id());
            return source == null || target == null
                    ? Moves.allowPeer(cluster, fit, from.id(), to)
                    : source.rule().role() == target.rule().role();
        }

        private long best(Store from) {
            List<Store> sameEngine =
                    cluster.stores().all().stream()
                            .filter(store -> store.info().tiflash() == from.info().tiflash())
                            .toList();
            int most = sameEngine.stream().mapToInt(s -> counts.peers(s.id())).max().orElse(0);
            int fewest = sameEngine.stream().mapToInt(s -> counts.peers(s.id())).min().orElse(0);
            int here = counts.peers(from.id());
            return sameEngine.stream()
                    .filter(store -> counts.peers(store.id()) < most || most == fewest)
                    .filter(store -> counts.peers(store.id()) < here - (onlyIfEvener ? 1 : 0))
                    .filter(store -> !closed.contains(store.id()))
                    .filter(this::isTarget)
                    .filter(store -> mayTake(from, store))
                    .min(
                            Comparator.comparingInt((Store store) -> counts.peers(store.id()))
                                    .thenComparingInt(
                                            store -> cluster.regions().onStore(store.id()).count()))
                    .map(Store::id)
                    .orElse(from.id());
        }

        private boolean isTarget(Store store) {
            return StoreFilter.check(cluster, store, Role.SCATTER_TARGET, Priority.HIGH) == null
                    && !StoreFilter.lowSpace(cluster, store);
        }

        /**
         * Returns the eligible store with the fewest leaders of the group. Ties go to the current
         * leader's store. Returns 0 if no store takes the leader.
         */
        private long chooseLeader() {
            long now = region.leader().storeId();
            Comparator<Long> fewest = Comparator.comparingInt(counts::leaders);
            long best =
                    mayLead.stream()
                            .filter(store ->
                                    (onlyIfEvener && store == now) || isLeaderTarget(store))
                            .min(fewest.thenComparing(store -> store != now))
                            .orElse(mayLead.contains(now) ? now : 0);
            boolean evener = counts.leaders(now) > counts.leaders(best) + 1;
            return onlyIfEvener && !evener && mayLead.contains(now) ? now : best;
        }

        private boolean isLeaderTarget(long storeId) {
            Store store = cluster.stores().get(storeId);
            return StoreFilter.check(cluster, store, Role.LEADER_TARGET, Priority.HIGH) == null;
        }

        boolean unchanged() {
            Set<Long> now = new HashSet<>();
            region.peers().forEach(peer -> now.add(peer.storeId()));
            return now.equals(peers.keySet()) && region.leader().storeId() == leader;
        }

        Operator operator(String description, boolean freeRemovals, OperatorKind kind) {
            if (unchanged()) {
                listener.ended(ScatterOutcome.STAYS);
                return null;
            }
            Operator made = null;
            try {
                made =
                        OperatorFactory.scatter(
                                        cluster,
                                        region,
                                        description,
                                        peers,
                                        leader,
                                        freeRemovals,
                                        kind)
                                .withinRules();
                return made;
            } finally {
                listener.ended(made == null ? ScatterOutcome.FAILS : ScatterOutcome.MOVES);
            }
        }

        /**
         * Adds the region's chosen stores to the scatter group's per-store peer and leader counts.
         */
        void count() {
            counts.place(peers.keySet(), leader);
            peers.keySet().forEach(storeId -> notifyPlaced(storeId, false));
            notifyPlaced(leader, true);
        }

        private void notifyPlaced(long storeId, boolean leads) {
            Store store = cluster.stores().get(storeId);
            if (store != null && !store.removed()) {
                listener.placed(store, leads);
            }
        }
    }
}
