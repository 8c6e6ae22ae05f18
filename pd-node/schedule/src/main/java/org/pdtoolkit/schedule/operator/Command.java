package org.pdtoolkit.schedule.operator;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * A command for a region's leader, sent on the region heartbeat stream of the leader's store.
 *
 * @param region the cached region, which supplies the command's region id, epoch and target peer
 */
public record Command(Region region, Action action) {

    /**
     * The change that a command requests. Each implementation maps to one field of
     * pdpb.RegionHeartbeatResponse.
     */
    public sealed interface Action {}

    /** Returns a single peer change in the format that the stores support. */
    static Action single(PeerChange.Kind kind, Peer peer, boolean joint) {
        PeerChange change = new PeerChange(kind, peer);
        return joint ? new ChangePeers(List.of(change)) : new ChangePeer(change);
    }

    /**
     * Transfers the region's leadership.
     *
     * @param any other acceptable target peers; the store chooses among them
     */
    public record TransferLeader(Peer to, List<Peer> any) implements Action {
        public TransferLeader {
            any = List.copyOf(any);
        }
    }

    /** A single peer change, for stores that do not support joint consensus. */
    public record ChangePeer(PeerChange change) implements Action {}

    /** Applies several peer changes atomically. An empty list leaves the joint state. */
    public record ChangePeers(List<PeerChange> changes) implements Action {
        public ChangePeers {
            changes = List.copyOf(changes);
        }
    }

    /** Merges the region into an adjacent region. */
    public record Merge(Region target) implements Action {}

    /**
     * Splits the region.
     *
     * @param keys the split keys; empty unless the policy is {@link SplitPolicy#USE_KEY}
     */
    public record Split(SplitPolicy policy, List<Bytes> keys) implements Action {
        public Split {
            keys = List.copyOf(keys);
        }
    }

    /** Stops the store from splitting the region by size or load (pdpb.ChangeSplit). */
    public record DisableAutoSplit() implements Action {}

    /** Switches each peer to witness or non-witness, according to its witness flag. */
    public record SwitchWitnesses(List<Peer> peers) implements Action {
        public SwitchWitnesses {
            peers = List.copyOf(peers);
        }
    }

    /** How a store chooses split keys. The order matches pdpb.CheckPolicy. */
    public enum SplitPolicy {
        SCAN,
        APPROXIMATE,
        USE_KEY;

        /** Returns the name used in pdpb. */
        public String text() {
            return this == USE_KEY ? "USEKEY" : name();
        }
    }

    /** A configuration change for one peer. */
    public record PeerChange(Kind kind, Peer peer) {
        /** The type of change. The order matches eraftpb.ConfChangeType. */
        public enum Kind {
            ADD_NODE,
            REMOVE_NODE,
            ADD_LEARNER_NODE
        }
    }
}
