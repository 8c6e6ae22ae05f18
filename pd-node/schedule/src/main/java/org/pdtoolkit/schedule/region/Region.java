package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.pdtoolkit.bytes.Bytes;

/**
 * A region as its leader reported it last, or as it was read from disk.
 *
 * <p>Thread: safe, immutable. A million of them are kept, so every field counts.
 */
public final class Region {
    /**
     * A peer that its leader has not heard of for a while.
     *
     * @param seconds for how long
     */
    public record DownPeer(Peer peer, long seconds) {}

    private final long id;
    private final long version;
    private final long confVer;
    private final long term;
    private final Bytes rest;

    // The next four only ever change to equal ones, see shareWith().
    private Bytes start;
    private Bytes end;
    private List<Peer> peers;
    private Peer leader;

    private final List<DownPeer> downPeers;
    private final List<Peer> pendingPeers;
    private final RegionFlow flow;
    private final RegionDetails details;

    /**
     * In which leadership of this member a store reported it: a number, or one of the two below.
     */
    private int reportedIn;

    private static final int NEVER = 0;

    /** Until the index takes it in. */
    private static final int JUST_NOW = -1;

    private Region(Builder from) {
        id = from.id;
        version = from.epoch.version();
        confVer = from.epoch.confVer();
        term = from.term;
        rest = from.rest;
        start = from.span.start();
        end = from.span.end();
        peers = List.copyOf(from.peers);
        leader = ownOf(from.leader);
        downPeers = List.copyOf(from.downPeers);
        pendingPeers = List.copyOf(from.pendingPeers);
        flow = from.flow;
        details = from.details;
        reportedIn = from.reportedIn;
    }

    /** The same peer from the list, so that one object is kept. */
    private Peer ownOf(Peer peer) {
        Peer own = peer == null ? null : peer(peer.id());
        return own != null && own.equals(peer) ? own : peer;
    }

    /**
     * Takes over what is equal in the report before, so that only one of both is kept. To be called
     * before other threads see this region.
     */
    void shareWith(Region known) {
        shareKeys(known.start, known.end);
        if (peers.equals(known.peers)) {
            peers = known.peers;
            leader = ownOf(leader);
        }
    }

    /** Takes over equal keys, which neighbours have. Either may be null. */
    void shareKeys(Bytes knownStart, Bytes knownEnd) {
        start = start.equals(knownStart) ? knownStart : start;
        end = end.equals(knownEnd) ? knownEnd : end;
    }

    /** Unsigned. */
    public long id() {
        return id;
    }

    public KeySpan span() {
        return new KeySpan(start, end);
    }

    public Bytes startKey() {
        return start;
    }

    /** Empty: there is no end. */
    public Bytes endKey() {
        return end;
    }

    public Epoch epoch() {
        return new Epoch(version, confVer);
    }

    public List<Peer> peers() {
        return peers;
    }

    /** Null when unknown. */
    public Peer leader() {
        return leader;
    }

    /** Raft term of the report; 0 when unknown. */
    public long term() {
        return term;
    }

    /**
     * What else stores say of the region's nature, newer versions too: passed on as it came. Empty
     * for nearly all.
     */
    public Bytes rest() {
        return rest;
    }

    public List<DownPeer> downPeers() {
        return downPeers;
    }

    /** Peers that miss a part of the log or of the data. */
    public List<Peer> pendingPeers() {
        return pendingPeers;
    }

    public RegionFlow flow() {
        return flow;
    }

    public RegionDetails details() {
        return details;
    }

    /**
     * Whether a store ever reported it to this member; else it came from disk or from the leader.
     * Whether that was since this leadership began, {@link RegionReads#reported} knows.
     */
    public boolean reported() {
        return reportedIn != NEVER;
    }

    boolean reportedIn(int leadership) {
        return reportedIn == leadership || reportedIn == JUST_NOW;
    }

    /** A report that comes now is one of this leadership. Before other threads see this region. */
    void takenIn(int leadership) {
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

    boolean sameLeader(Region other) {
        long mine = leader == null ? 0 : leader.id();
        return mine == (other.leader == null ? 0 : other.leader.id());
    }

    /** Whether each peer is the same to its store, see {@link StoreRegions.Part}. */
    boolean samePeers(Region other) {
        return sameLeader(other)
                && peers.equals(other.peers)
                && samePeerIds(pendingPeers, other.pendingPeers);
    }

    /**
     * Whether at most size, load, the term and the time that a peer has been down differ. A newer
     * heartbeat {@code other} may omit the buckets, which stores report separately.
     */
    boolean sameButForLoad(Region other) {
        return sameKeys(other)
                && epoch().equals(other.epoch())
                && rest().equals(other.rest())
                && peers.equals(other.peers)
                && sameLeader(other)
                && sameTroubles(other)
                && details.equals(other.details.inheriting(details));
    }

    /** Whether the same peers are down and pending, no matter for how long. */
    private boolean sameTroubles(Region other) {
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

    /** Null when the region has no peer there. */
    public Peer peerOn(long storeId) {
        for (Peer peer : peers) {
            if (peer.storeId() == storeId) {
                return peer;
            }
        }
        return null;
    }

    /** Null when no peer has that id. */
    public Peer peer(long peerId) {
        for (Peer peer : peers) {
            if (peer.id() == peerId) {
                return peer;
            }
        }
        return null;
    }

    public boolean isPending(long peerId) {
        for (Peer peer : pendingPeers) {
            if (peer.id() == peerId) {
                return true;
            }
        }
        return false;
    }

    /** Null when the peer is not reported down. */
    public DownPeer down(long peerId) {
        for (DownPeer down : downPeers) {
            if (down.peer().id() == peerId) {
                return down;
            }
        }
        return null;
    }

    /** Whether a change of the peers is half done. */
    public boolean inJointState() {
        for (Peer peer : peers) {
            if (peer.role().joint()) {
                return true;
            }
        }
        return false;
    }

    /** Neither down nor pending peers. */
    public boolean healthy() {
        return downPeers.isEmpty() && pendingPeers.isEmpty();
    }

    public Builder toBuilder() {
        Builder builder = new Builder(id).span(span()).epoch(epoch()).peers(peers).leader(leader);
        builder.term = term;
        builder.rest = rest;
        builder.downPeers.addAll(downPeers);
        builder.pendingPeers.addAll(pendingPeers);
        builder.flow = flow;
        builder.details = details;
        builder.reportedIn = reportedIn;
        return builder;
    }

    public static Builder builder(long id) {
        return new Builder(id);
    }

    /** Collects the parts of a region; what is not given is empty or unknown. */
    public static final class Builder {
        private final long id;
        private KeySpan span = KeySpan.ALL;
        private Epoch epoch = new Epoch(1, 1);
        private List<Peer> peers = List.of();
        private Peer leader;
        private long term;
        private Bytes rest = Bytes.EMPTY;
        private final List<DownPeer> downPeers = new ArrayList<>(0);
        private final List<Peer> pendingPeers = new ArrayList<>(0);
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
            epoch = Objects.requireNonNull(value, "epoch");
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
            downPeers.add(new DownPeer(peer, seconds));
            return this;
        }

        public Builder pending(Peer peer) {
            pendingPeers.add(peer);
            return this;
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
