package org.pdtoolkit.schedule.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

/**
 * Classifies stores as failed or surviving during unsafe recovery.
 *
 * @param lost the stores declared as failed
 * @param alive the stores that are asked to report their peers
 * @param autoDetect whether every store that is not in {@code alive} counts as failed, because the
 *     request named no failed stores
 */
record StoreLiveness(Set<Long> lost, Set<Long> alive, boolean autoDetect) {
    boolean isLost(Peer peer) {
        return lost.contains(peer.storeId()) || (autoDetect && !alive.contains(peer.storeId()));
    }

    /**
     * Returns whether the region's surviving peers can elect a leader and leave a joint state
     * without unsafe recovery.
     */
    boolean canElect(Region region) {
        return quorum(region, PeerRole.DEMOTING_VOTER) && canElectAfterJoint(region);
    }

    private boolean canElectAfterJoint(Region region) {
        return quorum(region, PeerRole.INCOMING_VOTER);
    }

    /**
     * Returns whether one voter set (old or new) of a joint configuration has a live majority.
     *
     * @param other the role that votes in addition to {@code VOTER}: {@code DEMOTING_VOTER} for the
     *     old set, {@code INCOMING_VOTER} for the new set
     */
    private boolean quorum(Region region, PeerRole other) {
        int more = 0;
        for (Peer peer : region.peers()) {
            if (peer.role() == PeerRole.VOTER || peer.role() == other) {
                more += isLost(peer) ? -1 : 1;
            }
        }
        return more > 0;
    }

    /**
     * Returns the failed peers that must be demoted.
     *
     * @param orphans peers that no longer exist on their stores
     */
    List<Peer> lostOf(Region region, List<Peer> orphans) {
        List<Peer> found = new ArrayList<>();
        if (!canElectAfterJoint(region)) {
            for (Peer peer : region.peers()) {
                boolean orphan =
                        orphans.stream()
                                .anyMatch(one ->
                                        one.id() == peer.id() || one.storeId() == peer.storeId());
                if (orphan || isLost(peer)) {
                    found.add(peer);
                }
            }
        }
        return found;
    }
}
