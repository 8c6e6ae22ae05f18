package org.pdtoolkit.tools.simulator;

import java.util.List;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.pdpb.ChangePeer;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;

/**
 * A region of a benchmark's load that executes each step of an operator at once, by the rules of
 * the store simulator. It is in the simulator's package to use them. Not thread-safe.
 */
public final class OperatedRegion {
    private final SimRegion region;

    /** Starts from the state in a heartbeat. */
    public OperatedRegion(RegionHeartbeatRequest.Builder heartbeat) {
        region = new SimRegion(heartbeat.getRegion(), heartbeat.getLeader().getId(), 0);
        region.term = heartbeat.getTerm();
    }

    /** Executes a leader transfer or a peer change. Returns whether the region has changed. */
    public boolean execute(RegionHeartbeatResponse command) {
        if (!region.epoch().equals(command.getRegionEpoch())) {
            return false;
        }
        if (command.hasTransferLeader()) {
            Peer target = region.peer(command.getTransferLeader().getPeer().getId());
            if (target == null || !SimRegion.votes(target) || target.equals(region.leader())) {
                return false;
            }
            region.lead(target.getId());
            return true;
        }
        List<ChangePeer> changes =
                command.hasChangePeer()
                        ? List.of(command.getChangePeer())
                        : command.getChangePeerV2().getChangesList();
        return (command.hasChangePeer() || command.hasChangePeerV2())
                && PeerChanges.apply(region, changes, store -> 0);
    }

    /** Writes the current peers, epoch, leader and term into a heartbeat. */
    public void describe(RegionHeartbeatRequest.Builder heartbeat) {
        heartbeat.setRegion(region.meta()).setLeader(region.leader()).setTerm(region.term);
    }

    public List<Long> stores() {
        return region.peers().stream().map(Peer::getStoreId).toList();
    }
}
