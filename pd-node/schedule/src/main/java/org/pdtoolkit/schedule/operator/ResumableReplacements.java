package org.pdtoolkit.schedule.operator;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Tracks peer replacements whose operator ended before the new learner had caught up. PD removes
 * such a learner and starts again, so the replacement may never finish for a large region. Here the
 * next operator reuses the existing learner. Each replacement is resumed at most once.
 */
final class ResumableReplacements {
    private static final long KEPT_MILLIS = 600_000;

    private record Replacement(Operator operator, Peer old, Peer learner) {}

    private final Cluster cluster;

    /** Interrupted replacements by region id, oldest first. */
    private final Map<Long, Replacement> ended = new LinkedHashMap<>();

    ResumableReplacements(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Records the unfinished replacement, if any, of an operator that has ended. */
    void ended(Operator operator) {
        ended.remove(operator.regionId());
        Region region = cluster.regions().get(operator.regionId());
        if (region == null || operator.status() == Operator.Status.SUCCESS) {
            return;
        }
        List<AddLearner> added = operator.stepsOf(AddLearner.class);
        List<RemovePeer> removed = operator.stepsOf(RemovePeer.class);
        // Track only operators that replace exactly one peer. Skip an operator whose AddLearner
        // step has no snapshot sender (0), because that operator is itself a resumed replacement.
        if (added.size() == 1 && removed.size() == 1 && added.get(0).sender() != 0) {
            Peer old = removed.get(0).peer();
            Peer learner = added.get(0).peer();
            if (!old.isLearner() && canResume(region, old, learner)) {
                ended.put(operator.regionId(), new Replacement(operator, old, learner));
            }
        }
    }

    private static boolean canResume(Region region, Peer old, Peer learner) {
        Peer there = region.peer(learner.id());
        return there != null && there.isLearner() && region.peer(old.id()) != null;
    }

    /**
     * Returns the operator to run for the region. If the new operator {@code found} would undo or
     * restart an interrupted peer replacement, the result is an operator that resumes that
     * replacement. Otherwise the result is {@code found}.
     */
    Operator resumeOrKeep(Operator found) {
        Region region = cluster.regions().get(found.regionId());
        Replacement earlier = ended.get(found.regionId());
        if (region == null
                || earlier == null
                || !canResume(region, earlier.old, earlier.learner)
                || !(undoes(found, earlier) || repeats(found, earlier))) {
            return found;
        }
        StoreAssessment store = cluster.assess(earlier.learner.storeId());
        if (!store.connected()
                || store.is(State.MAINTENANCE)
                || store.is(State.LEAVING)
                || store.outOfSpace()
                || region.down(earlier.learner.id()) != null) {
            return found;
        }
        try {
            return OperatorBuilder.of(cluster, region, earlier.operator.description())
                    .remove(earlier.old.storeId())
                    .promoteWhenReady(earlier.learner.storeId())
                    .kinds(earlier.operator.kinds())
                    .priority(earlier.operator.priority())
                    .build();
        } catch (OperatorRefused e) {
            return found;
        }
    }

    /**
     * Returns whether the operator removes the learner although the old peer still needs replacing.
     */
    private boolean undoes(Operator found, Replacement earlier) {
        Store old = cluster.stores().get(earlier.old.storeId());
        return found.steps().size() == 1
                && found.steps().get(0) instanceof RemovePeer remove
                && remove.peer().id() == earlier.learner.id()
                && old != null
                && (!old.up() || StoreFilter.down(cluster, old));
    }

    /** Returns whether the operator replaces the same peer with a different new peer. */
    private static boolean repeats(Operator found, Replacement earlier) {
        List<RemovePeer> removed = found.stepsOf(RemovePeer.class);
        return found.kinds().contains(OperatorKind.REPLICA)
                && found.stepsOf(AddLearner.class).size() == 1
                && removed.size() == 1
                && removed.get(0).peer().id() == earlier.old.id();
    }

    void removeExpired(long now) {
        Iterator<Replacement> oldest = ended.values().iterator();
        while (oldest.hasNext() && now - oldest.next().operator.endedAt() >= KEPT_MILLIS) {
            oldest.remove();
        }
    }
}
