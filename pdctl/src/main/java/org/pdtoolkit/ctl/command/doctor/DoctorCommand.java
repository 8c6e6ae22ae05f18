package org.pdtoolkit.ctl.command.doctor;

import java.util.Set;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.model.StoreLiveness;

/** {@code doctor}: checks a cluster for common problems and recommends fixes. */
public final class DoctorCommand {
    private static final String ALL = "--all";

    private DoctorCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "doctor",
                        "Checks the cluster for problems and suggests fixes.",
                        DoctorCommand::run)
                .readsBundle()
                .schema("doctor")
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
                                + " check fails, and with 0 if there are only warnings.")
                .example("pdctl doctor", "pdctl doctor --jq '.[] | select(.verdict != \"ok\")'");
    }

    private static void run(Invocation call) {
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
            report.attempt("stores", () -> checkData(call, cluster, commands, report));
            report.attempt(MarkerChecks.CHECK, new MarkerChecks(cluster, commands, report)::run);
        } else {
            report.warning(
                    "stores",
                    "client URLs, stores, regions and scheduling were not checked, because that"
                            + " needs a PD leader",
                    "run doctor again when there is a leader");
        }
        report.attempt(FailureChecks.ERRORS, new FailureChecks(cluster, commands, report)::run);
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
    }

    private static void checkData(
            Invocation call, ClusterView cluster, Commands commands, CheckReport report) {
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
        if (!stores.allSilent()) {
            report.attempt(
                    ToleranceChecks.TOLERANCE,
                    () -> new ToleranceChecks(cluster, stores, commands, report).run(call::note));
            report.attempt(TiflashChecks.CHECK, () -> TiflashChecks.run(cluster, stores, report));
        }
        new StoreChecks(cluster, stores, commands, report).run(regions.allHaveQuorum());
        report.attempt(SiteChecks.CHECK, new SiteChecks(cluster, stores, commands, report)::run);
        report.attempt(
                EvictionChecks.CHECK, new EvictionChecks(cluster, stores, commands, report)::run);
        report.attempt(
                SchedulingChecks.CHECK,
                () -> new SchedulingChecks(cluster, commands, report).run(stores));
        report.listCausesBefore(
                RegionChecks.REGIONS,
                Set.of(StoreChecks.STORES, StoreChecks.SPACE, SchedulingChecks.CHECK));
        report.attempt(MergeChecks.CHECK, new MergeChecks(cluster, commands, report)::run);
        report.attempt(GcChecks.CHECK, new GcChecks(cluster, commands, report)::run);
        report.attempt(RecoveryChecks.CHECK, new RecoveryChecks(cluster, commands, report)::run);
    }
}
