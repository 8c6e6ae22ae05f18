package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;

/** Checks for settings and pauses that stop scheduling or a part of it. */
final class SchedulingChecks {
    static final String CHECK = "scheduling";

    /**
     * A setting that stops something at the value {@code off}.
     *
     * @param defaultValue PD's default value
     */
    private record Switch(String name, String off, String defaultValue, String effect) {}

    private static final List<Switch> SWITCHES =
            List.of(
                    new Switch(
                            "halt-scheduling",
                            "true",
                            "false",
                            "PD repairs, drains and balances nothing"),
                    new Switch(
                            "replica-schedule-limit",
                            "0",
                            "64",
                            "PD repairs no replicas and drains no stores"),
                    new Switch(
                            "leader-schedule-limit",
                            "0",
                            "4",
                            "PD neither balances nor evicts leaders"),
                    new Switch("region-schedule-limit", "0", "2048", "PD does not balance regions"),
                    new Switch(
                            "hot-region-schedule-limit",
                            "0",
                            "4",
                            "PD does not balance hot regions"),
                    new Switch("merge-schedule-limit", "0", "8", "PD merges no regions"));

    /** The switches of the replica checker, which runs only without placement rules. */
    private static final List<Switch> REPLICA_SWITCHES =
            List.of(
                    new Switch(
                            "enable-remove-down-replica",
                            "false",
                            "true",
                            "peers on down stores are not replaced"),
                    new Switch(
                            "enable-replace-offline-replica",
                            "false",
                            "true",
                            "stores that are being removed do not drain"),
                    new Switch(
                            "enable-make-up-replica",
                            "false",
                            "true",
                            "missing replicas are not added"));

    private static final List<String> CHECKERS =
            List.of("rule", "replica", "learner", "joint-state", "split", "merge");
    private static final List<String> BALANCERS =
            List.of("balance-leader-scheduler", "balance-region-scheduler");

    /** Below this many peers per minute, a store limit in effect stops a repair or a drain. */
    private static final double RATE_MIN = 1;

    private static final String DEFAULT_RATE = "15";

    private final ClusterView cluster;
    private final Commands commands;
    private final CheckReport report;

    SchedulingChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
    }

    void run() {
        boolean recovering = unsafeRecovery();
        List<Switch> switches = new ArrayList<>(SWITCHES);
        if (Json.text(cluster.replication(), "enable-placement-rules").equals("false")) {
            switches.addAll(REPLICA_SWITCHES);
        }
        for (Switch setting : switches) {
            // Unsafe recovery halts scheduling on purpose, and ends the halt by itself.
            boolean expected = recovering && setting.name().equals("halt-scheduling");
            if (!expected && Json.text(cluster.schedule(), setting.name()).equals(setting.off())) {
                report.warning(
                        CHECK,
                        setting.name() + " is " + setting.off() + ": " + setting.effect(),
                        "unless that is intended, restore the default of " + setting.name(),
                        commands.pdctl("config set", setting.name(), setting.defaultValue()));
            }
        }
        // Version 2 of the store limit ignores the rates.
        if (!Json.text(cluster.schedule(), "store-limit-version").equals("v2")) {
            storeLimits("add-peer");
            storeLimits("remove-peer");
        }
        schedulers();
        checkers();
        report.okIfSilent(CHECK, "nothing is halted, paused or limited to 0");
    }

    private boolean unsafeRecovery() {
        Object stages =
                cluster.find(
                        "the state of unsafe recovery", "admin/unsafe/remove-failed-stores/show");
        String last =
                stages instanceof List<?> list && !list.isEmpty()
                        ? Json.text(list.get(list.size() - 1), "info")
                        : "";
        boolean running = last.startsWith("Unsafe recovery enters");
        if (running) {
            report.warning(
                    CHECK,
                    "scheduling is halted while unsafe recovery runs",
                    "wait for it to finish, and follow its progress",
                    commands.pdctl("unsafe remove-failed-stores show"));
        }
        return running;
    }

    private void storeLimits(String type) {
        List<Long> unlimited = new ArrayList<>();
        List<Long> tiny = new ArrayList<>();
        if (cluster.cached("the store limits", "stores/limit") instanceof Map<?, ?> limits) {
            limits.forEach(
                    (store, limit) -> {
                        double rate = JsonNumbers.decimal(limit, type, RATE_MIN);
                        if (rate < RATE_MIN) {
                            (rate == 0 ? unlimited : tiny)
                                    .add(Long.parseUnsignedLong(store.toString()));
                        }
                    });
        }
        storeLimit(type, unlimited, "is 0, which PD reads as no limit at all");
        storeLimit(type, tiny, "is below 1 per minute, which all but stops repairs and drains");
    }

    private void storeLimit(String type, List<Long> stores, String problem) {
        if (!stores.isEmpty()) {
            List<String> lines =
                    stores.stream()
                            .map(
                                    id ->
                                            commands.pdctl(
                                                    "store limit",
                                                    Long.toUnsignedString(id),
                                                    DEFAULT_RATE,
                                                    type))
                            .toList();
            report.add(
                    CHECK,
                    CheckReport.Verdict.WARNING,
                    "the " + type + " store limit of " + Words.stores(stores) + " " + problem,
                    "unless that is intended, restore the default store limit",
                    lines);
        }
    }

    private void schedulers() {
        List<?> names =
                cluster.cached("the schedulers", "schedulers") instanceof List<?> list
                        ? list
                        : List.of();
        for (String name : BALANCERS) {
            if (!names.contains(name)) {
                report.warning(
                        CHECK,
                        name + " is not running",
                        "unless that is intended, add the scheduler",
                        commands.pdctl("scheduler add", name));
            }
        }
        for (Object name : names) {
            if (name.toString().startsWith("shuffle-") || name.toString().startsWith("random-")) {
                report.warning(
                        CHECK,
                        name + " is running, which schedules at random and is meant for tests",
                        "remove the scheduler",
                        commands.pdctl("scheduler remove", name.toString()));
            }
        }
        if (cluster.get("the paused schedulers", "schedulers?status=paused&timestamp=true")
                instanceof List<?> paused) {
            for (Object pause : paused) {
                String name = Json.text(pause, "name");
                report.warning(
                        CHECK,
                        name + " is paused until " + Json.text(pause, "resume_at"),
                        "unless a running import or restore has paused it, resume the scheduler",
                        commands.pdctl("scheduler resume", name));
            }
        }
    }

    private void checkers() {
        for (String name : CHECKERS) {
            if (Json.text(
                            cluster.find(
                                    "the state of the " + name + " checker", "checker/" + name),
                            "paused")
                    .equals("true")) {
                report.warning(
                        CHECK,
                        "the " + name + " checker is paused",
                        "unless a running import or restore has paused it, resume the checker",
                        commands.pdctl("maintenance resume-checker", name));
            }
        }
    }
}
