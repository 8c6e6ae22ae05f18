package org.pdtoolkit.cluster.rule;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.cluster.access.ChangeSummary;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Reads and changes region label rules. Each change is atomic.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class LabelRequests {
    private final PdScheduling cluster;

    public LabelRequests(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns an immutable snapshot of all label rules. It may include labels that have expired.
     */
    public CompletableFuture<RegionLabels> labels() {
        return cluster.query(state -> state.cluster().labels());
    }

    /**
     * Deletes some label rules and sets others. Unknown ids are ignored. If a rule is in both
     * lists, it is set.
     */
    public CompletableFuture<ChangeSummary.Source> patch(
            List<String> deleted, List<LabelRule> set) {
        return cluster.change(state ->
                LabelRecords.write(state.cluster(), deleted, set, new Change.Writes())
                        .returning(summary(state.cluster(), deleted, set)));
    }

    /** Deletes a rule; fails if it does not exist. */
    public CompletableFuture<ChangeSummary.Source> delete(String id) {
        return cluster.change(state -> {
            if (!LabelRecords.exists(state.cluster(), id)) {
                throw new ApiException(RequestErrors.LABEL_RULE_UNKNOWN, id);
            }
            return new Change.Writes()
                    .delete(KeyPath.REGION_LABELS + id)
                    .returning(summary(state.cluster(), List.of(id), List.of()));
        });
    }

    private static ChangeSummary.Source summary(
            Cluster current, List<String> deleted, List<LabelRule> set) {
        RegionLabels before = current.labels();
        long now = current.unixMillis();
        return () -> LabelSummary.of(before, deleted, set, now);
    }
}
