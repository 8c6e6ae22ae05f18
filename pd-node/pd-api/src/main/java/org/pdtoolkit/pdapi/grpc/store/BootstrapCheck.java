package org.pdtoolkit.pdapi.grpc.store;

import org.pdtoolkit.pdapi.grpc.HeaderError;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;

/** Validates a bootstrap request, with the checks in PD's order. */
final class BootstrapCheck {
    private BootstrapCheck() {}

    /** Throws a {@link HeaderError} for the first problem found. */
    static void check(long clusterId, BootstrapRequest request) {
        String cluster = Long.toUnsignedString(clusterId);
        if (!request.hasStore()) {
            throw HeaderError.of(ErrorCatalogue.BOOTSTRAP_STORE_MISSING, cluster);
        }
        if (request.getStore().getId() == 0) {
            throw HeaderError.of(ErrorCatalogue.BOOTSTRAP_STORE_ID_ZERO);
        }
        if (!request.hasRegion()) {
            throw HeaderError.of(ErrorCatalogue.BOOTSTRAP_REGION_MISSING, cluster);
        }
        Region region = request.getRegion();
        if (!region.getStartKey().isEmpty() || !region.getEndKey().isEmpty()) {
            throw HeaderError.of(ErrorCatalogue.BOOTSTRAP_KEY_RANGE, cluster);
        }
        if (region.getId() == 0) {
            throw HeaderError.of(ErrorCatalogue.BOOTSTRAP_REGION_ID_ZERO);
        }
        if (region.getPeersCount() != 1) {
            throw HeaderError.of(
                    ErrorCatalogue.BOOTSTRAP_PEER_COUNT, region.getPeersCount(), cluster);
        }
        Peer peer = region.getPeers(0);
        if (peer.getStoreId() != request.getStore().getId()) {
            throw HeaderError.of(
                    ErrorCatalogue.BOOTSTRAP_PEER_STORE,
                    Long.toUnsignedString(peer.getStoreId()),
                    Long.toUnsignedString(request.getStore().getId()),
                    cluster);
        }
        if (peer.getId() == 0) {
            throw HeaderError.of(ErrorCatalogue.BOOTSTRAP_PEER_ID_ZERO);
        }
    }
}
