package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;

/** The state of a simulated region's Raft group. Used only on the simulator thread. */
final class SimRegion {
    /** Raft log entries per MiB written, assuming one entry per 1 KiB row. */
    private static final double ENTRIES_PER_MIB = 1_024;

    /** The initial log index of a TiKV region. */
    private static final double FIRST_ENTRIES = 5;

    final long id;
    ByteString startKey;
    ByteString endKey;
    long version;
    long confVer;
    long term = 6;
    double sizeMib;

    /** This region's relative share of all writes. */
    double heat = 1;

    /** MiB written since the last heartbeat. */
    double written;

    /** The cluster's MiB per unit of heat when this region last received its share of writes. */
    double grownTo;

    long reportedAt;

    /** True while the region waits for split ids from PD; it accepts no commands until then. */
    boolean splitting;

    /** The earliest time to retry a split that PD rejected. */
    long splitAfter;

    /**
     * True while unsafe recovery has forced a leader on this region, which has no quorum. The
     * region then accepts no writes or scheduling commands.
     */
    boolean forced;

    long forcedAt;

    private final List<Peer> peers = new ArrayList<>();
    private long leaderPeerId;
    private double entries = FIRST_ENTRIES;

    /** The time at which each pending peer catches up, by peer id. */
    private final Map<Long, Long> catchingUp = new HashMap<>(0);

    /**
     * The ids of peers that their stores have deleted but that are still in the region's
     * configuration.
     */
    private final Set<Long> deletedPeers = new HashSet<>(0);

    SimRegion(Region meta, long leaderPeerId, double sizeMib) {
        id = meta.getId();
        startKey = meta.getStartKey();
        endKey = meta.getEndKey();
        version = meta.getRegionEpoch().getVersion();
        confVer = meta.getRegionEpoch().getConfVer();
        peers.addAll(meta.getPeersList());
        this.leaderPeerId = leaderPeerId;
        this.sizeMib = sizeMib;
    }

    Region meta() {
        return Region.newBuilder()
                .setId(id)
                .setStartKey(startKey)
                .setEndKey(endKey)
                .setRegionEpoch(epoch())
                .addAllPeers(peers)
                .build();
    }

    RegionEpoch epoch() {
        return RegionEpoch.newBuilder().setVersion(version).setConfVer(confVer).build();
    }

    List<Peer> peers() {
        return List.copyOf(peers);
    }

    Peer leader() {
        return peer(leaderPeerId);
    }

    /** Returns the peer with the given id, or null. */
    Peer peer(long peerId) {
        return peers.stream().filter(peer -> peer.getId() == peerId).findFirst().orElse(null);
    }

    Peer peerOnStore(long storeId) {
        return peers.stream().filter(peer -> peer.getStoreId() == storeId).findFirst().orElse(null);
    }

    void lead(long peerId) {
        leaderPeerId = peerId;
        term++;
        entries++;
    }

    void write(double mib) {
        written += mib;
        sizeMib += mib;
        entries += mib * ENTRIES_PER_MIB;
    }

    /** Returns the last log index, which is the same on every peer that has caught up. */
    long lastIndex() {
        return (long) entries;
    }

    void add(Peer peer, long caughtUpAt) {
        peers.add(peer);
        catchingUp.put(peer.getId(), caughtUpAt);
        entries++;
    }

    void remove(Peer peer) {
        peers.removeIf(other -> other.getId() == peer.getId());
        catchingUp.remove(peer.getId());
        deletedPeers.remove(peer.getId());
        entries++;
    }

    void markDeleted(Peer peer) {
        deletedPeers.add(peer.getId());
    }

    boolean isDeleted(Peer peer) {
        return deletedPeers.contains(peer.getId());
    }

    void role(long peerId, PeerRole role) {
        peers.replaceAll(
                peer ->
                        peer.getId() == peerId
                                ? Peer.newBuilder(peer).setRole(role).build()
                                : peer);
        entries++;
    }

    List<Peer> pending() {
        return peers.stream().filter(peer -> catchingUp.containsKey(peer.getId())).toList();
    }

    boolean hasPending() {
        return !catchingUp.isEmpty();
    }

    /**
     * Clears the pending state of the peers that have caught up by {@code now}. Returns whether
     * there were any.
     */
    boolean caughtUp(long now) {
        return !catchingUp.isEmpty() && catchingUp.values().removeIf(at -> at <= now);
    }

    /**
     * Returns whether a majority of the voters match the predicate. During joint consensus, both
     * the old and the new configuration need a majority.
     */
    boolean majority(Predicate<Peer> there) {
        return majority(there, PeerRole.DemotingVoter) && majority(there, PeerRole.IncomingVoter);
    }

    private boolean majority(Predicate<Peer> there, PeerRole ofHalf) {
        int more = 0;
        for (Peer peer : peers) {
            if (peer.getRole() == PeerRole.Voter || peer.getRole() == ofHalf) {
                more += there.test(peer) ? 1 : -1;
            }
        }
        return more > 0;
    }

    static boolean votes(Peer peer) {
        return peer.getRole() != PeerRole.Learner;
    }
}
