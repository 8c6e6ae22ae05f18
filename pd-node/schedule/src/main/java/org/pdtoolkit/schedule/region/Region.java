package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;

/**
 * A region as last reported by its leader, or as loaded from disk.
 *
 * <p>Thread-safe, and immutable except for the {@link #flow}, which the cache overwrites. Read it
 * once where it must not change, as in a sort. The cache may hold millions of instances, so every
 * field costs memory.
 */
public final class Region extends FlowFields {
    /**
     * A peer that has stopped responding to its leader.
     *
     * @param seconds how long the peer has been down
     */
    public record DownPeer(Peer peer, long seconds) {}

    /**
     * The properties that most regions lack, and for which they share {@link #NONE}.
     *
     * @param foreignLeader the leader if it equals none of the peers, otherwise null
     */
    private record Extras(
            Bytes rest,
            List<DownPeer> downPeers,
            List<Peer> pendingPeers,
            RegionDetails details,
            Peer foreignLeader) {
        static final Extras NONE =
                new Extras(Bytes.EMPTY, List.of(), List.of(), RegionDetails.NONE, null);

        static Extras of(Builder from, Peer foreignLeader) {
            boolean none =
                    from.rest.isEmpty()
                            && from.downPeers.isEmpty()
                            && from.pendingPeers.isEmpty()
                            && from.details == RegionDetails.NONE
                            && foreignLeader == null;
            return none
                    ? NONE
                    : new Extras(
                            from.rest,
                            List.copyOf(from.downPeers),
                            List.copyOf(from.pendingPeers),
                            from.details,
                            foreignLeader);
        }
    }

    private final long id;
    private final long version;
    private final long confVer;
    private final long term;

    // The next three fields are effectively final: shareWith() and shareKeys() only replace them
    // with equal instances, to save memory.
    private Bytes start;
    private Bytes end;

    /** The peers, in the layout of {@link PeerList}. */
    private long[] peers;

    /** The leader's position among the peers, or -1. */
    private final short leaderIndex;

    private final Extras extras;

    /** See {@link RegionIndex#mark}. Accessed only by the "regions" thread. */
    long mark;

    /**
     * Identifies the PD leadership period in which this region's heartbeat arrived: the value of
     * the counter {@link Regions#leadership} at that time. May also be one of the markers {@link
     * #NEVER} and {@link #JUST_NOW}.
     */
    private int reportedIn;

    private static final int NEVER = 0;

    /**
     * Marker value of {@link #reportedIn}: the region comes from a heartbeat but has not been added
     * to the region cache yet.
     */
    private static final int JUST_NOW = -1;

    private Region(Builder from) {
        super(from.flow);
        id = from.id;
        version = from.version;
        confVer = from.confVer;
        term = from.term;
        start = from.span.start();
        end = from.span.end();
        peers = PeerList.pack(from.peers);
        leaderIndex = indexOf(from.leader);
        extras = Extras.of(from, leaderIndex < 0 ? from.leader : null);
        reportedIn = from.reportedIn;
    }

    private Region(Region from, RegionFlow flow) {
        super(flow);
        id = from.id;
        version = from.version;
        confVer = from.confVer;
        term = from.term;
        start = from.start;
        end = from.end;
        peers = from.peers;
        leaderIndex = from.leaderIndex;
        extras = from.extras;
        reportedIn = from.reportedIn;
    }

    private short indexOf(Peer peer) {
        int index = peer == null ? -1 : PeerList.indexOfId(peers, peer.id());
        boolean found =
                index >= 0 && index <= Short.MAX_VALUE && PeerList.peer(peers, index).equals(peer);
        return (short) (found ? index : -1);
    }

    /** Returns a copy whose size and load no later heartbeat changes. */
    public Region frozen() {
        return withFlow(flow());
    }

    Region withFlow(RegionFlow flow) {
        return new Region(this, flow);
    }

    /**
     * Reuses the keys and peers of the cached region if they are equal, to save memory. Must be
     * called before this region is published to other threads.
     */
    void shareWith(Region known) {
        shareKeys(known.start, known.end);
        if (peers != known.peers && samePeers(known)) {
            peers = known.peers;
        }
    }

    /**
     * Replaces the start and end keys with the given instances where they are equal, so that
     * adjacent regions share key objects. Either argument may be null. Writes nothing if they
     * already do, because G1 spends microseconds on each reference that is stored in an old object.
     */
    void shareKeys(Bytes knownStart, Bytes knownEnd) {
        if (start != knownStart && start.equals(knownStart)) {
            start = knownStart;
        }
        if (end != knownEnd && end.equals(knownEnd)) {
            end = knownEnd;
        }
    }

    /** Returns the region id, which is unsigned. */
    public long id() {
        return id;
    }

    public KeySpan span() {
        return new KeySpan(start, end);
    }

    public Bytes startKey() {
        return start;
    }

    /** Returns the end key, which is empty if the range is unbounded. */
    public Bytes endKey() {
        return end;
    }

    /** Returns the total size of the start key, the end key and the keys of the buckets. */
    public long keyBytes() {
        long bytes = (long) start.size() + end.size();
        if (extras != Extras.NONE) {
            for (Bytes key : details().buckets()) {
                bytes += key.size();
            }
        }
        return bytes;
    }

    public Epoch epoch() {
        return new Epoch(version, confVer);
    }

    public boolean sameEpoch(Region other) {
        return version == other.version && confVer == other.confVer;
    }

    public List<Peer> peers() {
        return new PeerList(peers);
    }

    /** Reads both ends of this object and of its peers, for {@link Prefetch}. */
    long touchPeers() {
        return id + (peers.length == 0 ? 0 : peers[peers.length - 1]);
    }

    /** Returns whether the regions have equal peers in the same order. */
    public boolean samePeers(Region other) {
        return Arrays.equals(peers, other.peers);
    }

    /** Returns the size of {@link #peers}. Scans of all regions use this to create no objects. */
    public int peerCount() {
        return PeerList.count(peers);
    }

    /** Returns the id of the peer at an index below {@link #peerCount}. */
    public long peerId(int index) {
        return PeerList.id(peers, index);
    }

    /** Returns the store of the peer at an index below {@link #peerCount}. */
    public long storeId(int index) {
        return PeerList.storeId(peers, index);
    }

    /** Returns the role of the peer at an index below {@link #peerCount}. */
    public PeerRole role(int index) {
        return PeerList.role(peers, index);
    }

    /** Returns whether the peer at an index below {@link #peerCount} is a witness. */
    public boolean isWitness(int index) {
        return PeerList.isWitness(peers, index);
    }

    /** Returns the leader, or null if it is unknown. */
    public Peer leader() {
        return leaderIndex < 0 ? extras.foreignLeader : PeerList.peer(peers, leaderIndex);
    }

    public boolean hasLeader() {
        return leaderIndex >= 0 || extras.foreignLeader != null;
    }

    /** Returns the leader's peer id. The region must {@linkplain #hasLeader have a leader}. */
    public long leaderId() {
        return leaderIndex < 0 ? extras.foreignLeader.id() : peerId(leaderIndex);
    }

    /** Returns the leader's store. The region must {@linkplain #hasLeader have a leader}. */
    public long leaderStoreId() {
        return leaderIndex < 0 ? extras.foreignLeader.storeId() : storeId(leaderIndex);
    }

    /** Returns whether the leader is known and is one of the region's voters. */
    public boolean hasValidLeader() {
        int own = hasLeader() ? PeerList.indexOfId(peers, leaderId()) : -1;
        return own >= 0 && storeId(own) == leaderStoreId() && role(own) != PeerRole.LEARNER;
    }

    /** Returns the Raft term from the heartbeat, or 0 if it is unknown. */
    public long term() {
        return term;
    }

    /**
     * Returns the region metadata that this class does not model, such as fields from newer TiKV
     * versions. The bytes are passed through unchanged, and are empty for almost all regions.
     */
    public Bytes rest() {
        return extras.rest;
    }

    public List<DownPeer> downPeers() {
        return extras.downPeers;
    }

    /** Returns the peers that lag behind in the log or lack data. */
    public List<Peer> pendingPeers() {
        return extras.pendingPeers;
    }

    public RegionDetails details() {
        return extras.details;
    }

    /**
     * Returns whether this region came from a heartbeat, rather than from disk or from region sync.
     * To find out whether the heartbeat arrived since this member last became PD leader, use {@link
     * RegionReader#reported}.
     */
    public boolean reported() {
        return reportedIn != NEVER;
    }

    boolean reportedIn(int leadership) {
        return reportedIn == leadership || reportedIn == JUST_NOW;
    }

    /**
     * Marks this region as having sent a heartbeat to the current PD leader. Must be called before
     * this region is published to other threads.
     *
     * @param leadership the current value of {@link Regions#leadership}
     */
    void stampLeadership(int leadership) {
        if (reportedIn == JUST_NOW) {
            reportedIn = leadership;
        }
    }

    /** Returns whether the region holds no data. PD rounds such a region's size up to 1 MiB. */
    public boolean isEmpty() {
        return sizeMib() <= 1;
    }

    public boolean contains(Bytes key) {
        return start.compareTo(key) <= 0 && (end.isEmpty() || key.compareTo(end) < 0);
    }

    boolean sameKeys(Region other) {
        return start.equals(other.start) && end.equals(other.end);
    }

    private boolean sameLeader(Region other) {
        if (!hasLeader() || !other.hasLeader()) {
            return hasLeader() == other.hasLeader();
        }
        return leaderId() == other.leaderId() && leaderStoreId() == other.leaderStoreId();
    }

    /**
     * Returns whether the regions differ only in size, load, Raft term and the down time of peers.
     * If {@code other}, the newer heartbeat, has no buckets, buckets are not compared, because
     * stores report them separately.
     */
    boolean sameButForLoad(Region other) {
        return sameKeys(other)
                && sameEpoch(other)
                && rest().equals(other.rest())
                && samePeers(other)
                && sameLeader(other)
                && sameUnhealthyPeers(other)
                && details().equals(other.details().inheriting(details()));
    }

    /** Returns whether the same peers are down and pending, ignoring the down time. */
    private boolean sameUnhealthyPeers(Region other) {
        if (healthy() && other.healthy()) {
            return true;
        }
        return samePeerIds(pendingPeers(), other.pendingPeers())
                && downPeers().size() == other.downPeers().size()
                && downPeers().stream().allMatch(down -> other.down(down.peer().id()) != null);
    }

    private static boolean samePeerIds(List<Peer> some, List<Peer> others) {
        return (some.isEmpty() && others.isEmpty())
                || (some.size() == others.size() && hasIds(some, others) && hasIds(others, some));
    }

    private static boolean hasIds(List<Peer> peers, List<Peer> wanted) {
        return wanted.stream().allMatch(w -> peers.stream().anyMatch(p -> p.id() == w.id()));
    }

    /** Returns the peer on the store, or null if there is none. */
    public Peer peerOn(long storeId) {
        int index = PeerList.indexOfStore(peers, storeId);
        return index < 0 ? null : PeerList.peer(peers, index);
    }

    /** Returns whether the region has a peer on any of the stores. */
    public boolean hasPeerOn(Set<Long> storeIds) {
        for (int peer = 0; peer < peerCount(); peer++) {
            if (storeIds.contains(storeId(peer))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the peer with the id, or null if there is none. */
    public Peer peer(long peerId) {
        int index = PeerList.indexOfId(peers, peerId);
        return index < 0 ? null : PeerList.peer(peers, index);
    }

    public boolean isPending(long peerId) {
        if (healthy()) {
            return false;
        }
        for (Peer peer : pendingPeers()) {
            if (peer.id() == peerId) {
                return true;
            }
        }
        return false;
    }

    /** Returns the peer's down status, or null if it is not reported down. */
    public DownPeer down(long peerId) {
        if (healthy()) {
            return null;
        }
        for (DownPeer down : downPeers()) {
            if (down.peer().id() == peerId) {
                return down;
            }
        }
        return null;
    }

    /** Returns whether the region is in a joint configuration. */
    public boolean inJointState() {
        for (int i = 0; i < peerCount(); i++) {
            if (role(i).joint()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the region has no down or pending peers. */
    public boolean healthy() {
        return extras == Extras.NONE || (downPeers().isEmpty() && pendingPeers().isEmpty());
    }

    public Builder toBuilder() {
        Builder builder =
                new Builder(id).span(span()).epoch(epoch()).peers(peers()).leader(leader());
        builder.term = term;
        builder.rest = rest();
        builder.downPeers = downPeers();
        builder.pendingPeers = pendingPeers();
        builder.flow = flow();
        builder.details = details();
        builder.reportedIn = reportedIn;
        return builder;
    }

    public static Builder builder(long id) {
        return new Builder(id);
    }

    /** Builds a region. Unset properties are empty or unknown. */
    public static final class Builder {
        private final long id;
        private KeySpan span = KeySpan.ALL;
        private long version = 1;
        private long confVer = 1;
        private List<Peer> peers = List.of();
        private Peer leader;
        private long term;
        private Bytes rest = Bytes.EMPTY;
        private List<DownPeer> downPeers = List.of();
        private List<Peer> pendingPeers = List.of();
        private RegionFlow flow = RegionFlow.NONE;
        private RegionDetails details = RegionDetails.NONE;
        private int reportedIn = NEVER;

        private Builder(long id) {
            this.id = id;
        }

        public Builder span(KeySpan keys) {
            span = Objects.requireNonNull(keys, "keys");
            return this;
        }

        public Builder epoch(Epoch value) {
            return epoch(value.version(), value.confVer());
        }

        public Builder epoch(long newVersion, long newConfVer) {
            version = newVersion;
            confVer = newConfVer;
            return this;
        }

        public Builder peers(List<Peer> value) {
            peers = value;
            return this;
        }

        public Builder leader(Peer value) {
            leader = value;
            return this;
        }

        public Builder term(long value) {
            term = value;
            return this;
        }

        public Builder rest(Bytes value) {
            rest = Objects.requireNonNull(value, "rest");
            return this;
        }

        public Builder down(Peer peer, long seconds) {
            downPeers = with(downPeers, new DownPeer(peer, seconds));
            return this;
        }

        public Builder pending(Peer peer) {
            pendingPeers = with(pendingPeers, peer);
            return this;
        }

        /** Returns a longer copy. Nearly all heartbeats leave both lists empty. */
        private static <T> List<T> with(List<T> list, T element) {
            List<T> longer = new ArrayList<>(list);
            longer.add(element);
            return longer;
        }

        public Builder details(RegionDetails value) {
            details = value;
            return this;
        }

        public Builder flow(RegionFlow value) {
            flow = Objects.requireNonNull(value, "flow");
            return this;
        }

        public Builder reported(boolean value) {
            reportedIn = value ? JUST_NOW : NEVER;
            return this;
        }

        public Region build() {
            return new Region(this);
        }
    }
}
