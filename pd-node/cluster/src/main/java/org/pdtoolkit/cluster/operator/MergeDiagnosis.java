package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.checker.Checker;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.MergeEligibility;
import org.pdtoolkit.schedule.cluster.MergeEligibility.Boundary;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;

/**
 * Finds the lasting reasons why an empty region is not merged. The merge checker reports only its
 * first obstacle, which is often a wait.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class MergeDiagnosis {
    private static final String SOURCE = "merge";

    private MergeDiagnosis() {}

    static List<Finding> of(Scheduling state, Region region) {
        List<Finding> found = new ArrayList<>();
        if (!region.isEmpty() || !state.cluster().regions().reported(region)) {
            return found;
        }
        RepairDiagnosis settings = new RepairDiagnosis(state);
        for (Setting limit : List.of(Setting.MERGE_SCHEDULE_LIMIT, Setting.MAX_MERGE_REGION_SIZE)) {
            settings.zeroLimit(SOURCE, limit, false)
                    .forEach(zero -> found.add(finding(zero.reason(), zero.nextStep())));
        }
        if (state.patrol().check().isPaused(Checker.MERGE)) {
            found.add(
                    finding(
                            "the merge checker is paused",
                            "pdctl maintenance resume-checker merge"));
        }
        List<Boundary> sides = boundaries(state.cluster(), region);
        if (sides.stream().allMatch(Objects::nonNull)) {
            sides.forEach(side -> found.add(describe(side)));
        }
        return found;
    }

    /** Returns the boundary towards each possible target of a merge, with null for none. */
    private static List<Boundary> boundaries(Cluster cluster, Region region) {
        List<Boundary> sides = new ArrayList<>();
        Region next = cluster.regions().next(region);
        Region previous = cluster.regions().previous(region);
        if (next != null) {
            sides.add(MergeEligibility.boundary(cluster, region, next));
        }
        if (previous != null && !cluster.settings().enabled(Setting.ENABLE_ONE_WAY_MERGE)) {
            sides.add(MergeEligibility.boundary(cluster, previous, region));
        }
        return sides;
    }

    private static Finding describe(Boundary boundary) {
        return switch (boundary) {
            case MERGE_DENIED ->
                    finding(
                            "the region or its neighbor has the label"
                                    + " merge_option=deny, as from a table's ATTRIBUTES",
                            "");
            case PLACEMENT_RULE ->
                    finding(
                            "a placement rule begins or ends at the region's"
                                    + " boundary, as for a table with a policy or a TiFlash"
                                    + " replica",
                            "");
            case LABEL_RULE ->
                    finding(
                            "a label rule begins or ends at the region's boundary, as"
                                    + " for a keyspace or a table with ATTRIBUTES",
                            "");
            case TABLE ->
                    finding(
                            "the neighbor belongs to another table, and"
                                    + " enable-cross-table-merge is false",
                            "pdctl config set enable-cross-table-merge true");
        };
    }

    private static Finding finding(String reason, String step) {
        return Finding.of(SOURCE, Finding.Cause.NO_MERGE, reason).withStep(step, false);
    }
}
