package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.pdtoolkit.bytes.Bytes;

/**
 * A region as last reported by its leader, or as loaded from disk.
 *
 * <p>Thread-safe, and immutable except for the {@link #flow}, which the cache overwrites. Read it
 * once where it must not change, as in a sort. The cache may hold millions of instances, so every
 * field costs memory.
 */
public final class Region {
    /**
     * A peer that has stopped responding to its leader.
     *
     * @param seconds how long the peer has been down
     */
    public record DownPeer(Peer peer, long seconds) {}

    private final long id;
    private final long version;
    private final long confVer;
    private final long term;
    private final Bytes rest;

    // The next four fields are effectively final: shareWith() and shareKeys() only replace them
    // with equal instances, to save memory.
    private Bytes start;
    private Bytes end;
    private List<Peer> peers;
    private Peer leader;

    private final List<DownPeer> downPeers;
    private final List<Peer> pendingPeers;
    private final RegionDetails details;

    // The fields of a RegionFlow. An object per heartbeat would live for minutes among older ones,
    // and the garbage collector would pause to copy it. Written under this object's lock.
    private volatile long sizeMib;
    private volatile long keys;
    private long writtenBytes;
    private long writtenKeys;
    private long readBytes;
    private long readKeys;
    private long queries;
    private long cpuMillis;
    private long intervalSeconds;
    private long writtenQueries;
    private int kvMib;
    private int columnarMib;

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
        id = from.id;
        version = from.version;
        confVer = from.confVer;
        term = from.term;
        rest = from.rest;
        start = from.span.start();
        end = from.span.end();
        peers = List.copyOf(from.peers);
        leader = canonical(from.leader);
        downPeers = List.copyOf(from.downPeers);
        pendingPeers = List.copyOf(from.pendingPeers);
        details = from.details;
        reportedIn = from.reportedIn;
        setFlow(from.flow);
    }

    /** Replaces the size and load, also for the snapshots that contain this region. */
    synchronized void overwriteFlow(RegionFlow flow) {
        setFlow(flow);
    }

    private void setFlow(RegionFlow flow) {
        sizeMib = flow.sizeMib();
        keys = flow.keys();
        writtenBytes = flow.writtenBytes();
        writtenKeys = flow.writtenKeys();
        readBytes = flow.readBytes();
        readKeys = flow.readKeys();
        queries = flow.queries();
        cpuMillis = flow.cpuMillis();
        intervalSeconds = flow.intervalSeconds();
        writtenQueries = flow.writtenQueries();
        kvMib = flow.kvMib();
        columnarMib = flow.columnarMib();
    }

    /**
     * Returns the element of the region's peer list that equals {@code peer}, if any, so that no
     * duplicate object is retained.
     */
    private Peer canonical(Peer peer) {
        Peer own = peer == null ? null : peer(peer.id());
        return own != null && own.equals(peer) ? own : peer;
    }

    /**
     * Reuses the keys and peers of the cached region if they are equal, to save memory. Must be
     * called before this region is published to other threads.
     */
    void shareWith(Region known) {
        shareKeys(known.start, known.end);
        if (peers.equals(known.peers)) {
            peers = known.peers;
            leader = canonical(leader);
        }
    }

    /**
     * Replaces the start and end keys with the given instances where they are equal, so that
     * adjacent regions share key objects. Either argument may be null.
     */
    void shareKeys(Bytes knownStart, Bytes knownEnd) {
        start = start.equals(knownStart) ? knownStart : start;
        end = end.equals(knownEnd) ? knownEnd : end;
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

    public Epoch epoch() {
        return new Epoch(version, confVer);
    }

    public boolean sameEpoch(Region other) {
        return version == other.version && confVer == other.confVer;
    }

    public List<Peer> peers() {
        return peers;
    }

    /** Returns the leader, or null if it is unknown. */
    public Peer leader() {
        return leader;
    }

    /** Returns whether the leader is known and is one of the region's voters. */
    public boolean hasValidLeader() {
        Peer own = leader == null ? null : peer(leader.id());
        return own != null && own.storeId() == leader.storeId() && !own.isLearner();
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
        return rest;
    }

    public List<DownPeer> downPeers() {
        return downPeers;
    }

    /** Returns the peers that lag behind in the log or lack data. */
    public List<Peer> pendingPeers() {
        return pendingPeers;
    }

    /** Returns the size and load, all from one heartbeat. */
    public synchronized RegionFlow flow() {
        return new RegionFlow(
                sizeMib,
                keys,
                writtenBytes,
                writtenKeys,
                readBytes,
                readKeys,
                queries,
                cpuMillis,
                intervalSeconds,
                writtenQueries,
                kvMib,
                columnarMib);
    }

    /** Returns {@link RegionFlow#sizeMib}, without a lock. */
    public long sizeMib() {
        return sizeMib;
    }

    /** Returns {@link RegionFlow#keys}, without a lock. */
    public long keys() {
        return keys;
    }

    public RegionDetails details() {
        return details;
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

    public boolean contains(Bytes key) {
        return start.compareTo(key) <= 0 && (end.isEmpty() || key.compareTo(end) < 0);
    }

    boolean sameKeys(Region other) {
        return start.equals(other.start) && end.equals(other.end);
    }

    private boolean sameLeader(Region other) {
        if (leader == null || other.leader == null) {
            return leader == null && other.leader == null;
        }
        return leader.id() == other.leader.id() && leader.storeId() == other.leader.storeId();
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
                && peers.equals(other.peers)
                && sameLeader(other)
                && sameUnhealthyPeers(other)
                && details.equals(other.details.inheriting(details));
    }

    /** Returns whether the same peers are down and pending, ignoring the down time. */
    private boolean sameUnhealthyPeers(Region other) {
        if (healthy() && other.healthy()) {
            return true;
        }
        return samePeerIds(pendingPeers, other.pendingPeers)
                && downPeers.size() == other.downPeers.size()
                && downPeers.stream().allMatch(down -> other.down(down.peer().id()) != null);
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
        for (Peer peer : peers) {
            if (peer.storeId() == storeId) {
                return peer;
            }
        }
        return null;
    }

    /** Returns the peer with the id, or null if there is none. */
    public Peer peer(long peerId) {
        for (Peer peer : peers) {
            if (peer.id() == peerId) {
                return peer;
            }
        }
        return null;
    }

    public boolean isPending(long peerId) {
        if (pendingPeers.isEmpty()) {
            return false;
        }
        for (Peer peer : pendingPeers) {
            if (peer.id() == peerId) {
                return true;
            }
        }
        return false;
    }

    /** Returns the peer's down status, or null if it is not reported down. */
    public DownPeer down(long peerId) {
        if (downPeers.isEmpty()) {
            return null;
        }
        for (DownPeer down : downPeers) {
            if (down.peer().id() == peerId) {
                return down;
            }
        }
        return null;
    }

    /** Returns whether the region is in a joint configuration. */
    public boolean inJointState() {
        for (Peer peer : peers) {
            if (peer.role().joint()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the region has no down or pending peers. */
    public boolean healthy() {
        return downPeers.isEmpty() && pendingPeers.isEmpty();
    }

    public Builder toBuilder() {
        Builder builder = new Builder(id).span(span()).epoch(epoch()).peers(peers).leader(leader);
        builder.term = term;
        builder.rest = rest;
        builder.downPeers = downPeers;
        builder.pendingPeers = pendingPeers;
        builder.flow = flow();
        builder.details = details;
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
