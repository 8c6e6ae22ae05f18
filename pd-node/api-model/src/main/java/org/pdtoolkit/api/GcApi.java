package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;
import static org.pdtoolkit.api.Route.V2;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The safe points of garbage collection, and other stored timestamps. */
public final class GcApi {
    public static final Route<SafePoints> SAFE_POINTS =
            Route.of("GET", V1 + "gc/safepoint").returning(SafePoints.class);
    public static final Route<Object> DELETE_SAFE_POINT =
            Route.of("DELETE", V1 + "gc/safepoint/{%service_id}");
    public static final Route<KeyspaceSafePoint> KEYSPACE_SAFE_POINT =
            Route.of("GET", V2 + "gc/safepoint/{id}").returning(KeyspaceSafePoint.class);
    public static final Route<List<GcAdvance>> PROGRESS =
            Route.of("GET", V1 + "gc/progress").listing(GcAdvance.class);
    public static final Route<List<Component>> COMPONENTS =
            Route.of("GET", V1 + "component-records").listing(Component.class);
    public static final Route<Hold> HOLD = Route.of("GET", V1 + "gc/hold").returning(Hold.class);
    public static final Route<Object> END_HOLD = Route.of("DELETE", V1 + "gc/hold");
    public static final Route<FutureValues> FUTURE_TIMESTAMPS =
            Route.of("GET", V1 + "gc/future-timestamps").returning(FutureValues.class);
    public static final Route<Object> CORRECT_TIMESTAMPS =
            Route.of("DELETE", V1 + "gc/future-timestamps");
    public static final Route<MinResolvedTs> MIN_RESOLVED_TS =
            Route.of("GET", V1 + "min-resolved-ts").returning(MinResolvedTs.class);
    public static final Route<MinResolvedTs> STORE_MIN_RESOLVED_TS =
            Route.of("GET", V1 + "min-resolved-ts/{store_id}").returning(MinResolvedTs.class);

    private GcApi() {}

    /**
     * The safe points of unified GC.
     *
     * @param gcSafePointHeld whether pd-node withholds the GC safe point from the stores
     */
    public record SafePoints(
            List<ServiceSafePoint> serviceGcSafePoints,
            @Omitted @Unsigned long minServiceGcSafePoint,
            @Unsigned long gcSafePoint,
            @Omitted boolean gcSafePointHeld) {
        /** The service of TiDB's GC worker. */
        public static final String WORKER = "gc_worker";

        /** Returns how far TiDB's GC worker has come, or 0 before its first round. */
        public long worker() {
            return serviceGcSafePoints.stream()
                    .filter(one -> one.serviceId.equals(WORKER))
                    .mapToLong(ServiceSafePoint::safePoint)
                    .sum();
        }
    }

    /** A service safe point, which expires at a Unix time. Only some releases name the keyspace. */
    public record ServiceSafePoint(
            String serviceId, long expiredAt, @Unsigned long safePoint, @Nullable Long keyspaceId) {
        public long ttlSeconds(Instant now) {
            return expiredAt - now.getEpochSecond();
        }
    }

    /** The last two advances of a GC safe point that this leader has seen; 0 if it has not. */
    public record GcAdvance(
            long keyspaceId,
            @Unsigned long safePoint,
            long advancedAtMs,
            @Unsigned long previousSafePoint,
            long previousAdvancedAtMs) {}

    /** Whether the GC safe point is withheld from the stores. The other fields appear if it is. */
    @Doc("The other fields are present only if held is true.")
    public record Hold(
            boolean held,
            @Omitted String cause,
            @Nullable Instant since,
            @Nullable @Unsigned Long endsAtSafePoint,
            @Nullable List<Long> keyspaces,
            @Nullable @Unsigned List<Long> storesNotRestarted) {}

    /**
     * The harmless fields of a record that TiDB, TiCDC or BR keeps in etcd. Each kind of record has
     * only some of them, and the stored value has no path.
     *
     * @param startTs the start of the oldest transaction of a TiDB server
     */
    public record Component(
            @Omitted String path,
            @Omitted long startTs,
            @Named("checkpoint-ts") @Omitted @Unsigned long checkpointTs,
            @Omitted String ip,
            @Omitted long listeningPort,
            @Omitted String state,
            @Omitted long statusPort) {
        /** A record without any known field. */
        public static final Component EMPTY = new Component("", 0, 0, "", 0, "", 0);

        private static final Pattern PLAIN = Pattern.compile("[\\w.:-]{1,253}");

        /** Reads a stored record. Any client can write one, so only plain values are kept. */
        public static Component parse(String path, String value) {
            if (path.contains("/minstartts/") && value.matches("[1-9]\\d{0,17}")) {
                return new Component(path, Long.parseLong(value), 0, "", 0, "", 0);
            }
            Component all;
            try {
                all = ApiJson.read(Component.class, value);
            } catch (InvalidJsonException e) {
                all = EMPTY;
            }
            return new Component(
                    path,
                    0,
                    all.checkpointTs,
                    plain(all.ip),
                    all.listeningPort,
                    plain(all.state),
                    all.statusPort);
        }

        private static String plain(String value) {
            return PLAIN.matcher(value).matches() ? value : "";
        }
    }

    /** The stored timestamps that are ahead of the current one. */
    public record FutureValues(@Unsigned long current, List<FutureValue> values) {}

    /** A stored timestamp that is ahead of the TSO. */
    public record FutureValue(String kind, long keyspaceId, @Unsigned long timestamp) {}

    /** The min resolved TS of the cluster or of a store, and with a scope that of each store. */
    public record MinResolvedTs(
            @Omitted boolean isRealTime,
            @Unsigned long minResolvedTs,
            @Added String persistInterval,
            @Doc(type = "integer") @Added Map<String, Object> storesMinResolvedTs) {}

    /** The GC safe point of a keyspace. */
    public record KeyspaceSafePoint(
            long keyspaceId, @Unsigned long safePoint, @Omitted boolean gcSafePointHeld) {}
}
