package org.pdtoolkit.pdapi.http.operator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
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
                .add("GET", "/explain/region/{id}", this::region)
                .add("GET", "/explain/store/{id}", this::store);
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
        List<Object> list = new ArrayList<>();
        for (Finding finding : findings) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("who", finding.source());
            json.put("reason", finding.reason());
            if (finding.storeId() != 0) {
                json.put("store", finding.storeId());
            }
            if (finding.cause() != null) {
                json.put("cause", finding.cause().text());
                json.put("blocking", finding.blocking());
            }
            if (!finding.nextStep().isEmpty()) {
                json.put("next_step", finding.nextStep());
            }
            if (finding.regions() != 0) {
                json.put("regions", finding.regions());
            }
            if (finding.regionId() != 0) {
                json.put("region", finding.regionId());
            }
            list.add(json);
        }
        return HttpResponses.tree(200, list);
    }
}
