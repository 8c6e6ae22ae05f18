package org.pdtoolkit.ctl.command.table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.RegionRuns;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.preview.RuleCheck;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionRun;

/**
 * Selects the regions that the list of tables counts.
 *
 * @param storeIds a region must have a peer on one of these stores; empty for any
 * @param misplaced whether a region must violate its placement rules
 */
record RegionFilter(Set<Long> storeIds, boolean misplaced) {
    boolean isAll() {
        return storeIds.isEmpty() && !misplaced;
    }

    /** Describes the regions, such as {@code regions on store 4}. */
    String text() {
        return "regions"
                + (storeIds.isEmpty() ? "" : " on " + Words.stores(storeIds))
                + (misplaced ? " that do not meet their placement rules" : "");
    }

    /** Returns the selected regions in key order. */
    List<RegionRun> read(PdClient client, int prefixBytes, Consumer<String> progress) {
        if (isAll()) {
            return RegionRuns.read(client, KeySpan.ALL, prefixBytes, progress);
        }
        StoreLiveness stores = StoreLiveness.read(client);
        RuleCheck rules = misplaced ? new RuleCheck(client, stores, span -> true) : null;

        List<RegionRun> runs = new ArrayList<>();
        Consumer<Region> collect =
                region -> {
                    if (rules == null || !rules.add(region, region.span()).isEmpty()) {
                        runs.add(RegionRun.of(region, RegionScan.isReported(region)));
                    }
                };
        if (storeIds.isEmpty()) {
            RegionScan.all(client, collect);
        } else {
            Set<Long> unknown = new TreeSet<>(storeIds);
            unknown.removeAll(stores.stores().keySet());
            // After a restore, regions can have peers on a store that PD has no record of.
            RegionScan.onStores(
                    client,
                    storeIds,
                    collect.andThen(region -> unknown.removeIf(id -> region.peerOn(id) != null)));
            if (!unknown.isEmpty()) {
                throw CtlException.notFound(
                        "store "
                                + Long.toUnsignedString(unknown.iterator().next())
                                + " does not exist",
                        "'pdctl store' lists the stores");
            }
        }
        runs.sort(Comparator.comparing(run -> run.span().start()));
        return runs;
    }
}
