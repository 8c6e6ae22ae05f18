package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.api.HotApi;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterState.Hot;

/** Reads the hot leaders as they arrive, because a large cluster's list does not fit the heap. */
public final class HotLeaders {

    private static final Comparator<Hot> BY_RATE = Comparator.comparingDouble(Hot::rate);

    private HotLeaders() {}

    /** Reads all hot leaders, hottest first. */
    public static List<Hot> all(PdClient client) {
        return merge(
                read(client, "write", "", Integer.MAX_VALUE),
                read(client, "read", "", Integer.MAX_VALUE));
    }

    /**
     * Reads the hottest leaders. Only pd-node selects them itself; pd-server sends all.
     *
     * @param kind read or write
     */
    static List<Hot> hottest(PdClient client, String kind, int count) {
        return read(client, kind, client.connection().isOffline() ? "" : "hottest=" + count, count);
    }

    /** Returns the leaders of both lists, hottest first. */
    static List<Hot> merge(List<Hot> writes, List<Hot> reads) {
        return Stream.concat(writes.stream(), reads.stream()).sorted(BY_RATE.reversed()).toList();
    }

    private static List<Hot> read(PdClient client, String kind, String query, int count) {
        List<Hot> kept = new ArrayList<>();
        client.read(
                "get the hot regions",
                HotApi.REGIONS.at(kind).query(query),
                body -> {
                    kept.clear();
                    HotApi.forEachLeaderStore(
                            body,
                            store -> {
                                for (HotApi.HotPeer peer : store.statistics()) {
                                    kept.add(
                                            new Hot(
                                                    Long.toUnsignedString(peer.regionId()),
                                                    Long.toUnsignedString(peer.storeId()),
                                                    kind,
                                                    peer.flowBytes()));
                                }
                                if (kept.size() > count) {
                                    kept.sort(BY_RATE.reversed());
                                    kept.subList(count, kept.size()).clear();
                                }
                            });
                });
        return kept;
    }
}
