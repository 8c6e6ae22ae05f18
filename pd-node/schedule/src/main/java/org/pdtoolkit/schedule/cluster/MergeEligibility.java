package org.pdtoolkit.schedule.cluster;

import java.util.Objects;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.TableKey;

/** Decides whether two adjacent regions may be merged. */
public final class MergeEligibility {
    private static final String MERGE_OPTION = "merge_option";
    private static final String DENY = "deny";

    /** What keeps two adjacent regions apart. */
    public enum Boundary {
        MERGE_DENIED,
        PLACEMENT_RULE,
        LABEL_RULE,
        TABLE
    }

    private MergeEligibility() {}

    /**
     * Returns whether the regions may be merged. Returns false if {@link #adjoin} fails, if a label
     * denies merging, or if they belong to different tables and {@code enable-cross-table-merge} is
     * off.
     */
    public static boolean mayMerge(Cluster cluster, Region one, Region other) {
        return adjoin(cluster, one, other)
                && !denied(cluster, one, other)
                && tablesAllow(cluster, one, other);
    }

    /** Returns what separates a region from the next one, or null if nothing does. */
    public static Boundary boundary(Cluster cluster, Region left, Region right) {
        if (denied(cluster, left, right)) {
            return Boundary.MERGE_DENIED;
        }
        Boundary rule = ruleBoundary(cluster, new KeySpan(left.startKey(), right.endKey()));
        return rule != null || tablesAllow(cluster, left, right) ? rule : Boundary.TABLE;
    }

    private static boolean denied(Cluster cluster, Region one, Region other) {
        return cluster.labels().value(one, MERGE_OPTION).equals(DENY)
                || cluster.labels().value(other, MERGE_OPTION).equals(DENY);
    }

    private static boolean tablesAllow(Cluster cluster, Region one, Region other) {
        return switch (cluster.settings().text(Setting.KEY_TYPE)) {
            case "raw", "txn" -> true;
            default ->
                    cluster.settings().enabled(Setting.ENABLE_CROSS_TABLE_MERGE)
                            || sameTable(one, other);
        };
    }

    /**
     * Returns whether the regions are adjacent, with no rule or label boundary between them. Both
     * must have sent a heartbeat to the current PD leader, because otherwise their cached range and
     * size may be stale.
     */
    public static boolean adjoin(Cluster cluster, Region one, Region other) {
        if (!cluster.regions().reported(one) || !cluster.regions().reported(other)) {
            return false;
        }
        boolean before = !one.endKey().isEmpty() && one.endKey().equals(other.startKey());
        boolean behind = !other.endKey().isEmpty() && other.endKey().equals(one.startKey());
        if (!before && !behind) {
            return false;
        }
        KeySpan both =
                before
                        ? new KeySpan(one.startKey(), other.endKey())
                        : new KeySpan(other.startKey(), one.endKey());
        return ruleBoundary(cluster, both) == null;
    }

    private static Boundary ruleBoundary(Cluster cluster, KeySpan span) {
        if (cluster.effectiveRules().splits(span)) {
            return Boundary.PLACEMENT_RULE;
        }
        return cluster.labels().splits(span) ? Boundary.LABEL_RULE : null;
    }

    private static boolean sameTable(Region one, Region other) {
        TableKey here = TableKey.of(one.startKey());
        TableKey there = TableKey.of(other.startKey());
        if (here == null || there == null) {
            return Objects.equals(here, there);
        }
        return here.table() == there.table() && here.keyspace().equals(there.keyspace());
    }
}
