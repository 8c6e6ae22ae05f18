package org.pdtoolkit.schedule.checker;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * Promotes learners to voters. With placement rules disabled, no setting creates learners, so any
 * learner was left behind by an operator.
 */
final class LearnerChecker {
    static final String NAME = "learner-checker";

    private final Cluster cluster;

    LearnerChecker(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the operator, or null if no learner can be promoted. */
    Operator check(Region region, DiagnosisListener trail) {
        for (Peer peer : region.peers()) {
            if (peer.isLearner()) {
                try {
                    return OperatorBuilder.of(cluster, region, "promote-learner")
                            .promote(peer.storeId())
                            .build();
                } catch (OperatorRefused e) {
                    trail.onSkipped(
                            NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), peer.storeId());
                }
            }
        }
        return null;
    }
}
