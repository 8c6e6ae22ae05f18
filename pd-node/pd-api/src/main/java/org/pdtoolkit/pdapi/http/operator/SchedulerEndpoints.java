package org.pdtoolkit.pdapi.http.operator;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.cluster.operator.SchedulerOptions;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.RawQuery;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.SchedulerErrors;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Endpoints that list, add, remove, pause and diagnose schedulers. {@link SchedulerConfigEndpoints}
 * serves their configuration.
 */
public final class SchedulerEndpoints implements HttpEndpoints {

    /**
     * The longest scheduler pause, 100 years. Longer pauses are capped so that the resume time does
     * not overflow.
     */
    private static final long PAUSE_SECONDS_MAX = 100L * 365 * 86_400;

    private final PdCluster bootstrap;
    private final SchedulerRequests schedulers;
    private final GoTimes times;

    public SchedulerEndpoints(PdCluster bootstrap, SchedulerRequests schedulers, GoTimes times) {
        this.bootstrap = bootstrap;
        this.schedulers = schedulers;
        this.times = times;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap)
                .add(SchedulingApi.DIAGNOSIS, this::diagnosis)
                .addUnchecked(SchedulingApi.SCHEDULERS, this::list)
                .addUnchecked(SchedulingApi.ADD_SCHEDULER, this::create)
                .addUnchecked(SchedulingApi.REMOVE_SCHEDULER, this::remove)
                .addUnchecked(SchedulingApi.PAUSE_SCHEDULER, this::pause);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        String status = Query.first(call, "status");
        if (status.equals("paused")) {
            boolean withTimes = Query.has(call, "timestamp");
            return schedulers
                    .paused()
                    .thenApply(paused -> HttpResponses.tree(200, json(paused, withTimes)));
        }
        // Return an empty list for status=disabled, because disabled schedulers are never loaded.
        return schedulers
                .names()
                .thenApply(names ->
                        HttpResponses.tree(200, status.equals("disabled") ? List.of() : names));
    }

    private List<?> json(Map<String, Schedulers.Pause> paused, boolean withTimes) {
        if (!withTimes) {
            return List.copyOf(paused.keySet());
        }
        return paused.entrySet().stream()
                .map(one ->
                        new SchedulingApi.PausedScheduler(
                                one.getKey(),
                                time(times, one.getValue().since()),
                                time(times, one.getValue().until())))
                .toList();
    }

    /** Converts a monotonic timestamp, truncated to seconds as in PD. */
    static Instant time(GoTimes times, long monotonic) {
        return Instant.ofEpochSecond(times.unix(monotonic) / 1_000);
    }

    private CompletionStage<HttpReply> create(HttpCall call, List<String> variables) {
        Map<String, Object> body = JsonBody.object(call);
        if (!(body.get("name") instanceof String name)) {
            throw new ApiException(RequestErrors.SCHEDULER_FIELD, "missing scheduler name");
        }
        SchedulerType type =
                SchedulerType.of(name)
                        .orElseThrow(() ->
                                new ApiException(
                                        RequestErrors.SCHEDULER_FIELD, "unknown scheduler"));
        SchedulerOptions options = new SchedulerOptions(body);
        if (type == SchedulerType.SCATTER_RANGE) {
            try {
                checkRange(options);
            } catch (ApiException e) {
                // Respond with 500 to match PD, although this is a client error.
                return CompletableFuture.completedFuture(ClusterRoutes.failed(e, 500));
            }
        }
        return schedulers
                .add(type, options)
                .handle((answer, failure) ->
                        failure == null
                                ? HttpResponses.message(200, answer)
                                : createFailed(KvException.unwrapped(failure)));
    }

    private static void checkRange(SchedulerOptions options) {
        RawQuery.bytes(options.option("start_key"));
        RawQuery.bytes(options.option("end_key"));
        options.option("range_name");
    }

    private static HttpReply createFailed(Throwable cause) {
        if (cause instanceof SchedulerRequestException refused) {
            return HttpResponses.message(400, SchedulerErrors.message(refused));
        }
        return ClusterRoutes.isNotBootstrapped(cause)
                ? ClusterRoutes.failed(cause, 400)
                : ClusterRoutes.failed(cause);
    }

    private CompletionStage<HttpReply> remove(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        for (SchedulerType type : List.of(SchedulerType.EVICT_LEADER, SchedulerType.GRANT_LEADER)) {
            if (name.startsWith(type.text() + "-")) {
                return removeStore(type, name.substring(type.text().length() + 1));
            }
        }
        return schedulers.remove(name).thenApply(answer -> HttpResponses.message(200, answer));
    }

    /**
     * Removes a store from a scheduler, for the legacy request that appends the store id to the
     * scheduler name. The result is conveyed only by the HTTP status; the body is JSON {@code
     * null}.
     */
    private CompletionStage<HttpReply> removeStore(SchedulerType type, String store) {
        CompletableFuture<String> removed;
        try {
            long id = GoNumbers.parseId(store);
            removed = schedulers.removeStore(type.text(), id);
        } catch (ApiException e) {
            removed = CompletableFuture.failedFuture(e);
        }
        return removed.handle((answer, failure) -> {
            if (failure == null) {
                return HttpResponses.tree(200, null);
            }
            HttpReply usual = ClusterRoutes.failed(failure);
            return HttpResponses.tree(usual.status(), null).withErrorOf(usual);
        });
    }

    private CompletionStage<HttpReply> pause(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        CompletableFuture<Void> paused = schedulers.pause(name, delay(call));
        return paused.handle((done, failure) -> {
            Throwable cause = failure == null ? null : KvException.unwrapped(failure);
            if (cause instanceof SchedulerRequestException refused) {
                return HttpResponses.message(500, SchedulerErrors.message(refused));
            }
            return cause == null
                    ? HttpResponses.message(200, "Pause or resume the scheduler successfully.")
                    : ClusterRoutes.failed(cause);
        });
    }

    /** Returns the {@code delay} field of the request body, in seconds. */
    public static long delay(HttpCall call) {
        Object delay = JsonBody.object(call).get("delay");
        if (delay == null) {
            throw new ApiException(RequestErrors.PAUSE_MISSING);
        }
        if (delay instanceof Long seconds) {
            return Math.min(seconds, PAUSE_SECONDS_MAX);
        }
        throw JsonBody.typeMismatch(delay, "Go value of type int");
    }

    private CompletionStage<HttpReply> diagnosis(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        return schedulers
                .diagnosis(name)
                .thenApply(found -> {
                    Map<String, Object> json = new LinkedHashMap<>();
                    json.put("name", name);
                    json.put("status", found.status().name().toLowerCase(Locale.ROOT));
                    json.put("summary", found.summary());
                    json.put("timestamp", times.unix(found.at()) / 1_000);
                    return HttpResponses.tree(200, json);
                });
    }
}
