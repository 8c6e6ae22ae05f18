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

/** A region as its Raft group has it. Thread: that of the simulated stores. */
final class SimRegion {
    /** Rows of 1 KiB, an entry each. */
    private static final double ENTRIES_PER_MIB = 1_024;

    /** Where the log of a region of TiKV begins. */
    private static final double FIRST_ENTRIES = 5;

    final long id;
    ByteString startKey;
    ByteString endKey;
    long version;
    long confVer;
    long term = 6;
    double sizeMib;

    /** Share of all writes that go to this region. */
    double heat = 1;

    /** MiB written since the last report. */
    double written;

    long reportedAt;

    /** Asks PD for ids; nothing else may change it meanwhile. */
    boolean splitting;

    /** Not to be split before; PD had no ids for it. */
    long splitAfter;

    /** Its leader leads although most voters are gone; the region takes no writes or changes. */
    boolean forced;

    long forcedAt;

    private final List<Peer> peers = new ArrayList<>();
    private long leaderPeerId;
    private double entries = FIRST_ENTRIES;

    /** Peer to the time at which it will have all data. */
    private final Map<Long, Long> catchingUp = new HashMap<>(0);

    /** Peers that their stores have deleted although the region still counts them. */
    private final Set<Long> givenUp = new HashSet<>(0);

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

    /** Null when there is none of that id. */
    Peer peer(long peerId) {
        return peers.stream().filter(peer -> peer.getId() == peerId).findFirst().orElse(null);
    }

    Peer on(long storeId) {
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

    /** Index of the last entry of its log, which every peer with its data has. */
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
        givenUp.remove(peer.getId());
        entries++;
    }

    void giveUp(Peer peer) {
        givenUp.add(peer.getId());
    }

    boolean gaveUp(Peer peer) {
        return givenUp.contains(peer.getId());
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

    /** Whether a peer has just got the last of its data. */
    boolean caughtUp(long now) {
        return !catchingUp.isEmpty() && catchingUp.values().removeIf(at -> at <= now);
    }

    /** Whether more than half of the voters are there, in both halves of a joint state. */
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
