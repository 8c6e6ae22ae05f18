package org.pdtoolkit.tests.sim;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.wire.pdpb.GetStoreRequest;
import org.pdtoolkit.wire.pdpb.GetStoreResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * Caches stores as TiKV's Go client does: refreshes each known store, and drops it for good when PD
 * responds "not found". PD may say that only of a store that it has made Tombstone.
 *
 * <p>Draws no random numbers, so it does not change what a seed does.
 */
final class StoreCacheClient {
    private final World world;
    private final Members members;
    private final Stores stores;
    private final Set<Long> cached = new HashSet<>();
    private final Set<Long> tombstones = new TreeSet<>();
    private long revision;

    StoreCacheClient(World world, Members members, Stores stores) {
        this.world = world;
        this.members = members;
        this.stores = stores;
    }

    /** Notes the tombstones of a stored state. They may be deleted before the next refresh. */
    void observe(StoredState state) {
        if (state != null && state.revision() != revision) {
            revision = state.revision();
            state.stores().stream()
                    .filter(StoreDirectory::removed)
                    .forEach(store -> tombstones.add(store.getId()));
        }
    }

    /** Returns the stores that were ever Tombstone. */
    Set<Long> tombstones() {
        return tombstones;
    }

    /** Refreshes the stores now and then every second. */
    void start() {
        ServerProcess leader = members.leader();
        if (leader != null) {
            leader.enter(() -> stores.ids(store -> true).forEach(id -> refresh(leader, id)));
        }
        world.at(World.SECOND, "store cache", this::start);
    }

    private void refresh(ServerProcess server, long id) {
        RequestHeader header =
                RequestHeader.newBuilder().setClusterId(server.driver.clusterId()).build();
        GetStoreRequest request =
                GetStoreRequest.newBuilder().setHeader(header).setStoreId(id).build();
        GetStoreResponse response =
                server.call(PDGrpc.getGetStoreMethod(), GetStoreResponse.class, request)
                        .exceptionally(failure -> GetStoreResponse.getDefaultInstance())
                        .getNow(GetStoreResponse.getDefaultInstance());
        String error = response.getHeader().getError().getMessage();
        if (response.hasStore()) {
            cached.add(id);
        } else if (error.contains("invalid store ID") && error.contains("not found")) {
            world.check(
                    !cached.contains(id) || tombstones.contains(id),
                    () -> "a client drops a store that was never removed: " + id);
        }
    }
}
