package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Moves;
import org.pdtoolkit.schedule.cluster.PeerShare;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Influence;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.operator.StoreInfluence;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * One scheduling round of a {@link RangeJob}. Compares each store's actual and expected number of
 * peers in the job's ranges.
 */
final class RangeBalancer {
    private static final String NAME = SchedulerType.BALANCE_RANGE.text();

    private final Cluster cluster;
    private final OperatorController operators;
    private final RangeJob job;
    private final SearchBudget budget;
    private final SkipRecorder skips;
    private final RegionPicker regions;
    private final boolean leaders;

    /** The stores that may hold peers of the ranges, sorted by descending peer count. */
    private final List<Store> stores = new ArrayList<>();

    private final Map<Long, Double> expected = new HashMap<>();
    private final Map<Long, Integer> counts = new HashMap<>();

    /** The pending change in peer count from running operators, keyed by store id. */
    private final Map<Long, Long> moving = new HashMap<>();

    RangeBalancer(
            Cluster cluster,
            OperatorController operators,
            RangeJob job,
            SearchBudget budget,
            SkipRecorder skips) {
        this.cluster = cluster;
        this.operators = operators;
        this.job = job;
        this.budget = budget;
        this.skips = skips;
        regions = new RegionPicker(cluster, operators);
        leaders = job.rule().part == Part.LEADER;
        List<Store> usable = cluster.stores().all().stream().filter(this::usable).toList();
        PeerShare share = new PeerShare(cluster, usable, job.rule().part, job.spans());
        Influence running = operators.influence(job.spans());
        job.spans().forEach(span -> count(span, usable));
        for (Store store : usable) {
            double peers = share.of(store);
            if (peers > 0) {
                stores.add(store);
                expected.put(store.id(), peers);
                counts.putIfAbsent(store.id(), 0);
                StoreInfluence change = running.on(store.id());
                moving.put(store.id(), leaders ? change.leaders() : change.regions());
            }
        }
        stores.sort(
                Comparator.comparingLong(
                                (Store store) -> counts.get(store.id()) + moving.get(store.id()))
                        .reversed());
    }

    private boolean usable(Store store) {
        return store.info().tiflash() == job.engine().equals(RangeJob.TIFLASH)
                && StoreFilter.checkPermanent(cluster, store, Role.REGION_TARGET) == null;
    }

    /** Adds the peers in a range to the counts, by region or by store, whichever are fewer. */
    private void count(KeySpan span, List<Store> usable) {
        List<Part> parts = parts();
        if (cluster.regions().count(span) < usable.size()) {
            for (Region region : cluster.regions().scan(span, 0)) {
                for (Peer peer : region.peers()) {
                    if (parts.stream().anyMatch(part -> StoreRegions.isPart(part, region, peer))) {
                        counts.merge(peer.storeId(), 1, Integer::sum);
                    }
                }
            }
            return;
        }
        for (Store store : usable) {
            StoreRegions held = cluster.regions().onStore(store.id());
            parts.forEach(part -> counts.merge(store.id(), held.count(part, span), Integer::sum));
        }
    }

    private List<Part> parts() {
        return job.rule().part == Part.FOLLOWER
                ? List.of(Part.FOLLOWER, Part.LEADER, Part.LEARNER)
                : List.of(job.rule().part);
    }

    /**
     * Returns whether the stores deviate from their expected counts by at most one peer in total.
     */
    boolean balanced() {
        int difference = 0;
        for (Store store : stores) {
            difference += (int) Math.abs(expected.get(store.id()) - counts.get(store.id()));
        }
        return stores.size() > 1 && difference <= 1;
    }

    /** Creates operators. Each takes the effect of the earlier ones on the stores into account. */
    List<Operator> round(int operatorsMax) {
        Map<Long, Operator> found = new LinkedHashMap<>();
        for (int i = 0; i < operatorsMax; i++) {
            List<Operator> next = budget.search(stores, stores.size(), this::moveFrom);
            if (next.isEmpty()) {
                break;
            }
            next.forEach(operator -> found.putIfAbsent(operator.regionId(), operator));
        }
        return List.copyOf(found.values());
    }

    private Operator moveFrom(Store source) {
        if (counts.get(source.id()) <= expected.get(source.id())) {
            skips.source(source.id(), Reason.STORE_SCORE_DISALLOWED);
            return null;
        }
        Region region = pick(source);
        return region == null ? null : move(region, source);
    }

    private Region pick(Store source) {
        for (Part part : parts()) {
            Region region =
                    regions.pick(
                            source.id(),
                            part,
                            job.spans(),
                            skips,
                            regions.noOperator(Priority.MEDIUM),
                            regions::hasLeader,
                            regions::healthy,
                            regions::notHot,
                            regions::replicated);
            if (region != null) {
                return region;
            }
        }
        return null;
    }

    private Operator move(Region region, Store source) {
        RegionFit fit = Replicas.fit(cluster, region);
        for (int i = stores.size() - 1; i >= 0; i--) {
            budget.spend();
            Store target = stores.get(i);
            if (!improvesBalance(source, target)) {
                skips.target(region.id(), target.id(), Reason.STORE_SCORE_DISALLOWED);
                continue;
            }
            boolean there = leaders && region.peerOn(target.id()) != null;
            if (there
                    ? mayLead(region, target)
                    : regions.canMoveTo(region, fit, source, target, Priority.MEDIUM, skips)) {
                try {
                    Operator operator = createOperator(region, source, target, there).withinRules();
                    moving.merge(source.id(), -1L, Long::sum);
                    moving.merge(target.id(), 1L, Long::sum);
                    return operator.info("sourceScore", text(counts.get(source.id())))
                            .info("targetScore", text(counts.get(target.id())))
                            .info("sourceExpectScore", text(expected.get(source.id())))
                            .info("targetExpectScore", text(expected.get(target.id())));
                } catch (OperatorRefused e) {
                    skips.target(region.id(), target.id(), Reason.CREATE_OPERATOR_FAILED);
                }
            }
        }
        return null;
    }

    /**
     * Returns whether moving a peer improves the balance. The check is conservative: running
     * operators lower the source's peer count and raise the target's. The rules may give the two
     * different shares.
     */
    private boolean improvesBalance(Store source, Store target) {
        long from = counts.get(source.id()) - Math.abs(moving.get(source.id())) - 1;
        long to = counts.get(target.id()) + Math.abs(moving.get(target.id())) + 1;
        return counts.get(target.id()) < expected.get(target.id())
                && from - to >= Math.floor(expected.get(source.id()) - expected.get(target.id()));
    }

    private boolean mayLead(Region region, Store target) {
        Reason reason = StoreFilter.check(cluster, target, Role.LEADER_TARGET, Priority.MEDIUM);
        if (reason == null && !Moves.allowLeader(cluster, region, target)) {
            reason = Reason.STORE_NOT_MATCH_RULE;
        }
        if (reason != null) {
            skips.target(region.id(), target.id(), reason);
        }
        return reason == null;
    }

    private Operator createOperator(Region region, Store source, Store target, boolean there) {
        if (there) {
            return OperatorFactory.transferLeader(
                    cluster, region, NAME, target.id(), OperatorKind.RANGE);
        }
        Peer wanted = new Peer(0, target.id(), region.peerOn(source.id()).role(), false);
        return region.leader().storeId() == source.id()
                ? OperatorFactory.moveLeader(
                        cluster, region, NAME, source.id(), wanted, OperatorKind.RANGE)
                : OperatorFactory.movePeer(
                        cluster, region, NAME, source.id(), wanted, OperatorKind.RANGE);
    }

    private static String text(double score) {
        return LeaderBalancer.formatScore(score);
    }
}
