package org.pdtoolkit.pdapi.http.store;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.cluster.store.MaintenanceRequests;
import org.pdtoolkit.cluster.store.MaintenanceRequests.Begin;
import org.pdtoolkit.cluster.store.MaintenanceRequests.Outcome;
import org.pdtoolkit.cluster.store.MaintenanceRequests.Status;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.cluster.MaintenanceTracker.Progress;
import org.pdtoolkit.schedule.outage.Cause;
import org.pdtoolkit.schedule.outage.OutageVerdict;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * HTTP endpoints of {@code /stores/maintenance}, which pd-server does not have. GET lists the
 * stores in maintenance. POST begins or renews maintenance, or responds with 409 and the verdict if
 * the stores must not stop. DELETE ends maintenance without waiting; with {@code who}, only that of
 * the named owners. Times are Unix seconds.
 */
public final class StoreMaintenanceEndpoints implements HttpEndpoints {
    private static final String PATH = "/stores/maintenance";
    private static final Set<String> FIELDS =
            Set.of("store_ids", "duration", "who", "force", "allow_tiflash_outage", "allow_async");
    private static final long MILLIS_MIN = 1_000;
    private static final long MILLIS_MAX = TimeUnit.DAYS.toMillis(7);
    private static final int WHO_CHARS_MAX = 256;

    private final PdCluster bootstrap;
    private final MaintenanceRequests requests;

    public StoreMaintenanceEndpoints(PdCluster bootstrap, MaintenanceRequests requests) {
        this.bootstrap = bootstrap;
        this.requests = requests;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap)
                .add("GET", PATH, (call, variables) -> list())
                .add("POST", PATH, (call, variables) -> begin(call))
                .add("DELETE", PATH, (call, variables) -> end(call));
    }

    private CompletionStage<HttpReply> list() {
        return requests.list()
                .thenApply(stores -> HttpResponses.tree(200, Map.of("stores", json(stores))));
    }

    private CompletionStage<HttpReply> begin(HttpCall call) {
        Map<String, Object> body = JsonBody.object(call);
        if (!FIELDS.containsAll(body.keySet())) {
            throw invalid(
                    "body",
                    "only the fields store_ids, duration, who, force, allow_tiflash_outage,"
                            + " allow_async");
        }
        boolean force = flag(body, "force");
        List<Cause> accepted =
                flag(body, "allow_tiflash_outage")
                        ? List.of(Cause.LAST_TIFLASH_REPLICA)
                        : List.of();
        Begin request =
                new Begin(
                        storeIds(body.get("store_ids")),
                        millis(body.get("duration")),
                        who(call, body.get("who")),
                        force ? List.of(Cause.values()) : accepted,
                        flag(body, "allow_async"));
        return requests.begin(request).thenApply(StoreMaintenanceEndpoints::reply);
    }

    private CompletionStage<HttpReply> end(HttpCall call) {
        List<Long> ids =
                Query.values(call, "store_id").stream().map(GoNumbers::parseQueryId).toList();
        if (ids.isEmpty()) {
            throw invalid("query", "at least one store_id");
        }
        return requests.end(ids, Query.values(call, "who"))
                .thenApply(ended -> HttpResponses.tree(200, Map.of("ended", unsigned(ended))));
    }

    private static List<Long> storeIds(Object json) {
        ApiException invalid = invalid("store_ids", "a list of one or more store ids");
        if (!(json instanceof List<?> values) || values.isEmpty()) {
            throw invalid;
        }
        List<Long> ids = new ArrayList<>();
        for (Object value : values) {
            if (value instanceof Long id && id >= 0) {
                ids.add(id);
            } else if (value instanceof BigInteger id
                    && id.signum() > 0
                    && id.bitLength() <= Long.SIZE) {
                ids.add(id.longValue());
            } else {
                throw invalid;
            }
        }
        return ids;
    }

    private static long millis(Object json) {
        long millis;
        try {
            millis = json instanceof String text ? GoDuration.parseMillis(text) : 0;
        } catch (IllegalArgumentException e) {
            millis = 0;
        }
        if (millis < MILLIS_MIN || millis > MILLIS_MAX) {
            throw invalid("duration", "a duration from 1s to 168h, such as \"30m\"");
        }
        return millis;
    }

    private static String who(HttpCall call, Object json) {
        if (json == null || json.equals("")) {
            return call.field("X-Forwarded-For")
                    .filter(StoreMaintenanceEndpoints::printable)
                    .orElse(call.client().getHostString());
        }
        if (json instanceof String name && printable(name)) {
            return name;
        }
        throw invalid("who", "one line of at most " + WHO_CHARS_MAX + " characters");
    }

    private static boolean printable(String name) {
        return name.length() <= WHO_CHARS_MAX && name.chars().noneMatch(Character::isISOControl);
    }

    private static boolean flag(Map<String, Object> body, String name) {
        if (body.getOrDefault(name, false) instanceof Boolean value) {
            return value;
        }
        throw invalid(name, "true or false");
    }

    private static ApiException invalid(String name, String expected) {
        return new ApiException(RequestErrors.MAINTENANCE_INVALID, name, expected);
    }

    private static HttpReply reply(Outcome outcome) {
        Map<String, Object> json = new LinkedHashMap<>();
        OutageVerdict refusal = outcome.refusal();
        if (refusal != null) {
            ApiException error =
                    new ApiException(
                            RequestErrors.MAINTENANCE_UNSAFE,
                            OutageVerdict.storeNames(refusal.stores()),
                            refusal.reasons());
            json.put("error", error.getMessage());
            json.put("verdict", refusal.json());
            return HttpResponses.tree(409, json).withError(error.row());
        }
        json.put("stores", json(outcome.stores()));
        json.put("renewed", unsigned(outcome.renewed()));
        json.put("warnings", outcome.warnings());
        return HttpResponses.tree(200, json);
    }

    private static List<Map<String, Object>> json(List<Status> stores) {
        return stores.stream().map(StoreMaintenanceEndpoints::json).toList();
    }

    private static Map<String, Object> json(Status status) {
        Progress progress = status.progress();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("store_id", unsigned(status.store().id()));
        json.put("address", status.store().address());
        json.put("since", status.maintenance().sinceMillis() / 1_000);
        json.put("expires", status.maintenance().expiresMillis() / 1_000);
        json.put("left_seconds", status.leftMillis() / 1_000);
        json.put("who", status.maintenance().who());
        json.put("start_timestamp_at_begin", status.maintenance().startSeconds());
        json.put("start_timestamp", status.store().startSeconds());
        json.put("last_heartbeat", status.lastHeartbeatMillis() / 1_000);
        json.put("leader_count", (long) progress.leaders());
        json.put("leaders_moved", progress.leadersMoved());
        json.put("connected", progress.connected());
        json.put("restarted", progress.restarted());
        json.put("busy", progress.busy());
        json.put("region_count", (long) progress.regions());
        json.put("lagging_regions", (long) progress.lagging());
        json.put("unconfirmed_regions", (long) progress.unconfirmed());
        json.put("caught_up", progress.caughtUp());
        json.put("holds_async", status.maintenance().holdsAsync());
        return json;
    }

    private static List<BigInteger> unsigned(List<Long> ids) {
        return ids.stream().map(StoreMaintenanceEndpoints::unsigned).toList();
    }

    private static BigInteger unsigned(long id) {
        return new BigInteger(Long.toUnsignedString(id));
    }
}
