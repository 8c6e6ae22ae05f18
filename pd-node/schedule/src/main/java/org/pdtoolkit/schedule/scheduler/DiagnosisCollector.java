package org.pdtoolkit.schedule.scheduler;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Verdict;

/**
 * Collects the reasons why stores were skipped in one scheduling round and selects one reason per
 * store, like PD's {@code BalancePlanSummary}. A scheduler works in steps: it picks a source store,
 * a region, and a target store. The selected reason comes from the last step that the store
 * reached. Within that step the most severe reason wins, and frequency breaks ties.
 */
final class DiagnosisCollector implements DiagnosisListener {
    /**
     * Counts how often each skip reason occurred for one store in one scheduling step, such as
     * picking the source store.
     */
    private static final class Count extends EnumMap<Reason, Integer> {
        private static final long serialVersionUID = 1;

        Count() {
            super(Reason.class);
        }
    }

    private static final int SOURCE = 0;
    private static final int REGION = 1;
    private static final int TARGET = 2;

    private final Map<Long, Count[]> stores = new TreeMap<>(Long::compareUnsigned);

    @Override
    public void onSkipped(String by, Reason reason, long regionId, long storeId) {
        int step = regionId == 0 ? SOURCE : REGION;
        if (by.endsWith(SkipRecorder.TARGET)) {
            step = TARGET;
        }
        stores
                .computeIfAbsent(
                        storeId, id -> new Count[] {new Count(), new Count(), new Count()})[step]
                .merge(reason, 1, Integer::sum);
    }

    /** Returns the reason that PD's diagnosis would report for each store. */
    Map<Long, Reason> reasons() {
        Map<Long, Reason> reasons = new TreeMap<>(Long::compareUnsigned);
        stores.forEach((id, steps) -> reasons.put(id, first(steps, TARGET, REGION, SOURCE)));
        return reasons;
    }

    Map<Long, Verdict> verdicts() {
        Map<Long, Verdict> verdicts = new TreeMap<>(Long::compareUnsigned);
        stores.forEach((id, steps) ->
                verdicts.put(id, new Verdict(first(steps, REGION, SOURCE), first(steps, TARGET))));
        return verdicts;
    }

    private static Reason first(Count[] steps, int... order) {
        for (int step : order) {
            if (!steps[step].isEmpty()) {
                return mostSevere(steps[step]);
            }
        }
        return null;
    }

    private static Reason mostSevere(Count count) {
        Reason first = null;
        for (Reason reason : count.keySet()) {
            int more = first == null ? 1 : Double.compare(weight(reason), weight(first));
            if (more > 0 || (more == 0 && count.get(reason) > count.get(first))) {
                first = reason;
            }
        }
        return first;
    }

    /** Returns whether the reason is part of normal operation rather than a sign of a problem. */
    static boolean normal(Reason reason) {
        return weight(reason) < 2;
    }

    /**
     * Returns the severity of a skip reason; higher is more severe. The whole-number levels follow
     * PD's {@code plan/status.go}. Fractional values order the harmless reasons among themselves.
     */
    private static double weight(Reason reason) {
        return switch (reason) {
            case STORE_SCORE_DISALLOWED -> 1;
            case STORE_ALREADY_HAS_PEER -> 1.01;
            case STORE_NOT_MATCH_RULE -> 1.02;
            case STORE_SNAPSHOT_THROTTLED,
                    STORE_PENDING_PEER_THROTTLED,
                    STORE_ADD_PEER_THROTTLED,
                    STORE_REMOVE_PEER_THROTTLED ->
                    2;
            case STORE_REJECT_LEADER, STORE_NOT_MATCH_ISOLATION -> 3;
            case STORE_BUSY,
                    STORE_REMOVED,
                    STORE_REMOVING,
                    STORE_DOWN,
                    STORE_MAINTENANCE,
                    STORE_DISCONNECTED ->
                    4;
            case STORE_LOW_SPACE, STORE_NOT_EXISTED -> 5;
            case CREATE_OPERATOR_FAILED -> 20;
            default -> 10;
        };
    }
}
