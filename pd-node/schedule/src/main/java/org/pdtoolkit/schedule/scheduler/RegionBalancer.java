package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Moves;
import org.pdtoolkit.schedule.cluster.Reason;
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
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreLimits;

/**
 * Moves peers from stores with high region scores to stores with low ones, until each store's share
 * matches its region weight.
 */
final class RegionBalancer {
    private final Cluster cluster;
    private final OperatorController operators;
    private final String name;
    private final RegionPicker regions;
    private final RetryQuota quota = new RetryQuota();
    private final SearchBudget budget = new SearchBudget();

    /**
     * @param name the scheduler name, also used as the operator description
     */
    RegionBalancer(Cluster cluster, OperatorController operators, String name) {
        this.cluster = cluster;
        this.operators = operators;
        this.name = name;
        regions = new RegionPicker(cluster, operators);
    }

    /**
     * Creates at most one operator, so that the next scheduling round can take that operator's
     * effect on the stores into account.
     */
    List<Operator> round(BalanceScope scope, DiagnosisListener trail) {
        return new Round(scope, new SkipRecorder(trail, name)).run();
    }

    private final class Round {
        private final BalanceScope scope;
        private final SkipRecorder skips;
        private final BalanceScorer balance;

        /** The target stores, sorted by ascending target score. */
        private final List<Store> targets = new ArrayList<>();

        /**
         * The lowest target score among TiFlash stores (key true) and among other stores (key
         * false).
         */
        private final Map<Boolean, Double> lowestScores = new HashMap<>();

        Round(BalanceScope scope, SkipRecorder skips) {
            this.scope = scope;
            this.skips = skips;
            balance = new BalanceScorer(scope, BalanceScorer.Load.REGION_SIZE, operators);
        }

        List<Operator> run() {
            List<Store> sources = new ArrayList<>();
            Set<Long> known = new HashSet<>();
            for (Store store : cluster.stores().all()) {
                known.add(store.id());
                if (isTarget(store)) {
                    targets.add(store);
                }
                if (isSource(store)) {
                    sources.add(store);
                }
            }
            quota.keepOnly(known);
            if (targets.isEmpty()) {
                return List.of();
            }
            sources.sort(Comparator.comparingDouble(balance::score).reversed());
            targets.sort(Comparator.comparingDouble(balance::targetScore));
            for (Store target : targets) {
                lowestScores.computeIfAbsent(
                        target.info().tiflash(), engine -> balance.targetScore(target));
            }
            sources.removeIf(source -> !fullerThanAny(source));
            return budget.search(sources, targets.size(), this::moveFrom);
        }

        private boolean fullerThanAny(Store source) {
            Double lowest = lowestScores.get(source.info().tiflash());
            boolean fuller = lowest != null && balance.sourceScore(source) > lowest;
            if (!fuller) {
                skips.source(source.id(), Reason.STORE_SCORE_DISALLOWED);
            }
            return fuller;
        }

        private boolean isSource(Store store) {
            Reason reason = StoreFilter.check(cluster, store, Role.REGION_SOURCE, Priority.MEDIUM);
            reason = reason == null ? StoreFilter.specialSource(cluster, store) : reason;
            if (reason != null) {
                skips.source(store.id(), reason);
            }
            return reason == null;
        }

        private boolean isTarget(Store store) {
            Reason reason = StoreFilter.check(cluster, store, Role.REGION_TARGET, Priority.MEDIUM);
            reason = reason == null ? StoreFilter.specialTarget(store) : reason;
            if (reason != null) {
                skips.target(0, store.id(), reason);
            }
            return reason == null;
        }

        private Operator moveFrom(Store source) {
            for (int tries = quota.of(source.id()); tries > 0 && !budget.exhausted(); tries--) {
                Region region = pickPreferringLarge(source);
                Operator operator = region == null ? null : move(region, source);
                if (operator != null) {
                    quota.succeeded(source.id());
                    return operator;
                }
            }
            quota.failed(source.id());
            return null;
        }

        /**
         * Picks a random region on the source store, and picks a second time if that region is
         * small. A small region needs as many commands to move as a large one, improves the balance
         * less, and may soon be merged.
         */
        private Region pickPreferringLarge(Store source) {
            Region first = pick(source);
            if (first == null || 2 * first.sizeMib() >= scope.averageRegionMib()) {
                return first;
            }
            Region second = pick(source);
            return second != null && second.sizeMib() > first.sizeMib() ? second : first;
        }

        /** Picks a region, preferring pending peers because they indicate an overloaded disk. */
        private Region pick(Store source) {
            Region region = pick(source, Part.PENDING, regions::noneDown);
            for (Part part : List.of(Part.FOLLOWER, Part.LEADER, Part.LEARNER)) {
                region = region == null ? pick(source, part, regions::healthy) : region;
            }
            return region;
        }

        private Region pick(Store source, Part part, RegionPicker.RegionFilter health) {
            return regions.pick(
                    source.id(),
                    part,
                    scope.spans(),
                    skips,
                    regions.noOperator(Priority.MEDIUM),
                    regions::hasLeader,
                    health,
                    this::worthMoving,
                    this::checkSnapshotSender,
                    region -> onWitness(region, source),
                    regions::notHot,
                    regions::noAffinity,
                    regions::replicated);
        }

        private Reason worthMoving(Region region) {
            return region.isEmpty() && !scope.movesEmptyRegions() ? Reason.REGION_EMPTY : null;
        }

        /** Checks that the leader's store can send the snapshot for the new peer. */
        private Reason checkSnapshotSender(Region region) {
            Store sender = cluster.stores().get(region.leader().storeId());
            boolean free =
                    sender != null
                            && !sender.stats().busy()
                            && cluster.limits()
                                    .allows(
                                            sender.id(),
                                            StoreLimits.Change.SEND_SNAPSHOT,
                                            region.sizeMib(),
                                            Priority.MEDIUM);
            return free ? null : Reason.REGION_SEND_SNAPSHOT_THROTTLED;
        }

        private static Reason onWitness(Region region, Store store) {
            return region.peerOn(store.id()).witness() ? Reason.REGION_NOT_MATCH_RULE : null;
        }

        private Operator move(Region region, Store source) {
            RegionFit fit = Replicas.fit(cluster, region);
            double sourceScore = balance.sourceScore(source);
            for (Store target : targets) {
                budget.spend();
                double targetScore = balance.targetScore(target);
                Reason reason = null;
                if (region.peerOn(target.id()) != null) {
                    reason = Reason.STORE_ALREADY_HAS_PEER;
                } else if (sourceScore <= targetScore
                        || !balance.improvesBalance(region, source, target)) {
                    reason = Reason.STORE_SCORE_DISALLOWED;
                } else if (!Moves.allowPeer(cluster, fit, source.id(), target)) {
                    reason = Reason.STORE_NOT_MATCH_RULE;
                }
                if (reason != null) {
                    skips.target(region.id(), target.id(), reason);
                    continue;
                }
                Operator operator = move(region, source, target, sourceScore, targetScore);
                if (operator != null) {
                    return operator;
                }
            }
            return null;
        }

        private Operator move(
                Region region, Store source, Store target, double sourceScore, double targetScore) {
            Peer old = region.peerOn(source.id());
            Peer wanted = new Peer(0, target.id(), old.role(), false);
            try {
                return OperatorFactory.movePeer(
                                cluster, region, name, source.id(), wanted, OperatorKind.REGION)
                        .withinRules()
                        .info("sourceScore", LeaderBalancer.formatScore(sourceScore))
                        .info("targetScore", LeaderBalancer.formatScore(targetScore));
            } catch (OperatorRefused e) {
                skips.target(region.id(), target.id(), Reason.CREATE_OPERATOR_FAILED);
                return null;
            }
        }
    }
}
