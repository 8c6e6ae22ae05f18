package org.pdtoolkit.pdapi.http.operator;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.cluster.operator.OperatorControl;
import org.pdtoolkit.cluster.operator.OperatorControl.Summary;
import org.pdtoolkit.cluster.operator.OperatorInfo;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Endpoints that list and cancel operators. {@link RegionSchedulingEndpoints} serves {@code POST
 * /operators}.
 */
public final class OperatorEndpoints implements HttpEndpoints {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final PdCluster bootstrap;
    private final OperatorControl operators;
    private final GoTimes times;

    public OperatorEndpoints(PdCluster bootstrap, OperatorControl operators, GoTimes times) {
        this.bootstrap = bootstrap;
        this.operators = operators;
        this.times = times;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap)
                .addUnchecked(SchedulingApi.OPERATORS, this::list)
                .addUnchecked(SchedulingApi.CANCEL_OPERATORS, this::cancelAll)
                .addUnchecked(SchedulingApi.FINISHED_OPERATORS, this::records)
                .addUnchecked(SchedulingApi.OPERATOR, this::get)
                .addUnchecked(SchedulingApi.CANCEL_OPERATOR, this::cancel);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        List<String> kinds = Query.values(call, "kind");
        if (Query.has(call, "object")) {
            return operators
                    .list(kinds)
                    .thenApply(found ->
                            HttpResponses.tree(
                                    200, found.stream().map(OperatorEndpoints::json).toList()));
        }
        return operators
                .summaries(kinds)
                .thenApply(found -> {
                    List<String> texts = found.stream().map(Summary::text).toList();
                    // PD returns null instead of an empty list when a kind is given.
                    return HttpResponses.tree(
                            200, texts.isEmpty() && !kinds.isEmpty() ? null : texts);
                });
    }

    private static Map<String, Object> json(OperatorInfo operator) {
        Map<String, Object> epoch = new LinkedHashMap<>();
        epoch.put("conf_ver", operator.epoch().confVer());
        epoch.put("version", operator.epoch().version());
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("desc", operator.description());
        json.put("brief", operator.brief());
        json.put("region_id", operator.regionId());
        json.put("region_epoch", epoch);
        json.put("kind", (long) OperatorKind.bits(operator.kinds()));
        json.put("timeout", operator.timeout());
        json.put("status", (long) operator.status().ordinal());
        return json;
    }

    private CompletionStage<HttpReply> get(HttpCall call, List<String> variables) {
        return operators
                .summary(GoNumbers.parseId(variables.get(0)))
                .thenApply(operator -> HttpResponses.message(200, status(operator)));
    }

    private static String status(Summary operator) {
        String status =
                switch (operator.status()) {
                    case CREATED, STARTED -> "RUNNING";
                    case SUCCESS -> "SUCCESS";
                    case CANCELED, EXPIRED -> "CANCEL";
                    case REPLACED -> "REPLACE";
                    case TIMEOUT -> "TIMEOUT";
                };
        return "status: " + status + ", operator: " + operator.text();
    }

    private CompletionStage<HttpReply> cancel(HttpCall call, List<String> variables) {
        return operators
                .cancel(GoNumbers.parseId(variables.get(0)))
                .thenApply(done -> HttpResponses.message(200, "The pending operator is canceled."));
    }

    private CompletionStage<HttpReply> cancelAll(HttpCall call, List<String> variables) {
        return operators
                .cancelAll()
                .thenApply(
                        done -> HttpResponses.message(200, "All pending operators are canceled."));
    }

    private CompletionStage<HttpReply> records(HttpCall call, List<String> variables) {
        String text = Query.first(call, "from");
        long fromMillis = text.isEmpty() ? 0 : 1_000 * GoNumbers.parseLong(text, "ParseInt");
        return operators
                .endedSince(fromMillis - times.unix(0))
                .thenApply(ended -> {
                    if (ended.isEmpty()) {
                        throw new ApiException(RequestErrors.OPERATOR_NOT_FOUND);
                    }
                    return HttpResponses.tree(200, ended.stream().map(this::recordText).toList());
                });
    }

    private String recordText(Summary ended) {
        String duration = GoDuration.formatNanos(ended.durationMillis() * NANOS_PER_MILLI);
        return "%s (finishAt:%s, duration:%s)"
                .formatted(ended.text(), times.text(ended.endedAt()), duration);
    }
}
