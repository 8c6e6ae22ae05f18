package org.pdtoolkit.pdapi.http.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.cluster.access.RateLimit;
import org.pdtoolkit.cluster.access.ServiceMiddlewareConfig;
import org.pdtoolkit.cluster.access.ServiceMiddlewareConfig.Section;
import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.cluster.settings.ConfigEdit;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.ApiRoute;
import org.pdtoolkit.pdapi.access.Audit;
import org.pdtoolkit.pdapi.access.RateLimiter;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Applies auditing and rate limits to all HTTP routes, and serves the endpoints that configure
 * them. Responses to configuration changes are plain text.
 *
 * <p>Source: {@code server/api/service_middleware.go} in PD.
 */
public final class ServiceMiddlewareEndpoints implements HttpEndpoints {
    private static final String ROOT = "/service-middleware/config";
    private static final String PLAIN = "text/plain; charset=UTF-8";

    /**
     * Service labels that cannot be rate-limited, because such a limit could block the request that
     * removes it.
     */
    private static final Set<String> ALLOW_LIST =
            Set.of("SetRateLimitConfig", "SetGRPCRateLimitConfig");

    /** The valid range of {@code qps} and {@code concurrency}; 0 removes the limit. */
    private static final ValueRange LIMIT = ValueRange.number("0", "1e12");

    private final PdCluster cluster;
    private final RateLimiter guard;
    private final Audit audit;
    private final Predicate<String> isCall;
    private final RequestTimes times;

    /**
     * Creates the endpoints.
     *
     * @param isCall returns whether PD has a gRPC method of that name
     */
    public ServiceMiddlewareEndpoints(
            PdCluster cluster,
            RateLimiter guard,
            Audit audit,
            Predicate<String> isCall,
            MetricRegistry metrics) {
        times = new RequestTimes(metrics);
        guard.register(metrics);
        this.cluster = cluster;
        this.guard = guard;
        this.audit = audit;
        this.isCall = isCall;
    }

    @Override
    public void addTo(Router router) {

        router.withFilter((call, path, endpoint) -> guarded(router, call, path, endpoint));
        new ClusterRoutes(router, cluster)
                .addUnchecked(
                        AuditApi.MIDDLEWARE,
                        (call, v) -> V2Api.done(HttpResponses.tree(200, guard.settings().toJson())))
                .addUnchecked(AuditApi.SET_MIDDLEWARE, this::configure)
                .addUnchecked(AuditApi.SET_RATE_LIMIT, this::limit)
                .addUnchecked(AuditApi.SET_GRPC_RATE_LIMIT, this::limitGrpc);
    }

    private CompletionStage<HttpReply> guarded(
            Router router,
            HttpCall call,
            String path,
            Supplier<CompletionStage<HttpReply>> endpoint) {
        ApiRoute route = ApiRoute.of(call.method(), path).orElse(null);
        if (route == null) {
            return endpoint.get();
        }
        // Always audit requests that turn auditing on or off, so that the log shows when auditing
        // was disabled and re-enabled.
        Supplier<CompletionStage<HttpReply>> audited =
                guard.settings().audit() || path.endsWith(ROOT)
                        ? () -> audit.around(router, call, route, endpoint)
                        : endpoint;
        return route.name().map(name -> limited(name, call, audited)).orElseGet(audited);
    }

    private CompletionStage<HttpReply> limited(
            String name, HttpCall call, Supplier<CompletionStage<HttpReply>> endpoint) {
        Runnable release = guard.tryAcquire(Section.HTTP, name);
        if (release == null) {
            return V2Api.done(
                    HttpResponses.plain(429, "Too Many Requests\n")
                            .withError(ErrorCatalogue.RATE_LIMIT));
        }
        long began = System.nanoTime();
        try {
            return endpoint.get()
                    .whenComplete((reply, failure) -> {
                        release.run();
                        times.record(name, call, began, System.nanoTime());
                    });
        } catch (RuntimeException e) {
            release.run();
            throw e;
        }
    }

    private static HttpReply text(int status, String text) {
        return HttpReply.of(status, PLAIN, text);
    }

    private static CompletionStage<HttpReply> refused(String text) {
        return V2Api.done(text(400, text));
    }

    private static HttpReply failed(Throwable failure) {
        return ClusterRoutes.failed(failure, message -> text(500, message));
    }

    private CompletionStage<HttpReply> configure(HttpCall call, List<String> variables) {
        Map<String, Boolean> switches = new LinkedHashMap<>();
        boolean empty;
        try {
            Map<String, Object> body = JsonBody.object(call);
            empty = body.isEmpty();
            for (Map.Entry<String, Object> one : body.entrySet()) {
                String key = one.getKey();
                String name = key.substring(key.lastIndexOf('.') + 1);
                String section = key.contains(".") ? key.substring(0, key.indexOf('.')) : null;
                if (section != null && !ServiceMiddlewareConfig.hasSection(section)) {
                    return refused("config prefix " + section + " not found");
                }
                String known = ServiceMiddlewareConfig.sectionOf(name);
                if (known == null || (section != null && !known.equals(section))) {
                    return refused("config item " + name + " not found");
                }
                if (one.getValue() != null) {
                    switches.put(name, ConfigEdit.flag(one.getValue()));
                }
            }
        } catch (BadRequestException | InvalidSettingException e) {
            return V2Api.done(ClusterRoutes.failed(e, message -> text(400, message)));
        }
        String done = "The service-middleware config is updated.";
        if (empty) {
            return V2Api.done(text(200, "The input is empty." + done));
        }
        return guard.change(
                        before -> {
                            ServiceMiddlewareConfig after = before;
                            for (Map.Entry<String, Boolean> one : switches.entrySet()) {
                                after = after.withSwitch(one.getKey(), one.getValue());
                            }
                            return after;
                        })
                .thenApply(after -> text(200, done))
                .exceptionally(ServiceMiddlewareEndpoints::failed);
    }

    private static String text(Map<String, Object> body, String name) {
        return body.get(name) instanceof String text ? text : "";
    }

    private CompletionStage<HttpReply> limit(HttpCall call, List<String> variables) {
        Map<String, Object> body = JsonBody.object(call);
        if (!(body.get("type") instanceof String type)) {
            return refused("The type is empty.");
        }
        String name;
        switch (type) {
            case "label" -> {
                name = text(body, "label");
                if (name.isEmpty()) {
                    return refused("The label is empty.");
                }
            }
            case "path" -> {
                String path = text(body, "path");
                if (path.isEmpty()) {
                    return refused("The path is empty.");
                }
                name = nameOf(text(body, "method"), path);
            }
            default -> {
                return refused("The type is invalid.");
            }
        }
        if (ApiRoute.all().stream()
                .flatMap(route -> route.name().stream())
                .noneMatch(name::equals)) {
            return refused("There is no label matched.");
        }
        if (ALLOW_LIST.contains(name)) {
            return refused("This service is in allow list whose config can not be changed.");
        }
        return set(Section.HTTP, name, body, "Rate limiter");
    }

    /**
     * Returns the service label of a route, or the empty string. All scheduler configuration routes
     * share one label, because they are a single route in PD.
     */
    private static String nameOf(String method, String path) {
        if (path.equals(PdApi.V1 + "/scheduler-config")) {
            return method.equals("GET") ? "GetSchedulerConfig" : "HandleSchedulerConfig";
        }
        return ApiRoute.of(method, path).flatMap(ApiRoute::name).orElse("");
    }

    private CompletionStage<HttpReply> limitGrpc(HttpCall call, List<String> variables) {
        Map<String, Object> body = JsonBody.object(call);
        String name = text(body, "label");
        if (name.isEmpty()) {
            return refused("The label is empty.");
        }
        return isCall.test(name)
                ? set(Section.GRPC, name, body, "gRPC limiter")
                : refused("There is no label matched.");
    }

    /** Updates the rate limit of a service label. Only the values present in the body change. */
    private CompletionStage<HttpReply> set(
            Section section, String name, Map<String, Object> body, String subject) {
        try {
            for (String key : List.of("qps", "concurrency")) {
                if (body.get(key) != null) {
                    LIMIT.check(key, body.get(key));
                }
            }
        } catch (ApiException e) {
            return V2Api.done(ClusterRoutes.failed(e, message -> text(400, message)));
        }
        Number rate = (Number) body.get("qps");
        Number concurrency = (Number) body.get("concurrency");
        if (rate == null && concurrency == null) {
            return V2Api.done(text(200, subject + " is not changed."));
        }
        return guard.change(
                        before -> {
                            RateLimit limit = before.limits(section).of(name);
                            limit = rate == null ? limit : limit.withRate(rate.doubleValue());
                            limit =
                                    concurrency == null
                                            ? limit
                                            : limit.withConcurrency(concurrency.longValue());
                            return before.with(section, before.limits(section).with(name, limit));
                        })
                .thenApply(after -> {
                    boolean gone = after.limits(section).of(name).isUnlimited();
                    return text(200, subject + (gone ? " is deleted." : " is updated."));
                })
                .exceptionally(ServiceMiddlewareEndpoints::failed);
    }
}
