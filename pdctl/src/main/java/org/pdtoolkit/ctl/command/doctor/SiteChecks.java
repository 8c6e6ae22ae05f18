package org.pdtoolkit.ctl.command.doctor;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.model.Outages;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.ReplicationStatus;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreMaintenance;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.SiteLayout;
import org.pdtoolkit.schedule.replication.SiteReplication;

/** Checks the set-up and the state of dr-auto-sync. Reports nothing in majority mode. */
record SiteChecks(
        ClusterView cluster, StoreLiveness stores, Commands commands, CheckReport report) {
    static final String CHECK = "sites";

    void run() {
        ReplicationStatus status = ReplicationStatus.read(cluster.client());
        SiteReplication mode = status.mode();
        if (!mode.enabled()) {
            return;
        }
        List<String> problems =
                SiteLayout.problems(
                        mode,
                        stores.stores().values().stream().map(StoreStatus::info).toList(),
                        Outages.rules(cluster.client()));
        for (String problem : problems) {
            report.warning(
                    CHECK,
                    problem,
                    "correct the settings, the stores' labels or the placement rules",
                    commands.pdctl("config show replication-mode"));
        }
        if (mode.degraded()) {
            report.add(
                    CHECK,
                    mode.is(DrState.ASYNC_WAIT)
                            ? CheckReport.Verdict.FAILED
                            : CheckReport.Verdict.WARNING,
                    status.summary(),
                    nextStep(mode, !problems.isEmpty()),
                    List.of());
        }
        checkRegions(status);
        report.okIfSilent(CHECK, status.summary());
    }

    private String nextStep(SiteReplication mode, boolean misconfigured) {
        List<Long> holding =
                cluster.storesInMaintenance().values().stream()
                        .filter(StoreMaintenance.Entry::holdsAsync)
                        .map(StoreMaintenance.Entry::store)
                        .toList();
        List<Long> silent = stores.tikvIn(StoreLiveness.State.SILENT);
        if (!holding.isEmpty()) {
            return "when the work is done, end the maintenance of " + Words.stores(holding);
        }
        if (!silent.isEmpty()) {
            return "start " + Words.stores(silent) + ", or replace and delete what cannot return";
        }
        if (misconfigured) {
            return "correct the problem above";
        }
        return mode.is(DrState.SYNC_RECOVER)
                ? "wait until every region has caught up in both sites; if the share does "
                        + "not rise, see 'pdctl region check pending-peer'"
                : "wait: PD returns to sync after wait-recover-timeout, and not in a new "
                        + "leader's first minute";
    }

    private void checkRegions(ReplicationStatus status) {
        SiteReplication mode = status.mode();
        LongFunction<String> sites = status.sites(stores);
        LongSummaryStatistics oneSite = new LongSummaryStatistics();
        LongSummaryStatistics stalled = new LongSummaryStatistics();
        RegionScan.all(
                cluster.client(),
                region -> {
                    List<Peer> peers = region.peers();
                    IntPredicate runs =
                            i ->
                                    !stores.dead(peers.get(i).storeId())
                                            && !stores.stopped(peers.get(i).storeId());
                    IntPredicate reached = runs.and(i -> !mode.cutsOff(peers.get(i).storeId()));
                    if (!mode.inBothSites(peers, sites)) {
                        oneSite.accept(region.id());
                    }
                    boolean commits =
                            mode.needsBothSites()
                                    ? SiteReplication.commits(
                                            peers,
                                            i -> sites.apply(peers.get(i).storeId()),
                                            reached)
                                    : Quorum.holds(peers, reached);
                    if (!commits && Quorum.holds(peers, runs)) {
                        stalled.accept(region.id());
                    }
                });
        String state = "dr-auto-sync (state " + mode.status().state().text() + ")";
        if (stalled.getCount() > 0) {
            report.failed(
                    CHECK,
                    state + " stalls the writes of " + describe(stalled),
                    "start the stores that are down. PD changes to async after "
                            + "wait-store-timeout; if the stall lasts, set replication-mode to "
                            + "majority");
        }
        if (oneSite.getCount() > 0) {
            report.warning(
                    CHECK,
                    state + " lacks a voter in one site for " + describe(oneSite),
                    "such regions do not survive the loss of a site, and keep sync_recover "
                            + "from ending; check their rules",
                    commands.pdctl("explain region", Long.toUnsignedString(oneSite.getMin())));
        }
    }

    private static String describe(LongSummaryStatistics ids) {
        return (ids.getCount() == 1 ? "" : ids.getCount() + " regions, such as ")
                + "region "
                + Long.toUnsignedString(ids.getMin());
    }
}
