package org.pdtoolkit.pdapi.http.dryrun;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.dryrun.DryRun;
import org.pdtoolkit.cluster.dryrun.Effect;
import org.pdtoolkit.cluster.dryrun.Preview;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.ApiRoute;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.operator.OperatorBodies;
import org.pdtoolkit.pdapi.http.operator.SchedulerEndpoints;
import org.pdtoolkit.placement.PdCluster;

/**
 * Serves {@code GET /dry-run}, whose body describes another request. That request is handled by its
 * real endpoint on top of a {@link DryRun}.
 *
 * <p>This is a route of its own, not a parameter, because a server without dry runs would ignore an
 * unknown parameter and apply the request. Only routes that have the {@code dry-run} attribute in
 * {@code routes.txt} are run; the response for any other request is {@code checked: false}.
 */
public final class DryRunEndpoints implements HttpEndpoints {
    private final PdCluster bootstrap;
    private final Supplier<DryRun> runs;
    private final Function<DryRun, List<HttpEndpoints>> endpoints;
    private final Executor readPool;

    /**
     * Creates the endpoints.
     *
     * @param runs creates the dry run for one request
     * @param endpoints creates the real endpoints on top of a dry run
     * @param readPool computes the previews
     */
    public DryRunEndpoints(
            PdCluster bootstrap,
            Supplier<DryRun> runs,
            Function<DryRun, List<HttpEndpoints>> endpoints,
            Executor readPool) {
        this.bootstrap = bootstrap;
        this.runs = runs;
        this.endpoints = endpoints;
        this.readPool = readPool;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap).addUnchecked("GET", "/dry-run", this::handle);
    }

    private CompletionStage<HttpReply> handle(HttpCall outer, List<String> variables) {
        HttpCall call = described(outer);
        DryRun run = runs.get();
        AtomicBoolean supported = new AtomicBoolean();
        Router router = router(run);
        router.withFilter(
                (request, route, endpoint) -> {
                    supported.set(
                            ApiRoute.of(request.method(), route)
                                    .filter(found -> found.details().containsKey("dry-run"))
                                    .isPresent());
                    return supported.get()
                            ? endpoint.get()
                            : CompletableFuture.completedFuture(HttpReply.empty(404));
                });
        CompletionStage<HttpReply> reply = router.route(call, call.rawPath());
        return supported.get()
                ? reply.thenApplyAsync(
                        result -> HttpResponses.tree(200, json(result, run)), readPool)
                : CompletableFuture.completedFuture(
                        HttpResponses.tree(200, Map.of("checked", false)));
    }

    private static HttpCall described(HttpCall outer) {
        Map<String, String> fields = JsonBody.stringMap(outer);
        String method = fields.getOrDefault("method", "");
        String path = fields.getOrDefault("path", "");
        if (method.isEmpty() || !path.startsWith("/")) {
            throw new BadRequestException(
                    "expected the method and the absolute path of the request to check", 0);
        }
        byte[] body = fields.getOrDefault("body", "").getBytes(StandardCharsets.UTF_8);
        return new HttpCall(method, path, List.of(), body, outer.client(), outer.disconnected());
    }

    private Router router(DryRun run) {
        Router router = new Router();
        // The real endpoints of these three routes change state that is not persisted, which a
        // DryRun cannot intercept. The first matching route wins, so they are never reached.
        new ClusterRoutes(router, bootstrap)
                .addUnchecked(
                        "POST",
                        "/operators",
                        (call, v) ->
                                ok(run.addOperator(OperatorBodies.parse(JsonBody.object(call)))))
                .addUnchecked(
                        "DELETE",
                        "/operators/{region}",
                        (call, v) -> ok(run.cancelOperator(GoNumbers.parseId(v.get(0)))))
                .addUnchecked(
                        "POST",
                        "/schedulers/{name}",
                        (call, v) ->
                                ok(run.pauseScheduler(v.get(0), SchedulerEndpoints.delay(call))));
        endpoints.apply(run).forEach(group -> group.addTo(router));
        return router;
    }

    private static CompletionStage<HttpReply> ok(CompletionStage<Void> validated) {
        return validated.thenApply(done -> HttpReply.empty(200));
    }

    private static Map<String, Object> json(HttpReply reply, DryRun run) {
        Preview preview = run.preview();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("checked", true);
        json.put("status", (long) reply.status());
        json.put("response", new String(reply.body(), StandardCharsets.UTF_8));
        json.put("changes", preview.changes().stream().map(DryRunEndpoints::json).toList());
        json.put("regions", preview.regions().stream().map(DryRunEndpoints::json).toList());
        json.put("warnings", preview.warnings());
        json.put("unchecked", preview.unchecked());
        return json;
    }

    private static Map<String, Object> json(Effect effect) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", effect.name());
        json.put("before", effect.before());
        json.put("after", effect.after());
        return json;
    }

    private static Map<String, Object> json(Preview.AffectedRegions regions) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("action", regions.action().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        json.put("count", regions.count());
        json.put("size_mib", regions.sizeMib());
        json.put("examples", regions.examples());
        return json;
    }
}
