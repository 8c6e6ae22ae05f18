package org.pdtoolkit.pdapi.http.member;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.net.observe.HealthChecks;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;

/**
 * Serves the liveness and readiness probes that rolling restarts use. A member is ready when it
 * could take over as leader.
 *
 * <p>Thread-safe and non-blocking. Source: {@code server/apiv2/handlers/ready.go} in PD.
 */
public final class ReadyEndpoints implements HttpEndpoints {
    private static final String PROMOTION = "leader-promotion";

    /** The checks, sorted by name. The response lists them in this order. */
    private static final List<Probe> CHECKS =
            List.of(
                    new Probe("etcd-data-corruption", HealthChecks.Check.DATA_CORRUPTION),
                    new Probe("etcd-linearizable-read", HealthChecks.Check.LINEARIZABLE_READ),
                    new Probe("etcd-non-learner", HealthChecks.Check.NON_LEARNER),
                    new Probe("etcd-serializable-read", HealthChecks.Check.SERIALIZABLE_READ),
                    new Probe(PROMOTION, null));

    /**
     * A named check.
     *
     * @param health the etcd health check, or null for the check that regions are loaded
     */
    private record Probe(String name, HealthChecks.Check health) {
        String line(Optional<String> failure) {
            return failure.map(reason -> "[-]" + name + " failed: " + reason + "\n")
                    .orElse("[+]" + name + " ok\n");
        }

        /** Returns the prefix that PD puts before the failure reason. */
        String reasonPrefix() {
            return name.endsWith("-read") ? name.replace('-', ' ') + " failed: " : "";
        }
    }

    /**
     * This member's progress in loading the cluster state.
     *
     * @param ready whether the member has the leader's regions, or knows that there are none
     */
    public record LoadState(boolean bootstrapped, boolean ready) {}

    private final HealthChecks checks;
    private final Supplier<CompletionStage<LoadState>> knowledge;

    public ReadyEndpoints(HealthChecks checks, Supplier<CompletionStage<LoadState>> knowledge) {
        this.checks = checks;
        this.knowledge = knowledge;
    }

    @Override
    public void addTo(Router router) {
        router.add(MemberApi.READY, this::ready);
        add(router, MemberApi.LIVEZ, List.of(CHECKS.get(3)));
        add(router, MemberApi.READYZ, CHECKS);
    }

    private void add(Router router, Route<?> route, List<Probe> probes) {
        router.add(route, (call, variables) -> check(call, probes));
        for (Probe probe : probes) {
            router.add(
                    route.method(),
                    route.path() + "/" + probe.name(),
                    (call, variables) -> check(call, List.of(probe)));
        }
    }

    private CompletionStage<Optional<String>> failure(Probe probe) {
        return probe.health() == null
                ? knowledge
                        .get()
                        .thenApply(known ->
                                known.ready()
                                        ? Optional.empty()
                                        : Optional.of("regions not loaded"))
                : checks.failureOf(probe.health())
                        .thenApply(failure -> failure.map(reason -> probe.reasonPrefix() + reason));
    }

    /**
     * Runs the checks. The response lists each check if one has failed or {@code ?verbose} is set.
     */
    private CompletionStage<HttpReply> check(HttpCall call, List<Probe> probes) {
        List<String> excluded = Query.values(call, "exclude");
        boolean verbose = Query.has(call, "verbose");
        CompletionStage<List<String>> lines = CompletableFuture.completedFuture(new ArrayList<>());
        for (Probe probe : probes) {
            if (probes.size() == 1 || !excluded.contains(probe.name())) {
                lines =
                        lines.thenCombine(
                                failure(probe),
                                (before, failure) -> {
                                    before.add(probe.line(failure));
                                    return before;
                                });
            }
        }
        return lines.thenApply(all -> {
            String text = String.join("", all);
            return text.contains("[-]")
                    ? HttpReply.of(503, HttpResponses.TEXT, text)
                    : HttpReply.of(200, HttpResponses.TEXT, (verbose ? text : "") + "ok\n");
        });
    }

    /**
     * Responds with 200 if the regions are loaded and a linearizable read succeeds. PD's version of
     * this endpoint needs no such read, because PD serves no requests until it has reached a
     * quorum.
     */
    private CompletionStage<HttpReply> ready(HttpCall call, List<String> variables) {
        CompletionStage<Optional<String>> quorum = checks.quorumFailure();
        // Read the state second: a member that has just joined does not know of the bootstrap.
        return quorum.thenCompose(caughtUp -> knowledge.get())
                .thenCombine(
                        quorum,
                        (known, noQuorum) -> {
                            int status = known.ready() && noQuorum.isEmpty() ? 200 : 500;
                            if (!Query.has(call, "verbose")) {
                                return HttpReply.empty(status);
                            }
                            return HttpReply.of(
                                    status,
                                    HttpResponses.JSON_V2,
                                    GoJson.indentedWide(json -> {
                                        json.writeStartObject();
                                        json.writeBooleanField(
                                                "region_loaded",
                                                known.bootstrapped() && known.ready());
                                        json.writeBooleanField(
                                                "is_bootstrapped", known.bootstrapped());
                                        json.writeEndObject();
                                    }));
                        });
    }
}
