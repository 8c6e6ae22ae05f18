package org.pdtoolkit.etcdapi.http;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import org.pdtoolkit.api.EtcdApi;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.observe.HealthChecks;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.MetricsPage;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.wire.Version;

/**
 * etcd's health, version and metrics endpoints. Every member serves them locally.
 *
 * <p>Thread-safe and non-blocking. {@link #close} stops the thread that renders the metrics.
 *
 * <p>Source: etcd's {@code etcdhttp}; the response bodies are the same.
 */
public final class EtcdEndpoints implements HttpEndpoints, AutoCloseable {
    private static final int SCRAPES_MAX = 8;

    private final HealthChecks checks;
    private final MetricRegistry metrics;
    private final BackgroundPool background;
    private final LongAdder healthy = new LongAdder();
    private final LongAdder unhealthy = new LongAdder();

    /** Creates the endpoints. {@code metrics} is exported at {@code /metrics}. */
    public EtcdEndpoints(HealthChecks checks, MetricRegistry metrics) {
        this.checks = checks;
        this.metrics = metrics;
        this.background = new BackgroundPool("http-background", 1, SCRAPES_MAX);
        metrics.counter(
                        "etcd_server_health_success",
                        "The total number of successful health checks",
                        healthy::sum)
                .counter(
                        "etcd_server_health_failures",
                        "The total number of failed health checks",
                        unhealthy::sum);
    }

    @Override
    public void addTo(Router router) {
        router.add(EtcdApi.HEALTH, onlyGet(this::health))
                .add(EtcdApi.VERSION, onlyGet(this::version))
                .add(EtcdApi.METRICS, this::metrics);
        addChecks(router, "/livez", HealthChecks.LIVE);
        addChecks(router, "/readyz", HealthChecks.READY);
    }

    private void addChecks(Router router, String path, List<HealthChecks.Check> wanted) {
        router.add(Router.ANY, path, onlyGet((call, variables) -> check(call, wanted)));
        for (HealthChecks.Check one : wanted) {
            router.add(
                    Router.ANY,
                    path + "/" + one.text(),
                    onlyGet((call, variables) -> check(call, List.of(one))));
        }
    }

    private static HttpEndpoint onlyGet(HttpEndpoint endpoint) {
        return (call, variables) ->
                call.method().equals("GET")
                        ? endpoint.handle(call, variables)
                        : CompletableFuture.completedFuture(
                                HttpResponses.plain(405, "Method Not Allowed\n")
                                        .with("Allow", "GET"));
    }

    private CompletionStage<HttpReply> health(HttpCall call, List<String> variables) {
        boolean serializable = Query.values(call, "serializable").contains("true");
        return checks.unhealthyReason(serializable, Query.values(call, "exclude"))
                .thenApply(reason -> {
                    (reason.isEmpty() ? healthy : unhealthy).increment();
                    return health(reason);
                });
    }

    private static HttpReply health(Optional<String> reason) {
        String quoted = new String(GoJson.compact(reason.orElse("")), StandardCharsets.UTF_8);
        return HttpReply.of(
                reason.isPresent() ? 503 : 200,
                HttpResponses.TEXT,
                "{\"health\":\"" + reason.isEmpty() + "\",\"reason\":" + quoted + "}");
    }

    /** Runs the checks and lists their results if one fails or the query has {@code verbose}. */
    private CompletionStage<HttpReply> check(HttpCall call, List<HealthChecks.Check> wanted) {
        Set<String> excluded = new HashSet<>(Query.values(call, "exclude"));
        boolean verbose = Query.has(call, "verbose");
        CompletionStage<String> lines = CompletableFuture.completedFuture("");
        for (HealthChecks.Check one : wanted) {
            if (excluded.contains(one.text())) {
                continue;
            }
            lines =
                    lines.thenCombine(
                            checks.failureOf(one),
                            (before, failure) -> before + line(one, failure));
        }
        return lines.thenApply(text -> {
            if (text.contains("[-]")) {
                return HttpResponses.plain(503, text + "\n");
            }
            return HttpResponses.plain(200, (verbose ? text : "") + "ok\n");
        });
    }

    private static String line(HealthChecks.Check check, Optional<String> failure) {
        return failure.map(reason -> "[-]" + check.text() + " failed: " + reason + "\n")
                .orElse("[+]" + check.text() + " ok\n");
    }

    private CompletionStage<HttpReply> version(HttpCall call, List<String> variables) {
        return CompletableFuture.completedFuture(
                HttpReply.of(200, "application/json", Version.etcdJson()));
    }

    private CompletionStage<HttpReply> metrics(HttpCall call, List<String> variables) {
        return background
                .submit(() -> MetricsPage.reply(call, metrics.scrape()))
                .exceptionally(EtcdEndpoints::unlessTooMany);
    }

    private static HttpReply unlessTooMany(Throwable failure) {
        if (failure instanceof KvException refused
                && refused.error() == KvError.TOO_MANY_REQUESTS) {
            return HttpResponses.plain(
                    503, "too many concurrent requests for /metrics; retry later\n");
        }
        throw new CompletionException(failure);
    }

    @Override
    public void close() {
        background.close();
    }
}
