package org.pdtoolkit.schedule.recovery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.recovery.RecoveryRefused.Problem;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionValidator;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.units.GoDuration;

/**
 * Recovers regions that have lost a majority of their voters. Recovery repeats one step: every
 * surviving store receives a plan in its heartbeat response, executes it, and reports all its
 * peers. The reports determine the next {@link Stage}. Recovery finishes when every region can
 * elect a leader and every key is covered by a region. Scheduling is halted until then.
 *
 * <p>After an unrecoverable error, the force leaders step down and the recovery ends as failed.
 *
 * <p>Not thread-safe; use only on the "regions" thread. The state is not persisted, so the user
 * must repeat the request after a PD leader change.
 */
public final class UnsafeRecovery {
    private static final long PLAN_MILLIS = 60_000;

    /**
     * A request to start unsafe recovery.
     *
     * @param lostStores the stores that have failed permanently
     * @param autoDetect auto-detect mode: no stores are specified, and every store not known to be
     *     alive counts as failed
     * @param timeoutMillis the timeout for the whole recovery
     * @param planMillis the time after which a plan is resent to a store that has not reported; 0
     *     for PD's default
     * @param disableParanoidCheck whether new empty regions may overlap existing peers, or cover
     *     keys whose stores PD does not know
     */
    public record Request(
            Set<Long> lostStores,
            boolean autoDetect,
            long timeoutMillis,
            long planMillis,
            boolean disableParanoidCheck) {
        public Request {
            TreeSet<Long> sorted = new TreeSet<>(Long::compareUnsigned);
            sorted.addAll(lostStores);
            lostStores = sorted;
            planMillis = planMillis == 0 ? PLAN_MILLIS : planMillis;
        }
    }

    /**
     * An entry in the recovery's progress log.
     *
     * @param at the time of the event in monotonic milliseconds
     * @param actions the planned actions, keyed by {@code store N}
     */
    public record Event(
            String info, long at, Map<String, List<String>> actions, List<String> details) {}

    private final Cluster cluster;
    private final RecoveryEvidence evidence;
    private final List<Event> events = new ArrayList<>();
    private final List<Region> forgotten = new ArrayList<>();

    /**
     * The peers that each surviving store has reported, by store id. The value is null until the
     * store reports in the current recovery step.
     */
    private final Map<Long, List<PeerReport>> reports = new TreeMap<>(Long::compareUnsigned);

    /** For each store, the time after which its plan is resent. */
    private final Map<Long, Long> plannedUntil = new HashMap<>();

    private final List<Long> spareIds = new ArrayList<>();
    private Stage stage = Stage.IDLE;
    private Request request;
    private StoreLiveness survivors;
    private AffectedData affected;
    private Plans plans = new Plans();
    private String error;
    private boolean changed;
    private long step;
    private long until;

    public UnsafeRecovery(Cluster cluster) {
        this.cluster = cluster;
        evidence = new RecoveryEvidence(cluster, new UnregisteredStores(cluster));
    }

    /** Returns the stores without a record, which block the recovery. */
    public UnregisteredStores unregistered() {
        return evidence.unregistered();
    }

    public boolean running() {
        return stage.running();
    }

    /**
     * Checks that the request may be passed to {@link #start}.
     *
     * @throws RecoveryRefused if the request is not valid
     */
    public void check(Request wanted) {
        if (running()) {
            throw new RecoveryRefused(Problem.RUNNING, 0);
        }
        if (!wanted.autoDetect() && wanted.lostStores().isEmpty()) {
            throw new RecoveryRefused(Problem.NO_STORE, 0);
        }
        evidence.checkRequest(wanted.lostStores());
    }

    /**
     * Starts the recovery. The failed stores must already have been removed from the cluster.
     *
     * @param firstStep the step number of the first plan; must exceed the step numbers of all
     *     earlier recoveries, including those run by other PD leaders
     */
    public void start(Request wanted, long firstStep) {
        if (running()) {
            throw new RecoveryRefused(Problem.RUNNING, 0);
        }
        request = wanted;
        events.clear();
        reports.clear();
        for (Store store : cluster.stores().all()) {
            if (!RecoveryEvidence.isGone(store) && !wanted.lostStores().contains(store.id())) {
                reports.put(store.id(), null);
            }
        }
        Set<Long> alive = new TreeSet<>(Long::compareUnsigned);
        alive.addAll(reports.keySet());
        survivors = new StoreLiveness(wanted.lostStores(), alive, wanted.autoDetect());
        affected = new AffectedData();
        error = null;
        changed = false;
        step = firstStep;
        until = cluster.now() + wanted.timeoutMillis();
        enter(Stage.COLLECT, new Plans());
    }

    /**
     * Aborts the recovery and makes the force leaders step down. Stores finish their current plans.
     */
    public void abort() {
        if (!running()) {
            throw new RecoveryRefused(Problem.NOT_RUNNING, 0);
        }
        if (stage != Stage.RELEASE) {
            fail("aborted by operator");
        }
    }

    /**
     * Processes a store heartbeat.
     *
     * @param reportedStep the step of the plan that the store has executed
     * @param reported all peers of the store; null if the heartbeat has no report
     * @return the store's next plan, or null if there is none
     */
    public RecoveryPlan onStoreHeartbeat(
            long storeId, long reportedStep, List<PeerReport> reported) {
        if (!running()) {
            return null;
        }
        try {
            checkTime();
            if (request.lostStores().contains(storeId)) {
                throw new RecoveryFailure(
                        "Receive heartbeat from Failed store " + Long.toUnsignedString(storeId));
            }
            if (reported != null && reportedStep == step && reports.containsKey(storeId)) {
                reported.forEach(this::validate);
                reports.put(storeId, List.copyOf(reported));
            }
            if (!reports.isEmpty() && missing() == 0) {
                advanceStage();
            }
        } catch (RecoveryFailure e) {
            fail(e.getMessage());
        }
        return running() ? plan(storeId) : null;
    }

    /**
     * Validates a peer report from a store. Recovery plans are derived from the reported key range,
     * and new regions must not reuse the reported ids.
     */
    private void validate(PeerReport report) {
        Region region = report.region();
        String problem =
                cluster.ids().observe(region)
                        ? RegionValidator.problem(region)
                        : RegionValidator.ID_TOO_LARGE;
        if (problem != null) {
            throw new RecoveryFailure(
                    "store "
                            + Long.toUnsignedString(report.storeId())
                            + " reported invalid region "
                            + Long.toUnsignedString(region.id())
                            + ": "
                            + problem);
        }
    }

    private void checkTime() {
        if (running() && cluster.now() > until) {
            throw new RecoveryFailure("Exceeds timeout " + request.timeoutMillis() / 1_000 + "s");
        }
    }

    private int missing() {
        return (int) reports.values().stream().filter(report -> report == null).count();
    }

    private RecoveryPlan plan(long storeId) {
        if (!reports.containsKey(storeId) || reports.get(storeId) != null) {
            return null;
        }
        Long again = plannedUntil.get(storeId);
        if (again != null && cluster.now() <= again) {
            return null;
        }
        plannedUntil.put(storeId, cluster.now() + request.planMillis());
        return plans.plan(storeId, step);
    }

    private void advanceStage() {
        if (stage != Stage.RELEASE) {
            if (!unregistered().settled()) {
                // Retry on the next heartbeat.
                return;
            }
            evidence.checkReports(reports.keySet(), request.lostStores(), reports.values());
        }
        ReportedRegions reported = new ReportedRegions(reports.values(), survivors);
        RecoveryPlanner maker = new RecoveryPlanner(cluster, survivors, reported, affected);
        for (Stage next : stage.next()) {
            if (next == Stage.CREATE && !request.disableParanoidCheck()) {
                evidence.checkHoles(reported.holes().keySet());
            }
            if (next == Stage.CREATE && !hasIds(2 * maker.holes())) {
                // The new empty regions need more ids than are available now. Retry on the next
                // heartbeat.
                return;
            }
            Plans found =
                    switch (next) {
                        case GIVE_UP_TIFLASH -> maker.tombstoneTiflash();
                        case FORCE_MERGING -> maker.forceLeaders(true);
                        case FORCE -> maker.forceLeaders(false);
                        case DEMOTE -> maker.demote();
                        case CREATE -> maker.create(spareIds, request.disableParanoidCheck());
                        case RELEASE -> maker.exitForceLeaders();
                        case IDLE, COLLECT, FINISHED, FAILED -> throw new IllegalStateException();
                    };
            if (!found.isEmpty()) {
                changed = true;
                enter(next, found);
                return;
            }
        }
        if (error == null && changed) {
            evictChangedRegions(reported);
        }
        enter(error == null ? Stage.FINISHED : Stage.FAILED, new Plans());
    }

    private boolean hasIds(int count) {
        while (spareIds.size() < count) {
            long id = cluster.ids().next();
            if (id == PeerIds.NONE) {
                return false;
            }
            spareIds.add(id);
        }
        return true;
    }

    /**
     * Evicts changed regions from the cache, so that their next heartbeats are not rejected as
     * stale.
     */
    private void evictChangedRegions(ReportedRegions reported) {
        List<Long> ids = new ArrayList<>();
        cluster.regions()
                .snapshot()
                .each(known -> {
                    PeerReport now = reported.get(known.id());
                    if (now == null
                            || !now.region().epoch().equals(known.epoch())
                            || !now.region().span().equals(known.span())) {
                        ids.add(known.id());
                    }
                });
        ids.forEach(id -> forgotten.add(cluster.regions().remove(id)));
    }

    /**
     * Returns the regions that recovery has evicted from the cache, except those that a heartbeat
     * has added again. Each region is returned once.
     */
    public List<Region> takeEvicted() {
        forgotten.removeIf(region -> cluster.regions().get(region.id()) != null);
        List<Region> taken = List.copyOf(forgotten);
        forgotten.clear();
        return taken;
    }

    /**
     * Fails the recovery and keeps the first error. Force leaders step down before the recovery
     * ends, because they block their regions.
     */
    private void fail(String reason) {
        error = error == null ? reason : error;
        if (stage == Stage.RELEASE) {
            enter(Stage.FAILED, new Plans());
        } else {
            until = cluster.now() + 2 * request.planMillis();
            enter(Stage.RELEASE, new Plans());
        }
    }

    private void enter(Stage next, Plans its) {
        if (next == Stage.CREATE) {
            spareIds.clear();
        }
        stage = next;
        plans = its;
        plannedUntil.clear();
        cluster.recovering(running());
        events.add(
                new Event(
                        next == Stage.FAILED ? next.info() + error : next.info(),
                        cluster.now(),
                        its.texts(),
                        details(next)));
        reports.replaceAll((store, report) -> null);
        step++;
    }

    private List<String> details(Stage entered) {
        List<String> details = new ArrayList<>();
        if (entered == Stage.COLLECT) {
            details.add(
                    request.autoDetect()
                            ? "auto detect mode with no specified Failed stores"
                            : "Failed stores " + PlanFormatter.ids(request.lostStores()));
            if (request.disableParanoidCheck()) {
                details.add("paranoid check disabled");
            }
            if (request.planMillis() != PLAN_MILLIS) {
                details.add(
                        "plan execution timeout "
                                + GoDuration.formatWholeSeconds(request.planMillis()));
            }
        } else if (entered == Stage.RELEASE && error != null) {
            details.add("triggered by error: " + error);
        } else if (entered == Stage.FINISHED || entered == Stage.FAILED) {
            details.addAll(affected.texts());
            if (entered == Stage.FAILED && missing() > 0) {
                details.addAll(waiting());
            }
        }
        return details;
    }

    /** Returns all events since the recovery started. */
    public List<Event> events() {
        return List.copyOf(events);
    }

    /**
     * Returns all events. While the recovery runs, a final entry lists the stores that have not
     * reported.
     */
    public List<Event> show() {
        if (stage == Stage.IDLE) {
            return List.of();
        }
        try {
            checkTime();
        } catch (RecoveryFailure e) {
            fail(e.getMessage());
        }
        List<Event> shown = new ArrayList<>(events);
        if (running()) {
            int missing = missing();
            int all = reports.size();
            String info =
                    missing > 0
                            ? "Collecting reports from alive stores(" + (all - missing) + "/" + all
                            : "Collected reports from all " + all + " alive stores";
            shown.add(
                    new Event(
                            missing > 0 ? info + ")" : info,
                            cluster.now(),
                            Map.of(),
                            missing > 0 ? waiting() : delay()));
        }
        return shown;
    }

    private List<String> delay() {
        return unregistered().settled()
                ? List.of()
                : List.of("The new PD leader waits for heartbeats of stores that have no record");
    }

    private List<String> waiting() {
        List<Long> unasked = new ArrayList<>();
        List<Long> answered = new ArrayList<>();
        List<Long> asked = new ArrayList<>();
        reports.forEach((id, report) -> {
            List<Long> silent = plannedUntil.containsKey(id) ? asked : unasked;
            (report != null ? answered : silent).add(id);
        });
        return List.of(
                "Stores that have not dispatched plan: " + PlanFormatter.ids(unasked),
                "Stores that have reported to PD: " + PlanFormatter.ids(answered),
                "Stores that have not reported to PD: " + PlanFormatter.ids(asked));
    }
}
