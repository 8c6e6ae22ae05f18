package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Moves;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/** Picks random regions and stores, and records why candidates are skipped. */
final class RegionPicker {
    private static final int TRIES = 10;

    /** Among more than {@link Ranges#RANGES_MAX} ranges, a try searches this many adjacent ones. */
    private static final int WINDOW = 128;

    /** Returns the reason to skip a region, or null if the region passes. */
    @FunctionalInterface
    interface RegionFilter extends Function<Region, Reason> {}

    private final Cluster cluster;
    private final OperatorController operators;

    RegionPicker(Cluster cluster, OperatorController operators) {
        this.cluster = cluster;
        this.operators = operators;
    }

    /**
     * Samples random regions and returns the first that passes all filters, or null if none does.
     *
     * @param storeId the store on which the region must have a peer in role {@code part}
     */
    Region pick(
            long storeId,
            Part part,
            List<KeySpan> spans,
            SkipRecorder skips,
            RegionFilter... tests) {
        boolean windowed = spans.size() > Ranges.RANGES_MAX;
        for (int tries = 0; tries < TRIES; tries++) {
            Region region =
                    cluster.regions()
                            .onStore(storeId)
                            .random(part, windowed ? window(spans) : spans, cluster.random());
            if (region == null) {
                if (windowed) {
                    continue;
                }
                return null;
            }
            Reason reason = firstReason(region, tests);
            if (reason == null) {
                return region;
            }
            skips.region(region.id(), storeId, reason);
        }
        return null;
    }

    private List<KeySpan> window(List<KeySpan> spans) {
        int from = cluster.random().nextInt((spans.size() + WINDOW - 1) / WINDOW) * WINDOW;
        return spans.subList(from, Math.min(spans.size(), from + WINDOW));
    }

    /** Returns whether the state of a hot region allows it to be moved now. */
    boolean movable(Region region, Priority priority, SkipRecorder skips) {
        Reason reason = firstReason(region, this::hasLeader, this::healthy, noOperator(priority));
        if (reason != null) {
            skips.region(region.id(), 0, reason);
        }
        return reason == null;
    }

    /** Returns a random store that passes the test, or null if none does. */
    Store store(Predicate<Store> test) {
        List<Store> passing = cluster.stores().all().stream().filter(test).toList();
        return passing.isEmpty() ? null : passing.get(cluster.random().nextInt(passing.size()));
    }

    /** Returns whether the region's peer on {@code source} may move to {@code target}. */
    boolean canMoveTo(
            Region region,
            RegionFit fit,
            Store source,
            Store target,
            Priority priority,
            SkipRecorder skips) {
        Reason reason = StoreFilter.check(cluster, target, Role.REGION_TARGET, priority);
        reason = reason == null ? StoreFilter.specialTarget(target) : reason;
        if (reason == null && region.peerOn(target.id()) != null) {
            reason = Reason.STORE_ALREADY_HAS_PEER;
        } else if (reason == null && !Moves.allowPeer(cluster, fit, source.id(), target)) {
            reason = Reason.STORE_NOT_MATCH_RULE;
        }
        if (reason != null) {
            skips.target(region.id(), target.id(), reason);
        }
        return reason == null;
    }

    /** Returns a shuffled copy of the collection. */
    static <T> List<T> shuffled(Collection<T> all, RandomGenerator chance) {
        List<T> shuffled = new ArrayList<>(all);
        for (int left = shuffled.size(); left > 1; left--) {
            Collections.swap(shuffled, left - 1, chance.nextInt(left));
        }
        return shuffled;
    }

    private static Reason firstReason(Region region, RegionFilter... tests) {
        for (RegionFilter test : tests) {
            Reason reason = test.apply(region);
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    /** Rejects regions with down or pending peers. */
    Reason healthy(Region region) {
        return region.healthy() ? null : Reason.REGION_UNHEALTHY;
    }

    Reason noneDown(Region region) {
        return region.downPeers().isEmpty() ? null : Reason.REGION_UNHEALTHY;
    }

    Reason hasLeader(Region region) {
        return region.leader() == null ? Reason.REGION_NO_LEADER : null;
    }

    Reason notHot(Region region) {
        return cluster.hot().hot(region.id()) ? Reason.REGION_HOT : null;
    }

    Reason noAffinity(Region region) {
        return cluster.affinity().excludesFromBalancing(region) ? Reason.REGION_AFFINITY : null;
    }

    Reason replicated(Region region) {
        if (Replicas.fullyReplicated(cluster, region)) {
            return null;
        }
        return cluster.rulesEnabled() ? Reason.REGION_NOT_MATCH_RULE : Reason.REGION_NOT_REPLICATED;
    }

    /**
     * Returns a filter that rejects regions with a running operator of {@code priority} or higher.
     */
    RegionFilter noOperator(Priority priority) {
        return region -> {
            Operator running = operators.get(region.id());
            return running != null && running.priority().compareTo(priority) >= 0
                    ? Reason.REGION_HAS_OPERATOR
                    : null;
        };
    }
}
