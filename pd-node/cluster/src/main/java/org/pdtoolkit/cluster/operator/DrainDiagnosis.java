package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.cluster.operator.Finding.Cause;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.DrainCheck;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreProgress;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.units.GoDuration;

/**
 * Explains the removal of an Offline store: what is left to move, and why it does not move.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class DrainDiagnosis {
    private static final String SOURCE = "drain";

    /**
     * The number of regions that are checked, which bounds the time on the "regions" thread. Stuck
     * regions stay on the store, so the sample contains them at the latest when the others are
     * gone.
     */
    private static final int SAMPLE_MAX = 64;

    private static final double ESTIMATE_SECONDS_MAX = 365 * 86_400.0;

    private static final Set<Cause> PACED =
            EnumSet.of(Cause.MOVING, Cause.STORE_LIMIT, Cause.SCHEDULE_LIMIT);

    private final Scheduling state;
    private final Store store;
    private final StoreRegions regions;
    private final RepairDiagnosis repair;

    DrainDiagnosis(Scheduling state, Store store) {
        this.state = state;
        this.store = store;
        regions = state.cluster().regions().onStore(store.id());
        repair = new RepairDiagnosis(state);
    }

    /** Returns what is left, followed by the causes; the blocking causes come first. */
    List<Finding> findings() {
        List<Finding> causes = new ArrayList<>();
        if (regions.count() == 0) {
            causes.add(whyNotTombstone());
        } else {
            causes.addAll(repair.halts());
            causes.addAll(repair.disabledRepair());
            causes.addAll(repair.disabledDrain());
            causes.addAll(sample(!causes.isEmpty()));
        }
        causes.sort(Comparator.comparing(cause -> !cause.blocking()));
        List<Finding> all = new ArrayList<>();
        all.add(remaining(causes.stream().anyMatch(DrainDiagnosis::delaysForAnUnknownTime)));
        causes.forEach(cause -> all.add(cause.reworded(SOURCE, cause.reason())));
        return all;
    }

    /** Only operators and rate limits give a drain the pace from which its end is estimated. */
    private static boolean delaysForAnUnknownTime(Finding cause) {
        return cause.blocking() || !PACED.contains(cause.cause());
    }

    private Finding remaining(boolean stuck) {
        String text = "no regions left";
        if (regions.count() > 0) {
            text =
                    "%s left (%s MiB, %s)"
                            .formatted(
                                    count(regions.count(), "region"),
                                    Long.toString(regions.sizeMib()),
                                    count(regions.count(StoreRegions.Part.LEADER), "leader"));
            StoreProgress progress = state.storeLifecycle().progress(store.id());
            if (!stuck
                    && progress != null
                    && progress.secondsLeft() > 0
                    && progress.secondsLeft() < ESTIMATE_SECONDS_MAX) {
                long millis = 1_000 * (long) Math.ceil(progress.secondsLeft());
                text += ", about " + GoDuration.formatMillis(millis) + " to go";
            }
        }
        return Finding.of(SOURCE, Cause.REMAINING, text)
                .onStore(store.id())
                .forRegions(regions.count(), 0);
    }

    private Finding whyNotTombstone() {
        return switch (new DrainCheck(state.cluster()).check(store)) {
            case DRAINED, HAS_PEERS ->
                    Finding.of(
                            SOURCE, Cause.DRAINED, "the store becomes Tombstone at the next check");
            case REPORTS_REGIONS ->
                    Finding.of(
                                    SOURCE,
                                    Cause.STORE_REPORTS_REGIONS,
                                    "the store's own heartbeat still reports "
                                            + count(store.stats().regionCount(), "region"))
                            .withStep("wait; if the count does not fall, stop the store", false);
            case NOT_HEARD_YET ->
                    Finding.of(
                            SOURCE,
                            Cause.UNVERIFIED,
                            "the store has not sent a heartbeat to the new PD leader yet");
            case RECOVERING ->
                    Finding.of(
                            SOURCE,
                            Cause.UNVERIFIED,
                            "the store stays Offline until unsafe recovery has ended");
            case CACHE_INCOMPLETE ->
                    Finding.of(
                                    SOURCE,
                                    Cause.UNVERIFIED,
                                    "PD cannot verify that the store is empty: the store has not"
                                            + " confirmed it, and region heartbeats do not cover"
                                            + " all keys")
                            .withStep(
                                    "start the store, or check 'pdctl region range-holes'",
                                    state.patrol().prepared());
        };
    }

    /**
     * Checks a sample of the store's regions, and counts the regions with each cause.
     *
     * @param stopped whether the checkers are known not to run, so that their remarks add nothing
     */
    private List<Finding> sample(boolean stopped) {
        List<Region> sample = regions.sample(SAMPLE_MAX);
        Map<Finding, List<Long>> causes = new LinkedHashMap<>();
        Set<Long> lostStores = new TreeSet<>(Long::compareUnsigned);
        List<Long> withoutQuorum = new ArrayList<>();
        for (Region region : sample) {
            Set<Long> lost = repair.lostVoters(region);
            if (lost.isEmpty()) {
                for (Finding cause : causes(region, stopped)) {
                    causes.computeIfAbsent(cause, key -> new ArrayList<>()).add(region.id());
                }
            } else {
                lostStores.addAll(lost);
                withoutQuorum.add(region.id());
            }
        }
        if (!withoutQuorum.isEmpty()) {
            causes.put(RepairDiagnosis.noQuorum(lostStores), withoutQuorum);
        }
        return summarize(causes, sample.size());
    }

    /**
     * Returns one finding per cause. Regions on different stores have different candidate stores,
     * so the finding names those of one region.
     */
    private List<Finding> summarize(Map<Finding, List<Long>> causes, int sampled) {
        Map<List<Object>, List<Finding>> groups = new LinkedHashMap<>();
        for (Finding cause : causes.keySet()) {
            boolean general = cause.cause() == Cause.MOVING || cause.cause() == Cause.NO_OPERATOR;
            List<Object> key =
                    List.of(cause.cause(), cause.blocking(), general ? cause.reason() : "");
            groups.computeIfAbsent(key, unused -> new ArrayList<>()).add(cause);
        }
        List<Finding> found = new ArrayList<>();
        for (List<Finding> group : groups.values()) {
            Finding first = group.get(0);
            long example = causes.get(first).get(0);
            int affected =
                    (int)
                            group.stream()
                                    .flatMap(cause -> causes.get(cause).stream())
                                    .distinct()
                                    .count();
            String share =
                    sampled == regions.count()
                            ? count(affected, "region")
                            : affected + " of " + sampled + " sampled regions";
            if (group.size() > 1) {
                share += ", such as region " + Long.toUnsignedString(example);
            }
            found.add(
                    first.reworded(SOURCE, share + ": " + first.reason())
                            .forRegions(affected, example));
        }
        return found;
    }

    private List<Finding> causes(Region region, boolean stopped) {
        if (state.operators().get(region.id()) != null) {
            return List.of(Finding.of(SOURCE, Cause.MOVING, "an operator is running"));
        }
        Set<Reason> reasons = new LinkedHashSet<>();
        List<Operator> next =
                state.patrol()
                        .check()
                        .explain(
                                region,
                                (by, reason, regionId, storeId) -> {
                                    if (storeId == 0 && by.matches("(rule|replica)-checker")) {
                                        reasons.add(reason);
                                    }
                                });
        if (!next.isEmpty() && !state.operators().exceedsLimits(next)) {
            return stopped ? List.of() : List.of(Finding.of(SOURCE, Cause.MOVING, "ready to move"));
        }
        List<Finding> targets = repair.missingTargets(region, next);
        if (!targets.isEmpty() || stopped) {
            return targets;
        }
        if (!next.isEmpty()) {
            reasons.add(Reason.STORE_LIMIT_EXCEEDED);
        }
        return List.of(noOperator(reasons));
    }

    private Finding noOperator(Set<Reason> reasons) {
        Reason reason = reasons.stream().findFirst().orElse(null);
        if (reason == Reason.SCHEDULE_LIMIT_REACHED) {
            return Finding.of(
                    SOURCE,
                    Cause.SCHEDULE_LIMIT,
                    new ReasonText(state).of(reason, "rule-checker", 0));
        }
        String text =
                reason == null
                        ? "the checkers create no operator"
                        : reason == Reason.NOT_PREPARED
                                ? "no region heartbeat has reached this PD leader"
                                : new ReasonText(state).of(reason, "", 0);
        return Finding.of(SOURCE, Cause.NO_OPERATOR, text);
    }

    private static String count(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
