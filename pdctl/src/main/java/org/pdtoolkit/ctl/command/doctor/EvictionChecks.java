package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.Fields;
import org.pdtoolkit.ctl.model.LeaderEvictions;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreMaintenance;

/**
 * Checks for slow stores, stores in maintenance, and for schedulers that keep leaders off a store
 * or on it.
 */
final class EvictionChecks {
    static final String CHECK = "evictions";

    private static final String SLOW_STORE = "evict-slow-store-scheduler";
    private static final String SLOW_TREND = "evict-slow-trend-scheduler";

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
        Object slow = config(SLOW_STORE);
        ids(slow, "evict-stores").forEach(id -> slowDisk(id, slow));
        for (long id : ids(slow, "evicted-network-slow-stores")) {
            evicted(
                    SLOW_STORE,
                    id,
                    "its network is slow",
                    "check the network of that host; leaders return after it has recovered");
        }
        for (long id : ids(config(SLOW_TREND), "evict-by-trend-stores")) {
            evicted(
                    SLOW_TREND,
                    id,
                    "it is slowing down",
                    "check the disk of that host; leaders return after it has recovered");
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
        if (Fields.items(cluster.cached("the schedulers", "schedulers")).isEmpty()) {
            // Throws if a new leader has yet to start a stored eviction.
            LeaderEvictions.manual(cluster.client());
        }
        report.okIfSilent(CHECK, "no store is slow or has its leaders evicted");
    }

    /** Returns the settings of a scheduler, or {@code null} if it is not running or hides them. */
    private Object config(String scheduler) {
        boolean running =
                cluster.cached("the schedulers", "schedulers") instanceof List<?> names
                        && names.contains(scheduler);
        if (!running) {
            return null;
        }
        Optional<Object> state = LeaderEvictions.state(cluster.client(), scheduler);
        if (state.isEmpty()) {
            unreported.add(scheduler);
        }
        return state.orElse(null);
    }

    private static List<Long> ids(Object config, String field) {
        return Fields.listOrEmpty(config, field).stream()
                .map(id -> Long.parseUnsignedLong(id.toString()))
                .toList();
    }

    private long slowScore(long id) {
        return (long) stores.get(id).figure("slow_score", 0);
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
        if (Json.field(config(scheduler), "store-id-ranges") instanceof Map<?, ?> ranges) {
            for (Object store : ranges.keySet()) {
                if (reported.contains(Long.parseUnsignedLong(store.toString()))) {
                    continue;
                }
                report.warning(
                        CHECK,
                        scheduler + " " + effect + store,
                        "if the work on that store is done, remove it from the scheduler",
                        commands.pdctl("scheduler remove", scheduler + "-" + store));
            }
        }
    }

    private void slowDisk(long id, Object config) {
        if (Json.field(config, "recovery-duration") == null) {
            evicted(
                    SLOW_STORE,
                    id,
                    "its disk is slow (slow score " + slowScore(id) + ")",
                    "check the disk of that host; leaders return after it has recovered");
            return;
        }
        long seconds = Fields.unsignedOrZero(config, "recovery-duration");
        String wait = "recovery-duration (" + seconds + " s)";
        if (slowScore(id) > 1 || stores.dead(id)) {
            evicted(
                    SLOW_STORE,
                    id,
                    "its disk is slow (slow score " + slowScore(id) + ")",
                    "check the disk of that host; leaders return once it has been healthy for "
                            + wait);
            return;
        }
        // Adding the scheduler again clears the eviction, but also resets its settings.
        List<String> reset =
                new ArrayList<>(
                        List.of(
                                commands.pdctl("scheduler remove", SLOW_STORE),
                                commands.pdctl("scheduler add", SLOW_STORE)));
        for (String setting : List.of("recovery-duration", "batch", "enable-network-slow-store")) {
            String value = Json.text(config, setting);
            if (!List.of("", "false").contains(value)) {
                reset.add(
                        commands.pdctl(
                                "scheduler config " + SLOW_STORE + " set " + setting, value));
            }
        }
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
