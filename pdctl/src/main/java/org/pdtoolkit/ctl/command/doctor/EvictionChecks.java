package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.SchedulingApi.SchedulerConfig;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.LeaderEvictions;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreMaintenance;

/**
 * Checks for slow stores, stores in maintenance, and for schedulers that keep leaders off a store
 * or on it.
 */
final class EvictionChecks {
    static final String CHECK = "evictions";

    private static final String SLOW_STORE = LeaderEvictions.SLOW_STORE;
    private static final String CHECK_DISK = "check the disk of that host; leaders return ";
    private static final String SLOW_TREND = LeaderEvictions.SLOW_TREND;

    /** PD calls a store slow from this slow score, and healthy up to a score of 1. */
    static final long SLOW_SCORE = 80;

    private final ClusterView cluster;
    private final StoreLiveness stores;
    private final Commands commands;
    private final CheckReport report;
    private final Set<Long> evictedAsSlow = new HashSet<>();

    /** The running schedulers whose stores could not be read. */
    private final List<String> unreported = new ArrayList<>();

    EvictionChecks(
            ClusterView cluster, StoreLiveness stores, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.stores = stores;
        this.commands = commands;
        this.report = report;
    }

    void run() {
        Map<Long, StoreMaintenance.Entry> maintenance = cluster.storesInMaintenance();
        maintenance.values().forEach(this::inMaintenance);
        pinned(LeaderEvictions.MANUAL, "keeps all leaders off store ", maintenance.keySet());
        pinned("grant-leader-scheduler", "moves all leaders to store ", Set.of());
        SchedulerConfig slow = config(SLOW_STORE);
        ids(slow, SchedulerConfig::evictStores).forEach(id -> slowDisk(id, slow));
        for (long id : ids(slow, SchedulerConfig::evictedNetworkSlowStores)) {
            evicted(
                    SLOW_STORE,
                    id,
                    "its network is slow",
                    "check the network of that host; leaders return after it has recovered");
        }
        for (long id : ids(config(SLOW_TREND), SchedulerConfig::evictByTrendStores)) {
            evicted(SLOW_TREND, id, "it is slowing down", CHECK_DISK + "after it has recovered");
        }
        for (long id : stores.tikvIn(StoreLiveness.State.LIVE)) {
            if (slowScore(id) >= SLOW_SCORE && !evictedAsSlow.contains(id)) {
                report.warning(
                        CHECK,
                        "store "
                                + Long.toUnsignedString(id)
                                + " reports a slow disk (slow score "
                                + slowScore(id)
                                + (unreported.isEmpty()
                                        ? "), and its leaders are not evicted"
                                        : "); whether its leaders are evicted is unknown"),
                        "check the disk of that host. PD evicts one store at a"
                                + " time, at a score of 100, and only if no other is slow");
            }
        }
        for (String scheduler : unreported) {
            report.warning(
                    CHECK,
                    "not checked: this server does not report the stores of " + scheduler,
                    "look for a store without leaders",
                    commands.pdctl("store"));
        }
        if (cluster.cached("the schedulers", SchedulingApi.SCHEDULERS).isEmpty()) {
            // Throws if a new leader has yet to start a stored eviction.
            LeaderEvictions.manual(cluster.client());
        }
        report.okIfSilent(CHECK, "no store is slow or has its leaders evicted");
    }

    /** Returns the settings of a scheduler, or {@code null} if it is not running or hides them. */
    private SchedulerConfig config(String scheduler) {
        if (!cluster.cached("the schedulers", SchedulingApi.SCHEDULERS).contains(scheduler)) {
            return null;
        }
        Optional<Object> state = LeaderEvictions.state(cluster.client(), scheduler);
        if (state.isEmpty()) {
            unreported.add(scheduler);
        }
        return state.map(LeaderEvictions::typed).orElse(null);
    }

    private static List<Long> ids(
            SchedulerConfig config, Function<SchedulerConfig, List<Long>> field) {
        return Optional.ofNullable(config).map(field).orElse(List.of());
    }

    private long slowScore(long id) {
        return stores.get(id).status().slowScore();
    }

    private void inMaintenance(StoreMaintenance.Entry entry) {
        String id = Long.toUnsignedString(entry.store());
        boolean held = entry.isHeld(cluster.client());
        report.warning(
                CHECK,
                "store " + id + " is in maintenance: " + entry.describe(cluster.client().now()),
                held
                        ? "its owner ends the maintenance; only if the owner cannot, force the end"
                        : "when the work on that store is done, end the maintenance",
                commands.pdctl("store maintenance end" + (held ? " --force" : ""), id));
    }

    private void pinned(String scheduler, String effect, Set<Long> reported) {
        for (long id : ids(config(scheduler), SchedulerConfig::rangeStores)) {
            String store = Long.toUnsignedString(id);
            if (!reported.contains(id)) {
                report.warning(
                        CHECK,
                        scheduler + " " + effect + store,
                        "if the work on that store is done, remove it from the scheduler",
                        commands.pdctl("scheduler remove", scheduler + "-" + store));
            }
        }
    }

    private void slowDisk(long id, SchedulerConfig config) {
        String slow = "its disk is slow (slow score " + slowScore(id) + ")";
        if (config.recoveryDuration() == null) {
            evicted(SLOW_STORE, id, slow, CHECK_DISK + "after it has recovered");
            return;
        }
        long seconds = config.recoveryDuration();
        String wait = "recovery-duration (" + seconds + " s)";
        if (slowScore(id) > 1 || stores.dead(id)) {
            evicted(SLOW_STORE, id, slow, CHECK_DISK + "once it has been healthy for " + wait);
            return;
        }
        // Adding the scheduler again clears the eviction, but also resets its settings.
        List<String> reset =
                new ArrayList<>(
                        List.of(
                                commands.pdctl("scheduler remove", SLOW_STORE),
                                commands.pdctl("scheduler add", SLOW_STORE)));
        SchedulerConfig settings =
                new SchedulerConfig(
                        null,
                        null,
                        List.of(),
                        null,
                        null,
                        seconds,
                        config.batch(),
                        config.enableNetworkSlowStore());
        Json.fields(Json.tree(settings))
                .forEach((setting, value) ->
                        reset.add(
                                commands.pdctl(
                                        "scheduler config " + SLOW_STORE + " set " + setting,
                                        value.toString())));
        evicted(
                SLOW_STORE,
                id,
                "its disk was slow, and is healthy again",
                "wait for "
                        + wait
                        + ", or end the eviction now by adding the scheduler again with its"
                        + " settings",
                reset.toArray(String[]::new));
    }

    private void evicted(String scheduler, long id, String why, String step, String... lines) {
        evictedAsSlow.add(id);
        report.warning(
                CHECK,
                scheduler + " keeps leaders off store " + Long.toUnsignedString(id) + ": " + why,
                step,
                lines);
    }
}
