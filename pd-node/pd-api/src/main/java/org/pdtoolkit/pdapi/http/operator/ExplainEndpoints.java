package org.pdtoolkit.pdapi.http.operator;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.cluster.operator.Explanations;
import org.pdtoolkit.cluster.operator.Finding;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;

/**
 * Endpoints that explain why a region or a store is or is not being scheduled. The response is a
 * list of findings, each with its component ({@code who}), reason and store; see {@link Finding}
 * for the optional fields. PD does not have these endpoints.
 */
public final class ExplainEndpoints implements HttpEndpoints {
    private final PdCluster bootstrap;
    private final Explanations explanations;

    public ExplainEndpoints(PdCluster bootstrap, Explanations explanations) {
        this.bootstrap = bootstrap;
        this.explanations = explanations;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap)
                .add(SchedulingApi.EXPLAIN_REGION, this::region)
                .add(SchedulingApi.EXPLAIN_STORE, this::store);
    }

    private CompletionStage<HttpReply> region(HttpCall call, List<String> variables) {
        long id = GoNumbers.parseId(variables.get(0));
        return explanations.ofRegion(id).thenApply(ExplainEndpoints::reply);
    }

    private CompletionStage<HttpReply> store(HttpCall call, List<String> variables) {
        long id = GoNumbers.parseId(variables.get(0));
        return explanations.ofStore(id).thenApply(ExplainEndpoints::reply);
    }

    private static HttpReply reply(List<Finding> findings) {
        return HttpResponses.ok(findings.stream().map(ExplainEndpoints::describe).toList());
    }

    private static SchedulingApi.Finding describe(Finding finding) {
        boolean hasCause = finding.cause() != null;
        return new SchedulingApi.Finding(
                finding.source(),
                finding.reason(),
                finding.storeId(),
                hasCause ? finding.cause().text() : "",
                hasCause ? finding.blocking() : null,
                finding.nextStep(),
                finding.regions(),
                finding.regionId());
    }
}
