package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.query.PlacementCheck;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.query.RegionQuery;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;

/**
 * Finds the regions that need repair, and the state of each repair. A snapshot is scanned in the
 * background. The checkers run on the "regions" thread, in tasks between which heartbeats are
 * handled.
 *
 * <p>Use an instance once; no method blocks.
 */
public final class RepairSurvey {
    /** The most regions whose repair is diagnosed. */
    public static final int REGIONS_MAX = 1_000;

    /** Each diagnosis searches all stores, so above this many stores, fewer regions get one. */
    private static final int STORES_AT_MAX = 100;

    /** Bounds the regions of a task, each of which may need a search of all stores. */
    private static final int STORES_PER_TASK = 2_000;

    private static final RegionFilter UNHEALTHY =
            RegionFilter.ofChecks(
                    Set.of(
                            "miss-peer",
                            "extra-peer",
                            "down-peer",
                            "offline-peer",
                            PlacementCheck.NAME));

    /** The regions that a survey examines. The names are part of the HTTP API. */
    public enum Scope {
        /** Only counts the regions without a heartbeat, in constant time. */
        NONE,
        /** Those with a missing, surplus, down, leaving or misplaced peer. */
        UNHEALTHY,
        /** If none is unhealthy, also looks for one that awaits a split or a better location. */
        ALL
    }

    /**
     * The result of a survey.
     *
     * @param unreported the regions without a heartbeat to this PD leader, which are not examined
     * @param holes whether some keys have no region
     * @param complete false if more regions may need repair than are listed
     * @param repairs the region ids by state, in key order
     */
    public record Result(
            int unreported,
            boolean holes,
            boolean complete,
            Map<RepairState, List<Long>> repairs) {}

    private final PdScheduling cluster;
    private final Map<RepairState, List<Long>> repairs = new EnumMap<>(RepairState.class);
    private boolean complete = true;
    private int regionsMax;
    private int unreported;
    private boolean holes;
    private RegionQuery unhealthy;
    private KeySpan left = KeySpan.ALL;

    public RepairSurvey(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /**
     * Runs the survey.
     *
     * @param background runs a scan on another thread
     */
    public CompletableFuture<Result> run(
            Scope scope,
            Function<Supplier<List<Region>>, CompletableFuture<List<Region>>> background) {
        return cluster.query(this::begin)
                .thenCompose(query ->
                        scope == Scope.NONE
                                ? CompletableFuture.completedFuture(List.<Region>of())
                                : background.apply(
                                        () -> query.first(KeySpan.ALL, regionsMax).regions()))
                .thenCompose(this::diagnose)
                .thenCompose(done ->
                        scope == Scope.ALL
                                        && Set.of(RepairState.DEFERRED)
                                                .containsAll(repairs.keySet())
                                ? cluster.inSteps(this::checkSome)
                                : CompletableFuture.completedFuture(null))
                .thenApply(done -> new Result(unreported, holes, complete, repairs));
    }

    /** Counts before the scan, so that a region that reports meanwhile is not taken as examined. */
    private RegionQuery begin(Scheduling state) {
        RegionIndex regions = state.cluster().regions();
        unreported = regions.size() - regions.reported();
        holes = !regions.coversAllKeys();
        regionsMax =
                REGIONS_MAX
                        * STORES_AT_MAX
                        / Math.max(STORES_AT_MAX, state.cluster().stores().all().size());
        unhealthy = RegionQuery.of(state.cluster(), UNHEALTHY, false);
        return unhealthy;
    }

    private CompletableFuture<Void> diagnose(List<Region> scanned) {
        complete = scanned.size() < regionsMax;
        Iterator<Region> next = scanned.iterator();
        return cluster.inSteps(state -> {
            for (int more = 1 + regionsPerTask(state) / 10; more > 0 && next.hasNext(); more--) {
                // The region may have changed since the scan.
                Region region = state.cluster().regions().get(next.next().id());
                if (region != null
                        && state.cluster().regions().reported(region)
                        && unhealthy.accepts(region)) {
                    add(state, region);
                }
            }
            return next.hasNext();
        });
    }

    private static int regionsPerTask(Scheduling state) {
        return 10 + STORES_PER_TASK / (10 + state.cluster().stores().all().size());
    }

    private void add(Scheduling state, Region region) {
        repairs.computeIfAbsent(
                        new RegionDiagnosis(state, region).repairState(), key -> new ArrayList<>())
                .add(region.id());
    }

    /** Returns whether regions are left to check. */
    private boolean checkSome(Scheduling state) {
        int limit = regionsPerTask(state);
        List<Region> some = state.cluster().regions().scan(left, limit);
        Region found = state.patrol().check().firstWithWork(some);
        if (found != null) {
            complete = false;
            add(state, found);
            return false;
        }
        if (some.size() < limit || some.getLast().endKey().isEmpty()) {
            return false;
        }
        left = new KeySpan(some.getLast().endKey(), left.end());
        return true;
    }
}
