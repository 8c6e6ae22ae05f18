package org.pdtoolkit.schedule.operator;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * What the leader of a region is told on its store's heartbeat stream.
 *
 * @param region as PD knows it: the command carries its id and epoch, and goes to its leader
 */
public record Command(Region region, Action action) {

    /** One field of pdpb.RegionHeartbeatResponse. */
    public sealed interface Action {}

    /** One change of the peers, in the form that the stores know. */
    static Action single(PeerChange.Kind kind, Peer peer, boolean joint) {
        PeerChange change = new PeerChange(kind, peer);
        return joint ? new ChangePeers(List.of(change)) : new ChangePeer(change);
    }

    /**
     * @param any further peers that may take over too; the store chooses
     */
    public record TransferLeader(Peer to, List<Peer> any) implements Action {
        public TransferLeader {
            any = List.copyOf(any);
        }
    }

    /** A single change for stores that do not know joint consensus. */
    public record ChangePeer(PeerChange change) implements Action {}

    /** Several changes at once; none at all leaves the joint state. */
    public record ChangePeers(List<PeerChange> changes) implements Action {
        public ChangePeers {
            changes = List.copyOf(changes);
        }
    }

    /** Puts the region into its neighbour. */
    public record Merge(Region target) implements Action {}

    /**
     * @param keys where to split; empty unless the policy is {@link SplitPolicy#USE_KEY}
     */
    public record Split(SplitPolicy policy, List<Bytes> keys) implements Action {
        public Split {
            keys = List.copyOf(keys);
        }
    }

    /** Keeps the store from splitting the region by size or load: pdpb.ChangeSplit. */
    public record DisableAutoSplit() implements Action {}

    /** Makes the peers witnesses, or full peers again, as each of them says. */
    public record SwitchWitnesses(List<Peer> peers) implements Action {
        public SwitchWitnesses {
            peers = List.copyOf(peers);
        }
    }

    /** How a store finds the keys to split at. The order is that of pdpb.CheckPolicy. */
    public enum SplitPolicy {
        SCAN,
        APPROXIMATE,
        USE_KEY;

        /** As pdpb writes it. */
        public String text() {
            return this == USE_KEY ? "USEKEY" : name();
        }
    }

    /** What happens to a peer. */
    public record PeerChange(Kind kind, Peer peer) {
        /** The order is that of eraftpb.ConfChangeType. */
        public enum Kind {
            ADD_NODE,
            REMOVE_NODE,
            ADD_LEARNER_NODE
        }
    }
}
