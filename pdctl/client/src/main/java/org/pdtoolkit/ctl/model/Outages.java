package org.pdtoolkit.ctl.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.OutageApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.outage.Cause;
import org.pdtoolkit.schedule.outage.ClusterFacts;
import org.pdtoolkit.schedule.outage.FaultTolerance;
import org.pdtoolkit.schedule.outage.OutageCheck;
import org.pdtoolkit.schedule.outage.OutageVerdict;
import org.pdtoolkit.schedule.outage.RegionSink;
import org.pdtoolkit.schedule.outage.StoreHealth;
import org.pdtoolkit.schedule.outage.ToleranceCheck;
import org.pdtoolkit.schedule.region.RegionRun;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreKind;

/**
 * Finds out whether stores may stop, and which failures the cluster survives.
 *
 * <p>pd-node computes both from its region cache. For a server without these endpoints, this class
 * runs the same code on the stores, operators and regions that it downloads. Use one instance for
 * one question. A debug bundle is judged in the same way, without any waiting.
 */
public final class Outages {
    private static final long POLL_MILLIS = 400;
    private static final long FIRST_HEARTBEAT_POLL_MILLIS = 1_000;

    /** A split leaves a hole until both halves have reported, so a scan with holes is repeated. */
    private static final int HOLE_RETRIES = 2;

    private static final long PROGRESS_REGIONS = 100_000;

    /** TiKV reports an idle region once a minute. */
    static final long IDLE_REPORT_SECONDS = 65;

    /** TiFlash waits at most 20 minutes for its regions before it takes queries. */
    private static final long TIFLASH_START_SECONDS = 1_800;

    private final PdClient client;
    private final long startedNanos = System.nanoTime();
    private Consumer<String> progress = text -> {};

    /** The stores that the caller says may stop at any moment; null to use leader evictions. */
    private Collection<Long> mayStop;

    /** The first store list read; null while the server computes the verdicts. */
    private StoreLiveness firstStores;

    private long firstReadMillis;
    private boolean acceptsUnknown;

    public Outages(PdClient client) {
        this.client = client;
    }

    /** Sets the listener for one-line notes about waits and long scans. */
    public Outages onProgress(Consumer<String> listener) {
        progress = listener;
        return this;
    }

    /** Sets whether a TiFlash store counts as a replica if its status cannot be read. */
    public Outages acceptingUnknownTiflash(boolean accept) {
        acceptsUnknown = accept;
        return this;
    }

    /**
     * Names other stores that may stop at any moment. pd-node adds its stores in maintenance. For
     * other servers, the list replaces the default: the stores in {@code evict-leader-scheduler}.
     */
    public Outages mayStop(Collection<Long> stores) {
        mayStop = List.copyOf(stores);
        return this;
    }

    /**
     * Returns the seconds until every idle region has reported to this PD leader: a whole interval
     * if the leader's age is unknown, and 0 or less if they are overdue.
     */
    public long secondsUntilReported() {
        Duration age = StoreLiveness.leaderAge(client, client.now().toEpochMilli());
        return IDLE_REPORT_SECONDS - (age.isNegative() ? 0 : age.toSeconds());
    }

    /**
     * Returns whether the stores may stop together. PD cannot see that a store has failed since its
     * last heartbeat, so a safe verdict is returned only after each store that it relies on has
     * sent a new one. That takes up to {@link StoreAssessment#LATE_MILLIS}. A new PD leader gets
     * the same time to receive the first heartbeats.
     *
     * @param accepted the causes that the user accepts; the verdict omits them
     * @throws CtlException with {@link ExitCode#NOT_FOUND} if a store does not exist
     */
    public OutageVerdict okToStop(Collection<Long> stores, Cause... accepted) {
        if (client.connection().isOffline()) {
            return okToStopNow(stores, accepted);
        }
        boolean announced = false;
        while (true) {
            OutageVerdict verdict = afterFirstHeartbeats(stores, accepted);
            if (!verdict.safe() || verdict.unconfirmed().isEmpty()) {
                return verdict;
            }
            if (firstStores != null && awaited(verdict).isEmpty()) {
                // The heartbeats arrived during the scan.
                return verdict.confirmed();
            }
            if (!announced) {
                announced = true;
                progress.accept(
                        "waiting for the next heartbeat of "
                                + OutageVerdict.storeNames(verdict.unconfirmed()));
            }
            do {
                client.pause(POLL_MILLIS);
            } while (firstStores != null
                    && awaited(verdict).stream()
                            .anyMatch(store -> store.assessment().voteObstacle() == null));
        }
    }

    private OutageVerdict afterFirstHeartbeats(Collection<Long> stores, Cause... accepted) {
        for (long paused = 0; ; paused += FIRST_HEARTBEAT_POLL_MILLIS) {
            OutageVerdict verdict = okToStopNow(stores, accepted);
            if (!verdict.undecided()
                    || !(verdict.has(Cause.STORE_UNKNOWN) || verdict.has(Cause.NOT_REPORTED))
                    || Math.max(paused, elapsedMillis()) >= StoreAssessment.LATE_MILLIS) {
                return verdict;
            }
            if (paused == 0) {
                progress.accept(
                        "waiting for the first heartbeats of stores and regions to this PD leader");
            }
            client.pause(FIRST_HEARTBEAT_POLL_MILLIS);
        }
    }

    /** Like {@link #okToStop}, but judges by the heartbeats so far and does not wait. */
    public OutageVerdict okToStopNow(Collection<Long> stores, Cause... accepted) {
        for (int retries = 0; ; retries++) {
            OutageVerdict verdict = evaluate(stores, Set.of());
            for (OutageVerdict.Problem problem : verdict.problems()) {
                if (problem.is(Cause.NO_SUCH_STORE)) {
                    throw CtlException.notFound(
                            problem.message(), "'pdctl store' lists the stores");
                }
            }
            if (!verdict.has(Cause.LAST_TIFLASH_REPLICA)
                    && !List.of(accepted).contains(Cause.LAST_TIFLASH_REPLICA)) {
                verdict = checkTiflash(verdict);
            }
            for (Cause cause : accepted) {
                verdict = verdict.accepting(cause);
            }
            if (verdict.safe()
                    || !verdict.accepting(Cause.KEY_RANGE_HOLE).safe()
                    || client.connection().isOffline()
                    || retries == HOLE_RETRIES) {
                return verdict;
            }
            client.pause(POLL_MILLIS);
        }
    }

    /** Before a TiFlash store stops, asks the others whether they take queries. */
    private OutageVerdict checkTiflash(OutageVerdict verdict) {
        Map<Long, StoreStatus> all =
                firstStores == null ? StoreStatus.readAll(client) : firstStores.stores();
        List<StoreStatus> others = new ArrayList<>(all.values());
        Set<String> engines = new HashSet<>();
        others.removeIf(store -> store.info().kind() == StoreKind.TIKV);
        others.stream()
                .filter(store -> verdict.stores().contains(store.id()))
                .forEach(store -> engines.add(store.info().kind().engine()));
        others.removeIf(store ->
                verdict.stores().contains(store.id())
                        || !engines.contains(store.info().kind().engine()));
        others.removeIf(store -> store.isSilent() || store.isTombstone());
        List<TiflashStatus> statuses =
                ParallelReads.map(others, store -> TiflashStatus.read(client.connection(), store));
        Map<Long, String> starting = new LinkedHashMap<>();
        OutageVerdict warned = verdict;
        for (int i = 0; i < others.size(); i++) {
            TiflashStatus status = statuses.get(i);
            long uptime = others.get(i).lastHeartbeatMillis() / 1_000 - others.get(i).startTime();
            if (!status.known() && acceptsUnknown) {
                warned = warned.withWarning(status.problem());
            } else if (!status.known() && uptime > TIFLASH_START_SECONDS) {
                warned =
                        warned.withWarning(
                                status.problem() + "; it counts, as it started long ago");
            } else if (!status.problem().isEmpty()
                    && others.get(i).info().kind() == StoreKind.TIFLASH_COMPUTE) {
                warned = warned.withWarning(status.problem());
            } else if (!status.problem().isEmpty()) {
                starting.put(others.get(i).id(), status.problem());
            }
        }
        return starting.isEmpty()
                ? warned
                : warned.withStartingTiflash(
                        evaluate(verdict.stores(), starting.keySet()), starting);
    }

    /** Returns the regions on a verdict's stores that would become unavailable. */
    public List<RegionRun> endangered(OutageVerdict verdict) {
        Set<Long> failing = new HashSet<>();
        Set<Cause> unknown =
                EnumSet.of(Cause.NOT_REPORTED, Cause.STORE_UNKNOWN, Cause.UNKNOWN_OPERATOR);
        verdict.problems().stream()
                .filter(problem -> unknown.stream().noneMatch(problem::is))
                .forEach(problem ->
                        problem.examples().forEach(example -> failing.add(example.region())));
        OutageCheck check = new OutageCheck(facts(Set.of()), verdict.stores(), 0);
        check.onProblem((cause, region) -> {
            if (verdict.has(cause) && !unknown.contains(cause)) {
                failing.add(region.id());
            }
        });
        List<RegionRun> regions = new ArrayList<>();
        RegionScan.onStores(
                client,
                verdict.stores(),
                region -> {
                    check.add(region, RegionScan.isReported(region));
                    if (failing.contains(region.id())) {
                        regions.add(RegionRun.of(region, true));
                    }
                });
        return regions;
    }

    /** Returns the failures that all regions survive, judging by the heartbeats so far. */
    public FaultTolerance tolerance() {
        FaultTolerance computed = serverTolerance();
        if (computed != null) {
            return computed;
        }
        List<String> keys = RegionStates.locationLabels(client);
        ToleranceCheck check = new ToleranceCheck(facts(Set.of()), keys);
        scan(check);
        return check.result();
    }

    /** Like {@link #tolerance}, but returns null instead of downloading the regions. */
    public FaultTolerance serverTolerance() {
        return client.getIfServed("get the fault tolerance", OutageApi.TOLERANCE)
                .map(OutageApi.Tolerance::tolerance)
                .orElse(null);
    }

    private OutageVerdict evaluate(Collection<Long> stores, Set<Long> notCounting) {
        if (firstStores == null && !client.connection().isOffline()) {
            String query =
                    "heard_within_ms="
                            + elapsedMillis()
                            + parameters("store_id", stores)
                            + parameters("may_stop", notCounting)
                            + parameters("may_stop", mayStop == null ? List.of() : mayStop);
            Optional<OutageApi.Verdict> computed =
                    client.getIfServed("check the stores", OutageApi.OK_TO_STOP.query(query));
            if (computed.isPresent()) {
                return computed.get().verdict();
            }
        }
        OutageCheck check = new OutageCheck(facts(notCounting), stores, 0);
        scan(check);
        return check.verdict();
    }

    private static String parameters(String name, Collection<Long> ids) {
        return ids.stream()
                .map(id -> "&" + name + "=" + Long.toUnsignedString(id))
                .collect(Collectors.joining());
    }

    private ClusterFacts facts(Set<Long> notCounting) {
        return OperatorSteps.facts(health(leaving(notCounting)), client.operators())
                .with(ReplicationStatus.read(client).mode(), () -> rules(client));
    }

    /** Returns all rules. While placement rules are off, one rule stands for max-replicas. */
    public static List<Rule> rules(PdClient client) {
        ConfigApi.Replication settings =
                client.get("get the replication settings", ConfigApi.REPLICATION);
        return settings.enablePlacementRules()
                ? client.get("get the placement rules", RuleApi.RULES).stream()
                        .map(rule -> rule.input().stored())
                        .toList()
                : List.of(Rule.of("pd", "default", Rule.Role.VOTER, (int) settings.maxReplicas()));
    }

    /** Returns the stores that are shutting down or that are about to be restarted. */
    private Set<Long> leaving(Set<Long> notCounting) {
        List<String> schedulers = new ArrayList<>(List.of(LeaderEvictions.STOPPING));
        List<Long> stores = new ArrayList<>(mayStop == null ? List.of() : mayStop);
        stores.addAll(notCounting);
        // pd-node's own verdict, which a bundle lacks, goes by maintenance instead of evictions.
        StoreMaintenance maintenance =
                client.connection().isOffline() ? StoreMaintenance.of(client) : null;
        if (maintenance != null && maintenance.isNative()) {
            stores.addAll(maintenance.list().keySet());
        } else if (mayStop == null) {
            schedulers.add(LeaderEvictions.MANUAL);
            // Another tool may have removed the eviction of a store that is still in maintenance.
            stores.addAll(StoreMaintenance.listIfPossible(client).keySet());
        }
        schedulers.retainAll(client.schedulers());
        for (LeaderEvictions.Eviction eviction : LeaderEvictions.read(client, schedulers)) {
            stores.add(Long.parseUnsignedLong(eviction.store()));
        }
        return Set.copyOf(stores);
    }

    /** Returns the verdict's unconfirmed stores that still have not sent a new heartbeat. */
    private List<StoreHealth> awaited(OutageVerdict verdict) {
        return health(Set.of()).stream()
                .filter(store -> store.silentMillis() > 0)
                .filter(store -> verdict.unconfirmed().contains(store.id()))
                .toList();
    }

    /** Reads the stores. Those with a heartbeat since the first read have been silent for 0 ms. */
    private List<StoreHealth> health(Set<Long> leaving) {
        StoreLiveness stores = StoreLiveness.read(client);
        if (firstStores == null) {
            firstStores = stores;
            firstReadMillis = elapsedMillis();
        }

        List<StoreHealth> health = new ArrayList<>();
        for (long id : stores.states().keySet()) {
            long last = stores.get(id).lastHeartbeatMillis();
            boolean heard =
                    firstStores.get(id) == null || last > firstStores.get(id).lastHeartbeatMillis();
            StoreAssessment store =
                    stores.facts(
                                    id,
                                    Settings.DEFAULTS,
                                    heard ? 0 : elapsedMillis() - firstReadMillis)
                            .state(StoreAssessment.State.MAINTENANCE, leaving.contains(id))
                            .build();
            long unheard =
                    heard && store.voteObstacle() == null ? 0 : Math.max(1, store.silentMillis());
            health.add(new StoreHealth(store, unheard, null));
        }
        return health;
    }

    private void scan(RegionSink sink) {
        long[] count = {0};
        RegionScan.all(
                client,
                region -> {
                    sink.add(region, RegionScan.isReported(region));
                    if (++count[0] % PROGRESS_REGIONS == 0) {
                        progress.accept("checked " + count[0] + " regions");
                    }
                });
    }

    private long elapsedMillis() {
        if (client.connection().isOffline()) {
            return 0;
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
    }
}
