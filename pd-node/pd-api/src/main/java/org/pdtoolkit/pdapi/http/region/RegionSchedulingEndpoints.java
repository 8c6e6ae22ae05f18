package org.pdtoolkit.pdapi.http.region;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.RegionRequests;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.operator.OperatorBodies;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.ScatterRequest;
import org.pdtoolkit.schedule.store.Ids;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/** Endpoints that scatter and split regions, accelerate their scheduling, and create operators. */
public final class RegionSchedulingEndpoints implements HttpEndpoints {
    private static final int DEFAULT_ACCELERATE_LIMIT = 256;
    private static final int RETRIES = 5;

    private final PdCluster bootstrap;
    private final PdScheduling cluster;
    private final RegionRequests requests;

    public RegionSchedulingEndpoints(
            PdCluster bootstrap, PdScheduling cluster, RegionRequests requests) {
        this.bootstrap = bootstrap;
        this.cluster = cluster;
        this.requests = requests;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap)
                .add(RegionApi.ACCELERATE, this::accelerate)
                .add(RegionApi.ACCELERATE_BATCH, this::accelerateAll)
                .add(RegionApi.SCATTER, this::scatter)
                .add(RegionApi.SPLIT, this::split)
                .addUnchecked(SchedulingApi.ADD_OPERATOR, this::operator);
    }

    private CompletionStage<HttpReply> accelerate(HttpCall call, List<String> variables) {
        Map<String, Object> body = JsonBody.object(call);
        if (!(body.get("start_key") instanceof String start)
                || !(body.get("end_key") instanceof String end)) {
            throw new ApiException(RequestErrors.KEY_NOT_TEXT);
        }
        KeySpan span = new KeySpan(key(start), key(end));
        return accelerateSpans(
                call,
                List.of(span),
                "Accelerate regions scheduling in a given range [" + start + "," + end + ")");
    }

    private static Bytes key(String hex) {
        try {
            return RegionEndpoints.hex(hex);
        } catch (ApiException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private CompletionStage<HttpReply> accelerateAll(HttpCall call, List<String> variables) {
        List<KeySpan> spans = new ArrayList<>();
        StringBuilder answer = new StringBuilder("Accelerate regions scheduling in given ranges: ");
        for (Object item : JsonBody.list(call, "Go value of type []map[string]interface {}")) {
            Map<String, Object> range =
                    JsonBody.object(item, "Go value of type map[string]interface {}");
            String start = text(range, "start_key");
            String end = text(range, "end_key");
            spans.add(new KeySpan(RegionEndpoints.hex(start), RegionEndpoints.hex(end)));
            answer.append('[').append(start).append(',').append(end).append("), ");
        }
        return accelerateSpans(call, spans, answer.toString());
    }

    private static String text(Map<String, Object> range, String name) {
        if (!range.containsKey(name)) {
            throw new ApiException(RequestErrors.RANGE_KEY, "missing " + name);
        }
        if (range.get(name) instanceof String text) {
            return text;
        }
        throw new ApiException(RequestErrors.RANGE_KEY, "bad format " + name);
    }

    private CompletionStage<HttpReply> accelerateSpans(
            HttpCall call, List<KeySpan> spans, String answer) {
        int limit = RegionEndpoints.limit(call, DEFAULT_ACCELERATE_LIMIT);
        return requests.accelerate(spans, limit).thenApply(done -> HttpResponses.text(answer));
    }

    private static boolean hasString(Map<String, Object> body, String name) {
        return body.get(name) instanceof String text && !text.isEmpty();
    }

    private static int retries(Map<String, Object> body) {
        return body.get("retry_limit") instanceof Number limit
                ? (int) limit.doubleValue()
                : RETRIES;
    }

    private static List<Long> ids(Map<String, Object> body, String name) {
        List<Long> ids = Ids.ofList(body.get(name));
        if (ids == null) {
            throw new ApiException(RequestErrors.REGIONS_ID, name);
        }
        return ids;
    }

    private CompletableFuture<ScatterRequest> scatterRangeOrIds(Map<String, Object> body) {
        String group = body.get("group") instanceof String text ? text : "";
        if (body.get("start_key") instanceof String start
                && body.get("end_key") instanceof String end) {
            KeySpan span = new KeySpan(key(start), key(end));
            List<Long> ids = cluster.regions().scan(span, 0).stream().map(Region::id).toList();
            return ids.isEmpty()
                    ? CompletableFuture.failedFuture(new ApiException(RequestErrors.REGIONS_EMPTY))
                    : scatter(ids, group, body);
        }
        return scatter(ids(body, "regions_id"), group, body);
    }

    private CompletableFuture<ScatterRequest> scatter(
            List<Long> ids, String group, Map<String, Object> body) {
        if (ids.stream().allMatch(id -> cluster.regions().get(id) == null)) {
            return CompletableFuture.failedFuture(
                    ids.size() == 1
                            ? new ApiException(
                                    RequestErrors.REGION_UNKNOWN, Long.toUnsignedString(ids.get(0)))
                            : new ApiException(RequestErrors.REGIONS_EMPTY));
        }
        return requests.scatter(ids, group, retries(body), false);
    }

    private CompletionStage<HttpReply> scatter(HttpCall call, List<String> variables) {
        return scatterRangeOrIds(JsonBody.object(call))
                .thenApply(result -> {
                    Map<String, Object> json = new LinkedHashMap<>();
                    json.put("processed-percentage", result.percentage());
                    return HttpResponses.tree(200, json);
                });
    }

    private CompletionStage<HttpReply> split(HttpCall call, List<String> variables) {
        Map<String, Object> body = JsonBody.object(call);
        if (!body.containsKey("split_keys")) {
            throw new ApiException(RequestErrors.SPLIT_KEYS, "split_keys should be provided.");
        }
        if (!(body.get("split_keys") instanceof List<?> texts)) {
            throw new ApiException(RequestErrors.SPLIT_KEYS, "split_keys should be an array.");
        }
        if (texts.isEmpty()) {
            throw new ApiException(RequestErrors.SPLIT_KEYS, "empty split keys.");
        }
        List<Bytes> keys = new ArrayList<>();
        for (Object text : texts) {
            if (!(text instanceof String hex)) {
                throw new ApiException(
                        RequestErrors.SPLIT_KEYS, "split_keys should contain only strings.");
            }
            keys.add(key(hex));
        }
        return requests.split(keys, retries(body))
                .thenApply(result -> {
                    Map<String, Object> json = new LinkedHashMap<>();
                    json.put("processed-percentage", (long) result.percentage());
                    json.put("regions-id", result.newRegions());
                    return HttpResponses.tree(200, json);
                });
    }

    /**
     * Creates the operator given by the body's {@code name} field. For {@code scatter-regions}, the
     * response contains the percentage of regions that were processed.
     */
    private CompletionStage<HttpReply> operator(HttpCall call, List<String> variables) {
        Map<String, Object> body = JsonBody.object(call);
        if (!"scatter-regions".equals(body.get("name"))) {
            return requests.startOperator(OperatorBodies.parse(body))
                    .thenApply(started -> HttpResponses.message(200, "The operator is created."));
        }
        // PD requires region_ids even if a key range is given, and then ignores it.
        if (Ids.ofList(body.get("region_ids")) == null) {
            throw new ApiException(RequestErrors.REGION_IDS);
        }
        String group = body.get("group") instanceof String text ? text : "";
        boolean range = hasString(body, "start_key") && hasString(body, "end_key");
        return CompletableFuture.completedFuture(body)
                .thenCompose(fields ->
                        range
                                ? scatterRangeOrIds(fields)
                                : scatter(ids(fields, "region_ids"), group, fields))
                .handle((result, failure) -> {
                    Throwable cause = failure == null ? null : KvException.unwrapped(failure);
                    if (ClusterRoutes.isNotBootstrapped(cause)) {
                        return ClusterRoutes.failed(cause);
                    }
                    Map<String, Object> json = new LinkedHashMap<>();
                    json.put("processed-percentage", result == null ? 0L : result.percentage());
                    Function<String, HttpReply> format =
                            error -> {
                                json.put("error", error);
                                return HttpResponses.tree(200, json);
                            };
                    return cause == null ? format.apply("") : ClusterRoutes.failed(cause, format);
                });
    }
}
