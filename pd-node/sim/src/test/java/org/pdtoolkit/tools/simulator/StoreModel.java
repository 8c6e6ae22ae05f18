package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.ChangePeer;
import org.pdtoolkit.wire.pdpb.RecoveryPlan;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.SplitID;
import org.pdtoolkit.wire.pdpb.StoreReport;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * Exposes the stores of {@code pd-node stores} to the simulation, in terms of PD's messages and
 * with the simulation's clock. The model holds the true state, which PD's view may lag behind.
 */
public final class StoreModel {
    private static final long MIB = 1 << 20;
    private static final long KEYS_PER_MIB = 10_000;
    private static final long CAPACITY_MIB = 100_000;
    private static final long DOWN_AFTER_MILLIS = 10_000;
    private static final double FIRST_REGION_MIB = 600;
    private static final SimCluster.Load LOAD = new SimCluster.Load(96, 3);

    /** The stores' connections to PD. */
    public interface Connections {
        /** Returns whether the store can send a region heartbeat now. */
        boolean isReady(long storeId);

        void sendHeartbeat(RegionHeartbeatRequest.Builder heartbeat);

        /** Requests split ids. Calls {@code granted} with an empty list if the request fails. */
        void askSplit(long storeId, Region region, int count, Consumer<List<SplitID>> granted);

        void reportSplit(long storeId, List<Region> parts);
    }

    private final LongSupplier millis;
    private final Connections pd;
    private final SimCluster cluster;
    private final RecoveryExecutor recovery;

    public StoreModel(LongSupplier millis, Connections pd) {
        this.millis = millis;
        this.pd = pd;
        cluster = new SimCluster(LOAD, new Requests());
        recovery = new RecoveryExecutor(cluster);
    }

    /** Adds a running store and returns its metadata. */
    public Store addStore(long id, int number) {
        cluster.add(new SimStore(id, number, CAPACITY_MIB));
        return SimStore.meta(id, number, Map.of("zone", "z" + number % 3)).toBuilder()
                .clearStartTimestamp()
                .build();
    }

    public void addFirstRegion(Region first) {
        cluster.add(new SimRegion(first, first.getPeers(0).getId(), FIRST_REGION_MIB));
    }

    public boolean isRunning(long storeId) {
        return cluster.store(storeId).alive();
    }

    public void setRunning(long storeId, boolean running) {
        if (running != isRunning(storeId)) {
            cluster.store(storeId).stoppedAt = running ? SimStore.ALIVE : millis.getAsLong();
        }
    }

    /** Stops a store and, unlike {@link #setRunning}, tracks the entries that its peers miss. */
    public void shutDown(long storeId) {
        cluster.stop(cluster.store(storeId), millis.getAsLong());
    }

    /** Lets a store that runs again after {@link #shutDown} receive the entries that it missed. */
    public void catchUp(long storeId) {
        cluster.restart(cluster.store(storeId), millis.getAsLong());
    }

    /** Returns whether the store runs and none of its peers lacks entries. */
    public boolean hasCaughtUp(long storeId) {
        for (SimRegion region : cluster.regions()) {
            Peer peer = region.peerOnStore(storeId);
            if (peer != null && region.isBehind(peer)) {
                return false;
            }
        }
        return isRunning(storeId);
    }

    public void setSlow(long storeId, boolean slow) {
        cluster.store(storeId).slow = slow;
    }

    /** Lets the regions grow, split, elect leaders and send the heartbeats that are due. */
    public void tick() {
        cluster.tick(millis.getAsLong());
    }

    /** Sends a heartbeat for each region that the store leads, if {@code selected} agrees. */
    public void reportRegions(long storeId, BooleanSupplier selected) {
        for (SimRegion region : cluster.regions()) {
            if (region.leader().getStoreId() == storeId
                    && cluster.isAvailable(region)
                    && selected.getAsBoolean()) {
                cluster.report(region, millis.getAsLong());
            }
        }
    }

    /** Returns all regions in key order. */
    public List<Region> regions() {
        return cluster.regions().stream().map(SimRegion::meta).toList();
    }

    /** Returns the number of regions without a leader or a quorum. */
    public long unavailableRegions() {
        return cluster.regions().stream().filter(region -> !cluster.isAvailable(region)).count();
    }

    /** Returns whether every region has a quorum of caught-up peers without the given stores. */
    public boolean quorumsSurvive(Set<Long> stopped) {
        for (SimRegion region : cluster.regions()) {
            if (!region.majority(
                    peer ->
                            cluster.isPeerAlive(region, peer)
                                    && !region.isBehind(peer)
                                    && !stopped.contains(peer.getStoreId()))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the running stores that hold data in the key range of {@code range}. */
    public Set<Long> storesWithData(Region range) {
        SimRegion wanted = new SimRegion(range, range.getPeers(0).getId(), 0);
        Set<Long> stores = new TreeSet<>();
        for (SimRegion region : cluster.regions()) {
            if (region.id != wanted.id && overlap(region, wanted)) {
                region.peers().stream()
                        .filter(peer -> cluster.isPeerAlive(region, peer))
                        .filter(peer -> !region.pending().contains(peer))
                        .forEach(peer -> stores.add(peer.getStoreId()));
            }
        }
        return stores;
    }

    private static boolean overlap(SimRegion one, SimRegion other) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        return (other.endKey.isEmpty() || order.compare(one.startKey, other.endKey) < 0)
                && (one.endKey.isEmpty() || order.compare(other.startKey, one.endKey) < 0);
    }

    public int peerCount(long storeId) {
        int count = 0;
        for (SimRegion region : cluster.regions()) {
            Peer peer = region.peerOnStore(storeId);
            count += peer == null || region.isDeleted(peer) ? 0 : 1;
        }
        return count;
    }

    /** Returns the statistics for a store heartbeat. */
    public StoreStats stats(long storeId) {
        long usedMib = 0;
        for (SimRegion region : cluster.regions()) {
            usedMib += region.peerOnStore(storeId) == null ? 0 : (long) region.sizeMib;
        }
        return StoreStats.newBuilder()
                .setStoreId(storeId)
                .setCapacity(CAPACITY_MIB * MIB)
                .setAvailable((CAPACITY_MIB - usedMib) * MIB)
                .setUsedSize(usedMib * MIB)
                .setRegionCount(peerCount(storeId))
                .setIsBusy(millis.getAsLong() < cluster.store(storeId).busyUntil)
                .setSlowScore(cluster.store(storeId).slow ? 100 : 1)
                .build();
    }

    /** Executes a command, unless its target peer no longer leads the region. */
    public void execute(RegionHeartbeatResponse command) {
        SimRegion region = cluster.region(command.getRegionId());
        if (region != null && region.leader().getId() == command.getTargetPeer().getId()) {
            cluster.execute(command, millis.getAsLong());
        }
    }

    /** Executes a step of unsafe recovery and returns the store's report. */
    public StoreReport execute(long storeId, RecoveryPlan plan) {
        return recovery.execute(cluster.store(storeId), plan, millis.getAsLong());
    }

    /**
     * Returns whether the region has a quorum of healthy peers before the command but not after it.
     */
    public static boolean losesQuorum(
            Region region, RegionHeartbeatResponse command, Predicate<Peer> healthy) {
        if (!command.hasChangePeer() && !command.hasChangePeerV2()) {
            return false;
        }
        SimRegion copy = new SimRegion(region, command.getTargetPeer().getId(), 0);
        List<ChangePeer> changes =
                command.hasChangePeer()
                        ? List.of(command.getChangePeer())
                        : command.getChangePeerV2().getChangesList();
        return copy.majority(healthy)
                && PeerChanges.apply(copy, changes, store -> 0)
                && !copy.majority(healthy.and(peer -> !copy.pending().contains(peer)));
    }

    /** Returns how many changes of each kind the stores have executed. */
    public Map<String, Long> counts() {
        SimulationStats stats = cluster.stats;
        return Map.of(
                "region.leader transferred", stats.leadersMoved,
                "region.peer added", stats.peersAdded,
                "region.peer removed", stats.peersRemoved,
                "region.split", stats.splits,
                "region.merged", stats.merges);
    }

    private final class Requests implements SimCluster.Pd {
        @Override
        public boolean report(SimRegion region) {
            if (!pd.isReady(region.leader().getStoreId())) {
                return false;
            }
            RegionHeartbeatRequest.Builder heartbeat =
                    RegionHeartbeatRequest.newBuilder()
                            .setRegion(region.meta())
                            .setLeader(region.leader())
                            .setTerm(region.term)
                            .addAllPendingPeers(region.pending())
                            .setApproximateSize((long) (region.sizeMib * MIB))
                            .setApproximateKeys((long) (region.sizeMib * KEYS_PER_MIB));
            for (Peer peer : region.peers()) {
                SimStore store = cluster.store(peer.getStoreId());
                long downMillis = store.alive() ? 0 : millis.getAsLong() - store.stoppedAt;
                if (downMillis > DOWN_AFTER_MILLIS) {
                    heartbeat
                            .addDownPeersBuilder()
                            .setPeer(peer)
                            .setDownSeconds(downMillis / 1_000);
                }
            }
            pd.sendHeartbeat(heartbeat);
            return true;
        }

        @Override
        public void askSplit(SimRegion region, List<ByteString> keys) {
            Region asked = region.meta();
            pd.askSplit(
                    region.leader().getStoreId(),
                    asked,
                    keys.size(),
                    ids -> {
                        boolean unchanged =
                                cluster.region(region.id) == region && region.meta().equals(asked);
                        if (!ids.isEmpty() && unchanged && cluster.isAvailable(region)) {
                            cluster.splitGranted(region, keys, ids);
                        } else {
                            cluster.splitRefused(region);
                        }
                    });
        }

        @Override
        public void reportSplit(List<Region> parts) {
            pd.reportSplit(cluster.region(parts.get(0).getId()).leader().getStoreId(), parts);
        }
    }
}
