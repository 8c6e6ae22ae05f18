package org.pdtoolkit.schedule.checker;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * Gives learners their vote. Without placement rules no setting can ask for learners, so each one
 * is what an operator left behind.
 */
final class LearnerChecker {
    static final String NAME = "learner-checker";

    private final Cluster cluster;

    LearnerChecker(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Null when there is no learner that could vote. */
    Operator check(Region region, Trail trail) {
        for (Peer peer : region.peers()) {
            if (peer.isLearner()) {
                try {
                    return OperatorBuilder.of(cluster, region, "promote-learner")
                            .promote(peer.storeId())
                            .build();
                } catch (OperatorRefused e) {
                    trail.passedOver(
                            NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), peer.storeId());
                }
            }
        }
        return null;
    }
}
