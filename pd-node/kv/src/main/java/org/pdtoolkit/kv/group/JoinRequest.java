package org.pdtoolkit.kv.group;

import java.util.Collections;
import java.util.List;

/**
 * A node's request to become a member.
 *
 * @param previousId the id that an earlier attempt with the same data directory received, or 0
 */
public record JoinRequest(String name, List<String> peerUrls, long previousId) {
    public JoinRequest {
        peerUrls = peerUrls.stream().map(MemberUrl::normalize).sorted().toList();
    }

    /** Returns whether the member is a learner that an earlier attempt of this node left behind. */
    public boolean isLeftover(Member member) {
        return member.isJoining()
                && (member.id() == previousId
                        || member.name().equals(name)
                        || !Collections.disjoint(member.peerUrls(), peerUrls));
    }
}
