package org.pdtoolkit.pdapi.http.operator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Kind;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.Operators;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;

/** Operators that run, wait or have ended. For new ones see {@link RegionWorkEndpoints}. */
public final class OperatorEndpoints implements HttpEndpoints {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final PdCluster founded;
    private final PdScheduling cluster;
    private final GoTimes times;

    OperatorEndpoints(PdCluster founded, PdScheduling cluster, GoTimes times) {
        this.founded = founded;
        this.cluster = cluster;
        this.times = times;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, founded)
                .always("GET", "/operators", this::list)
                .always("DELETE", "/operators", this::cancelAll)
                .always("GET", "/operators/records", this::records)
                .always("GET", "/operators/{region}", this::one)
                .always("DELETE", "/operators/{region}", this::cancel);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        List<String> kinds = Query.values(call, "kind");
        boolean objects = Query.has(call, "object");
        return cluster.ask(
                        state -> {
                            List<Operator> found = found(state.operators(), kinds);
                            List<Object> shown = new ArrayList<>();
                            found.forEach(
                                    operator ->
                                            shown.add(objects ? json(operator) : text(operator)));
                            // With kinds PD begins with no list at all.
                            return found.isEmpty() && !kinds.isEmpty() && !objects ? null : shown;
                        })
                .thenApply(shown -> Replies.tree(200, shown));
    }

    private static List<Operator> found(Operators operators, List<String> kinds) {
        List<Operator> found = new ArrayList<>();
        if (kinds.isEmpty()) {
            found.addAll(operators.running());
        }
        for (String kind : kinds) {
            switch (kind) {
                case "admin" -> addOf(Kind.ADMIN, operators, found);
                case "leader" -> addOf(Kind.LEADER, operators, found);
                case "region" -> addOf(Kind.REGION, operators, found);
                case "waiting" -> found.addAll(operators.waiting());
                default -> {}
            }
        }
        return found;
    }

    private static void addOf(Kind kind, Operators operators, List<Operator> found) {
        operators.running().stream()
                .filter(operator -> operator.kinds().contains(kind))
                .forEach(found::add);
    }

    private String text(Operator operator) {
        return operator.text(times::text);
    }

    private static Map<String, Object> json(Operator operator) {
        Map<String, Object> epoch = new LinkedHashMap<>();
        epoch.put("conf_ver", operator.epoch().confVer());
        epoch.put("version", operator.epoch().version());
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("desc", operator.description());
        json.put("brief", operator.brief());
        json.put("region_id", operator.regionId());
        json.put("region_epoch", epoch);
        json.put("kind", (long) Kind.bits(operator.kinds()));
        json.put("timeout", operator.timeoutText());
        json.put("status", (long) operator.status().ordinal());
        return json;
    }

    private CompletionStage<HttpReply> cancelAll(HttpCall call, List<String> variables) {
        return cluster.ask(
                        state -> {
                            state.operators().cancelAll(CancelReason.ADMIN_STOP);
                            return "All pending operators are canceled.";
                        })
                .thenApply(answer -> Replies.message(200, answer));
    }

    private CompletionStage<HttpReply> one(HttpCall call, List<String> variables) {
        long region = GoNumbers.id(variables.get(0));
        return cluster.ask(state -> status(state, region))
                .thenApply(answer -> Replies.message(200, answer));
    }

    private String status(Scheduling state, long region) {
        Operator operator = state.operators().get(region);
        operator = operator == null ? state.operators().record(region) : operator;
        if (operator == null) {
            throw new Refusal(RequestErrors.OPERATOR_NOT_FOUND);
        }
        String status =
                switch (operator.status()) {
                    case CREATED, STARTED -> "RUNNING";
                    case SUCCESS -> "SUCCESS";
                    case CANCELED, EXPIRED -> "CANCEL";
                    case REPLACED -> "REPLACE";
                    case TIMEOUT -> "TIMEOUT";
                };
        return "status: " + status + ", operator: " + text(operator);
    }

    private CompletionStage<HttpReply> cancel(HttpCall call, List<String> variables) {
        long region = GoNumbers.id(variables.get(0));
        return cluster.ask(
                        state -> {
                            if (!state.operators().cancel(region, CancelReason.ADMIN_STOP)) {
                                throw new Refusal(RequestErrors.OPERATOR_NOT_FOUND);
                            }
                            return "The pending operator is canceled.";
                        })
                .thenApply(answer -> Replies.message(200, answer));
    }

    private CompletionStage<HttpReply> records(HttpCall call, List<String> variables) {
        String text = Query.first(call, "from");
        long fromMillis = text.isEmpty() ? 0 : 1_000 * GoNumbers.whole(text, "ParseInt");
        return cluster.ask(
                        state -> {
                            long zero = times.unix(0);
                            List<String> records = new ArrayList<>();
                            for (Operator ended : state.operators().records(fromMillis - zero)) {
                                records.add(text(ended) + finish(ended));
                            }
                            if (records.isEmpty()) {
                                throw new Refusal(RequestErrors.OPERATOR_NOT_FOUND);
                            }
                            return records;
                        })
                .thenApply(records -> Replies.tree(200, records));
    }

    private String finish(Operator ended) {
        Long lasted = ended.lastedMillis();
        return " (finishAt:"
                + times.text(ended.endedAt())
                + ", duration:"
                + GoDuration.formatNanos(lasted == null ? 0 : lasted * NANOS_PER_MILLI)
                + ")";
    }
}
