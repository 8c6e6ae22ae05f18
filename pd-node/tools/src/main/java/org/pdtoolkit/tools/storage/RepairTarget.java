package org.pdtoolkit.tools.storage;

import java.util.List;
import java.util.Optional;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.peer.PeerHttpClient.Listing;

/** The cluster in which {@link MemberRepair} replaces a member: a real one or a simulation. */
interface RepairTarget {
    List<String> ownPeerUrls();

    /** Returns the member that has one of this node's peer URLs. */
    Optional<Member> ownEntry(Listing cluster);

    /** Returns one of this node's peer URLs at which a member responds. */
    Optional<String> runningAt();

    /**
     * Finds a member that serves a linearizable read, which proves a quorum, and uses it for all
     * later calls.
     *
     * @param given client URLs to try; if empty, the configuration and {@code stored} supply them
     */
    Listing connect(List<String> given, List<Member> stored);

    /** Returns the history of the connected member; {@link History#NONE} if it reports none. */
    default History history() {
        return History.NONE;
    }

    /** Removes a member, and returns only when a linearizable read no longer lists it. */
    void remove(long id) throws InterruptedException;

    /**
     * Adds this node as a learner, so that the quorum does not depend on it before it has the data.
     *
     * @param voter whether to add a voter if the cluster has no room for another learner
     * @return the members, including the new one
     */
    Listing add(boolean voter) throws InterruptedException;
}
