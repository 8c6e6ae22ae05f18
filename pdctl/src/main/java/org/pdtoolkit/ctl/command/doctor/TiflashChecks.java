package org.pdtoolkit.ctl.command.doctor;

import java.util.List;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.ctl.model.RegionRepairs;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.schedule.outage.TiflashLosses;
import org.pdtoolkit.schedule.rule.Rule;

/** Checks that every table with TiFlash replicas still has one. */
final class TiflashChecks {
    static final String CHECK = "tiflash";
    private static final int NAMED_MAX = 10;

    private TiflashChecks() {}

    static void run(ClusterView cluster, StoreLiveness stores, CheckReport report) {
        List<Long> all =
                stores.states().keySet().stream()
                        .filter(id -> stores.get(id).info().kind().holdsTiflashReplicas())
                        .toList();
        List<Long> dead = all.stream().filter(id -> stores.dead(id) || stores.stopped(id)).toList();

        Route<List<RuleApi.PlacementRule>> route =
                cluster.connection().isOffline()
                        ? RuleApi.RULES
                        : RuleApi.RULES_OF_GROUP.at("tiflash");
        boolean ruled = cluster.replication().enablePlacementRules();
        List<Rule> rules =
                ruled
                        ? cluster.find("the placement rules", route).orElse(List.of()).stream()
                                .map(rule -> rule.input().stored())
                                .toList()
                        : List.of();
        TiflashLosses losses = new TiflashLosses(rules, all, dead);
        RegionScan.onStores(cluster.client(), losses.storesToScan(), losses::add);
        if (!losses.tables().isEmpty()) {
            report.failed(
                    CHECK,
                    "rows have lost all their TiFlash replicas in table "
                            + Words.first(losses.tables(), NAMED_MAX)
                            + "; queries that need TiFlash fail",
                    "start or add a TiFlash store, or run ALTER TABLE ... SET TIFLASH REPLICA 0");
            return;
        }
        if (all.isEmpty()) {
            return;
        }
        RegionLists lists = new RegionLists(cluster.client(), false);
        for (String check :
                rules.isEmpty() ? List.<String>of() : List.of("miss-peer", "down-peer")) {
            lists.read(
                    RegionApi.CHECK.at(check),
                    region -> {
                        losses.add(region);
                        return false;
                    },
                    listed -> {});
        }
        RegionRepairs known = RegionRepairs.read(cluster.client(), "none");
        if (!losses.tables().isEmpty()) {
            report.warning(
                    CHECK,
                    "rows have no working TiFlash replica in table "
                            + Words.first(losses.tables(), NAMED_MAX),
                    "unless the replica is just being added, follow the step of the"
                            + " check replicas");
        } else if (known.unreported() > 0) {
            report.warning(
                    CHECK,
                    "not checked: " + known.unreportedText(),
                    "run doctor again in a minute");
        } else {
            report.ok(CHECK, "no table has lost all its TiFlash replicas");
        }
    }
}
