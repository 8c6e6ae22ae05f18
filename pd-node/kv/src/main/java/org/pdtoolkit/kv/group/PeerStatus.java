package org.pdtoolkit.kv.group;

import java.util.List;
import java.util.Optional;

/**
 * The connections between the local member and one entry of its member list. Raft needs both
 * directions.
 *
 * @param connected whether the connection from the local member to this member is up
 * @param stable whether that connection is old enough for a membership change to rely on it
 * @param announcedUrls the peer URLs in this member's configuration, or empty if this member has no
 *     connection to the local member
 */
public record PeerStatus(
        Member member, boolean connected, boolean stable, Optional<List<String>> announcedUrls) {
    /** Returns whether the connections in both directions are up. */
    public boolean isLinked() {
        return connected && announcedUrls.isPresent();
    }
}
