package org.pdtoolkit.schedule.store;

import java.util.Objects;

/**
 * A store as scheduling sees it.
 *
 * <p>Thread: the owner of the cluster.
 */
public final class Store {
    /** No heartbeat for longer than this: no leaders and no new peers. */
    public static final long DISCONNECTED_MILLIS = 20_000;

    public static final long UNHEALTHY_MILLIS = 600_000;

    /** Ten minutes at one heartbeat in ten seconds. */
    private static final int AVERAGED_HEARTBEATS = 60;

    private static final long SLOW_SCORE = 80;

    /** In {@link #lastHeartbeat()}: there was none. */
    public static final long NEVER = Long.MIN_VALUE;

    private StoreInfo info;
    private StoreStats stats = StoreStats.NONE;
    private long lastHeartbeat = NEVER;

    /** When this leader took the store over; {@link #NEVER} if it registered in this term. */
    private long inheritedAt = NEVER;

    private boolean heardInTerm;
    private final HullAverage availableBytes = new HullAverage(AVERAGED_HEARTBEATS);
    private double leaderWeight = 1;
    private double regionWeight = 1;
    private int leaderInPauses;
    private int leaderOutPauses;
    private boolean evictedAsSlow;
    private boolean evictedAsStopping;
    private boolean evictedByTrend;

    public Store(StoreInfo info) {
        this.info = Objects.requireNonNull(info, "info");
    }

    public long id() {
        return info.id();
    }

    public StoreInfo info() {
        return info;
    }

    public void info(StoreInfo changed) {
        info = changed;
    }

    public StoreStats stats() {
        return stats;
    }

    /** Monotonic milliseconds, or {@link #NEVER}. */
    public long lastHeartbeat() {
        return lastHeartbeat;
    }

    public void heartbeat(StoreStats reported, long now) {
        stats = reported;
        lastHeartbeat = now;
        heardInTerm = true;
        availableBytes.add(reported.availableBytes());
    }

    /** Returns whether this leader has received a heartbeat, which {@link #stats()} then holds. */
    public boolean heardInTerm() {
        return heardInTerm;
    }

    /**
     * Sets the last heartbeat from the store's record, which can be minutes behind.
     *
     * @param at monotonic milliseconds; may be before this process began
     */
    public void heardBefore(long at) {
        lastHeartbeat = Math.max(lastHeartbeat, at);
    }

    /** Marks the store as known from an earlier term: its silence counts from {@code termStart}. */
    public void inherit(long termStart) {
        inheritedAt = termStart;
    }

    /** Marks the store as first registered in this term: no other leader can have heard it. */
    public void markNew() {
        inheritedAt = NEVER;
    }

    /** Returns whether an earlier leader may have received heartbeats from the store. */
    public boolean inherited() {
        return inheritedAt != NEVER;
    }

    /** Free space without its sudden changes, such as those of a compaction. */
    public double smoothAvailableBytes() {
        return Math.max(0, availableBytes.get());
    }

    /**
     * Returns how long the store is known to have been silent, which is at most the age of this
     * term for an inherited store. {@link Long#MAX_VALUE} for a new store without a heartbeat.
     */
    public long silentMillis(long now) {
        return millisSince(Math.max(lastHeartbeat, inheritedAt), now);
    }

    private static long millisSince(long time, long now) {
        return time == NEVER ? Long.MAX_VALUE : now - time;
    }

    /** Preparing or serving: peers may stay here. */
    public boolean up() {
        return info.state() == NodeState.PREPARING || info.state() == NodeState.SERVING;
    }

    public boolean removing() {
        return info.state() == NodeState.REMOVING;
    }

    public boolean removed() {
        return info.state() == NodeState.REMOVED;
    }

    /**
     * Returns whether no recent heartbeat is known, so that nothing should rely on the store. At
     * the start of a term this can be true of a healthy store; use {@link #silent} to give one up.
     */
    public boolean disconnected(long now) {
        return millisSince(lastHeartbeat, now) > DISCONNECTED_MILLIS;
    }

    /** Returns whether this leader has waited {@link #DISCONNECTED_MILLIS} for a heartbeat. */
    public boolean silent(long now) {
        return silentMillis(now) > DISCONNECTED_MILLIS;
    }

    public double leaderWeight() {
        return leaderWeight;
    }

    public double regionWeight() {
        return regionWeight;
    }

    public void weights(double leader, double region) {
        leaderWeight = leader;
        regionWeight = region;
    }

    /** No leader may come here until {@link #resumeLeaderIn} was called as often as this. */
    public void pauseLeaderIn() {
        leaderInPauses++;
    }

    public void resumeLeaderIn() {
        leaderInPauses = Math.max(0, leaderInPauses - 1);
    }

    public boolean leaderInPaused() {
        return leaderInPauses > 0;
    }

    /** No leader may go away until {@link #resumeLeaderOut} was called as often as this. */
    public void pauseLeaderOut() {
        leaderOutPauses++;
    }

    public void resumeLeaderOut() {
        leaderOutPauses = Math.max(0, leaderOutPauses - 1);
    }

    public boolean leaderOutPaused() {
        return leaderOutPauses > 0;
    }

    /** Its leaders are moved away because its disk is slow. */
    public boolean evictedAsSlow() {
        return evictedAsSlow;
    }

    public void evictedAsSlow(boolean evicted) {
        evictedAsSlow = evicted;
    }

    /** Its leaders are moved away because it is shutting down. */
    public boolean evictedAsStopping() {
        return evictedAsStopping;
    }

    public void evictedAsStopping(boolean evicted) {
        evictedAsStopping = evicted;
    }

    /** Its leaders are moved away because its latency rises while others' does not. */
    public boolean evictedByTrend() {
        return evictedByTrend;
    }

    public void evictedByTrend(boolean evicted) {
        evictedByTrend = evicted;
    }

    /** For any of the three reasons above. */
    public boolean evicted() {
        return evictedAsSlow || evictedAsStopping || evictedByTrend;
    }

    public boolean slow() {
        return evictedByTrend || stats.slowScore() >= SLOW_SCORE;
    }
}
