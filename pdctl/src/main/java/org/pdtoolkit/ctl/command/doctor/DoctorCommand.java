package org.pdtoolkit.ctl.command.doctor;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.text.Words;

/** {@code doctor}: checks a cluster for common problems and recommends fixes. */
public final class DoctorCommand {
    private static final String ALL = "--all";
    private static final String STRICT = "--strict";

    private DoctorCommand() {}

    public static CommandNode node() {
        return CheckSelection.addTo(
                        CommandNode.command(
                                "doctor",
                                "Checks the cluster for problems and suggests fixes.",
                                DoctorCommand::run))
                .readsBundle()
                .schema(CheckReport.Finding[].class)
                .flag(STRICT, "exit with 9 on a warning too")
                .flag(ALL, "on a terminal, also list the checks that passed")
                .about(
                        "Checks the members (quorum, clocks, certificates, disks,"
                                + " alarms), the stores, the regions, scheduling and"
                                + " GC, and prints a"
                                + " next step for each problem. Works without a quorum. Changes"
                                + " nothing.",
                        "A check fails if something is unavailable or about to be, or if a"
                                + " response lacks a field that the check needs. Any other"
                                + " check that could not run gives a warning. Exits with 9 if a"
                                + " check fails, and with 0 if there are only warnings, unless"
                                + " --strict is given.",
                        "A LIST has names of checks, separated by commas; 'man pdctl-doctor'"
                                + " describes them. A selected check warns if it could not run"
                                + " because of a problem in one that is left out.")
                .example(
                        "pdctl doctor",
                        "pdctl doctor --strict --skip swap,merges",
                        "pdctl doctor --jq '.[] | select(.verdict != \"ok\")'");
    }

    private static void run(Invocation call) {
        List<String> selected = CheckSelection.read(call);
        ClusterView cluster = ClusterView.read(call);
        CheckReport report = new CheckReport("doctor");

        Commands commands = new Commands(call);
        StorageChecks storage = new StorageChecks(cluster, commands, report);
        storage.damage();
        new MembershipChecks(cluster, commands, report).run();
        new HostChecks(cluster, commands, report).run();
        new ClockChecks(cluster, commands, report).run();
        storage.run();
        report.attempt(UrlChecks.CHECK, new UrlChecks(cluster, commands, report)::run);
        if (cluster.hasLeader()) {
            if (!Collections.disjoint(selected, CheckSelection.OF_DATA)) {
                report.attempt(
                        StoreChecks.STORES,
                        () -> checkData(call, cluster, commands, report, selected),
                        CheckSelection.OF_DATA);
            }
            report.attempt(MarkerChecks.CHECK, new MarkerChecks(cluster, commands, report)::run);
        } else {
            report.warning(
                    "stores",
                    "client URLs, stores, regions and scheduling were not checked, because that"
                            + " needs a PD leader",
                    "run doctor again when there is a leader");
            report.blockedBy(StoreChecks.STORES, CheckSelection.OF_DATA);
            report.blockedBy(StoreChecks.STORES, List.of(UrlChecks.CHECK, MarkerChecks.CHECK));
        }
        report.attempt(
                FailureChecks.ERRORS,
                new FailureChecks(cluster, commands, report)::run,
                FailureChecks.DEPENDENTS);
        report.retain(selected, !call.options(CheckSelection.CHECK).isEmpty());
        if (call.settings().format() == null && !call.flag(ALL)) {
            report.foldPassed();
        }
        call.show(report);
        report.rethrowInternalError();
        long failed = report.count(CheckReport.Verdict.FAILED);
        if (failed > 0) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    failed + " of " + report.size() + " checks failed",
                    "start with the first failed check, because it may be the cause of the others");
        }
        long warnings = report.count(CheckReport.Verdict.WARNING);
        if (warnings > 0 && call.flag(STRICT)) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    Words.count(warnings, "warning") + ", which " + STRICT + " counts as failure",
                    "follow the next steps, or leave out a check with --skip");
        }
    }

    private static void checkData(
            Invocation call,
            ClusterView cluster,
            Commands commands,
            CheckReport report,
            List<String> selected) {
        StoreLiveness stores;
        try {
            stores = cluster.awaitStores(call);
        } catch (CtlException e) {
            if (!e.is(Reason.NOT_BOOTSTRAPPED)) {
                throw e;
            }
            report.ok("stores", "no store has joined yet");
            return;
        }
        RegionChecks regions = new RegionChecks(cluster, stores, commands, report);
        regions.run();
        if (stores.allSilent()) {
            report.blockedBy(
                    StoreChecks.STORES,
                    List.of("replicas", "holes", "tolerance", "labels", "tiflash", "space"));
        } else {
            // This check scans all regions.
            if (selected.contains(ToleranceChecks.TOLERANCE)
                    || selected.contains(ToleranceChecks.LABELS)) {
                report.attempt(
                        ToleranceChecks.TOLERANCE,
                        () ->
                                new ToleranceChecks(cluster, stores, commands, report)
                                        .run(call::note),
                        List.of(ToleranceChecks.LABELS));
            }
            report.attempt(TiflashChecks.CHECK, () -> TiflashChecks.run(cluster, stores, report));
        }
        new StoreChecks(cluster, stores, commands, report).run(regions.allHaveQuorum());
        report.attempt(SiteChecks.CHECK, new SiteChecks(cluster, stores, commands, report)::run);
        report.attempt(
                EvictionChecks.CHECK, new EvictionChecks(cluster, stores, commands, report)::run);
        report.attempt(
                SchedulingChecks.CHECK,
                () -> new SchedulingChecks(cluster, commands, report).run(stores),
                List.of("scale-out"));
        report.listCausesBefore(
                RegionChecks.REGIONS,
                Set.of(StoreChecks.STORES, StoreChecks.SPACE, SchedulingChecks.CHECK));
        report.attempt(MergeChecks.CHECK, new MergeChecks(cluster, commands, report)::run);
        report.attempt(GcChecks.CHECK, new GcChecks(cluster, commands, report)::run);
        report.attempt(RecoveryChecks.CHECK, new RecoveryChecks(cluster, commands, report)::run);
    }
}
