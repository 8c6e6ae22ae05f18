package org.pdtoolkit.ctl.model;

import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.region.Peer;

/** Checks whether the peers of a store have caught up, as far as their leaders have reported. */
final class LaggingPeers {
    private long lagging;
    private long unreported;

    private LaggingPeers() {}

    /** Reads the store's regions, and returns why it has not caught up, or an empty string. */
    static String describe(PdClient client, StoreStatus store) {
        LaggingPeers counts = new LaggingPeers();
        client.read(
                "get the regions of " + store.name(),
                RegionApi.OF_STORE.at(store.id()),
                body -> {
                    counts.lagging = 0;
                    counts.unreported = 0;
                    RegionScan.parse(
                            body,
                            (region, count) -> {
                                Peer peer = region.peerOn(store.id());
                                if (!RegionScan.isReported(region)) {
                                    counts.unreported += count;
                                } else if (peer != null
                                        && (region.isPending(peer.id())
                                                || region.down(peer.id()) != null)) {
                                    counts.lagging += count;
                                }
                            });
                });
        return describe(store, counts.lagging, counts.unreported);
    }

    static String describe(StoreStatus store, long lagging, long unreported) {
        if (lagging > 0) {
            return store.name() + " is catching up; peers down or pending: " + lagging;
        }
        return unreported == 0
                ? ""
                : store.name() + " is back; regions yet to report: " + unreported;
    }
}
