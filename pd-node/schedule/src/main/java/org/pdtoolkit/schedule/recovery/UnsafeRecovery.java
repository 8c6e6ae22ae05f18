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

/**
 * Leads regions out of the loss of most of their voters. In each round every store that is left
 * gets a plan on its heartbeat and reports all its peers when it has done it; what they say decides
 * what comes next ({@link Stage}). It ends when every region can elect a leader and no key is left
 * without a region. Meanwhile nothing is scheduled.
 *
 * <p>What cannot be repaired ends it as failed, after the forced leaders have stepped down.
 *
 * <p>Thread: the owner of the cluster. A new leader of PD knows nothing of it: people ask again.
 */
public final class UnsafeRecovery {
    private static final long PLAN_MILLIS = 60_000;

    /**
     * What somebody asks for.
     *
     * @param lostStores they never come back
     * @param guess no stores are named: every store that is not known to be there is lost
     * @param timeoutMillis for all of it
     * @param planMillis a store that has not reported after so long gets its plan again; 0: as long
     *     as PD waits
     * @param sure empty regions may overlap peers that are still there
     */
    public record Request(
            Set<Long> lostStores,
            boolean guess,
            long timeoutMillis,
            long planMillis,
            boolean sure) {
        public Request {
            TreeSet<Long> sorted = new TreeSet<>(Long::compareUnsigned);
            sorted.addAll(lostStores);
            lostStores = sorted;
            planMillis = planMillis == 0 ? PLAN_MILLIS : planMillis;
        }
    }

    /**
     * Something that has happened.
     *
     * @param at monotonic milliseconds
     * @param actions by {@code store N}
     */
    public record Event(
            String info, long at, Map<String, List<String>> actions, List<String> details) {}

    private final Cluster cluster;
    private final List<Event> events = new ArrayList<>();
    private final List<Region> forgotten = new ArrayList<>();

    /** Of stores that are left; null: not in this round. */
    private final Map<Long, List<PeerReport>> reports = new TreeMap<>(Long::compareUnsigned);

    /** When a store gets its plan again. */
    private final Map<Long, Long> plannedUntil = new HashMap<>();

    private final List<Long> spareIds = new ArrayList<>();
    private Stage stage = Stage.IDLE;
    private Request request;
    private Survivors survivors;
    private Affected affected;
    private Plans plans = new Plans();
    private String error;
    private boolean changed;
    private long step;
    private long until;

    public UnsafeRecovery(Cluster cluster) {
        this.cluster = cluster;
    }

    public boolean running() {
        return stage.running();
    }

    /**
     * Whether {@link #start} can be asked for this.
     *
     * @throws RecoveryRefused if not
     */
    public void check(Request wanted) {
        if (running()) {
            throw new RecoveryRefused(Problem.RUNNING, 0);
        }
        if (!wanted.guess() && wanted.lostStores().isEmpty()) {
            throw new RecoveryRefused(Problem.NO_STORE, 0);
        }
        for (long id : wanted.lostStores()) {
            Store store = cluster.stores().get(id);
            if (store == null) {
                throw new RecoveryRefused(Problem.STORE_UNKNOWN, id);
            }
            if (!store.removed() && !store.silent(cluster.now())) {
                throw new RecoveryRefused(Problem.STORE_CONNECTED, id);
            }
        }
    }

    /**
     * Begins. The lost stores are out of the cluster already.
     *
     * @param firstStep higher than any of an earlier recovery, also under another leader
     */
    public void start(Request wanted, long firstStep) {
        if (running()) {
            throw new RecoveryRefused(Problem.RUNNING, 0);
        }
        request = wanted;
        events.clear();
        reports.clear();
        for (Store store : cluster.stores().all()) {
            boolean gone = store.removed() || store.info().physicallyDestroyed();
            if (!gone && !wanted.lostStores().contains(store.id())) {
                reports.put(store.id(), null);
            }
        }
        Set<Long> alive = new TreeSet<>(Long::compareUnsigned);
        alive.addAll(reports.keySet());
        survivors = new Survivors(wanted.lostStores(), alive, wanted.guess());
        affected = new Affected();
        error = null;
        changed = false;
        step = firstStep;
        until = cluster.now() + wanted.timeoutMillis();
        enter(Stage.COLLECT, new Plans());
    }

    /** Has forced leaders step down and ends. What stores are doing they finish. */
    public void abort() {
        if (!running()) {
            throw new RecoveryRefused(Problem.NOT_RUNNING, 0);
        }
        if (stage != Stage.RELEASE) {
            fail("aborted by operator");
        }
    }

    /**
     * A store has sent a heartbeat.
     *
     * @param reportedStep of the plan that it has carried out
     * @param reported all its peers; null when the heartbeat has no report
     * @return what it is to do now; null for nothing
     */
    public RecoveryPlan heard(long storeId, long reportedStep, List<PeerReport> reported) {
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
                goOn();
            }
        } catch (RecoveryFailure e) {
            fail(e.getMessage());
        }
        return running() ? plan(storeId) : null;
    }

    /** Plans are derived from the reported key ranges, and new regions need unused ids. */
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

    private void goOn() {
        ReportedRegions reported = new ReportedRegions(reports.values(), survivors);
        PlanMaker maker = new PlanMaker(cluster, survivors, reported, affected);
        for (Stage next : stage.next()) {
            if (next == Stage.CREATE && !hasIds(2 * maker.holes())) {
                // The next heartbeat tries again.
                return;
            }
            Plans found =
                    switch (next) {
                        case GIVE_UP_TIFLASH -> maker.giveUpTiflash();
                        case FORCE_MERGING -> maker.force(true);
                        case FORCE -> maker.force(false);
                        case DEMOTE -> maker.demote();
                        case CREATE -> maker.create(spareIds, request.sure());
                        case RELEASE -> maker.release();
                        case IDLE, COLLECT, FINISHED, FAILED -> throw new IllegalStateException();
                    };
            if (!found.isEmpty()) {
                changed = true;
                enter(next, found);
                return;
            }
        }
        if (error == null && changed) {
            forget(reported);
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

    /** Regions that are not as they were are reported anew, and must not seem out of date then. */
    private void forget(ReportedRegions reported) {
        List<Long> ids = new ArrayList<>();
        cluster.regions()
                .snapshot()
                .each(
                        known -> {
                            PeerReport now = reported.get(known.id());
                            if (now == null
                                    || !now.region().epoch().equals(known.epoch())
                                    || !now.region().span().equals(known.span())) {
                                ids.add(known.id());
                            }
                        });
        ids.forEach(id -> forgotten.add(cluster.regions().remove(id)));
    }

    /** Regions that the last recovery has had forgotten; each is handed out once. */
    public List<Region> takeForgotten() {
        List<Region> taken = List.copyOf(forgotten);
        forgotten.clear();
        return taken;
    }

    /**
     * The first failure counts. Forced leaders step down before all ends: they block their regions.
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
                    request.guess()
                            ? "auto detect mode with no specified Failed stores"
                            : "Failed stores " + Texts.ids(request.lostStores()));
            if (request.sure()) {
                details.add("paranoid check disabled");
            }
            if (request.planMillis() != PLAN_MILLIS) {
                details.add("plan execution timeout " + Texts.duration(request.planMillis()));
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

    /** All that has happened since the start. */
    public List<Event> events() {
        return List.copyOf(events);
    }

    /** All that has happened, and while it runs at the end who is waited for. */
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
                            missing > 0 ? waiting() : List.of()));
        }
        return shown;
    }

    private List<String> waiting() {
        List<Long> unasked = new ArrayList<>();
        List<Long> answered = new ArrayList<>();
        List<Long> asked = new ArrayList<>();
        reports.forEach(
                (id, report) -> {
                    List<Long> silent = plannedUntil.containsKey(id) ? asked : unasked;
                    (report != null ? answered : silent).add(id);
                });
        return List.of(
                "Stores that have not dispatched plan: " + Texts.ids(unasked),
                "Stores that have reported to PD: " + Texts.ids(answered),
                "Stores that have not reported to PD: " + Texts.ids(asked));
    }
}
