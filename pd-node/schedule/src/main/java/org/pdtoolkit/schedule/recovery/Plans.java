package org.pdtoolkit.schedule.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.schedule.recovery.RecoveryPlan.Demotion;
import org.pdtoolkit.schedule.recovery.RecoveryPlan.Force;
import org.pdtoolkit.schedule.region.Region;

/** Collects the recovery plans that are sent to the stores in one step of unsafe recovery. */
final class Plans {
    /** The mutable plan of one store. */
    static final class Draft {
        final List<Long> tombstones = new ArrayList<>();
        final List<Demotion> demotions = new ArrayList<>();
        final List<Region> creations = new ArrayList<>();
        final TreeSet<Long> lostStores = new TreeSet<>(Long::compareUnsigned);
        final List<Long> forced = new ArrayList<>();
        boolean keepsForced;
    }

    private final Map<Long, Draft> drafts = new TreeMap<>(Long::compareUnsigned);

    Draft of(long storeId) {
        return drafts.computeIfAbsent(storeId, id -> new Draft());
    }

    boolean isEmpty() {
        return drafts.isEmpty();
    }

    /**
     * Returns the store's recovery plan. A store with nothing to do gets an empty plan, which only
     * asks it to report its peers.
     */
    RecoveryPlan plan(long storeId, long step) {
        Draft draft = drafts.getOrDefault(storeId, new Draft());
        Force force =
                draft.keepsForced || !draft.forced.isEmpty()
                        ? new Force(List.copyOf(draft.lostStores), List.copyOf(draft.forced))
                        : null;
        return new RecoveryPlan(
                step,
                List.copyOf(draft.tombstones),
                List.copyOf(draft.demotions),
                List.copyOf(draft.creations),
                force);
    }

    /** Returns descriptions of the planned actions, keyed by {@code store N}. */
    Map<String, List<String>> texts() {
        Map<String, List<String>> texts = new TreeMap<>();
        drafts.forEach((id, draft) -> {
            List<String> lines = new ArrayList<>();
            if (!draft.forced.isEmpty()) {
                lines.add("force leader on regions: " + PlanFormatter.ids(draft.forced));
            }
            draft.demotions.forEach(demotion -> lines.add(PlanFormatter.of(demotion)));
            for (long region : draft.tombstones) {
                lines.add("tombstone the peer of region " + Long.toUnsignedString(region));
            }
            draft.creations.forEach(region -> lines.add(PlanFormatter.creation(region)));
            if (!lines.isEmpty()) {
                texts.put("store " + Long.toUnsignedString(id), lines);
            }
        });
        return texts;
    }
}
