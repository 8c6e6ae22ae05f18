package org.pdtoolkit.tools.storage;

import java.util.Optional;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.HistoryFormat;

/**
 * Decides whether a cluster may replace the data of a directory. Cluster ids and member ids do not
 * show that: members that lost their disks form an empty cluster with the same ones.
 */
final class RepairEvidence {
    private RepairEvidence() {}

    /**
     * Returns why the data may be the last copy of another cluster, or empty if it may be replaced.
     *
     * @param cluster the cluster's history; {@link History#NONE} if it reports none
     * @param entry the cluster's member with this node's peer URLs
     * @param resumed whether an earlier run has passed this check
     */
    static Optional<String> objection(
            RepairDirectory.Condition data,
            History cluster,
            Optional<Member> entry,
            boolean resumed) {
        if (!data.hasData()) {
            return Optional.empty();
        }
        History stored = data.history();
        boolean forced = cluster.origin() == History.Origin.FORCED;
        if (stored.hasBegun() && cluster.hasBegun()) {
            return stored.id() == cluster.id() || (forced && cluster.predecessor() == stored.id())
                    ? Optional.empty()
                    : Optional.of(
                            "the data belongs to history "
                                    + HistoryFormat.describe(stored)
                                    + ", but the other members to history "
                                    + HistoryFormat.describe(cluster));
        }
        // A member publishes its client URLs through the log, so they show where it has run.
        boolean ranThere = entry.filter(member -> !member.clientUrls().isEmpty()).isPresent();
        boolean removed =
                data.identity().isPresent()
                        && entry.filter(member -> member.id() == data.identity().get().memberId())
                                .isEmpty();
        return ranThere || removed || forced || resumed
                ? Optional.empty()
                : Optional.of(
                        "the directory holds data, but the other members have no record that this"
                                + " member ran with them; they may be a new, empty cluster");
    }
}
