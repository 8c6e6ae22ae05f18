package org.pdtoolkit.pdapi.http.store;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.cluster.store.RecoveryRequests;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery.Event;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery.Request;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * HTTP endpoints for unsafe recovery of regions that have lost a majority of their voters.
 *
 * <p>Source: {@code server/api/unsafe_operation.go} in PD.
 */
public final class RecoveryEndpoints implements HttpEndpoints {

    private static final String ACCEPTED = "Request has been accepted.";
    private static final long TIMEOUT_SECONDS = 600;

    /**
     * Maximum timeout in seconds, chosen so that twice this duration in nanoseconds still fits in a
     * long.
     */
    private static final long SECONDS_MAX = Long.MAX_VALUE / 2 / 1_000_000_000;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final PdCluster pdCluster;
    private final RecoveryRequests requests;
    private final GoTimes times;

    /**
     * Creates the endpoints.
     *
     * @param monotonicMillis the monotonic clock with which scheduling timestamps the recovery
     *     events
     */
    public RecoveryEndpoints(
            PdCluster pdCluster,
            RecoveryRequests requests,
            LongSupplier unixMillis,
            LongSupplier monotonicMillis) {
        this.pdCluster = pdCluster;
        this.requests = requests;
        this.times = new GoTimes(unixMillis, monotonicMillis);
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, pdCluster)
                .add(AdminApi.REMOVE_FAILED_STORES, this::start)
                .add(AdminApi.ABORT_RECOVERY, this::abort)
                .add(AdminApi.RECOVERY, this::show);
    }

    private CompletionStage<HttpReply> start(HttpCall call, List<String> variables) {
        return requests.start(request(call))
                .thenApply(done -> HttpResponses.message(200, ACCEPTED));
    }

    /** Parses the request that starts a recovery. */
    public static Request request(HttpCall call) {
        Map<String, Object> body = JsonBody.object(call);
        boolean guess = Boolean.TRUE.equals(body.get("auto-detect"));
        return new Request(
                guess ? Set.of() : stores(body.get("stores")),
                guess,
                1_000 * seconds(body, TIMEOUT_SECONDS, "timeout"),
                1_000 * seconds(body, 0, "plan-execution-timeout", "plan_execution_timeout"),
                on(body, "disable-paranoid-check", "disable_paranoid_check"));
    }

    private static Set<Long> stores(Object value) {
        Set<Long> ids = new TreeSet<>();
        if (!(value instanceof List<?> list)) {
            throw new ApiException(RequestErrors.RECOVERY_STORES);
        }
        for (Object id : list) {
            if (!(id instanceof Number number) || number.doubleValue() != number.longValue()) {
                throw new ApiException(RequestErrors.RECOVERY_STORES);
            }
            ids.add(number.longValue());
        }
        return ids;
    }

    /** Returns an option that may be given under one of several names, or null if it is absent. */
    private static Object option(Map<String, Object> body, String... names) {
        List<String> given = new ArrayList<>();
        for (String name : names) {
            if (body.containsKey(name)) {
                given.add(name);
            }
        }
        if (given.size() > 1) {
            throw new ApiException(RequestErrors.RECOVERY_OPTION_TWICE, names[0]);
        }
        if (given.isEmpty()) {
            return null;
        }
        Object value = body.get(given.get(0));
        if (value == null) {
            throw new ApiException(RequestErrors.RECOVERY_OPTION, names[0]);
        }
        return value;
    }

    private static long seconds(Map<String, Object> body, long defaultValue, String... names) {
        Object value = option(body, names);
        if (value == null) {
            return defaultValue;
        }
        if (value instanceof Number number
                && number.doubleValue() == number.longValue()
                && number.longValue() > 0
                && number.longValue() <= SECONDS_MAX) {
            return number.longValue();
        }
        throw new ApiException(RequestErrors.RECOVERY_OPTION, names[0]);
    }

    private static boolean on(Map<String, Object> body, String... names) {
        Object value = option(body, names);
        if (value == null || value instanceof Boolean) {
            return Boolean.TRUE.equals(value);
        }
        throw new ApiException(RequestErrors.RECOVERY_OPTION, names[0]);
    }

    private CompletionStage<HttpReply> abort(HttpCall call, List<String> variables) {
        return requests.abort().thenApply(done -> HttpResponses.message(200, ACCEPTED));
    }

    private CompletionStage<HttpReply> show(HttpCall call, List<String> variables) {
        return requests.show()
                .thenApply(events ->
                        HttpResponses.ok(
                                events.isEmpty()
                                        ? List.of(
                                                new AdminApi.RecoveryStage(
                                                        "No on-going recovery.",
                                                        "",
                                                        Map.of(),
                                                        List.of()))
                                        : events.stream().map(this::describe).toList()));
    }

    private AdminApi.RecoveryStage describe(Event event) {
        return new AdminApi.RecoveryStage(
                event.info(),
                TIME.format(Instant.ofEpochMilli(times.unix(event.at()))),
                event.actions(),
                event.details());
    }
}
