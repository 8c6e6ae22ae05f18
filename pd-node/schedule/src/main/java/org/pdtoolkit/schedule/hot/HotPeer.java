package org.pdtoolkit.schedule.hot;

import java.util.List;
import org.pdtoolkit.schedule.region.Peer;

/**
 * The read or write statistics of a peer that is or recently was hot.
 *
 * <p>The hot degree rises in each heartbeat interval in which the peer is hot, and falls in each
 * interval in which it is cold. A peer that cools down stays cached for a while, so that a
 * one-minute pause does not reset its statistics.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class HotPeer {
    private static final long NEVER = Long.MIN_VALUE;

    private final Traffic traffic;
    private final long regionId;
    private final long storeId;
    private final RecentRates rates;

    /** The region's peers at the last heartbeat. */
    private List<Peer> peers = List.of();

    private boolean leads;
    private int degree;
    private int antiCount;

    /**
     * Whether these statistics cover a full heartbeat interval, so that a new peer of the region
     * may inherit them.
     */
    private boolean settled;

    /** Whether the store's last heartbeat omitted this peer. */
    private boolean unreported;

    private long leaderMovedAt = NEVER;
    private long updatedAt;

    // The load accumulated since the hot degree was last updated.
    private Loads amounts = Loads.NONE;
    private long seconds;

    /**
     * Creates the statistics of a peer that has become hot.
     *
     * @param fromNowOn whether the peer's first heartbeat covers a full heartbeat interval. If
     *     false, {@link #antiCount()} starts at 0, so one interval of low load removes the peer
     *     from the cache
     */
    HotPeer(Traffic traffic, long regionId, long storeId, boolean fromNowOn) {
        this.traffic = traffic;
        this.regionId = regionId;
        this.storeId = storeId;
        rates = new RecentRates(traffic.intervalSeconds());
        antiCount = fromNowOn ? traffic.defaultAntiCount() : 0;
    }

    private HotPeer(HotPeer other, long storeId) {
        traffic = other.traffic;
        regionId = other.regionId;
        this.storeId = storeId;
        rates = other.rates.copy();
        peers = other.peers;
        degree = other.degree;
        antiCount = other.antiCount;
        leaderMovedAt = other.leaderMovedAt;
        amounts = other.amounts;
        seconds = other.seconds;
    }

    /** Returns a copy of these statistics for a new peer of the region on another store. */
    HotPeer inheritTo(long newStoreId) {
        return new HotPeer(this, newStoreId);
    }

    boolean canInheritTo(long newStoreId) {
        return settled && peers.stream().noneMatch(peer -> peer.storeId() == newStoreId);
    }

    /** Updates the region's peers and whether this peer is the leader. */
    void updatePeers(List<Peer> regionPeers, long leaderStore) {
        peers = regionPeers;
        leads = storeId == leaderStore;
    }

    /** Records the time of the latest heartbeat, even if that heartbeat did not list this peer. */
    void onHeartbeat(long now) {
        updatedAt = now;
    }

    void leaderMoved(boolean toThisStore, long now) {
        leads = toThisStore;
        leaderMovedAt = now;
    }

    /**
     * Adds the load of one heartbeat.
     *
     * @param thresholds the store's hot thresholds; a peer that reaches any of them is hot
     * @return whether the peer has been cold long enough to be removed from the cache
     */
    boolean add(Loads more, long moreSeconds, Loads thresholds, boolean reported) {
        rates.add(more, moreSeconds);
        amounts = amounts.plus(more);
        seconds += moreSeconds;
        unreported = !reported;
        if (seconds < traffic.intervalSeconds()) {
            return false;
        }
        boolean hot = reported && amounts.times(1.0 / seconds).reaches(thresholds);
        degree += hot ? 1 : -1;
        antiCount = hot ? Math.min(antiCount + 1, traffic.defaultAntiCount()) : antiCount - 1;
        settled = true;
        amounts = Loads.NONE;
        seconds = 0;
        return antiCount <= 0;
    }

    public Traffic traffic() {
        return traffic;
    }

    /** Returns the region id (unsigned). */
    public long regionId() {
        return regionId;
    }

    /** Returns the store id (unsigned). */
    public long storeId() {
        return storeId;
    }

    /** Returns the store ids of all peers of the region. */
    public List<Long> stores() {
        return peers.stream().map(Peer::storeId).toList();
    }

    public boolean leads() {
        return leads;
    }

    /** Returns the hot degree: the number of hot intervals minus the number of cold intervals. */
    public int degree() {
        return degree;
    }

    /**
     * Returns PD's anti-count: the number of cold intervals left until the peer is removed from the
     * cache.
     */
    public int antiCount() {
        return antiCount;
    }

    /** Returns the rates per second, rounded to whole numbers. */
    public Loads loads() {
        return rates.get().each(Math::round);
    }

    /** Returns the time of the last heartbeat, in monotonic milliseconds. */
    public long updatedAt() {
        return updatedAt;
    }

    /**
     * Returns whether the peer's hot degree is at least {@code degreeMin} and the peer has not
     * cooled down recently.
     */
    boolean steady(long degreeMin) {
        return degree >= degreeMin && !unreported && antiCount == traffic.defaultAntiCount();
    }

    /**
     * Returns whether the leader was transferred so recently that the loads may predate the
     * transfer.
     */
    public boolean inTransferCooldown(long now, long restingIntervals) {
        return leaderMovedAt != NEVER
                && now - leaderMovedAt < restingIntervals * traffic.intervalSeconds() * 1_000;
    }
}
