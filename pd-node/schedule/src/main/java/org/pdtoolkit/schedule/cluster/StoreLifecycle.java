package org.pdtoolkit.schedule.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.schedule.cluster.StoreProgress.Action;
import org.pdtoolkit.schedule.cluster.StoreProgress.Tracker;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

/**
 * Decides when a store is ready for its next node state, and tracks its progress.
 *
 * <p>This class does not change node states. {@link #tick} keeps returning a transition until the
 * caller has persisted and applied it.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class StoreLifecycle {
    /** Time between two calls of {@link #tick}. */
    public static final long TICK_MILLIS = 10_000;

    /**
     * A tombstone store is deleted 30 days after its last heartbeat. A store whose last heartbeat
     * is unknown is kept.
     */
    private static final long FORGET_MILLIS = 30L * 24 * 3_600_000;

    /**
     * A cluster with fewer regions than this counts as new, and its stores move from Preparing to
     * Serving immediately.
     */
    private static final int NEW_CLUSTER_REGIONS = 100;

    /** A preparing store starts serving when it holds this fraction of its expected data. */
    private static final double ENOUGH = 0.9;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** A state transition of a store. */
    public enum Step {
        /** The store becomes {@link NodeState#SERVING}. */
        SERVE,
        /** The store becomes {@link NodeState#REMOVED}. */
        BURY,
        /** The store's record is deleted. */
        FORGET
    }

    /** A store and the transition that is due for it. */
    public record Due(long storeId, Step step) {}

    private final Cluster cluster;
    private final StoreShare share;
    private final Map<Long, Tracker> tracks = new HashMap<>();
    private final Map<Long, DrainCheck.Result> held = new HashMap<>();
    private long lastMillis;

    public StoreLifecycle(Cluster cluster) {
        this.cluster = cluster;
        this.share = new StoreShare(cluster);
        this.lastMillis = cluster.now();
    }

    /**
     * Returns whether {@link #tick} is due. The first interval starts when this object is created,
     * so a newly registered store keeps its state for a while.
     */
    public boolean due() {
        return cluster.now() - lastMillis >= TICK_MILLIS;
    }

    /**
     * Checks all stores and returns the state transitions that are due.
     *
     * @param prepared whether most regions have sent a heartbeat to the current PD leader; until
     *     then PD does not know which peers a store holds
     * @param patrolMillis how long the checkers' last full scan of the regions took
     */
    public List<Due> tick(boolean prepared, long patrolMillis) {
        lastMillis = cluster.now();
        List<Due> due = new ArrayList<>();
        tracks.keySet().removeIf(id -> cluster.stores().get(id) == null);
        DrainCheck drain = new DrainCheck(cluster);
        held.clear();
        for (Store store : cluster.stores().all()) {
            double sizeMib = cluster.regions().onStore(store.id()).sizeMib();
            switch (store.info().state()) {
                case PREPARING -> {
                    double enough = prepared ? ENOUGH * share.of(store) : 0;
                    track(store, Action.PREPARING, enough).add(sizeMib, 0);
                    if (waitedEnough(store) || (prepared && sizeMib >= enough)) {
                        due.add(new Due(store.id(), Step.SERVE));
                    }
                }
                case SERVING -> tracks.remove(store.id());
                case REMOVING -> {
                    Tracker track = track(store, Action.REMOVING, sizeMib);
                    track.add(Math.max(0, track.targetMib() - sizeMib), patrolMillis);
                    DrainCheck.Result result = drain.check(store);
                    store.drained(prepared && result == DrainCheck.Result.DRAINED);
                    if (result != DrainCheck.Result.DRAINED) {
                        held.put(store.id(), result);
                    } else if (prepared) {
                        due.add(new Due(store.id(), Step.BURY));
                    }
                }
                case REMOVED -> {
                    tracks.remove(store.id());
                    if (expired(store) && drain.check(store) == DrainCheck.Result.DRAINED) {
                        due.add(new Due(store.id(), Step.FORGET));
                    }
                }
            }
        }
        return due;
    }

    /**
     * Returns, by store id, the reason why each Offline store did not become Tombstone at the last
     * {@link #tick}.
     */
    public Map<Long, DrainCheck.Result> held() {
        return Map.copyOf(held);
    }

    /**
     * Returns whether a tombstone store is old enough to be deleted. The age is counted from the
     * store's last heartbeat, across PD leader changes; otherwise a tombstone would expire only if
     * one leader lasted 30 days.
     */
    private boolean expired(Store store) {
        return store.lastHeartbeat() != Store.NEVER
                && cluster.now() - store.lastHeartbeat() > FORGET_MILLIS;
    }

    private boolean waitedEnough(Store store) {
        long seconds =
                store.info().lastHeartbeatNanos() / NANOS_PER_SECOND - store.info().startSeconds();
        long enoughMillis = cluster.settings().millis(Setting.MAX_STORE_PREPARING_TIME);
        return seconds * 1_000 >= enoughMillis || cluster.regions().size() < NEW_CLUSTER_REGIONS;
    }

    private Tracker track(Store store, Action action, double targetMib) {
        Tracker track = tracks.get(store.id());
        if (track == null || track.action() != action) {
            track = new Tracker(action, targetMib);
            tracks.put(store.id(), track);
        } else if (action == Action.PREPARING) {
            track.raiseTarget(targetMib);
        }
        return track;
    }

    /**
     * Returns the store's progress, or null if the store is neither preparing nor being removed.
     */
    public StoreProgress progress(long storeId) {
        Tracker track = tracks.get(storeId);
        return track == null || !busy(storeId, track) ? null : track.progress();
    }

    /**
     * Returns whether the store is still preparing or being removed, as it was when its progress
     * tracking began.
     */
    private boolean busy(long storeId, Tracker track) {
        Store store = cluster.stores().get(storeId);
        NodeState state =
                track.action() == Action.PREPARING ? NodeState.PREPARING : NodeState.REMOVING;
        return store != null && store.info().state() == state;
    }

    /**
     * Returns the average progress of all stores that are in the given operation (preparing or
     * being removed), or null if there are none.
     */
    public StoreProgress progress(Action action) {
        List<StoreProgress> all =
                tracks.keySet().stream()
                        .map(this::progress)
                        .filter(Objects::nonNull)
                        .filter(progress -> progress.action() == action)
                        .toList();
        if (all.isEmpty()) {
            return null;
        }
        double done = 0;
        double speed = 0;
        double left = 0;
        for (StoreProgress one : all) {
            done += one.done() / all.size();
            speed += one.mibPerSecond() / all.size();
            left += one.secondsLeft() / all.size();
        }
        return new StoreProgress(action, done, speed, Math.min(left, Double.MAX_VALUE));
    }
}
