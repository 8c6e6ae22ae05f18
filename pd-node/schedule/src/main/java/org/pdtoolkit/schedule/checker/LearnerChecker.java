package org.pdtoolkit.schedule.checker;

import java.util.function.Supplier;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.Hazards;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/**
 * Promotes learners to voters. With placement rules disabled, no setting creates learners, so any
 * learner was left behind by an operator. A learner that cannot be promoted soon is removed,
 * because the replica checker neither drains nor fills up a region that has one.
 */
final class LearnerChecker {
    static final String NAME = "learner-checker";

    private final Cluster cluster;

    LearnerChecker(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the operator, or null if no learner can be promoted or removed. */
    Operator check(Region region, DiagnosisListener trail) {
        for (Peer peer : region.peers()) {
            if (peer.isLearner() && !Replicas.awaitsRegistration(cluster, region, peer)) {
                Operator operator = promoteOrRemove(region, peer);
                if (operator != null) {
                    return operator;
                }
                trail.onSkipped(NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), peer.storeId());
            }
        }
        return null;
    }

    private Operator promoteOrRemove(Region region, Peer learner) {
        long id = learner.storeId();
        Operator promotion =
                cluster.stores().get(id) == null
                        ? null
                        : ifSafe(
                                region,
                                () ->
                                        OperatorBuilder.of(cluster, region, "promote-learner")
                                                .promote(id)
                                                .build());
        return promotion != null || !hopeless(cluster.stores().get(id))
                ? promotion
                : ifSafe(
                        region,
                        () ->
                                OperatorFactory.removePeer(
                                        cluster, region, "remove-stuck-learner", id));
    }

    private Operator ifSafe(Region region, Supplier<Operator> builder) {
        try {
            Operator operator = builder.get();
            return Hazards.ofOperator(cluster, region, operator) == null ? operator : null;
        } catch (OperatorRefused e) {
            return null;
        }
    }

    private boolean hopeless(Store store) {
        return store == null
                || !store.up()
                || cluster.assess(store).outOfSpace()
                || store.copyFailed(cluster.now())
                || StoreWaits.locationMillisLeft(cluster, store) == 0;
    }
}
