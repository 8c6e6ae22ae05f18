package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.Kind;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.operator.Operators;
import org.pdtoolkit.schedule.operator.Orders;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Transfers leaders until each store's share matches its leader weight.
 *
 * <p>A store that is being removed gives up its leaders regardless of its score. Its peers can then
 * be moved as followers, without disturbing clients.
 */
final class EvenLeaders {
    /** Breaks ties in favor of the newest store, because that store was added deliberately. */
    private static final Comparator<Store> NEWEST =
            (one, other) -> Long.compareUnsigned(other.id(), one.id());

    private final Cluster cluster;
    private final Operators operators;
    private final String name;
    private final RegionPicker regions;
    private final RetryQuota quota = new RetryQuota();

    /**
     * @param name the scheduler name, also used as the operator description
     */
    EvenLeaders(Cluster cluster, Operators operators, String name) {
        this.cluster = cluster;
        this.operators = operators;
        this.name = name;
        regions = new RegionPicker(cluster, operators);
    }

    /**
     * @param batch the maximum number of operators, each for a different region
     */
    List<Operator> round(Field scope, int batch, Trail trail) {
        return new Round(scope, new Telling(trail, name)).run(batch);
    }

    /**
     * The state of one round. Each new operator affects the scores for later operators of the
     * round.
     */
    private final class Round {
        private final Field scope;
        private final Telling skips;
        private final Balance balance;
        private final List<Store> sources;
        private final List<Store> targets;
        private final Set<Long> mayGive;
        private final Set<Long> mayTake;
        private final Set<Long> used = new HashSet<>();
        private final List<Operator> found = new ArrayList<>();
        private double highestSource;
        private double lowestTarget;

        Round(Field scope, Telling skips) {
            this.scope = scope;
            this.skips = skips;
            balance = Balance.ofLeaders(scope, cluster, operators);
            sources = new ArrayList<>(cluster.stores().all());
            sources.removeIf(store -> !gives(store));
            targets = new ArrayList<>(cluster.stores().all());
            targets.removeIf(store -> !takes(store));
            mayGive = ids(sources.stream());
            mayTake = ids(targets.stream());
            sort();
        }

        private static Set<Long> ids(Stream<Store> stores) {
            return stores.map(Store::id).collect(Collectors.toSet());
        }

        private boolean gives(Store store) {
            Reason reason = StoreFilter.check(cluster, store, Role.LEADER_SOURCE, Priority.HIGH);
            reason = reason == null ? StoreFilter.specialSource(cluster, store) : reason;
            if (reason != null) {
                skips.source(store.id(), reason);
            }
            return reason == null;
        }

        private boolean takes(Store store) {
            Reason reason = StoreFilter.check(cluster, store, Role.LEADER_TARGET, Priority.HIGH);
            reason = reason == null ? StoreFilter.specialTarget(store) : reason;
            if (reason != null) {
                skips.target(0, store.id(), reason);
            }
            return reason == null;
        }

        private void sort() {
            sources.sort(
                    Comparator.comparing(Store::removing)
                            .thenComparingDouble(balance::score)
                            .reversed()
                            .thenComparing(NEWEST));
            targets.sort(Comparator.comparingDouble(balance::score).thenComparing(NEWEST));
            highestSource =
                    mayGive.stream()
                            .map(cluster.stores()::get)
                            .filter(store -> !store.removing() && holds(store, Part.LEADER))
                            .mapToDouble(balance::sourceScore)
                            .max()
                            .orElse(Double.NEGATIVE_INFINITY);
            lowestTarget =
                    mayTake.stream()
                            .map(cluster.stores()::get)
                            .filter(store -> holds(store, Part.FOLLOWER))
                            .mapToDouble(balance::targetScore)
                            .min()
                            .orElse(Double.POSITIVE_INFINITY);
        }

        /**
         * Returns whether the store has peers in this role. New stores and TiFlash stores have no
         * followers that could become leaders.
         */
        private boolean holds(Store store, Part part) {
            return cluster.regions().on(store.id()).count(part) > 0;
        }

        List<Operator> run(int batch) {
            if (mayGive.isEmpty() || mayTake.isEmpty()) {
                return found;
            }
            while (found.size() < batch && !(sources.isEmpty() && targets.isEmpty())) {
                if (!sources.isEmpty() && !tried(sources.get(0), true)) {
                    sources.remove(0);
                }
                if (found.size() < batch && !targets.isEmpty() && !tried(targets.get(0), false)) {
                    targets.remove(0);
                }
            }
            mayGive.addAll(mayTake);
            quota.keepOnly(mayGive);
            return found;
        }

        private boolean tried(Store store, boolean out) {
            if (out && !store.removing() && balance.sourceScore(store) <= lowestTarget) {
                skips.source(store.id(), Reason.STORE_SCORE_DISALLOWED);
                return false;
            }
            if (!out && balance.targetScore(store) >= highestSource) {
                skips.target(0, store.id(), Reason.STORE_SCORE_DISALLOWED);
                return false;
            }
            for (int tries = quota.of(store.id()); tries > 0; tries--) {
                if (out ? transferredFrom(store) : transferredTo(store)) {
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
                    regions.free(Priority.MEDIUM),
                    regions::led,
                    regions::healthy,
                    regions::notHot,
                    regions::unbound);
        }

        private boolean transferredFrom(Store source) {
            Region region = pick(source, Part.LEADER);
            if (region == null) {
                return false;
            }
            List<Store> followers =
                    region.peers().stream()
                            .filter(peer -> peer.storeId() != source.id() && mayLead(peer))
                            .filter(peer -> mayTake.contains(peer.storeId()))
                            .map(peer -> cluster.stores().get(peer.storeId()))
                            .sorted(
                                    Comparator.comparingDouble(balance::score)
                                            .thenComparing(NEWEST))
                            .toList();
            RegionFit fit = followers.isEmpty() ? null : Replicas.fit(cluster, region);
            for (Store target : followers) {
                if (transferred(region, fit, source, target)) {
                    return true;
                }
            }
            return false;
        }

        private boolean transferredTo(Store target) {
            Region region = pick(target, Part.FOLLOWER);
            if (region == null || !mayGive.contains(region.leader().storeId())) {
                return false;
            }
            Store source = cluster.stores().get(region.leader().storeId());
            return mayLead(region.peerOn(target.id()))
                    && transferred(region, Replicas.fit(cluster, region), source, target);
        }

        private boolean transferred(Region region, RegionFit fit, Store source, Store target) {
            double sourceScore = balance.sourceScore(source);
            double targetScore = balance.targetScore(target);
            Reason reason = null;
            boolean better = sourceScore > targetScore && balance.evens(region, source, target);
            if (!better && !source.removing()) {
                reason = Reason.STORE_SCORE_DISALLOWED;
            } else if (!fit.replace(source.id(), target)) {
                reason = Reason.STORE_NOT_MATCH_RULE;
            }
            if (reason != null) {
                skips.target(region.id(), target.id(), reason);
                return false;
            }
            try {
                Operator operator =
                        Orders.transferLeader(cluster, region, name, target.id(), Kind.LEADER)
                                .info("sourceScore", text(sourceScore))
                                .info("targetScore", text(targetScore));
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

    static String text(double score) {
        return String.format(Locale.ROOT, "%.2f", score);
    }
}
