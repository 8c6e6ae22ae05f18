package org.pdtoolkit.schedule.store;

import java.util.Objects;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * The scheduling state of a store.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class Store {
    /** A store without a heartbeat for this long gets no leaders and no new peers. */
    public static final long DISCONNECTED_MILLIS = 20_000;

    public static final long UNHEALTHY_MILLIS = 600_000;

    /**
     * The number of heartbeats over which free space is averaged: ten minutes, at one every ten
     * seconds.
     */
    private static final int AVERAGED_HEARTBEATS = 60;

    /** The largest change in free space, as a fraction of the capacity, that can be noise. */
    private static final double SPACE_NOISE_MAX = 0.05;

    /** The time that a store is given to create a peer after PD has sent the command. */
    private static final long PEER_CREATION_MILLIS = 2_000;

    private static final long COPY_STALLED_MILLIS = 60_000;

    /** How long a copy that has timed out counts against the store. */
    private static final long COPY_FAILED_MILLIS = 600_000;

    /** Returned by {@link #lastHeartbeat()} if there has been no heartbeat. */
    public static final long NEVER = Long.MIN_VALUE;

    private StoreInfo info;
    private StoreStats stats = StoreStats.NONE;
    private long lastHeartbeat = NEVER;

    /**
     * The time at which this member became PD leader, or {@link #NEVER} if the store first
     * registered after that.
     */
    private long inheritedAt = NEVER;

    private boolean hasHeartbeatInTerm;
    private boolean recordedDown;

    /** Whether the store has registered a new process, which has sent no heartbeat yet. */
    private boolean restarted;

    private long lastRegionHeartbeat = NEVER;

    /** When PD last sent a command that adds a peer to this store, or {@link #NEVER}. */
    private long peerSentAt = NEVER;

    /** When PD sent the first new peer since a peer last caught up here, or {@link #NEVER}. */
    private long copyAwaitedSince = NEVER;

    private long copyFailedAt = NEVER;
    private long obstructedSince = NEVER;
    private long leavingSince = NEVER;
    private long reservedUntil = NEVER;
    private boolean drained;
    private final HullAverage availableBytes = new HullAverage(AVERAGED_HEARTBEATS);
    private final RecentRange availableRange = new RecentRange(AVERAGED_HEARTBEATS);
    private double leaderWeight = 1;
    private double regionWeight = 1;
    private int leaderInPauses;
    private int leaderOutPauses;
    private boolean evictedAsSlow;
    private boolean evictedAsStopping;
    private boolean evictedByTrend;
    private Maintenance maintenance;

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
        restarted |= hasHeartbeatInTerm && changed.startSeconds() > info.startSeconds();
        info = changed;
    }

    public StoreStats stats() {
        return stats;
    }

    /** Returns the time of the last heartbeat in monotonic milliseconds, or {@link #NEVER}. */
    public long lastHeartbeat() {
        return lastHeartbeat;
    }

    /** Records that a region leader on this store has sent a heartbeat. */
    public void onRegionHeartbeat(long now) {
        lastRegionHeartbeat = now;
    }

    /** Returns the time of the store's last store or region heartbeat, or {@link #NEVER}. */
    public long lastContact() {
        return Math.max(lastHeartbeat, lastRegionHeartbeat);
    }

    public void heartbeat(StoreStats reported, long now) {
        stats = reported;
        lastHeartbeat = now;
        hasHeartbeatInTerm = true;
        restarted = false;
        availableBytes.add(reported.availableBytes());
        availableRange.add(reported.availableBytes());
    }

    /**
     * Returns whether the current PD leader has received a heartbeat from the store. If so, {@link
     * #stats()} returns the statistics of the latest one.
     */
    public boolean hasHeartbeatInTerm() {
        return hasHeartbeatInTerm;
    }

    /**
     * Sets the last heartbeat time from the persisted record, which can be minutes old.
     *
     * @param at the heartbeat time in monotonic milliseconds; may be before this process started
     */
    public void restoreLastHeartbeat(long at) {
        lastHeartbeat = Math.max(lastHeartbeat, at);
    }

    /**
     * Marks the store as registered before this member became PD leader. The store's time without
     * heartbeats is then measured from {@code termStart}, the time at which this member was
     * elected.
     */
    public void inherit(long termStart) {
        inheritedAt = termStart;
    }

    /**
     * Marks the store as first registered with the current PD leader, so no earlier leader has
     * received its heartbeats.
     */
    public void markNew() {
        inheritedAt = NEVER;
    }

    /**
     * Returns whether the store registered before this member became PD leader, so that an earlier
     * leader may have received its heartbeats.
     */
    public boolean inherited() {
        return inheritedAt != NEVER;
    }

    /** Sets whether a PD leader has persisted that the store is down. */
    public void recordedDown(boolean down) {
        recordedDown = down;
    }

    /**
     * Returns whether the store was down under an earlier PD leader and has not been heard since.
     * An old heartbeat alone does not show that, because PD itself may have been stopped.
     */
    public boolean stillDown(Settings settings, long now) {
        if (hasHeartbeatInTerm || !inherited()) {
            return false;
        }
        // A store is down from its registration to its first heartbeat, which may be under way.
        return lastHeartbeat == NEVER
                ? silent(now)
                : recordedDown
                        && heartbeatAgeMillis(now) > settings.millis(Setting.MAX_STORE_DOWN_TIME);
    }

    /**
     * Returns a moving average of the free space, which hides spikes such as those from compaction.
     */
    public double smoothAvailableBytes() {
        return Math.max(0, availableBytes.get());
    }

    /**
     * Returns the most free space that the store may really have: the highest recent report, unless
     * the free space has dropped by more than noise explains.
     */
    public double mostAvailableBytes() {
        double limit = stats.availableBytes() + SPACE_NOISE_MAX * stats.capacityBytes();
        return Math.min(availableRange.highest(), limit);
    }

    /** Returns the least free space that the store may really have, by the same reasoning. */
    public double leastAvailableBytes() {
        double limit = stats.availableBytes() - SPACE_NOISE_MAX * stats.capacityBytes();
        return Math.max(0, Math.max(availableRange.lowest(), limit));
    }

    /**
     * Returns how long the store is known to have sent no heartbeat. For a store that registered
     * under an earlier PD leader, this is at most the time since the current leader's election.
     * Returns {@link Long#MAX_VALUE} for a newly registered store without a heartbeat.
     */
    public long silentMillis(long now) {
        return millisSince(Math.max(lastHeartbeat, inheritedAt), now);
    }

    /**
     * Returns the age of the last heartbeat that any PD leader is known to have received. Before
     * the first heartbeat of a term, this comes from the store's record and can be minutes too
     * high.
     */
    public long heartbeatAgeMillis(long now) {
        return millisSince(lastHeartbeat, now);
    }

    private static long millisSince(long time, long now) {
        return time == NEVER ? Long.MAX_VALUE : now - time;
    }

    /**
     * Assesses the store.
     *
     * @param cachedRegions the store's peers in the region cache
     */
    public StoreAssessment assess(Settings settings, long now, long unixMillis, int cachedRegions) {
        StoreAssessment.Builder facts =
                StoreAssessment.builder(info, settings)
                        .silentMillis(silentMillis(now))
                        .heartbeatAgeMillis(heartbeatAgeMillis(now))
                        .heard(hasHeartbeatInTerm)
                        // The store's own count matters while the region cache is incomplete.
                        .space(
                                stats.capacityBytes(),
                                stats.availableBytes(),
                                Math.max(cachedRegions, stats.regionCount()))
                        .busy(
                                stats.busy(),
                                info.startSeconds() == 0
                                        ? Long.MAX_VALUE
                                        : unixMillis - info.startSeconds() * 1_000)
                        .slowScore(stats.slowScore())
                        .state(State.DOWN, stillDown(settings, now))
                        .state(State.STALLED, stats.substitute())
                        .state(State.SLOW, evictedByTrend)
                        .state(State.CATCHING_UP, restarted)
                        .state(State.STOPPING, stats.stopping())
                        .state(State.EVICTED, evicted() || leaderInPaused());
        if (maintenance != null) {
            facts.maintenance(maintenance.expiresMillis() - unixMillis);
        }
        return facts.build();
    }

    /** Records that PD has sent a command that adds a peer to this store. */
    public void onPeerSent(long now) {
        peerSentAt = now;
        if (copyAwaitedSince == NEVER) {
            copyAwaitedSince = now;
        }
    }

    /** Records that a new peer on this store has received its data. */
    public void onPeerCaughtUp() {
        copyAwaitedSince = NEVER;
        copyFailedAt = NEVER;
    }

    /** Records that an operator has timed out while it waited for a new peer on this store. */
    public void onCopyTimeout(long now) {
        copyFailedAt = now;
    }

    /** Returns whether a copy has timed out recently, and none has finished for a while. */
    public boolean copyFailed(long now) {
        return millisSince(copyFailedAt, now) < COPY_FAILED_MILLIS && copyStalled(now);
    }

    /**
     * Keeps the times for {@link #obstructedMillis} and {@link #leavingMillis}. Call this
     * regularly.
     *
     * @param obstructed whether something temporary other than its limit keeps peers off the store
     */
    public void observe(boolean obstructed, long now) {
        obstructedSince = since(obstructedSince, obstructed, now);
        leavingSince = since(leavingSince, removing(), now);
    }

    /** Sets the start of {@link #obstructedMillis}, for a forecast. */
    public void obstructedSince(long at) {
        obstructedSince = at;
    }

    /** Sets the start of {@link #leavingMillis}, for a forecast. */
    public void leavingSince(long at) {
        leavingSince = at;
    }

    private static long since(long before, boolean holds, long now) {
        if (!holds) {
            return NEVER;
        }
        return before == NEVER ? now : before;
    }

    /**
     * Returns for how long the store has been unable to take peers. A silence and a maintenance
     * count from their persisted times, so that a PD leader change does not start them again.
     */
    public long obstructedMillis(long now, long unixMillis) {
        long millis = obstructedSince == NEVER ? 0 : now - obstructedSince;
        if (silent(now) && lastHeartbeat != NEVER) {
            millis = Math.max(millis, heartbeatAgeMillis(now));
        }
        return maintenance == null
                ? millis
                : Math.max(millis, unixMillis - maintenance.sinceMillis());
    }

    /** Returns for how long this PD leader has seen the store Offline; 0 if it is not. */
    public long leavingMillis(long now) {
        return leavingSince == NEVER ? 0 : now - leavingSince;
    }

    /**
     * Returns whether the store was sent a peer over a minute ago, and none has caught up since.
     */
    public boolean copyStalled(long now) {
        return copyAwaitedSince != NEVER && now - copyAwaitedSince > COPY_STALLED_MILLIS;
    }

    /** Keeps balancing from using the store's add-peer limit, because repairs wait for it. */
    public void reserveForRepair(long until) {
        reservedUntil = until;
    }

    public boolean reservedForRepair(long now) {
        return now < reservedUntil;
    }

    /** Returns whether the store may have a peer that its last heartbeat does not count yet. */
    public boolean mayHaveUncountedPeer() {
        return peerSentAt != NEVER && lastHeartbeat < peerSentAt + PEER_CREATION_MILLIS;
    }

    /** Sets whether PD has decided to change this store from Offline to Tombstone. */
    public void drained(boolean decided) {
        drained = decided;
    }

    /** Returns whether the store is Tombstone, or the write that makes it so may be under way. */
    public boolean closedToPeers() {
        return removed() || (removing() && drained);
    }

    /** Returns whether the store is preparing or serving, so that it may keep its peers. */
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
     * Returns whether no recent heartbeat is known, so that nothing should rely on the store. Just
     * after a PD leader election this can be true for a healthy store; use {@link #silent} to
     * decide that a store has failed.
     */
    public boolean disconnected(long now) {
        return millisSince(lastHeartbeat, now) > DISCONNECTED_MILLIS;
    }

    /**
     * Returns whether the current PD leader has waited longer than {@link #DISCONNECTED_MILLIS} for
     * a heartbeat from the store.
     */
    public boolean silent(long now) {
        return silentMillis(now) > DISCONNECTED_MILLIS;
    }

    /** Returns whether an administrator may stop the store at any moment. */
    public boolean inMaintenance() {
        return maintenance != null;
    }

    /** Returns the store's maintenance, or null if it is not in maintenance. */
    public Maintenance maintenance() {
        return maintenance;
    }

    /** Sets or clears the maintenance. Use {@code MaintenanceTracker.set}, which also tracks it. */
    public void maintenance(Maintenance current) {
        maintenance = current;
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

    /**
     * Pauses leader transfers to this store. Each call needs a matching {@link #resumeLeaderIn}.
     */
    public void pauseLeaderIn() {
        leaderInPauses++;
    }

    public void resumeLeaderIn() {
        leaderInPauses = Math.max(0, leaderInPauses - 1);
    }

    public boolean leaderInPaused() {
        return leaderInPauses > 0;
    }

    /**
     * Pauses leader transfers from this store. Each call needs a matching {@link #resumeLeaderOut}.
     */
    public void pauseLeaderOut() {
        leaderOutPauses++;
    }

    public void resumeLeaderOut() {
        leaderOutPauses = Math.max(0, leaderOutPauses - 1);
    }

    public boolean leaderOutPaused() {
        return leaderOutPauses > 0;
    }

    /** Returns whether the store's leaders are evicted because its disk is slow. */
    public boolean evictedAsSlow() {
        return evictedAsSlow;
    }

    public void evictedAsSlow(boolean evicted) {
        evictedAsSlow = evicted;
    }

    /** Returns whether the store's leaders are evicted because it is shutting down. */
    public boolean evictedAsStopping() {
        return evictedAsStopping;
    }

    public void evictedAsStopping(boolean evicted) {
        evictedAsStopping = evicted;
    }

    /**
     * Returns whether the store's leaders are evicted because its latency is rising while that of
     * other stores is not.
     */
    public boolean evictedByTrend() {
        return evictedByTrend;
    }

    public void evictedByTrend(boolean evicted) {
        evictedByTrend = evicted;
    }

    /**
     * Returns whether the store's leaders are evicted because it is slow, is shutting down or has
     * rising latency.
     */
    public boolean evicted() {
        return evictedAsSlow || evictedAsStopping || evictedByTrend;
    }
}
