package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.HotMove.Verdict;
import org.pdtoolkit.schedule.scheduler.HotStore.Candidate;
import org.pdtoolkit.schedule.store.Priority;

/**
 * Searches for the best move for one kind of load by trying each hot peer of each overloaded store
 * against each underloaded store.
 */
final class HotSearch {
    /** Extra tolerance for TiFlash, where adding a peer takes longer. */
    private static final double TIFLASH_TOLERANCE = 0.1;

    /**
     * The rating of a split. It ranks above every move, because a region that is too hot would
     * overload any store that it moves to.
     */
    private static final Verdict SPLIT = new Verdict(5, 0, 0);

    /**
     * The maximum number of moves that one search evaluates, most promising first. The limit exists
     * because the search blocks all other scheduling work.
     */
    private static final int EVALUATIONS_MAX = 200_000;

    /**
     * The best move that a search found, with its operators.
     *
     * @param rank the formula that rated the move
     * @param operators the operator that moves the hot peer, followed by the operator that moves
     *     another peer in the opposite direction, if any
     */
    record Solution(HotRank rank, HotMove move, List<Operator> operators) {
        boolean split() {
            return operators.get(0).kinds().contains(OperatorKind.SPLIT);
        }
    }

    private final Cluster cluster;
    private final HotKind kind;
    private final HotConfig config;
    private final HotRank rank;
    private final StoreLoadSamples history;
    private final List<HotStore> stores;
    private final SkipRecorder skips;
    private final HotMoveFilter places;
    private final HotSplits splits;
    private Solution best;
    private int evaluations;

    HotSearch(
            Cluster cluster,
            OperatorController operators,
            HotConfig config,
            HotRank rank,
            StoreLoadSamples history,
            List<HotStore> stores,
            SkipRecorder skips) {
        this.cluster = cluster;
        this.kind = rank.kind;
        this.config = config;
        this.rank = rank;
        this.history = history;
        this.stores = stores;
        this.skips = skips;
        places = new HotMoveFilter(cluster, operators, kind, skips);
        splits = new HotSplits(cluster, kind.traffic());
    }

    /**
     * Returns the best move, or null if no move helps.
     *
     * @param movesBack whether to also try swaps, in which a second peer moves from the target
     *     store back to the source store
     */
    Solution best(boolean movesBack) {
        List<HotStore> sources = rank.sources(stores).stream().filter(this::isSource).toList();
        for (HotStore source : sources) {
            Solution split = splitTooHot(source);
            if (split != null) {
                return split;
            }
        }
        List<HotStore> targets =
                sources.isEmpty()
                        ? List.of()
                        : rank.targets(stores).stream().filter(this::isTarget).toList();
        for (HotStore from : sources) {
            Solution before = best;
            for (HotStore to : targets) {
                if (evaluations++ > EVALUATIONS_MAX) {
                    return best;
                }
                if (from != to && sameEngine(from, to)) {
                    from.candidates()
                            .movable()
                            .forEach(peer -> evaluatePeer(from, to, peer, movesBack));
                }
            }
            boolean improved = best != null && best.move().from().id() == from.id();
            if (improved && shouldWait(best.move(), targets)) {
                best = before;
            }
        }
        return best;
    }

    /**
     * Returns whether the source will have a much better move once a pending move has finished.
     * Otherwise many small peers would move in place of a large one.
     */
    private boolean shouldWait(HotMove move, List<HotStore> targets) {
        HotStore from = move.from();
        for (Candidate peer : from.candidates().movableSoon()) {
            List<Long> holders = peer.peer().stores();
            double first = moved(rank.first, peer, null);
            double second = moved(rank.second, peer, null);
            for (HotStore to : targets) {
                evaluations++;
                if (sameEngine(from, to) && holders.contains(to.id()) == kind.leaders()) {
                    HotMove later =
                            new HotMove(from, to, peer, null, move.verdict(), first, second);
                    if (rank.muchBetter(later, move)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static boolean sameEngine(HotStore some, HotStore other) {
        return some.store().info().tiflash() == other.store().info().tiflash();
    }

    /** Returns whether the store's load is above average, both now and in all history samples. */
    private boolean isSource(HotStore store) {
        if (store.hotPeers() == 0 || !isEligible(store)) {
            return false;
        }
        double ratio = ratio(store, HotSetting.SRC_TOLERANCE_RATIO);
        boolean hot =
                above(store.least(), store.average(), ratio)
                        && history.always(
                                kind, store.id(), false, (own, mean) -> above(own, mean, ratio));
        skips.hotStore(kind, store.id(), true, hot);
        if (!hot) {
            skips.source(store.id(), Reason.STORE_SCORE_DISALLOWED);
        }
        return hot;
    }

    /** Returns whether the store's load is below average, both now and in all history samples. */
    private boolean isTarget(HotStore store) {
        if (!isEligible(store) || !places.isTarget(store.store())) {
            return false;
        }
        double ratio = ratio(store, HotSetting.DST_TOLERANCE_RATIO);
        boolean cool =
                below(store.most(), store.targetAverage(), ratio)
                        && history.always(
                                kind, store.id(), true, (own, mean) -> below(own, mean, ratio));
        skips.hotStore(kind, store.id(), false, cool);
        if (!cool) {
            skips.target(0, store.id(), Reason.STORE_SCORE_DISALLOWED);
        }
        return cool;
    }

    private boolean isEligible(HotStore store) {
        return !store.store().info().tiflash()
                || (kind == HotKind.WRITE_PEER && config.on(HotSetting.ENABLE_FOR_TIFLASH));
    }

    private double ratio(HotStore store, HotSetting setting) {
        return config.number(setting) + (store.store().info().tiflash() ? TIFLASH_TOLERANCE : 0);
    }

    private boolean above(Loads own, Loads average, double ratio) {
        return rank.holdsInKeyDimensions(
                dimension -> own.of(dimension) > ratio * average.of(dimension));
    }

    private boolean below(Loads own, Loads average, double ratio) {
        return rank.holdsInKeyDimensions(
                dimension -> own.of(dimension) * ratio < average.of(dimension));
    }

    /**
     * Splits a region whose peer carries a large share of the store's load, because moving that
     * peer would only move the hotspot.
     */
    private Solution splitTooHot(HotStore store) {
        if (!splits.possible()) {
            return null;
        }
        double part = config.number(HotSetting.SPLIT_THRESHOLDS);
        for (Candidate hot : store.candidates().movable()) {
            if (rank.holdsInKeyDimensions(d -> hot.loads().of(d) > store.current().of(d) * part)) {
                Region region = places.movable(hot.peer());
                Operator split =
                        region == null
                                ? null
                                : splits.byLoad(region, List.of(rank.first, rank.second));
                if (split != null) {
                    HotMove none = new HotMove(store, store, hot, null, SPLIT, 0, 0);
                    return new Solution(rank, none, List.of(split));
                }
            }
        }
        return null;
    }

    private void evaluatePeer(HotStore from, HotStore to, Candidate peer, boolean movesBack) {
        if (evaluations > EVALUATIONS_MAX || (kind == HotKind.READ_PEER && peer.peer().leads())) {
            return;
        }
        Verdict verdict = consider(from, to, peer, null);
        HotMove found = best == null ? null : best.move();
        if (movesBack && rank.wantsMoveBack(verdict, found)) {
            for (Candidate back : to.candidates().movable()) {
                boolean leads = kind == HotKind.READ_PEER && back.peer().leads();
                if (!leads && back.peer().regionId() != peer.peer().regionId()) {
                    consider(from, to, peer, back);
                }
            }
        }
    }

    /** Rates the move, and keeps it if it is feasible and the best so far. */
    private Verdict consider(HotStore from, HotStore to, Candidate peer, Candidate back) {
        evaluations++;
        double first = moved(rank.first, peer, back);
        double second = moved(rank.second, peer, back);
        Verdict verdict = rank.rate(from, to, first, second);
        int enough = best == null ? 1 : best.move().verdict().rank();
        if (verdict.rank() < enough) {
            return verdict;
        }
        HotMove move = new HotMove(from, to, peer, back, verdict, first, second);
        if (rank.usable(move)
                && !rank.alreadyBalanced(from, verdict.rank())
                && rank.better(move, best == null ? null : best.move())
                && places.fits(peer.peer(), to.store())
                && (back == null || places.fits(back.peer(), from.store()))) {
            List<Operator> operators = operators(move);
            if (!operators.isEmpty()) {
                best = new Solution(rank, move, operators);
            }
        }
        return verdict;
    }

    private static double moved(Dimension dimension, Candidate peer, Candidate back) {
        double there = peer.loads().of(dimension);
        return back == null ? there : there - back.loads().of(dimension);
    }

    /** Returns the operators for the move, or an empty list if any of them cannot be created. */
    private List<Operator> operators(HotMove move) {
        List<HotPeer> peers = new ArrayList<>(List.of(move.peer().peer()));
        if (move.back() != null) {
            peers.add(move.back().peer());
        }
        List<Region> regions = peers.stream().map(places::movable).toList();
        if (!kind.leaders() && regions.stream().anyMatch(splits::tooLarge)) {
            return regions.stream()
                    .filter(splits::tooLarge)
                    .map(splits::bySize)
                    .filter(split -> split != null)
                    .toList();
        }
        List<Operator> operators = new ArrayList<>();
        for (int i = 0; i < regions.size(); i++) {
            long from = peers.get(i).storeId();
            long to = (i == 0 ? move.to() : move.from()).id();
            try {
                operators.add(
                        operator(regions.get(i), from, to)
                                .withinRules()
                                .priority(Priority.HIGH)
                                .info("dimension", rank.improvedDimensions(move.verdict().rank())));
            } catch (OperatorRefused e) {
                skips.target(regions.get(i).id(), to, Reason.CREATE_OPERATOR_FAILED);
                return List.of();
            }
        }
        return operators;
    }

    private Operator operator(Region region, long from, long to) {
        String traffic = kind.traffic().text();
        if (region.peerOn(to) != null) {
            String description = "transfer-hot-" + traffic + "-leader";
            return OperatorFactory.transferLeader(
                    cluster, region, description, to, OperatorKind.HOT_REGION);
        }
        Peer wanted = new Peer(0, to, region.peerOn(from).role(), false);
        return region.leader().storeId() == from
                ? OperatorFactory.moveLeader(
                        cluster,
                        region,
                        "move-hot-" + traffic + "-leader",
                        from,
                        wanted,
                        OperatorKind.HOT_REGION)
                : OperatorFactory.movePeer(
                        cluster,
                        region,
                        "move-hot-" + traffic + "-peer",
                        from,
                        wanted,
                        OperatorKind.HOT_REGION);
    }
}
