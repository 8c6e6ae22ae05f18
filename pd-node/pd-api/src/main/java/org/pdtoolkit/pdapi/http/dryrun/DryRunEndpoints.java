package org.pdtoolkit.pdapi.http.dryrun;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.dryrun.DryRun;
import org.pdtoolkit.cluster.dryrun.Effect;
import org.pdtoolkit.cluster.dryrun.Preview;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.ApiRoute;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.operator.OperatorBodies;
import org.pdtoolkit.pdapi.http.operator.SchedulerEndpoints;
import org.pdtoolkit.pdapi.http.store.RecoveryEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.forecast.Outcome;
import org.pdtoolkit.wire.JsonTree;

/**
 * Serves {@code GET /dry-run}, whose body describes another request. That request is handled by its
 * real endpoint on top of a {@link DryRun}.
 *
 * <p>This is a route of its own, not a parameter, because a server without dry runs would ignore an
 * unknown parameter and apply the request. Only routes that have the {@code dry-run} attribute in
 * {@code endpoints.txt} are run; the response for any other request is {@code checked: false}.
 *
 * <p>The optional fields {@code earlier} and {@code with} list requests that run first, in this
 * order. The changes of {@code earlier} are not listed, but the forecast covers all requests. Each
 * list is JSON in a string, because a server without these fields ignores only unknown strings.
 */
public final class DryRunEndpoints implements HttpEndpoints {
    private static final int REQUESTS_MAX = 1_000;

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
        new ClusterRoutes(router, bootstrap).addUnchecked(DryRunApi.DRY_RUN, this::handle);
    }

    private CompletionStage<HttpReply> handle(HttpCall outer, List<String> variables) {
        DryRunApi.Write write = parse(JsonBody.stringMap(outer));
        List<HttpCall> calls = new ArrayList<>(list(outer, write.earlier(), "earlier"));
        int earlier = calls.size();
        calls.addAll(list(outer, write.with(), "with"));
        calls.add(described(outer, write));
        DryRun run = runs.get();
        AtomicBoolean supported = new AtomicBoolean();
        Router router = router(run);
        router.withFilter((request, route, endpoint) -> {
            supported.set(
                    ApiRoute.of(request.method(), route)
                            .filter(found -> found.details().containsKey("dry-run"))
                            .isPresent());
            return supported.get()
                    ? endpoint.get()
                    : CompletableFuture.completedFuture(HttpReply.empty(404));
        });
        CompletionStage<HttpReply> reply = router.route(calls.get(0), calls.get(0).rawPath());
        for (int i = 1; i < calls.size(); i++) {
            HttpCall call = calls.get(i);
            boolean reported = i > earlier;
            reply =
                    reply.thenComposeAsync(
                            previous -> {
                                if (previous.status() != 200) {
                                    return CompletableFuture.completedFuture(previous);
                                }
                                run.assumeApplied(reported);
                                supported.set(false);
                                return router.route(call, call.rawPath());
                            },
                            readPool);
        }
        return reply.thenApplyAsync(
                result ->
                        supported.get()
                                ? HttpResponses.ok(report(result, run)).withErrorOf(result)
                                : HttpResponses.ok(new DryRunApi.Unchecked(false)),
                readPool);
    }

    private static List<HttpCall> list(HttpCall outer, String json, String name) {
        Object parsed;
        try {
            parsed = JsonTree.parse(Bytes.utf8(json.isEmpty() ? "[]" : json));
        } catch (IllegalArgumentException e) {
            parsed = null;
        }
        if (!(parsed instanceof List<?> requests) || requests.size() > REQUESTS_MAX) {
            throw new BadRequestException(
                    "invalid %s: expected a string with a JSON list of at most %s requests"
                            .formatted(name, Integer.toString(REQUESTS_MAX)),
                    0);
        }
        return requests.stream().map(one -> described(outer, parse(one))).toList();
    }

    private static DryRunApi.Write parse(Object tree) {
        try {
            DryRunApi.Write write = ApiJson.convert(DryRunApi.Write.class, tree);
            if (!write.method().isEmpty() && write.path().startsWith("/")) {
                return write;
            }
        } catch (InvalidJsonException e) {
            // Reported below.
        }
        throw new BadRequestException(
                "expected the method and the absolute path of the request to check", 0);
    }

    private static HttpCall described(HttpCall outer, DryRunApi.Write write) {
        byte[] body = write.body().getBytes(StandardCharsets.UTF_8);
        return new HttpCall(
                write.method(),
                write.path(),
                List.of(),
                body,
                outer.client(),
                outer.disconnected());
    }

    private Router router(DryRun run) {
        Router router = new Router();
        // The real endpoints of these routes change state that is not persisted, which a
        // DryRun cannot intercept. The first matching route wins, so they are never reached.
        new ClusterRoutes(router, bootstrap)
                .addUnchecked(
                        SchedulingApi.ADD_OPERATOR,
                        (call, v) ->
                                ok(run.addOperator(OperatorBodies.parse(JsonBody.object(call)))))
                .addUnchecked(
                        SchedulingApi.CANCEL_OPERATOR,
                        (call, v) -> ok(run.cancelOperator(GoNumbers.parseId(v.get(0)))))
                .addUnchecked(
                        SchedulingApi.PAUSE_SCHEDULER,
                        (call, v) ->
                                ok(run.pauseScheduler(v.get(0), SchedulerEndpoints.delay(call))))
                .add(
                        AdminApi.REMOVE_FAILED_STORES,
                        (call, v) -> ok(run.startRecovery(RecoveryEndpoints.request(call))));
        endpoints.apply(run).forEach(group -> group.addTo(router));
        return router;
    }

    private static CompletionStage<HttpReply> ok(CompletionStage<Void> validated) {
        return validated.thenApply(done -> HttpReply.empty(200));
    }

    private static DryRunApi.Report report(HttpReply reply, DryRun run) {
        Preview preview =
                reply.status() == 200 ? run.preview() : new Preview(List.of(), Outcome.NONE);
        return DryRunApi.Report.of(
                reply.status(),
                new String(reply.body(), StandardCharsets.UTF_8),
                preview.changes().stream().map(DryRunEndpoints::change).toList(),
                preview.outcome());
    }

    private static DryRunApi.Change change(Effect effect) {
        return new DryRunApi.Change(
                effect.name(), goNumbers(effect.before()), goNumbers(effect.after()));
    }

    /** Returns a tree whose numbers are written as in the other responses. */
    private static Object goNumbers(Object tree) {
        byte[] json = GoJson.compact(out -> GoJson.value(out, tree));
        return ApiJson.read(Object.class, new String(json, StandardCharsets.UTF_8));
    }
}
