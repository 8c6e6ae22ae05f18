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

    /** TiKV's {@code raft-log-gc-count-limit}: the entries that a leader keeps for a follower. */
    private static final double KEPT_ENTRIES = 72 * ENTRIES_PER_MIB;

    /**
     * The state of a peer whose store has stopped, until the peer has caught up again.
     *
     * @param term the region's term at the stop
     * @param entries the length of the region's log at the stop
     * @param endsAt the time at which the peer has caught up; the maximum while it is stopped
     */
    private record Lag(long term, double entries, long endsAt) {}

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

    /** The part of {@link #written} that is reported as queries. */
    double updated;

    /** MiB read since the last heartbeat. */
    double read;

    /** The Unix time of the last heartbeat, or 0 before the first. */
    long lastHeartbeatSeconds;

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

    /** True from the stop of the leader's store to the next election, even if it restarts. */
    boolean leaderless;

    /** True while the voters that run and have caught up are not a majority. */
    boolean withoutQuorum;

    private final List<Peer> peers = new ArrayList<>();
    private long leaderPeerId;
    private double entries = FIRST_ENTRIES;

    /** The time at which each pending peer catches up, by peer id. */
    private final Map<Long, Long> catchingUp = new HashMap<>(0);

    private final Map<Long, Lag> lags = new HashMap<>(0);

    /**
     * The ids of peers that their stores have deleted but that are still in the region's
     * configuration.
     */
    private final Set<Long> deletedPeers = new HashSet<>(0);

    /** The peer that has stopped responding although its store runs, or 0. */
    long stalledPeerId;

    long stalledAt;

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
        leaderless = false;
        term++;
        entries++;
    }

    void write(double mib) {
        update(mib);
        sizeMib += mib;
    }

    /** Writes to existing rows, which leaves the size unchanged. */
    void update(double mib) {
        written += mib;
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
        lags.remove(peer.getId());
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
        peers.replaceAll(peer ->
                peer.getId() == peerId ? Peer.newBuilder(peer).setRole(role).build() : peer);
        entries++;
    }

    /** Records that the peer's store has stopped, so that the peer misses all later entries. */
    void stop(Peer peer) {
        Lag earlier = lags.getOrDefault(peer.getId(), new Lag(term, entries, 0));
        lags.put(peer.getId(), new Lag(earlier.term, earlier.entries, Long.MAX_VALUE));
        leaderless |= peer.getId() == leaderPeerId;
    }

    /** Returns the MiB that the peer has missed since its store stopped. */
    double missedMib(Peer peer) {
        Lag lag = lags.get(peer.getId());
        return lag == null ? 0 : (entries - lag.entries) / ENTRIES_PER_MIB;
    }

    /** Sets the time at which a peer on a restarted store has caught up. */
    void resume(Peer peer, long caughtUpAt) {
        lags.computeIfPresent(
                peer.getId(), (key, lag) -> new Lag(lag.term, lag.entries, caughtUpAt));
        catchingUp.replace(peer.getId(), Long.MAX_VALUE, caughtUpAt);
    }

    /** Makes a peer of a new region lag if the peer that it was split from lags. */
    void inheritLag(Peer peer, SimRegion whole, Peer origin) {
        Lag lag = whole.lags.get(origin.getId());
        if (lag != null) {
            lags.put(peer.getId(), new Lag(term - 1, entries, lag.endsAt));
        }
    }

    /** Returns whether the peer lacks entries, whether or not the leader reports it as pending. */
    boolean isBehind(Peer peer) {
        return catchingUp.containsKey(peer.getId()) || lags.containsKey(peer.getId());
    }

    /** Returns the peers that the leader reports as pending. */
    List<Peer> pending() {
        return peers.stream().filter(peer -> isPending(peer.getId())).toList();
    }

    /**
     * As in TiKV, a peer on a stopped store is pending only if the leader has truncated entries
     * that the peer needs, or is new and has never heard from the peer.
     */
    private boolean isPending(long peerId) {
        Lag lag = lags.get(peerId);
        return catchingUp.containsKey(peerId)
                || (lag != null && (lag.term != term || entries - lag.entries > KEPT_ENTRIES));
    }

    /** Returns whether a peer is catching up. */
    boolean hasPending() {
        return !catchingUp.isEmpty()
                || (!lags.isEmpty()
                        && lags.values().stream().anyMatch(lag -> lag.endsAt != Long.MAX_VALUE));
    }

    /**
     * Clears the pending state of the peers that have caught up by {@code now}. Returns whether
     * there were any, which TiKV reports at once.
     */
    boolean caughtUp(long now) {
        if (catchingUp.isEmpty() && lags.isEmpty()) {
            return false;
        }
        int before = pending().size();
        catchingUp.values().removeIf(at -> at <= now);
        lags.values().removeIf(lag -> lag.endsAt <= now);
        return pending().size() < before;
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
