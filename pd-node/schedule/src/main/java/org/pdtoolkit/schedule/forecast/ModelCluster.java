package org.pdtoolkit.schedule.forecast;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.checker.StoreWaits;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.forecast.ClusterStatus.StoreStatus;
import org.pdtoolkit.schedule.forecast.Outcome.StoreUsage;
import org.pdtoolkit.schedule.operator.StoreInfluence;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * The private cluster on which a forecast runs the checkers. It has the stores, settings and rules
 * from after the change, and each store's totals instead of its regions. Stores are never busy, a
 * store that is silent or stalled is assumed to stay away, and a maintenance lasts until it
 * expires.
 */
final class ModelCluster {
    private static final long MIB = 1L << 20;

    private static final String DOWN_TIME = "max-store-down-time";

    /** The model's clock, which stands still. It is later than any store's silence is long. */
    private static final long NOW = 1L << 50;

    /** A store's peers and their size, as changed by the operators so far. */
    private static final class Contents {
        private double peers;
        private double mib;
    }

    final Cluster cluster;
    private final ClusterStatus status;
    private final Map<Long, Contents> contents = new TreeMap<>(Long::compareUnsigned);

    /** The disk space that one MiB of region size takes; stores compress their data. */
    private final double tikvBytesPerMib;

    private final double tiflashBytesPerMib;

    /** New peer ids count down from the top of the range, so they differ from real ones. */
    private long nextPeerId = Long.MAX_VALUE;

    ModelCluster(Cluster after, ClusterStatus status) {
        this.status = status;
        cluster = new Cluster(() -> nextPeerId--, after.random());
        cluster.now(NOW);
        // Timeline accounts for the limits, and Obstacles reports those that are 0.
        cluster.settings(
                after.settings()
                        .with(Setting.REPLICA_SCHEDULE_LIMIT, 1L)
                        .with(Setting.MERGE_SCHEDULE_LIMIT, 0L)
                        .with(Setting.STORE_LIMIT_VERSION, "v1")
                        .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, 0.0));
        cluster.rules(after.rules());
        cluster.keepSurplusBelow(status.keepSurplusBelow());
        tikvBytesPerMib = bytesPerMib(after, false);
        tiflashBytesPerMib = bytesPerMib(after, true);
        for (Store original : after.stores().all()) {
            StoreStatus now = status.store(original.id());
            Store store = new Store(original.info());
            store.weights(original.leaderWeight(), original.regionWeight());
            store.evictedAsSlow(now.evicted());
            cluster.stores().put(store);
            Contents held = new Contents();
            held.peers = now.regions();
            held.mib = now.regionMib();
            contents.put(store.id(), held);
            long silence = now.assessment().silentMillis();
            if (now.assessment().is(State.STALLED)) {
                silence = Math.max(silence, Store.DISCONNECTED_MILLIS + 1);
            }
            report(store, NOW - Math.min(silence, NOW));
            if (now.leavingMillis() > 0) {
                store.leavingSince(NOW - now.leavingMillis());
            }
            if (now.assessment().presumedDown()) {
                store.obstructedSince(0);
            } else if (now.obstructedMillis() > 0) {
                store.obstructedSince(NOW - now.obstructedMillis());
            }
            if (now.assessment().is(State.MAINTENANCE)) {
                long left = now.assessment().endsWithinMillis(State.MAINTENANCE).orElse(NOW);
                store.maintenance(new Maintenance(NOW, NOW + left, "", 0));
            }
        }
    }

    private double bytesPerMib(Cluster after, boolean tiflash) {
        double bytes = 0;
        double mib = 0;
        for (Store store : after.stores().all()) {
            StoreStatus now = status.store(store.id());
            if (store.info().tiflash() == tiflash && now.stats().usedBytes() > 0) {
                bytes += now.regionMib() == 0 ? 0 : now.stats().usedBytes();
                mib += now.regionMib();
            }
        }
        return mib == 0 ? MIB : bytes / mib;
    }

    /** Updates the store's totals and free space in the model. */
    private void report(Store store, long heartbeatAt) {
        Contents held = contents.get(store.id());
        StoreStats real = status.store(store.id()).stats();
        long growth = growthBytes(store);
        store.heartbeat(
                StoreStats.ofSpace(
                        real.capacityBytes(),
                        Math.max(0, real.availableBytes() - growth),
                        real.usedBytes() + growth),
                heartbeatAt);
        cluster.regions()
                .assumeTotals(store.id(), (int) Math.round(held.peers), Math.round(held.mib));
    }

    private long growthBytes(Store store) {
        StoreStatus now = status.store(store.id());
        double mib = contents.get(store.id()).mib - now.regionMib();
        if (mib < 0) {
            return Math.round(now.stats().usedBytes() * mib / now.regionMib());
        }
        return Math.round(mib * (store.info().tiflash() ? tiflashBytesPerMib : tikvBytesPerMib));
    }

    /** Applies the effect of {@code weight} equal operators to a store. */
    void apply(long storeId, StoreInfluence change, double weight) {
        Store store = cluster.stores().get(storeId);
        if (store != null && (change.regions() != 0 || change.regionMib() != 0)) {
            Contents held = contents.get(storeId);
            held.peers = Math.max(0, held.peers + weight * change.regions());
            held.mib = Math.max(0, held.mib + weight * change.regionMib());
            report(store, store.lastHeartbeat());
        }
    }

    boolean live(long storeId) {
        Store store = cluster.stores().get(storeId);
        return store != null && cluster.assess(store).connected();
    }

    /**
     * A change of a store that only takes time.
     *
     * @param cause names the wait for users
     */
    record Deadline(long millis, String cause, Runnable pass) {}

    /** Returns the times at which the checkers stop waiting for a store, the earliest first. */
    List<Deadline> deadlines() {
        List<Deadline> all = new ArrayList<>();
        for (Store store : cluster.stores().all()) {
            StoreAssessment known = cluster.assess(store);
            if (store.removed()) {
                continue;
            }
            boolean silent = known.is(State.SILENT) && !known.is(State.DOWN);
            if (silent) {
                all.add(new Deadline(known.millisUntilDown(), DOWN_TIME, () -> report(store, 0)));
            }
            String maintenance = "the maintenance of " + Phrases.stores(List.of(store.id()));
            if (silent || store.inMaintenance()) {
                all.add(
                        new Deadline(
                                StoreWaits.locationMillisLeft(cluster, store),
                                silent ? DOWN_TIME : maintenance + ", for at most " + DOWN_TIME,
                                () -> store.obstructedSince(0)));
            }
            if (store.inMaintenance()) {
                all.add(
                        new Deadline(
                                known.endsWithinMillis(State.MAINTENANCE).orElseThrow(),
                                maintenance + ", unless it is ended before it expires",
                                () -> store.maintenance(null)));
            }
        }
        all.sort(Comparator.comparingLong(Deadline::millis));
        return all;
    }

    /** Returns how long the peers of Offline stores may wait for an emptier store; 0 if not. */
    long drainWaitMillis() {
        return cluster.stores().all().stream()
                .filter(Store::removing)
                .mapToLong(store -> StoreWaits.drainMillisLeft(cluster, store))
                .max()
                .orElse(0);
    }

    /** Lets {@link #drainWaitMillis} pass. */
    void endDrainWaits() {
        cluster.stores().all().forEach(store -> store.leavingSince(0));
    }

    boolean hasQuorum(Region region) {
        return Quorum.holds(region.peers(), i -> available(region, region.peers().get(i)));
    }

    private boolean available(Region region, Peer peer) {
        return live(peer.storeId()) && region.down(peer.id()) == null;
    }

    /**
     * Returns the heartbeat that the region will send once its pending peers on live stores have
     * caught up, and it has elected a leader if it needs one.
     */
    Region settled(Region region) {
        Region.Builder next =
                Region.builder(region.id())
                        .span(region.span())
                        .peers(region.peers())
                        .flow(region.flow())
                        .reported(true);
        Peer leader = null;
        for (Peer peer : region.peers()) {
            Store store = cluster.stores().get(peer.storeId());
            if (available(region, peer)) {
                boolean leads = region.leader() != null && region.leader().id() == peer.id();
                boolean eligible = !peer.isLearner() && (leads || !peer.witness());
                leader = eligible && (leads || leader == null) ? peer : leader;
            } else if (live(peer.storeId()) || store == null || StoreFilter.down(cluster, store)) {
                next.down(peer, 0).pending(peer);
            } else {
                next.pending(peer);
            }
        }
        return next.leader(leader).build();
    }

    /** Returns the usage of all stores except tombstones. */
    List<StoreUsage> usage() {
        List<StoreUsage> usage = new ArrayList<>();
        for (Store store : cluster.stores().all()) {
            StoreStatus now = status.store(store.id());
            long capacity = now.stats().capacityBytes();
            long used = capacity - now.stats().availableBytes();
            if (!store.removed()) {
                usage.add(
                        new StoreUsage(
                                store.id(),
                                capacity,
                                used,
                                capacity == 0 ? 0 : Math.max(0, used + growthBytes(store)),
                                now.regions(),
                                Math.round(contents.get(store.id()).peers)));
            }
        }
        return usage;
    }
}
