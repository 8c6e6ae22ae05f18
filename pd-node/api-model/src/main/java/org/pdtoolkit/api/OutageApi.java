package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.util.List;
import org.pdtoolkit.schedule.outage.FaultTolerance;
import org.pdtoolkit.schedule.outage.OutageVerdict;

/** Whether stores may stop, and the stores in maintenance. pd-server serves none of it. */
public final class OutageApi {
    public static final Route<Verdict> OK_TO_STOP =
            Route.of("GET", V1 + "stores/ok-to-stop").returning(Verdict.class);
    public static final Route<Tolerance> TOLERANCE =
            Route.of("GET", V1 + "stores/fault-tolerance").returning(Tolerance.class);
    public static final Route<Maintenances> MAINTENANCE =
            Route.of("GET", V1 + "stores/maintenance").returning(Maintenances.class);
    public static final Route<MaintenanceBegun> BEGIN_MAINTENANCE =
            Route.of("POST", V1 + "stores/maintenance")
                    .returning(MaintenanceBegun.class)
                    .taking(MaintenanceRequest.class);
    public static final Route<Object> END_MAINTENANCE =
            Route.of("DELETE", V1 + "stores/maintenance");

    private OutageApi() {}

    /** The JSON of an {@link OutageVerdict}. */
    public record Verdict(
            boolean ok,
            @Unsigned List<Long> storeIds,
            long regions,
            @Doc("the regions with a peer on these stores") long affectedRegions,
            List<Problem> problems,
            @Doc("the stores relied on that have sent no heartbeat since the check started")
                    @Unsigned
                    List<Long> unconfirmedStoreIds,
            @Doc("the state of dr-auto-sync; absent in majority mode") @Omitted String drState,
            @Doc("whether the stop takes a region's last voter in one site") @Nullable
                    Boolean needsAsync,
            @Omitted List<String> warnings) {
        public static Verdict of(OutageVerdict verdict) {
            return new Verdict(
                    verdict.safe(),
                    verdict.stores(),
                    verdict.regions(),
                    verdict.affected(),
                    verdict.problems().stream().map(Problem::of).toList(),
                    verdict.unconfirmed(),
                    verdict.drState(),
                    verdict.drState().isEmpty() ? null : verdict.needsAsync(),
                    verdict.warnings());
        }

        public OutageVerdict verdict() {
            return new OutageVerdict(
                    storeIds,
                    regions,
                    affectedRegions,
                    problems.stream().map(Problem::problem).toList(),
                    unconfirmedStoreIds,
                    drState,
                    Boolean.TRUE.equals(needsAsync),
                    warnings);
        }
    }

    /** One reason why the stores must not stop. */
    public record Problem(
            @Doc("such as majority, store_down or pending_peer") String cause,
            String message,
            @Doc("the number of regions, or of key ranges for holes; 0 for pd_members") long count,
            @Doc("the other stores at fault") @Unsigned List<Long> storeIds,
            @Doc("at most 100") List<Example> examples) {
        static Problem of(OutageVerdict.Problem problem) {
            return new Problem(
                    problem.cause(),
                    problem.message(),
                    problem.count(),
                    problem.stores(),
                    problem.examples().stream()
                            .map(one -> new Example(one.region(), one.detail()))
                            .toList());
        }

        OutageVerdict.Problem problem() {
            return new OutageVerdict.Problem(
                    cause,
                    message,
                    count,
                    storeIds,
                    examples.stream()
                            .map(one -> new OutageVerdict.Example(one.regionId, one.detail))
                            .toList());
        }
    }

    /** A region that has a problem. */
    public record Example(@Doc("0 for a hole") @Unsigned long regionId, String detail) {}

    /** The JSON of a {@link FaultTolerance}. */
    public record Tolerance(
            String summary,
            long regions,
            long unavailableRegions,
            long unreportedRegions,
            long holes,
            List<Level> levels) {
        public static Tolerance of(FaultTolerance tolerance) {
            return new Tolerance(
                    tolerance.summary(),
                    tolerance.regions(),
                    tolerance.unavailable(),
                    tolerance.unreported(),
                    tolerance.holes(),
                    tolerance.levels().stream().map(Level::of).toList());
        }

        public FaultTolerance tolerance() {
            return new FaultTolerance(
                    regions,
                    unavailableRegions,
                    unreportedRegions,
                    holes,
                    levels.stream().map(Level::level).toList());
        }
    }

    /** How many stores, hosts or zones may fail together. */
    public record Level(
            String name,
            long domains,
            int survives,
            List<Risk> risks,
            @Unsigned List<Long> unlabeledStoreIds) {
        static Level of(FaultTolerance.Level level) {
            return new Level(
                    level.name(),
                    level.domains(),
                    level.survives(),
                    level.risks().stream()
                            .map(one -> new Risk(one.domain(), one.regions(), one.misplaced()))
                            .toList(),
                    level.unlabeled());
        }

        FaultTolerance.Level level() {
            return new FaultTolerance.Level(
                    name,
                    domains,
                    survives,
                    risks.stream()
                            .map(one ->
                                    new FaultTolerance.Risk(
                                            one.domain, one.regions, one.misplacedRegions))
                            .toList(),
                    unlabeledStoreIds);
        }
    }

    /** A domain whose loss would make regions unavailable. */
    public record Risk(String domain, long regions, long misplacedRegions) {}

    /** The stores in maintenance. */
    public record Maintenances(List<StoreInMaintenance> stores) {}

    /**
     * A store in maintenance. Times are Unix seconds.
     *
     * @param holdsAsync whether the maintenance keeps dr-auto-sync in state async
     */
    public record StoreInMaintenance(
            @Unsigned long storeId,
            String address,
            long since,
            long expires,
            long leftSeconds,
            String who,
            long startTimestampAtBegin,
            long startTimestamp,
            long lastHeartbeat,
            long leaderCount,
            boolean leadersMoved,
            boolean connected,
            boolean restarted,
            boolean busy,
            long regionCount,
            long laggingRegions,
            long unconfirmedRegions,
            boolean caughtUp,
            @Added boolean holdsAsync) {}

    /**
     * The request that begins or renews a maintenance.
     *
     * @param who the owner; by default the caller's address
     */
    public record MaintenanceRequest(
            @Omitted @Unsigned List<Long> storeIds,
            @Omitted String duration,
            @Omitted String who,
            @Omitted boolean force,
            @Omitted boolean allowTiflashOutage,
            @Omitted boolean allowAsync) {}

    /** The stores of the request, and those of them that were already in maintenance. */
    public record MaintenanceBegun(
            List<StoreInMaintenance> stores, @Unsigned List<Long> renewed, List<String> warnings) {}
}
