package org.pdtoolkit.pdapi.http.rule;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.cluster.rule.LabelRequests;
import org.pdtoolkit.cluster.rule.LabelRuleJson;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.PathDecoder;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RegionLabels;

/** Endpoints that manage region label rules and show the labels of a region. */
public final class LabelEndpoints implements HttpEndpoints {
    private static final Map<String, String> TYPES =
            Map.of(
                    "id", "string",
                    "index", "int",
                    "labels", "[]labeler.RegionLabel",
                    "rule_type", "string");
    private static final Map<String, String> LABEL =
            Map.of("key", "string", "value", "string", "ttl", "string", "start_at", "string");
    private static final Map<String, String> PATCH =
            Map.of("sets", "[]*labeler.LabelRule", "deletes", "[]string");

    private final PdCluster bootstrap;
    private final PdScheduling cluster;
    private final LabelRequests requests;
    private final LongSupplier unixMillis;
    private final Executor readers;

    /**
     * @param readers the executor that renders lists of rules and labels
     */
    public LabelEndpoints(
            PdCluster bootstrap,
            PdScheduling cluster,
            LabelRequests requests,
            LongSupplier unixMillis,
            Executor readers) {
        this.readers = readers;
        this.bootstrap = bootstrap;
        this.cluster = cluster;
        this.requests = requests;
        this.unixMillis = unixMillis;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap)
                .add(RuleApi.LABEL_RULES, (call, v) -> render(labels -> json(labels.all())))
                .add(RuleApi.PATCH_LABEL_RULES, this::patch)
                .add(RuleApi.LABEL_RULES_BY_ID, this::listByIds)
                .add(RuleApi.LABEL_RULE, this::get)
                .add(RuleApi.SET_LABEL_RULE, this::set)
                .add(RuleApi.DELETE_LABEL_RULE, this::delete)
                .add(RuleApi.REGION_LABELS, this::ofRegion)
                .add(RuleApi.REGION_LABEL, this::ofRegionByKey);
    }

    private CompletionStage<HttpReply> render(Function<RegionLabels, Object> view) {
        return Listings.render(
                requests.labels(),
                labels -> view.apply(labels.at(unixMillis.getAsLong())),
                readers);
    }

    private static Object json(List<LabelRule> rules) {
        return Listings.lazily(rules, RuleApi.RegionLabelRule::of);
    }

    private LabelRule parseRule(Object body, String inside) {
        Map<String, Object> rule = RuleBodies.typed(body, "labeler.LabelRule", inside, TYPES);
        String label = "labeler.RegionLabel";
        String path = inside + "labels.";
        rule.computeIfPresent(
                "labels",
                (name, labels) ->
                        RuleBodies.each(
                                (List<?>) labels,
                                one -> RuleBodies.typed(one, label, path, LABEL)));
        return LabelRuleJson.parse(rule).check(unixMillis.getAsLong());
    }

    private CompletionStage<HttpReply> apply(
            List<String> deleted, List<LabelRule> set, HttpReply answer) {
        return requests.patch(deleted, set).thenApply(answer::withAttachment);
    }

    private CompletionStage<HttpReply> set(HttpCall call, List<String> variables) {
        LabelRule rule = parseRule(JsonBody.value(call), "");
        return apply(
                List.of(),
                List.of(rule),
                HttpResponses.message(200, "Update region label rule successfully."));
    }

    /** Deletes and sets several rules atomically. */
    private CompletionStage<HttpReply> patch(HttpCall call, List<String> variables) {
        Map<String, Object> body =
                RuleBodies.typed(JsonBody.value(call), "labeler.LabelRulePatch", "", PATCH);
        List<LabelRule> set = new ArrayList<>();
        for (Object rule : list(body, "sets")) {
            set.add(parseRule(rule, "sets."));
        }
        List<String> deleted = new ArrayList<>();
        list(body, "deletes").forEach(id -> deleted.add(String.valueOf(id)));
        return apply(
                deleted,
                set,
                HttpResponses.message(200, "Update region label rules successfully."));
    }

    private static List<?> list(Map<String, Object> body, String name) {
        return body.get(name) instanceof List<?> items ? items : List.of();
    }

    private CompletionStage<HttpReply> listByIds(HttpCall call, List<String> variables) {
        List<?> ids = JsonBody.list(call, "Go value of type []string");
        Set<String> wanted = new LinkedHashSet<>();
        for (Object id : ids) {
            if (id != null && !(id instanceof String)) {
                throw JsonBody.typeMismatch(id, "Go value of type string");
            }
            wanted.add(id == null ? "" : (String) id);
        }
        return render(
                labels -> json(wanted.stream().map(labels::get).filter(Objects::nonNull).toList()));
    }

    private CompletionStage<HttpReply> get(HttpCall call, List<String> variables) {
        String id = PathDecoder.decode(variables.get(0));
        return requests.labels()
                .thenApply(labels -> labels.at(unixMillis.getAsLong()).get(id))
                .thenApply(rule ->
                        rule == null
                                ? HttpResponses.tree(404, null)
                                : HttpResponses.tree(200, RuleApi.RegionLabelRule.of(rule)));
    }

    private CompletionStage<HttpReply> delete(HttpCall call, List<String> variables) {
        String id = PathDecoder.decode(variables.get(0));
        return requests.delete(id)
                .thenApply(HttpResponses.text("Delete rule successfully.")::withAttachment);
    }

    private CompletionStage<HttpReply> region(
            String id, Function<RegionLabels, Function<Region, Object>> view) {
        Region region = cluster.regions().get(GoNumbers.parseId(id));
        return region == null
                ? CompletableFuture.completedFuture(HttpResponses.tree(404, null))
                : render(labels -> view.apply(labels).apply(region));
    }

    private CompletionStage<HttpReply> ofRegion(HttpCall call, List<String> variables) {
        return region(variables.get(0), labels -> region -> json(labels.of(region)));
    }

    private static Object json(Map<String, String> labels) {
        List<Object> list = new ArrayList<>();
        labels.forEach((key, value) -> {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("key", key);
            json.put("value", value);
            list.add(json);
        });
        return list;
    }

    private CompletionStage<HttpReply> ofRegionByKey(HttpCall call, List<String> variables) {
        return region(variables.get(0), labels -> region -> labels.value(region, variables.get(1)));
    }
}
