package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.ScaleOut;
import org.pdtoolkit.ctl.model.LeaderRejection;
import org.pdtoolkit.ctl.model.SchedulingBlock;
import org.pdtoolkit.ctl.model.SchedulingPause;
import org.pdtoolkit.ctl.model.StoreBalance;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.TemporarySettings;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.schedule.rule.LabelPurpose;

/** Checks for settings and pauses that stop scheduling or a part of it. */
final class SchedulingChecks {
    static final String CHECK = "scheduling";
    private static final String SCALE_OUT = "scale-out";

    /** Below this many peers per minute, a store limit in effect stops a repair or a drain. */
    static final double RATE_MIN = 1;

    private static final String DEFAULT_RATE = "15";

    private final ClusterView cluster;
    private final Commands commands;
    private final CheckReport report;

    /** The balancing that is left to do; null if there is none. */
    private ScaleOut scaleOut;

    private boolean balancingBlocked;

    SchedulingChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
    }

    void run(StoreLiveness stores) {
        report.attempt(SCALE_OUT, () -> scaleOut = readScaleOut(stores));
        boolean recovering = unsafeRecovery();
        TemporarySettings temporary = TemporarySettings.read(cluster.client());
        if (temporary.failure() != null) {
            report.notChecked(CHECK, temporary.failure());
        }
        boolean rules = cluster.replication().enablePlacementRules();
        SchedulingBlock.inSettings(cluster.schedule(), temporary, rules).stream()
                // Unsafe recovery halts scheduling on purpose, and ends the halt by itself.
                .filter(block -> !recovering || !block.name().equals("halt-scheduling"))
                .forEach(block -> warn(block, "restore the default of " + block.name()));
        if (cluster.schedule().limitsRates()) {
            storeLimits("add-peer");
            storeLimits("remove-peer");
        }
        schedulers();
        for (SchedulingPause pause : SchedulingPause.read(cluster.client())) {
            warn(
                    SchedulingBlock.of(pause),
                    LabelPurpose.attributesOf(pause.name())
                            .map(table ->
                                    "change the attributes of "
                                            + table
                                            + " in SQL (ALTER TABLE ... ATTRIBUTES)")
                            .orElse(
                                    "delete the rule with "
                                            + RuleApi.DELETE_LABEL_RULE.at(pause.name())));
        }
        report.okIfSilent(CHECK, "nothing is halted, paused or limited to 0");
        if (scaleOut != null && !balancingBlocked && !recovering) {
            report.ok(
                    SCALE_OUT,
                    scaleOut.progress() + scaleOut.timeLeft(0) + "; see 'pdctl wait balanced'");
        }
    }

    private ScaleOut readScaleOut(StoreLiveness stores) {
        StoreBalance balance = new StoreBalance(stores, cluster.schedule());
        if (!stores.in(StoreLiveness.State.SILENT).isEmpty()
                || balance.regionsEven()
                || !balance.readRules(cluster.client()).unfinished(0)) {
            return null;
        }
        long empty = StoreBalance.emptyRegions(cluster.client());
        Map<String, StoreApi.Limit> limits =
                cluster.schedule().limitsRates()
                        ? cluster.cached("the store limits", StoreApi.LIMITS)
                        : null;
        return balance.unfinished(empty) ? new ScaleOut(balance.shares(empty), limits) : null;
    }

    /** Reports a block. {@code remedy} is the step if the block does not expire. */
    private void warn(SchedulingBlock block, String remedy) {
        String[] arguments = block.arguments().toArray(String[]::new);
        boolean delays =
                scaleOut != null && block.stops().contains(SchedulingBlock.Work.REGION_BALANCE);
        balancingBlocked |= delays;
        report.add(
                CHECK,
                CheckReport.Verdict.WARNING,
                block.describe() + (delays ? "; " + scaleOut.progress() : ""),
                block.temporary()
                        ? "unless a running backup, restore or import needs it, end it now"
                        : "unless that is intended, " + remedy,
                block.command().isEmpty()
                        ? List.of()
                        : List.of(commands.pdctl(block.command(), arguments)));
    }

    private boolean unsafeRecovery() {
        List<AdminApi.RecoveryStage> stages =
                cluster.find("the state of unsafe recovery", AdminApi.RECOVERY).orElse(List.of());
        String last = stages.isEmpty() ? "" : stages.getLast().info();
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
        cluster.cached("the store limits", StoreApi.LIMITS)
                .forEach((store, limit) -> {
                    double rate = limit.rate(type);
                    if (rate < RATE_MIN) {
                        (rate == 0 ? unlimited : tiny).add(Long.parseUnsignedLong(store));
                    }
                });
        storeLimit(type, unlimited, "is 0, which PD reads as no limit at all");
        storeLimit(type, tiny, "is below 1 per minute, which all but stops repairs and drains");
    }

    private void storeLimit(String type, List<Long> stores, String problem) {
        if (!stores.isEmpty()) {
            List<String> lines =
                    stores.stream()
                            .map(id ->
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
        List<String> names = cluster.cached("the schedulers", SchedulingApi.SCHEDULERS);
        SchedulingBlock.missingSchedulers(names).forEach(block -> warn(block, "add the scheduler"));
        if (!names.contains(LeaderRejection.SCHEDULER)
                && cluster.find("the settings", ConfigApi.ALL)
                        .filter(LeaderRejection::isSet)
                        .isPresent()) {
            report.warning(
                    CHECK,
                    LeaderRejection.WITHOUT_SCHEDULER,
                    "add the scheduler",
                    commands.pdctl("scheduler add", LeaderRejection.SCHEDULER));
        }
        for (String name : names) {
            if (name.startsWith("shuffle-") || name.startsWith("random-")) {
                report.warning(
                        CHECK,
                        name + " is running, which schedules at random and is meant for tests",
                        "remove the scheduler",
                        commands.pdctl("scheduler remove", name));
            }
        }
    }
}
