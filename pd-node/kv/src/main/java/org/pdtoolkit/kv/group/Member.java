package org.pdtoolkit.kv.group;

import java.util.List;

/**
 * A member of the cluster.
 *
 * @param id the unsigned member id
 * @param name empty until the member has started and published its attributes
 * @param clientUrls advertised client URLs; empty until published
 */
public record Member(
        long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
    /** Maximum number of peer URLs, and of client URLs, per member. */
    public static final int URLS_MAX = 64;

    /** Maximum length of a URL in characters. A host name has at most 253. */
    public static final int URL_LENGTH_MAX = 300;

    public Member {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /**
     * Returns whether this is a learner that added itself with {@code --join} to become a voter.
     */
    public boolean isJoining() {
        return learner && JoinIds.matches(id);
    }
}
