package org.pdtoolkit.schedule.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.schedule.cluster.StoreProgress.Action;
import org.pdtoolkit.schedule.cluster.StoreProgress.Track;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

/**
 * Sees when a store has done what its state asks for, and how far it is.
 *
 * <p>It changes no store: what is due must be written down first, and is said again on the next
 * tick until that has been done.
 *
 * <p>Thread: the owner of the cluster.
 */
public final class StoreLife {
    /** Time between two calls of {@link #tick}. */
    public static final long TICK_MILLIS = 10_000;

    /**
     * A store that was removed is forgotten so long after its last heartbeat: 30 days. One whose
     * last heartbeat is not known stays.
     */
    private static final long FORGET_MILLIS = 30L * 24 * 3_600_000;

    /** With fewer regions a cluster is new, and its stores have nothing to wait for. */
    private static final int NEW_CLUSTER_REGIONS = 100;

    /** A store is ready with this part of its share. */
    private static final double ENOUGH = 0.9;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** What is to happen to a store. */
    public enum Step {
        /** It becomes {@link NodeState#SERVING}. */
        SERVE,
        /** It becomes {@link NodeState#REMOVED}. */
        BURY,
        /** Its record is deleted. */
        FORGET
    }

    /** A store and what is to happen to it. */
    public record Due(long storeId, Step step) {}

    private final Cluster cluster;
    private final StoreShare share;
    private final Map<Long, Track> tracks = new HashMap<>();
    private final Map<Long, DrainCheck.Result> held = new HashMap<>();
    private long lastMillis;

    public StoreLife(Cluster cluster) {
        this.cluster = cluster;
        this.share = new StoreShare(cluster);
        this.lastMillis = cluster.now();
    }

    /**
     * Whether it is time for {@link #tick}. It counts from when the cluster began to run here: a
     * store that has just been put stays as it is for a while.
     */
    public boolean due() {
        return cluster.now() - lastMillis >= TICK_MILLIS;
    }

    /**
     * Looks at all stores.
     *
     * @param prepared whether most regions were reported since this leadership began; before that,
     *     what a store holds is not known
     * @param patrolMillis how long the last look at all regions took
     */
    public List<Due> tick(boolean prepared, long patrolMillis) {
        lastMillis = cluster.now();
        List<Due> due = new ArrayList<>();
        tracks.keySet().removeIf(id -> cluster.stores().get(id) == null);
        DrainCheck drain = new DrainCheck(cluster);
        held.clear();
        for (Store store : cluster.stores().all()) {
            double sizeMib = cluster.regions().on(store.id()).sizeMib();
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
                    Track track = track(store, Action.REMOVING, sizeMib);
                    track.add(Math.max(0, track.targetMib() - sizeMib), patrolMillis);
                    DrainCheck.Result result = drain.check(store);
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

    /** Returns why each Offline store did not become Tombstone at the last {@link #tick}, by id. */
    public Map<Long, DrainCheck.Result> held() {
        return Map.copyOf(held);
    }

    /** Counts across terms, or a tombstone would only expire under a leader of 30 days. */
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

    private Track track(Store store, Action action, double targetMib) {
        Track track = tracks.get(store.id());
        if (track == null || track.action() != action) {
            track = new Track(action, targetMib);
            tracks.put(store.id(), track);
        } else if (action == Action.PREPARING) {
            track.raiseTarget(targetMib);
        }
        return track;
    }

    /** Null when the store is neither preparing nor removing. */
    public StoreProgress progress(long storeId) {
        Track track = tracks.get(storeId);
        return track == null || !busy(storeId, track) ? null : track.progress();
    }

    /** Whether the store is still in the state that the track began in. */
    private boolean busy(long storeId, Track track) {
        Store store = cluster.stores().get(storeId);
        NodeState state =
                track.action() == Action.PREPARING ? NodeState.PREPARING : NodeState.REMOVING;
        return store != null && store.info().state() == state;
    }

    /** The average over all stores that are busy with the action; null when there are none. */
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
