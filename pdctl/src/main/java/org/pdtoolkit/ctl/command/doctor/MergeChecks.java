package org.pdtoolkit.ctl.command.doctor;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.SchedulingApi.Finding;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.schedule.option.Setting;

/** Explains why many empty regions are not merged. Warns only if a setting is the cause. */
final class MergeChecks {
    static final String CHECK = "merges";

    /** Fewer empty regions are not reported. */
    static final int MANY = 50;

    private static final int LISTED_MAX = 2_000;
    private static final int EXPLAINED = 10;

    private final ClusterView cluster;
    private final Commands commands;
    private final CheckReport report;
    private final Obstacles settings = new Obstacles();
    private final Set<String> reasons = new LinkedHashSet<>();

    MergeChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
    }

    void run() {
        RegionSample empty = emptyRegions();
        if (empty.count() < MANY) {
            return;
        }
        List<Long> ids = empty.ids();
        for (int i = 0; i < ids.size(); i += Math.max(1, ids.size() / EXPLAINED)) {
            cluster.find("the explanation of a region", SchedulingApi.EXPLAIN_REGION.at(ids.get(i)))
                    .ifPresent(this::add);
        }
        if (settings.isEmpty() && reasons.isEmpty()) {
            addSettings();
        }
        String finding = empty.count() + " regions are empty";
        if (settings.isEmpty()) {
            report.ok(CHECK, finding + ": " + String.join("; ", reasons));
        } else {
            settings.warn(report, CHECK, finding + " and are not merged", commands);
        }
    }

    private RegionSample emptyRegions() {
        return CtlException.tolerating(
                        CtlException::isMissing,
                        () -> RegionSample.read(cluster.client(), "empty-region", LISTED_MAX))
                .orElse(new RegionSample(0, List.of()));
    }

    /** Adds one region's lasting obstacles, or else the merge checker's first reason. */
    private void add(List<Finding> findings) {
        List<Finding> lasting =
                findings.stream()
                        .filter(one -> List.of("no-merge", "halted").contains(one.cause()))
                        .toList();
        for (Finding finding : lasting) {
            String step = finding.nextStep();
            if (step.isEmpty()) {
                reasons.add(finding.reason());
            } else {
                settings.add(finding.reason(), step);
            }
        }
        if (lasting.isEmpty()) {
            reasons.add(
                    findings.stream()
                            .filter(one -> one.who().equals("merge-checker"))
                            .map(one -> one.reason())
                            .findFirst()
                            .orElse("PD is merging or repairing some"));
        }
    }

    /** Judges by the settings, because pd-server does not explain regions. */
    private void addSettings() {
        ConfigApi.Schedule schedule = cluster.schedule();
        addIfOff(Setting.MERGE_SCHEDULE_LIMIT, schedule.mergeScheduleLimit());
        addIfOff(Setting.MAX_MERGE_REGION_SIZE, schedule.maxMergeRegionSize());
        addIfOff(Setting.ENABLE_CROSS_TABLE_MERGE, schedule.enableCrossTableMerge());
        reasons.add(
                "PD merges them after split-merge-interval ("
                        + cluster.schedule().splitMergeInterval()
                        + "), except across the boundaries of placement and label rules");
    }

    private void addIfOff(Setting setting, Object value) {
        String name = setting.path().substring(setting.path().indexOf('.') + 1);
        if (value.equals(0L) || value.equals(false)) {
            settings.add(
                    name + " is " + value,
                    "pdctl config set " + name + " " + setting.defaultValue());
        }
    }
}
