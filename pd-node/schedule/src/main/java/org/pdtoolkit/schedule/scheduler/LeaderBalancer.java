package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Moves;
import org.pdtoolkit.schedule.cluster.Reason;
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
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Transfers leaders until each store's share matches its leader weight.
 *
 * <p>A store that is being removed gives up its leaders regardless of its score. Its peers can then
 * be moved as followers, without disturbing clients.
 */
final class LeaderBalancer {
    /** Orders stores so that the newest store wins a tie, because it was added to take on load. */
    private static final Comparator<Store> NEWEST =
            (one, other) -> Long.compareUnsigned(other.id(), one.id());

    private final Cluster cluster;
    private final OperatorController operators;
    private final String name;
    private final RegionPicker regions;
    private final RetryQuota quota = new RetryQuota();

    /**
     * @param name the scheduler name, also used as the operator description
     */
    LeaderBalancer(Cluster cluster, OperatorController operators, String name) {
        this.cluster = cluster;
        this.operators = operators;
        this.name = name;
        regions = new RegionPicker(cluster, operators);
    }

    /**
     * Runs one scheduling round and returns the leader transfer operators that it creates.
     *
     * @param batch the maximum number of operators, each for a different region
     */
    List<Operator> round(BalanceScope scope, int batch, DiagnosisListener trail) {
        return new Round(scope, new SkipRecorder(trail, name)).run(batch);
    }

    /**
     * The state of one scheduling round. Each operator that the round creates changes the store
     * scores that are used to choose its next operators.
     */
    private final class Round {
        private final BalanceScope scope;
        private final SkipRecorder skips;
        private final BalanceScorer balance;
        private final List<Store> sources;
        private final List<Store> targets;
        private final Set<Long> sourceIds;
        private final Set<Long> targetIds;
        private final Set<Long> used = new HashSet<>();
        private final List<Operator> found = new ArrayList<>();
        private double highestSource;
        private double lowestTarget;

        Round(BalanceScope scope, SkipRecorder skips) {
            this.scope = scope;
            this.skips = skips;
            balance = BalanceScorer.ofLeaders(scope, cluster, operators);
            sources = new ArrayList<>(cluster.stores().all());
            sources.removeIf(store -> !isSource(store));
            targets = new ArrayList<>(cluster.stores().all());
            targets.removeIf(store -> !isTarget(store));
            sourceIds = ids(sources.stream());
            targetIds = ids(targets.stream());
            sort();
        }

        private static Set<Long> ids(Stream<Store> stores) {
            return stores.map(Store::id).collect(Collectors.toSet());
        }

        private boolean isSource(Store store) {
            Reason reason = StoreFilter.check(cluster, store, Role.LEADER_SOURCE, Priority.HIGH);
            reason = reason == null ? StoreFilter.specialSource(cluster, store) : reason;
            if (reason != null) {
                skips.source(store.id(), reason);
            }
            return reason == null;
        }

        private boolean isTarget(Store store) {
            Reason reason = StoreFilter.check(cluster, store, Role.LEADER_TARGET, Priority.HIGH);
            reason = reason == null ? StoreFilter.specialTarget(store) : reason;
            if (reason != null) {
                skips.target(0, store.id(), reason);
            }
            return reason == null;
        }

        private void sort() {
            // This runs after each operator, so each store is scored only once.
            Map<Store, Double> scores = new IdentityHashMap<>();
            Function<Store, Double> scorer = balance::score;
            Comparator<Store> byScore =
                    Comparator.comparing(store -> scores.computeIfAbsent(store, scorer));
            sources.sort(
                    Comparator.comparing(Store::removing)
                            .thenComparing(byScore)
                            .reversed()
                            .thenComparing(NEWEST));
            targets.sort(byScore.thenComparing(NEWEST));
            highestSource =
                    sourceIds.stream()
                            .map(cluster.stores()::get)
                            .filter(store -> !store.removing() && holds(store, Part.LEADER))
                            .mapToDouble(balance::sourceScore)
                            .max()
                            .orElse(Double.NEGATIVE_INFINITY);
            lowestTarget =
                    targetIds.stream()
                            .map(cluster.stores()::get)
                            .filter(store -> holds(store, Part.FOLLOWER))
                            .mapToDouble(balance::targetScore)
                            .min()
                            .orElse(Double.POSITIVE_INFINITY);
        }

        /**
         * Returns whether the store has peers in the given role. For example, new stores and
         * TiFlash stores have no followers that could become leaders.
         */
        private boolean holds(Store store, Part part) {
            return cluster.regions().onStore(store.id()).count(part) > 0;
        }

        List<Operator> run(int batch) {
            if (sourceIds.isEmpty() || targetIds.isEmpty()) {
                return found;
            }
            while (found.size() < batch && !(sources.isEmpty() && targets.isEmpty())) {
                if (!sources.isEmpty() && !tryStore(sources.get(0), true)) {
                    sources.remove(0);
                }
                if (found.size() < batch
                        && !targets.isEmpty()
                        && !tryStore(targets.get(0), false)) {
                    targets.remove(0);
                }
            }
            sourceIds.addAll(targetIds);
            quota.keepOnly(sourceIds);
            return found;
        }

        private boolean tryStore(Store store, boolean out) {
            if (out && !store.removing() && balance.sourceScore(store) <= lowestTarget) {
                skips.source(store.id(), Reason.STORE_SCORE_DISALLOWED);
                return false;
            }
            if (!out && balance.targetScore(store) >= highestSource) {
                skips.target(0, store.id(), Reason.STORE_SCORE_DISALLOWED);
                return false;
            }
            for (int tries = quota.of(store.id()); tries > 0; tries--) {
                if (out ? tryTransferOut(store) : tryTransferIn(store)) {
                    quota.succeeded(store.id());
                    return true;
                }
            }
            quota.failed(store.id());
            return false;
        }

        private Region pick(Store store, Part part) {
            return regions.pick(
                    store.id(),
                    part,
                    scope.spans(),
                    skips,
                    region -> used.contains(region.id()) ? Reason.REGION_HAS_OPERATOR : null,
                    regions.noOperator(Priority.MEDIUM),
                    regions::hasLeader,
                    regions::healthy,
                    regions::notHot,
                    regions::noAffinity);
        }

        private boolean tryTransferOut(Store source) {
            Region region = pick(source, Part.LEADER);
            if (region == null) {
                return false;
            }
            List<Store> followers =
                    region.peers().stream()
                            .filter(peer -> peer.storeId() != source.id() && mayLead(peer))
                            .filter(peer -> targetIds.contains(peer.storeId()))
                            .map(peer -> cluster.stores().get(peer.storeId()))
                            .sorted(
                                    Comparator.comparingDouble(balance::score)
                                            .thenComparing(NEWEST))
                            .toList();

            for (Store target : followers) {
                if (tryTransfer(region, source, target)) {
                    return true;
                }
            }
            return false;
        }

        private boolean tryTransferIn(Store target) {
            Region region = pick(target, Part.FOLLOWER);
            if (region == null || !sourceIds.contains(region.leader().storeId())) {
                return false;
            }
            Store source = cluster.stores().get(region.leader().storeId());
            return mayLead(region.peerOn(target.id())) && tryTransfer(region, source, target);
        }

        private boolean tryTransfer(Region region, Store source, Store target) {
            double sourceScore = balance.sourceScore(source);
            double targetScore = balance.targetScore(target);
            Reason reason = null;
            boolean better =
                    sourceScore > targetScore && balance.improvesBalance(region, source, target);
            if (!better && !source.removing()) {
                reason = Reason.STORE_SCORE_DISALLOWED;
            } else if (!Moves.allowLeader(cluster, region, target)) {
                reason = Reason.STORE_NOT_MATCH_RULE;
            }
            if (reason != null) {
                skips.target(region.id(), target.id(), reason);
                return false;
            }
            try {
                Operator operator =
                        OperatorFactory.transferLeader(
                                        cluster, region, name, target.id(), OperatorKind.LEADER)
                                .info("sourceScore", formatScore(sourceScore))
                                .info("targetScore", formatScore(targetScore));
                found.add(operator);
                used.add(region.id());
                balance.add(operator.influence(region));
                sort();
                return true;
            } catch (OperatorRefused e) {
                skips.target(region.id(), target.id(), Reason.CREATE_OPERATOR_FAILED);
                return false;
            }
        }
    }

    private static boolean mayLead(Peer peer) {
        return !peer.isLearner() && !peer.witness();
    }

    static String formatScore(double score) {
        return String.format(Locale.ROOT, "%.2f", score);
    }
}
