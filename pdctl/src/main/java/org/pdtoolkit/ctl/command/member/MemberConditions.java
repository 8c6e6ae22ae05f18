package org.pdtoolkit.ctl.command.member;

import java.util.Optional;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.MemberStates;

/**
 * What PD's member list leaves out: which members are learners, and which are unhealthy. Either
 * part is {@code null} if it could not be read, as when etcd authentication rejects the request.
 */
record MemberConditions(Membership membership, ClusterHealth health) {
    static MemberConditions read(PdClient client) {
        return new MemberConditions(
                Cancellation.orElse(() -> Membership.read(client, false), null),
                Cancellation.orElse(() -> ClusterHealth.read(client), null));
    }

    boolean isComplete() {
        return membership != null && health != null;
    }

    Optional<MemberStates.Member> assessment(String id) {
        return health == null ? Optional.empty() : health.find(id);
    }

    boolean isUnhealthy(String id) {
        return assessment(id).filter(member -> !member.healthy()).isPresent();
    }

    boolean isLearner(String id) {
        return membership != null
                && membership.find(m -> m.id().equals(id) && m.learner()).isPresent();
    }

    /** Throws if the member is known to be unable to become the leader. */
    void checkTransfer(MemberApi.Member target) {
        boolean learner = isLearner(target.id());
        if (learner || isUnhealthy(target.id())) {
            throw CtlException.refused(
                    "the transfer would fail: "
                            + target.name()
                            + (learner ? " is a learner" : " is not healthy"),
                    "choose a healthy voter; 'pdctl member list' shows the members");
        }
    }
}
