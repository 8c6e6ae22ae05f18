package org.pdtoolkit.schedule.checker;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Priority;

/** Makes a region leave the joint consensus state that an aborted operator left behind. */
final class JointStateChecker {
    static final String NAME = "joint-state-checker";

    private final Cluster cluster;

    JointStateChecker(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the operator, or null if the region is not in a joint state or cannot leave it now.
     */
    Operator check(Region region, DiagnosisListener trail) {
        if (!region.inJointState()) {
            return null;
        }
        try {
            return OperatorFactory.leaveJoint(cluster, region).priority(Priority.HIGH);
        } catch (OperatorRefused e) {
            trail.onSkipped(NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), 0);
            return null;
        }
    }
}
