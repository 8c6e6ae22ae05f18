package org.pdtoolkit.ctl.model;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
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

    private static final String HEALTH = MemberHealth.PATH;
    private static final String STORES = API + "stores";
    private static final String STORE_LOADS = API + "hotspot/stores";

    private static final String OPERATORS = API + "operators";
    private static final String REGION_COUNT = API + "regions/count";

    /**
     * The endpoints that background threads read in parallel, each mapped to its description for
     * error messages. The member list is not included, because the calling thread reads it
     * directly.
     */
    private static final Map<String, String> PARTS =
            Map.of(
                    HEALTH, "get the member health",
                    STORES, "get the stores",
                    STORE_LOADS, "get the store load",
                    OPERATORS, "get the operators",
                    REGION_COUNT, "count the regions");

    /**
     * Reads the state from PD. Before the cluster is bootstrapped, only the members are filled in.
     */
    public static ClusterState read(PdClient client) {
        try (ParallelReads reads = new ParallelReads(client, PARTS)) {
            Supplier<List<Hot>> hotWrites =
                    reads.add(client, own -> HotLeaders.hottest(own, "write", HOT_MAX));
            Supplier<List<Hot>> hotReads =
                    reads.add(client, own -> HotLeaders.hottest(own, "read", HOT_MAX));
            Members members = Members.read(client);
            List<String> ill =
                    MemberHealth.list(reads.tree(HEALTH)).stream()
                            .filter(one -> !one.healthy())
                            .map(MemberHealth::name)
                            .toList();
            List<Store> stores = stores(reads);
            if (stores.isEmpty()) {
                return new ClusterState(members, ill, stores, 0, List.of(), List.of());
            }
            List<Hot> hot = HotLeaders.merge(hotWrites.get(), hotReads.get());
            List<String> operators =
                    Fields.items(reads.tree(OPERATORS)).stream().map(String::valueOf).toList();
            long count = Fields.unsigned(reads.tree(REGION_COUNT), "count");
            return new ClusterState(members, ill, stores, count, hot, operators);
        }
    }

    private static List<Store> stores(ParallelReads reads) {
        Object tree;
        try {
            tree = reads.tree(STORES);
        } catch (CtlException e) {
            if (e.is(Reason.NOT_BOOTSTRAPPED)) {
                return List.of();
            }
            throw e;
        }
        Object rates = reads.tree(STORE_LOADS);
        List<Store> stores = new ArrayList<>();
        for (StoreStatus store : StoreStatus.byId(tree).values()) {
            String id = store.idText();
            stores.add(
                    new Store(
                            id,
                            store.state(),
                            store.address(),
                            store.labelTexts(),
                            store.leaderCount(),
                            store.regionCount(),
                            store.size("capacity"),
                            store.size("available"),
                            Fields.decimalOr(Json.field(rates, "bytes-write-rate"), id, 0),
                            Fields.decimalOr(Json.field(rates, "bytes-read-rate"), id, 0)));
        }

        for (Object store : Fields.listOrEmpty(tree, "unregistered_stores")) {
            stores.add(
                    new Store(
                            Json.text(store, "id"),
                            "Unregistered",
                            Json.text(store, "source_address"),
                            List.of(),
                            0,
                            Fields.unsignedOrZero(store, "region_count"),
                            "0B",
                            "0B",
                            0,
                            0));
        }
        return stores;
    }
}
