package org.pdtoolkit.pdapi.http.operator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.RawQuery;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterEndpoints;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.SchedulerTexts;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.Diagnosis;
import org.pdtoolkit.schedule.scheduler.SchedulerRefused;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.store.Ids;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;

/** Which schedulers run and rest. For their own settings see {@link SchedulerConfigEndpoints}. */
public final class SchedulerEndpoints implements HttpEndpoints {

    private static final List<SchedulerType> DIAGNOSABLE =
            List.of(SchedulerType.BALANCE_LEADER, SchedulerType.BALANCE_REGION);

    /** 100 years. A longer pause is cut to this, so that its end is a valid time. */
    private static final long PAUSE_SECONDS_MAX = 100L * 365 * 86_400;

    /** Only scatter-range can run more than once. Each scheduler costs time in every tick. */
    static final int SCHEDULERS_MAX = 256;

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final PdCluster founded;
    private final PdScheduling cluster;
    private final GoTimes times;

    SchedulerEndpoints(PdCluster founded, PdScheduling cluster, GoTimes times) {
        this.founded = founded;
        this.cluster = cluster;
        this.times = times;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, founded)
                .add("GET", "/schedulers/diagnostic/{name}", this::diagnosis)
                .always("GET", "/schedulers", this::list)
                .always("POST", "/schedulers", this::create)
                .always("DELETE", "/schedulers/{name}", this::remove)
                .always("POST", "/schedulers/{name}", this::pause);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        boolean times = Query.has(call, "timestamp");
        return cluster.ask(
                        state ->
                                switch (Query.first(call, "status")) {
                                    case "paused" -> paused(state, times);
                                    // One that is switched off is not even loaded.
                                    case "disabled" -> List.of();
                                    default -> state.schedulers().names();
                                })
                .thenApply(names -> Replies.tree(200, names));
    }

    private List<?> paused(Scheduling state, boolean withTimes) {
        Map<String, Schedulers.Pause> paused = state.schedulers().paused();
        if (!withTimes) {
            return List.copyOf(paused.keySet());
        }
        List<Object> list = new ArrayList<>();
        paused.forEach(
                (name, pause) -> {
                    Map<String, Object> json = new LinkedHashMap<>();
                    json.put("name", name);
                    json.put("paused_at", time(pause.since()));
                    json.put("resume_at", time(pause.until()));
                    list.add(json);
                });
        return list;
    }

    /** Whole seconds, as PD keeps them. */
    private String time(long monotonic) {
        return ClusterEndpoints.time(times.unix(monotonic) / 1_000 * NANOS_PER_SECOND);
    }

    private CompletionStage<HttpReply> create(HttpCall call, List<String> variables) {
        Map<String, Object> body = JsonBody.object(call);
        if (!(body.get("name") instanceof String name)) {
            throw new Refusal(RequestErrors.SCHEDULER_FIELD, "missing scheduler name");
        }
        SchedulerType type =
                SchedulerType.of(name)
                        .orElseThrow(
                                () ->
                                        new Refusal(
                                                RequestErrors.SCHEDULER_FIELD,
                                                "unknown scheduler"));
        if (type == SchedulerType.SCATTER_RANGE) {
            try {
                checkRange(body);
            } catch (Refusal e) {
                // PD calls this its own fault.
                return CompletableFuture.completedFuture(Replies.message(500, e.getMessage()));
            }
        }
        return cluster.change(state -> create(state, type, body))
                .handle(
                        (answer, failure) ->
                                failure == null
                                        ? Replies.message(200, answer)
                                        : refused(KvException.unwrapped(failure)));
    }

    private static void checkRange(Map<String, Object> body) {
        RawQuery.bytes(option(body, "start_key"));
        RawQuery.bytes(option(body, "end_key"));
        option(body, "range_name");
    }

    private static HttpReply refused(Throwable cause) {
        if (cause instanceof SchedulerRefused refused) {
            return Replies.message(400, SchedulerTexts.of(refused));
        }
        return ClusterRoutes.isMissing(cause)
                ? Replies.message(400, ClusterRoutes.text(cause))
                : ClusterRoutes.failed(cause);
    }

    private Change<String> create(Scheduling state, SchedulerType type, Map<String, Object> body) {
        Schedulers schedulers = state.schedulers();
        List<String> arguments = new ArrayList<>();
        switch (type) {
            case EVICT_LEADER, GRANT_LEADER -> {
                String store = store(body);
                if (schedulers.names().contains(type.text())) {
                    return written(schedulers.configure(type.text(), body));
                }
                arguments.add(store);
            }
            case SCATTER_RANGE -> {
                checkRangeName(schedulers, option(body, "range_name"));
                for (String name : List.of("start_key", "end_key", "range_name")) {
                    arguments.add(option(body, name));
                }
            }
            case GRANT_HOT_REGION -> {
                refuseBeside(schedulers, SchedulerType.BALANCE_HOT_REGION);
                arguments.add(text(body, "store-leader-id", "missing leader id"));
                arguments.add(text(body, "store-id", "missing store id"));
            }
            case BALANCE_HOT_REGION -> refuseBeside(schedulers, SchedulerType.GRANT_HOT_REGION);
            case SHUFFLE_HOT_REGION ->
                    arguments.add(
                            body.get("limit") == null
                                    ? "1"
                                    : String.valueOf(Ids.of(body.get("limit"))));
            case BALANCE_RANGE -> {
                if (schedulers.names().contains(type.text())) {
                    return written(schedulers.addJob(body, keys(body)));
                }
                for (String name : List.of("rule", "engine", "timeout", "alias")) {
                    arguments.add(
                            name.equals("timeout") && !body.containsKey(name)
                                    ? "30m"
                                    : option(body, name));
                }
                arguments.addAll(keys(body));
            }
            default -> {}
        }
        return written(schedulers.add(type, arguments));
    }

    private static void checkRangeName(Schedulers schedulers, String name) {
        if (name.contains("/")) {
            throw new Refusal(
                    RequestErrors.SCHEDULER_FIELD,
                    "range_name must not contain '/', because it becomes part of a URL path");
        }
        if (schedulers.names().size() >= SCHEDULERS_MAX) {
            throw new Refusal(
                    RequestErrors.SCHEDULER_FIELD,
                    SCHEDULERS_MAX + " schedulers are running already; remove one first");
        }
    }

    private Change<String> written(Schedulers.Changes changes) {
        return SchedulerRecords.writes(changes, cluster.records()).answer(changes.answer());
    }

    private static String store(Map<String, Object> body) {
        if (!body.containsKey("store_id")) {
            throw new Refusal(RequestErrors.SCHEDULER_FIELD, "missing store id");
        }
        Long id = Ids.of(body.get("store_id"));
        if (id == null) {
            throw new Refusal(RequestErrors.SCHEDULER_FIELD, "please input a right store id");
        }
        return Long.toUnsignedString(id);
    }

    private static String text(Map<String, Object> body, String name, String missing) {
        if (body.get(name) instanceof String text) {
            return text;
        }
        throw new Refusal(RequestErrors.SCHEDULER_FIELD, missing);
    }

    private static String option(Map<String, Object> body, String name) {
        if (body.get(name) instanceof String text) {
            return text;
        }
        throw new Refusal(
                body.containsKey(name) ? RequestErrors.OPTION_TYPE : RequestErrors.OPTION_MISSING,
                name);
    }

    /** Start, end, start, end and so on: each field may hold several, with commas between them. */
    static List<String> keys(Map<String, Object> body) {
        String start = key(body, "start-key");
        String end = key(body, "end-key");
        String[] starts = start.split(",", -1);
        String[] ends = end.split(",", -1);
        if (starts.length != ends.length) {
            throw new Refusal(RequestErrors.KEY_RANGES, start, end);
        }
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < starts.length; i++) {
            keys.add(starts[i]);
            keys.add(ends[i]);
        }
        return keys;
    }

    private static String key(Map<String, Object> body, String name) {
        if (body.get(name) instanceof String text) {
            return text;
        }
        throw new Refusal(RequestErrors.KEY_RANGES, name, "it is missing or no text");
    }

    private static void refuseBeside(Schedulers schedulers, SchedulerType other) {
        if (schedulers.names().contains(other.text())) {
            throw new Refusal(RequestErrors.SCHEDULER_RUNNING, other.text());
        }
    }

    private CompletionStage<HttpReply> remove(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        for (SchedulerType type : List.of(SchedulerType.EVICT_LEADER, SchedulerType.GRANT_LEADER)) {
            if (name.startsWith(type.text() + "-")) {
                return removeStore(type, name.substring(type.text().length() + 1));
            }
        }
        return cluster.change(state -> written(state.schedulers().remove(name)))
                .thenApply(answer -> Replies.message(200, answer));
    }

    /** An old form: the store stands behind the name. It never says more than whether it worked. */
    private CompletionStage<HttpReply> removeStore(SchedulerType type, String store) {
        CompletableFuture<String> removed;
        try {
            long id = GoNumbers.id(store);
            removed = cluster.change(state -> written(state.schedulers().forget(type.text(), id)));
        } catch (Refusal e) {
            removed = CompletableFuture.failedFuture(e);
        }
        return removed.handle(
                (answer, failure) ->
                        Replies.tree(
                                failure == null ? 200 : ClusterRoutes.failed(failure).status(),
                                null));
    }

    private CompletionStage<HttpReply> pause(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        long seconds = delay(call);
        CompletableFuture<Boolean> paused =
                cluster.ask(
                        state -> {
                            state.schedulers().pause(name, seconds);
                            return true;
                        });
        return paused.handle(
                (done, failure) -> {
                    Throwable cause = failure == null ? null : KvException.unwrapped(failure);
                    if (cause instanceof SchedulerRefused refused) {
                        return Replies.message(500, SchedulerTexts.of(refused));
                    }
                    return cause == null
                            ? Replies.message(200, "Pause or resume the scheduler successfully.")
                            : ClusterRoutes.failed(cause);
                });
    }

    /** The field {@code delay} of a body, in seconds. */
    static long delay(HttpCall call) {
        Object delay = JsonBody.object(call).get("delay");
        if (delay == null) {
            throw new Refusal(RequestErrors.PAUSE_MISSING);
        }
        if (delay instanceof Long seconds) {
            return Math.min(seconds, PAUSE_SECONDS_MAX);
        }
        throw JsonBody.unfit(delay, "Go value of type int");
    }

    private CompletionStage<HttpReply> diagnosis(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        if (DIAGNOSABLE.stream().noneMatch(type -> type.text().equals(name))) {
            throw new Refusal(RequestErrors.SCHEDULER_UNDIAGNOSABLE, name);
        }
        return cluster.ask(
                        state -> {
                            if (!state.cluster().settings().on(Setting.ENABLE_DIAGNOSTIC)) {
                                throw new Refusal(RequestErrors.DIAGNOSTIC_DISABLED);
                            }
                            Diagnosis found = state.schedulers().diagnosis(name);
                            Map<String, Object> json = new LinkedHashMap<>();
                            json.put("name", name);
                            json.put(
                                    "status",
                                    found == null
                                            ? "pending"
                                            : found.status().name().toLowerCase(Locale.ROOT));
                            json.put("summary", found == null ? "" : found.summary());
                            long at = found == null ? state.cluster().now() : found.at();
                            json.put("timestamp", times.unix(at) / 1_000);
                            return json;
                        })
                .thenApply(json -> Replies.tree(200, json));
    }
}
