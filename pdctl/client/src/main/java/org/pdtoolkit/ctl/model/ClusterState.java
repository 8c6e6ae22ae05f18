package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.pdtoolkit.api.HotApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.MemberHealth;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;

/**
 * A snapshot of the cluster for the monitoring commands.
 *
 * @param unhealthy the names of unhealthy members
 * @param regions the number of regions
 * @param hot the hottest regions, hottest first
 * @param operators PD's descriptions of the running operators
 */
public record ClusterState(
        Members members,
        List<String> unhealthy,
        List<Store> stores,
        long regions,
        List<Hot> hot,
        List<String> operators) {

    /** A store. Rates are in bytes per second, and a label is {@code key=value}. */
    public record Store(
            String id,
            String state,
            String address,
            List<String> labels,
            long leaders,
            long regions,
            String capacity,
            String available,
            double writeRate,
            double readRate) {}

    /** A hot read or write region. */
    public record Hot(String region, String store, String kind, double rate) {}

    /** The hot leaders that are read of each kind; more than a screen shows. */
    private static final int HOT_MAX = 500;

    /**
     * Reads the state from PD. Before the cluster is bootstrapped, only the members are filled in.
     */
    public static ClusterState read(PdClient client) {
        try (ParallelReads reads = new ParallelReads()) {
            Supplier<List<MemberHealth>> health =
                    reads.add(client, own -> own.get("get the member health", MemberApi.HEALTH));
            Supplier<StoreApi.Stores> list =
                    reads.add(client, own -> own.get("get the stores", StoreApi.STORES));
            Supplier<HotApi.StoreRates> rates =
                    reads.add(client, own -> own.get("get the store load", HotApi.STORES));
            Supplier<List<String>> operators = reads.add(client, PdClient::operators);
            Supplier<Long> count =
                    reads.add(client, own -> own.get("count the regions", RegionApi.COUNT).count());
            Supplier<List<Hot>> hotWrites =
                    reads.add(client, own -> HotLeaders.hottest(own, "write", HOT_MAX));
            Supplier<List<Hot>> hotReads =
                    reads.add(client, own -> HotLeaders.hottest(own, "read", HOT_MAX));
            Members members = client.members();
            List<String> ill =
                    health.get().stream()
                            .filter(one -> !one.health())
                            .map(MemberHealth::name)
                            .toList();
            List<Store> stores = stores(list, rates);
            if (stores.isEmpty()) {
                return new ClusterState(members, ill, stores, 0, List.of(), List.of());
            }
            List<Hot> hot = HotLeaders.merge(hotWrites.get(), hotReads.get());
            return new ClusterState(members, ill, stores, count.get(), hot, operators.get());
        }
    }

    private static List<Store> stores(
            Supplier<StoreApi.Stores> listed, Supplier<HotApi.StoreRates> loads) {
        StoreApi.Stores list =
                CtlException.tolerating(e -> e.is(Reason.NOT_BOOTSTRAPPED), listed).orElse(null);
        if (list == null) {
            return List.of();
        }
        HotApi.StoreRates rates = loads.get();
        List<Store> stores = new ArrayList<>();
        for (StoreStatus store : StoreStatus.byId(list).values()) {
            String id = store.idText();
            stores.add(
                    new Store(
                            id,
                            store.state(),
                            store.address(),
                            store.labelTexts(),
                            store.leaderCount(),
                            store.regionCount(),
                            store.status().capacity(),
                            store.status().available(),
                            rates.bytesWriteRate().getOrDefault(id, 0.0),
                            rates.bytesReadRate().getOrDefault(id, 0.0)));
        }

        for (StoreApi.UnregisteredStore store : list.unregistered()) {
            stores.add(
                    new Store(
                            Long.toUnsignedString(store.id()),
                            "Unregistered",
                            store.sourceAddress(),
                            List.of(),
                            0,
                            store.regionCount(),
                            "0B",
                            "0B",
                            0,
                            0));
        }
        return stores;
    }
}
