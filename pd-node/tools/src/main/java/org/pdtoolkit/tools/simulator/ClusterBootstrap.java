package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.AllocIDResponse;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.BootstrapResponse;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.GetAllStoresRequest;
import org.pdtoolkit.wire.pdpb.IsBootstrappedRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.ScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.ScanRegionsResponse;

/**
 * Registers the simulated stores with PD. Bootstraps a new cluster, or rejoins a cluster from an
 * earlier simulation.
 */
final class ClusterBootstrap {
    private static final int SCAN = 1_000;

    /**
     * The initial layout of the cluster.
     *
     * @param zones the number of zone labels; 0 for none
     * @param emptyStores how many stores start without regions; these are the highest-numbered ones
     * @param leadersOnFirst whether store 1 initially leads every region
     * @param slowStore the one-based number of the store that reports itself as slow; 0 for none
     * @param tiflash the number of TiFlash stores, which are numbered after the TiKV stores
     * @param tiflashStartSeconds the time from a TiFlash store's start until it takes queries
     */
    record Plan(
            int stores,
            int regions,
            int replicas,
            double regionMib,
            long capacityMib,
            int zones,
            int emptyStores,
            boolean leadersOnFirst,
            int slowStore,
            KeyFormat keys,
            int tiflash,
            int tiflashStartSeconds) {}

    private final PdSession pd;
    private final Plan plan;
    private final SimTiflash tiflash;

    ClusterBootstrap(PdSession pd, Plan plan, SimTiflash tiflash) {
        this.tiflash = tiflash;
        this.pd = pd;
        this.plan = plan;
    }

    /**
     * Adds the stores and regions to the simulation.
     *
     * @throws StoresException if the cluster has real stores or PD rejects a request
     */
    void populate(SimCluster world) {
        boolean bootstrapped =
                pd.callWithRetry(calls ->
                                calls.isBootstrapped(
                                        IsBootstrappedRequest.newBuilder()
                                                .setHeader(pd.header())
                                                .build()))
                        .getBootstrapped();
        if (bootstrapped) {
            rejoin(world);
        } else {
            bootstrap(world);
        }
        addTiflash(world);
        for (SimStore store : world.stores()) {
            store.slow = store.number == plan.slowStore();
        }
    }

    /** Adds the TiFlash stores that the cluster lacks, and then the rule for their replicas. */
    private void addTiflash(SimCluster world) {
        long present = world.stores().stream().filter(store -> store.tiflash).count();
        int highest = world.stores().stream().mapToInt(store -> store.number).max().orElse(0);
        for (int i = 1; i <= plan.tiflash() - present; i++) {
            join(world, meta(allocateIds(1), highest + i, true));
        }
        if (present < plan.tiflash()) {
            tiflash.setReplicas(pd.urls(), plan.keys(), plan.tiflash());
        }
    }

    /** Returns the first of {@code count} consecutive ids. */
    private long allocateIds(int count) {
        return consecutiveIds(
                count,
                wanted ->
                        pd.callWithRetry(calls ->
                                calls.allocID(
                                        AllocIDRequest.newBuilder()
                                                .setHeader(pd.header())
                                                .setCount(wanted)
                                                .build())));
    }

    /**
     * PD's releases ignore a request's count, and allocate one id. Another client or a new leader
     * can leave a gap between two such ids, and the range then starts again.
     */
    static long consecutiveIds(int count, IntFunction<AllocIDResponse> allocate) {
        long first = 0;
        long next = 0;
        while (next - first < count) {
            AllocIDResponse response = allocate.apply((int) (count - (next - first)));
            if (response.getHeader().hasError()) {
                throw new StoresException(
                        "PD allocated no id: " + response.getHeader().getError().getMessage());
            }
            long start = response.getId() - Math.max(1, response.getCount()) + 1;
            first = start == next ? first : start;
            next = response.getId() + 1;
        }
        return first;
    }

    private Store meta(long id, int number, boolean isTiflash) {
        Map<String, String> labels = new LinkedHashMap<>();
        if (plan.zones() > 0) {
            labels.put("zone", "z" + ((number - 1) % plan.zones() + 1));
        }
        if (!isTiflash) {
            return SimStore.meta(id, number, labels);
        }

        return SimStore.meta(id, number, labels).toBuilder()
                .addLabels(SimTiflash.LABEL)
                .setStatusAddress(tiflash.statusAddress(number))
                .build();
    }

    private static boolean isTiflash(Store store) {
        return store.getLabelsList().contains(SimTiflash.LABEL);
    }

    private void join(SimCluster world, Store store) {
        int number = SimStore.number(store);
        requireAccepted(number, pd.callWithRetry(calls -> register(calls, store)));
        SimStore joined = new SimStore(store.getId(), number, plan.capacityMib());
        if (isTiflash(store)) {
            joined.tiflash = true;
            joined.startMillis = plan.tiflashStartSeconds() * 1_000L;
            joined.queriesFrom = PdSession.millis() + joined.startMillis;
            tiflash.serve(joined);
        }
        world.add(joined);
    }

    private ResponseHeader register(PDGrpc.PDBlockingStub calls, Store store) {
        return calls.putStore(
                        PutStoreRequest.newBuilder().setHeader(pd.header()).setStore(store).build())
                .getHeader();
    }

    private static void requireAccepted(int number, ResponseHeader answer) {
        if (answer.hasError()) {
            throw new StoresException("PD rejected store " + number + ": " + answer.getError());
        }
    }

    /**
     * Restarts a stopped store. If PD has made the store a tombstone in the meantime, a new empty
     * store replaces it. Blocks for at most a few seconds.
     *
     * @return a message for the user that describes the outcome
     */
    String restart(SimCluster world, SimStore store) {
        PDGrpc.PDBlockingStub calls = pd.blockingStub(PdSession.CALL_SECONDS);
        ResponseHeader answer = register(calls, meta(store.id, store.number, store.tiflash));
        if (answer.getError().getType() == ErrorType.STORE_TOMBSTONE) {
            join(world, meta(allocateIds(1), store.number, store.tiflash));
            store.removed = true;
            return "is a tombstone; a new, empty store replaces it";
        }
        requireAccepted(store.number, answer);
        world.restart(store, PdSession.millis());
        return "has restarted";
    }

    private void bootstrap(SimCluster world) {
        long firstStore = allocateIds(plan.stores());
        int replicas = Math.min(plan.replicas(), plan.stores() - plan.emptyStores());
        List<SimRegion> regions = layOut(firstStore, replicas);
        Region first = regions.get(0).meta();
        // Both requests have the same start time, or PD would see a restart.
        Store store = meta(firstStore, 1, false);
        BootstrapResponse answer =
                pd.callWithRetry(calls ->
                        calls.bootstrap(
                                BootstrapRequest.newBuilder()
                                        .setHeader(pd.header())
                                        .setStore(store)
                                        .setRegion(
                                                Region.newBuilder()
                                                        .setId(first.getId())
                                                        .setRegionEpoch(epoch(1, 1))
                                                        .addPeers(on(firstStore, first)))
                                        .build()));
        if (answer.getHeader().hasError() && !isBootstrappedBy(firstStore)) {
            throw new StoresException(
                    "PD rejected the bootstrap request: " + answer.getHeader().getError());
        }
        join(world, store);
        for (int i = 1; i < plan.stores(); i++) {
            join(world, meta(firstStore + i, i + 1, false));
        }
        regions.forEach(world::add);
    }

    private static Peer on(long storeId, Region region) {
        return region.getPeersList().stream()
                .filter(peer -> peer.getStoreId() == storeId)
                .findFirst()
                .orElseThrow();
    }

    private static RegionEpoch epoch(long version, long confVer) {
        return RegionEpoch.newBuilder().setVersion(version).setConfVer(confVer).build();
    }

    /**
     * Creates the regions and distributes their peers round-robin over the stores, skipping the
     * stores that should start empty.
     */
    private List<SimRegion> layOut(long firstStore, int replicas) {
        int count = plan.regions();
        int holders = plan.stores() - plan.emptyStores();
        long id = allocateIds(count * (1 + replicas));
        List<SimRegion> regions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Region.Builder meta =
                    Region.newBuilder()
                            .setId(id++)
                            .setStartKey(plan.keys().boundary(i, count))
                            .setEndKey(plan.keys().boundary(i + 1L, count))
                            .setRegionEpoch(epoch(1L + count, replicas));
            for (int replica = 0; replica < replicas; replica++) {
                long store = firstStore + holder(i, replica, holders);
                meta.addPeers(Peer.newBuilder().setId(id++).setStoreId(store));
            }
            regions.add(new SimRegion(meta.build(), meta.getPeers(0).getId(), plan.regionMib()));
        }
        return regions;
    }

    /** Returns the zero-based index of the store for a replica. Replica 0 is the leader. */
    private int holder(int region, int replica, int holders) {
        if (!plan.leadersOnFirst()) {
            return (region + replica) % holders;
        }
        return replica == 0 ? 0 : 1 + (region + replica) % (holders - 1);
    }

    /**
     * Returns whether this simulator bootstrapped the cluster. A retried Bootstrap call fails even
     * if the first attempt succeeded and only its response was lost. This check distinguishes that
     * case from a bootstrap by another client.
     */
    private boolean isBootstrappedBy(long firstStore) {
        return stores().stream().anyMatch(store -> store.getId() == firstStore);
    }

    private List<Store> stores() {
        return pd.callWithRetry(calls ->
                        calls.getAllStores(
                                GetAllStoresRequest.newBuilder()
                                        .setHeader(pd.header())
                                        .setExcludeTombstoneStores(true)
                                        .build()))
                .getStoresList();
    }

    private void rejoin(SimCluster world) {
        List<Store> known = stores();
        for (Store store : known) {
            if (!SimStore.simulated(store)) {
                throw new StoresException(
                        "the cluster has a real store at "
                                + store.getAddress()
                                + "; simulated stores would receive its regions and lose their"
                                + " data. Use a separate PD cluster");
            }
        }
        int highest = 0;
        for (Store store : known) {
            join(world, meta(store.getId(), SimStore.number(store), isTiflash(store)));
            highest = Math.max(highest, SimStore.number(store));
        }
        long tiflashStores = known.stream().filter(ClusterBootstrap::isTiflash).count();
        while (highest < plan.stores() + tiflashStores) {
            highest++;
            join(world, meta(allocateIds(1), highest, false));
        }
        scan(world);
    }

    private void scan(SimCluster world) {
        ByteString start = ByteString.EMPTY;
        do {
            ByteString from = start;
            ScanRegionsResponse found =
                    pd.callWithRetry(calls ->
                            calls.scanRegions(
                                    ScanRegionsRequest.newBuilder()
                                            .setHeader(pd.header())
                                            .setStartKey(from)
                                            .setLimit(SCAN)
                                            .build()));
            if (found.getRegionsCount() == 0) {
                return;
            }
            for (var region : found.getRegionsList()) {
                Region meta = region.getRegion();
                long leader =
                        region.getLeader().getId() == 0
                                ? meta.getPeers(0).getId()
                                : region.getLeader().getId();
                meta.getPeersList()
                        .forEach(peer -> addTombstoneIfUnknown(world, peer.getStoreId()));
                world.add(new SimRegion(meta, leader, plan.regionMib()));
                start = meta.getEndKey();
            }
        } while (!start.isEmpty());
    }

    /**
     * Adds a placeholder for an unknown store, because a region may still have a peer on a
     * tombstone store.
     */
    private static void addTombstoneIfUnknown(SimCluster world, long id) {
        if (world.store(id) == null) {
            SimStore gone = new SimStore(id, 0, 0);
            gone.removed = true;
            gone.stoppedAt = PdSession.millis();
            world.add(gone);
        }
    }
}
