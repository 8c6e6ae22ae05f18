package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.util.List;
import java.util.Map;

/** The stores, their labels and their limits. */
public final class StoreApi {
    public static final Route<Stores> STORES =
            Route.of("GET", V1 + "stores").returning(Stores.class);
    public static final Route<Stores> IN_STATE =
            Route.of("GET", V1 + "stores/check").returning(Stores.class);
    public static final Route<Progress> PROGRESS =
            Route.of("GET", V1 + "stores/progress").returning(Progress.class);
    public static final Route<Store> STORE =
            Route.of("GET", V1 + "store/{id}").returning(Store.class);
    public static final Route<Object> DELETE = Route.of("DELETE", V1 + "store/{id}");
    public static final Route<Object> SET_STATE = Route.of("POST", V1 + "store/{id}/state");
    public static final Route<Object> SET_LABELS = Route.of("POST", V1 + "store/{id}/label");
    public static final Route<Object> DELETE_LABEL = Route.of("DELETE", V1 + "store/{id}/label");
    public static final Route<Object> SET_WEIGHT = Route.of("POST", V1 + "store/{id}/weight");
    public static final Route<Object> SET_LIMIT =
            Route.of("POST", V1 + "store/{id}/limit").taking(LimitChange.class);
    public static final Route<Object> TREND = Route.of("GET", V1 + "trend");
    public static final Route<Object> SCENES = Route.of("GET", V1 + "stores/limit/scene");
    public static final Route<Object> SET_SCENES = Route.of("POST", V1 + "stores/limit/scene");
    public static final Route<Map<String, Limit>> LIMITS =
            Route.of("GET", V1 + "stores/limit").mapping(Limit.class);
    public static final Route<Object> SET_LIMITS =
            Route.of("POST", V1 + "stores/limit").taking(LimitChange.class);
    public static final Route<Object> REMOVE_TOMBSTONES =
            Route.of("DELETE", V1 + "stores/remove-tombstone");
    public static final Route<List<Label>> LABELS =
            Route.of("GET", V1 + "labels").listing(Label.class);
    public static final Route<Stores> WITH_LABEL =
            Route.of("GET", V1 + "labels/stores").returning(Stores.class);

    /** On the status port of a TiFlash store. The response is one word. */
    public static final Route<Object> TIFLASH_STATUS = Route.of("GET", "/tiflash/store-status");

    private StoreApi() {}

    /**
     * A list of stores.
     *
     * @param unregisteredStores absent from pd-server, and from pd-node if there are none, unless
     *     the request has the parameter {@code unregistered}
     * @param refusedStores the stores that pd-node has refused in the last ten minutes
     */
    public record Stores(
            long count,
            List<Store> stores,
            @Nullable List<UnregisteredStore> unregisteredStores,
            @Omitted List<RefusedStore> refusedStores) {
        /** Returns the unregistered stores that the response names. */
        public List<UnregisteredStore> unregistered() {
            return unregisteredStores == null ? List.of() : unregisteredStores;
        }
    }

    /** A store. Source: {@code BuildStoreInfo} in PD's {@code pkg/response/store.go}. */
    public record Store(StoreMeta store, StoreStatistics status) {}

    /**
     * The stored record of a store.
     *
     * @param startTimestamp the Unix time of its last start, by the store's clock
     * @param lastHeartbeat in Unix nanoseconds, by the PD leader's clock
     * @param stateName Up, Disconnected, Down, Offline or Tombstone
     */
    public record StoreMeta(
            @Unsigned long id,
            @Omitted String address,
            @Omitted int state,
            @Omitted List<Label> labels,
            @Omitted String version,
            @Omitted String peerAddress,
            @Omitted String statusAddress,
            @Omitted String gitHash,
            @Omitted long startTimestamp,
            @Omitted String deployPath,
            @Omitted long lastHeartbeat,
            @Omitted boolean physicallyDestroyed,
            @Omitted int nodeState,
            String stateName) {}

    /** A label of a store. */
    public record Label(@Omitted String key, @Omitted String value) {}

    /**
     * What a store has reported to this PD leader, and its load as scheduling counts it. The sizes
     * of the disk have about four significant digits; those of the regions are in MiB.
     *
     * @param isStalled whether its Raft loop hangs. Only pd-node reports it, and only where the
     *     other fields leave doubt
     */
    public record StoreStatistics(
            String capacity,
            String available,
            String usedSize,
            long leaderCount,
            double leaderWeight,
            double leaderScore,
            long leaderSize,
            long regionCount,
            double regionWeight,
            double regionScore,
            long regionSize,
            @Omitted long learnerCount,
            @Omitted long witnessCount,
            @Omitted long pendingPeerCount,
            @Omitted long slowScore,
            @Omitted Map<String, Long> networkSlowScore,
            @Nullable SlowTrend slowTrend,
            @Omitted long sendingSnapCount,
            @Omitted long receivingSnapCount,
            @Omitted boolean isBusy,
            @Nullable Boolean isStalled,
            @Omitted String startTs,
            @Omitted String lastHeartbeatTs,
            @Omitted String uptime,
            @Omitted boolean pauseLeaderTransferIn,
            @Omitted boolean pauseLeaderTransferOut) {}

    /** How a store's disk latency (the cause) and its request rate (the result) develop. */
    public record SlowTrend(
            double causeValue, double causeRate, double resultValue, double resultRate) {}

    /** A store that sends heartbeats or holds peers, but of which PD has no record. */
    public record UnregisteredStore(
            @Unsigned long id,
            boolean connected,
            long regionCount,
            @Omitted String sourceAddress) {}

    /** A store whose registration PD has refused. */
    public record RefusedStore(
            @Unsigned long id,
            String address,
            String cause,
            String reason,
            String nextStep,
            long ageMs) {}

    /**
     * The progress of adding or removing a store, or the average of all such stores.
     *
     * @param currentSpeed in MiB per second
     */
    public record Progress(
            String action,
            @Omitted @Unsigned long storeId,
            double progress,
            double currentSpeed,
            double leftSeconds) {}

    /**
     * A new store limit, in peers per minute.
     *
     * @param type {@code add-peer} or {@code remove-peer}; empty for both
     * @param labels for {@link #SET_LIMITS}, selects the stores that have one of them
     */
    public record LimitChange(
            double rate, @Omitted String type, @Nullable Map<String, String> labels) {}

    /** How many peers a store may gain and lose per minute. */
    public record Limit(
            @Named("add-peer") double addPeer, @Named("remove-peer") double removePeer) {
        /** Returns the rate of the type {@code add-peer} or {@code remove-peer}. */
        public double rate(String type) {
            return type.equals("add-peer") ? addPeer : removePeer;
        }
    }
}
