package org.pdtoolkit.pdapi.http.store;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.OutageApi;
import org.pdtoolkit.api.OutageApi.MaintenanceRequest;
import org.pdtoolkit.api.OutageApi.StoreInMaintenance;
import org.pdtoolkit.api.RecordField;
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
                .add(OutageApi.MAINTENANCE, (call, variables) -> list())
                .add(OutageApi.BEGIN_MAINTENANCE, (call, variables) -> begin(call))
                .add(OutageApi.END_MAINTENANCE, (call, variables) -> end(call));
    }

    private CompletionStage<HttpReply> list() {
        return requests.list()
                .thenApply(
                        stores -> HttpResponses.ok(new OutageApi.Maintenances(describe(stores))));
    }

    private CompletionStage<HttpReply> begin(HttpCall call) {
        MaintenanceRequest body = parse(JsonBody.object(call));
        if (body.storeIds().isEmpty()) {
            throw invalid("store_ids", "a list of one or more store ids");
        }
        List<Cause> accepted =
                body.allowTiflashOutage() ? List.of(Cause.LAST_TIFLASH_REPLICA) : List.of();
        Begin request =
                new Begin(
                        body.storeIds(),
                        millis(body.duration()),
                        who(call, body.who()),
                        body.force() ? List.of(Cause.values()) : accepted,
                        body.allowAsync());
        return requests.begin(request).thenApply(StoreMaintenanceEndpoints::reply);
    }

    /** Refuses an unknown field, because a misspelled one would change what the request means. */
    private static MaintenanceRequest parse(Map<String, Object> body) {
        List<String> known =
                RecordField.of(MaintenanceRequest.class).stream().map(RecordField::name).toList();
        if (!known.containsAll(body.keySet())) {
            throw invalid("body", "only the fields " + String.join(", ", known));
        }
        body.forEach((name, value) -> {
            if (value != null && !fits(Map.of(name, value))) {
                throw invalid(
                        name,
                        name.equals("store_ids")
                                ? "a list of one or more store ids"
                                : name.matches("force|allow_.*") ? "true or false" : "a string");
            }
        });
        return ApiJson.convert(MaintenanceRequest.class, body);
    }

    /** A request must be exact, whereas the reader also takes a quoted or negative id. */
    private static boolean fits(Map<String, Object> field) {
        try {
            String read = ApiJson.write(ApiJson.convert(MaintenanceRequest.class, field));
            return read.equals("{}") || read.equals(ApiJson.write(field));
        } catch (InvalidJsonException e) {
            return false;
        }
    }

    private CompletionStage<HttpReply> end(HttpCall call) {
        List<Long> ids =
                Query.values(call, "store_id").stream().map(GoNumbers::parseQueryId).toList();
        if (ids.isEmpty()) {
            throw invalid("query", "at least one store_id");
        }
        return requests.end(ids, Query.values(call, "who"))
                .thenApply(ended ->
                        HttpResponses.ok(
                                Map.of(
                                        "ended",
                                        ended.stream().map(JsonNumber::unsigned).toList())));
    }

    private static long millis(String duration) {
        long millis;
        try {
            millis = GoDuration.parseMillis(duration);
        } catch (IllegalArgumentException e) {
            millis = 0;
        }
        if (millis < MILLIS_MIN || millis > MILLIS_MAX) {
            throw invalid("duration", "a duration from 1s to 168h, such as \"30m\"");
        }
        return millis;
    }

    private static String who(HttpCall call, String name) {
        if (name.isEmpty()) {
            return call.field("X-Forwarded-For")
                    .filter(StoreMaintenanceEndpoints::printable)
                    .orElse(call.client().getHostString());
        }
        if (printable(name)) {
            return name;
        }
        throw invalid("who", "one line of at most " + WHO_CHARS_MAX + " characters");
    }

    private static boolean printable(String name) {
        return name.length() <= WHO_CHARS_MAX && name.chars().noneMatch(Character::isISOControl);
    }

    private static ApiException invalid(String name, String expected) {
        return new ApiException(RequestErrors.MAINTENANCE_INVALID, name, expected);
    }

    private static HttpReply reply(Outcome outcome) {
        record Refusal(String error, OutageApi.Verdict verdict) {}
        OutageVerdict refusal = outcome.refusal();
        if (refusal == null) {
            return HttpResponses.ok(
                    new OutageApi.MaintenanceBegun(
                            describe(outcome.stores()), outcome.renewed(), outcome.warnings()));
        }
        ApiException error =
                new ApiException(
                        RequestErrors.MAINTENANCE_UNSAFE,
                        OutageVerdict.storeNames(refusal.stores()),
                        refusal.reasons());
        return HttpResponses.tree(
                        409, new Refusal(error.getMessage(), OutageApi.Verdict.of(refusal)))
                .withError(error.row());
    }

    private static List<StoreInMaintenance> describe(List<Status> stores) {
        return stores.stream().map(StoreMaintenanceEndpoints::describe).toList();
    }

    private static StoreInMaintenance describe(Status status) {
        Progress progress = status.progress();
        return new StoreInMaintenance(
                status.store().id(),
                status.store().address(),
                status.maintenance().sinceMillis() / 1_000,
                status.maintenance().expiresMillis() / 1_000,
                status.leftMillis() / 1_000,
                status.maintenance().who(),
                status.maintenance().startSeconds(),
                status.store().startSeconds(),
                status.lastHeartbeatMillis() / 1_000,
                progress.leaders(),
                progress.leadersMoved(),
                progress.connected(),
                progress.restarted(),
                progress.busy(),
                progress.regions(),
                progress.lagging(),
                progress.unconfirmed(),
                progress.caughtUp(),
                status.maintenance().holdsAsync());
    }
}
