package org.pdtoolkit.pdapi.http.rule;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.access.ChangeSummary;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.PathDecoder;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.RequestPattern;
import org.pdtoolkit.pdapi.http.region.RegionJson;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleInput;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/** Endpoints for placement rules, rule groups and bundles (a group with its rules). */
public final class RuleEndpoints implements HttpEndpoints {
    private final PdCluster bootstrap;

    private final RuleRequests requests;
    private final Executor readers;

    /**
     * @param readers the executor that renders lists of rules
     */
    public RuleEndpoints(PdCluster bootstrap, RuleRequests requests, Executor readers) {
        this.readers = readers;
        this.bootstrap = bootstrap;

        this.requests = requests;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap)
                .add(RuleApi.RULES, (call, v) -> renderInBackground(rules -> rules(rules.all())))
                .add(RuleApi.SET_RULES, ifRulesEnabled(this::setAll))
                .add(RuleApi.BATCH, ifRulesEnabled(this::batch))
                .add(RuleApi.RULES_OF_GROUP, this::ofGroup)
                .add(RuleApi.RULES_OF_REGION, ifRulesEnabled(this::ofRegion))
                .add(RuleApi.FIT, ifRulesEnabled(this::fit))
                .add(RuleApi.RULES_OF_KEY, this::ofKey)
                .add(RuleApi.RULE, this::get)
                .add(RuleApi.SET_RULE, ifRulesEnabled(this::set))
                .add(RuleApi.DELETE_RULE, this::delete)
                .add(RuleApi.GROUPS, (call, v) -> renderInBackground(RuleEndpoints::groups))
                .add(RuleApi.GROUP, this::group)
                .add(RuleApi.SET_GROUP, ifRulesEnabled(this::setGroup))
                .add(RuleApi.DELETE_GROUP, this::deleteGroup)
                .add(RuleApi.BUNDLES, (call, v) -> renderInBackground(RuleEndpoints::bundles))
                .add(RuleApi.SET_BUNDLES, ifRulesEnabled(this::setBundles))
                .add(RuleApi.BUNDLE, this::bundle)
                .add(RuleApi.SET_BUNDLE, ifRulesEnabled(this::setBundle))
                .add(RuleApi.DELETE_BUNDLE, ifRulesEnabled(this::deleteBundles));
    }

    /** Wraps an endpoint so that the request is parsed only if placement rules are enabled. */
    private HttpEndpoint ifRulesEnabled(HttpEndpoint endpoint) {
        return (call, variables) ->
                requests.rules().thenCompose(rules -> endpoint.handle(call, variables));
    }

    private CompletionStage<HttpReply> render(Function<RuleSet, Object> view) {
        return requests.rules().thenApply(rules -> HttpResponses.tree(200, view.apply(rules)));
    }

    private CompletionStage<HttpReply> renderInBackground(Function<RuleSet, Object> view) {
        return Listings.render(requests.rules(), view, readers);
    }

    private static CompletionStage<HttpReply> reply(
            CompletionStage<ChangeSummary.Source> change, String message) {
        return change.thenApply(
                summary -> HttpResponses.message(200, message).withAttachment(summary));
    }

    private static List<RuleApi.PlacementRule> rules(List<Rule> rules) {
        return Listings.lazily(rules, RuleApi.PlacementRule::of);
    }

    private static Object groups(RuleSet rules) {
        return Listings.lazily(rules.groups(), RuleApi.Group::of);
    }

    private static RuleApi.Bundle bundle(RuleSet rules, RuleGroup group) {
        List<Rule> own = rules.ofGroup(group.id());
        return new RuleApi.Bundle(
                group.id(), group.index(), group.override(), own.isEmpty() ? null : rules(own));
    }

    private static Object bundles(RuleSet rules) {
        return Listings.lazily(rules.groups(), group -> bundle(rules, group));
    }

    private CompletionStage<HttpReply> setAll(HttpCall call, List<String> variables) {
        List<?> body = JsonBody.list(call, "Go value of type []*placement.Rule");
        List<RuleInput> rules = body.stream().map(RuleBodies::rule).toList();
        return reply(requests.set(rules), "Update rules successfully.");
    }

    private CompletionStage<HttpReply> set(HttpCall call, List<String> variables) {
        RuleInput rule = RuleBodies.rule(JsonBody.value(call));
        return reply(requests.set(List.of(rule)), "Update rule successfully.");
    }

    private CompletionStage<HttpReply> batch(HttpCall call, List<String> variables) {
        List<?> body = JsonBody.list(call, "Go value of type []placement.RuleOp");
        return reply(requests.batch(RuleBodies.batch(body)), "Batch operations successfully.");
    }

    private CompletionStage<HttpReply> ofGroup(HttpCall call, List<String> variables) {
        return renderInBackground(rules -> {
            List<Rule> own = rules.ofGroup(variables.get(0));
            return own.isEmpty() ? null : rules(own);
        });
    }

    private static long regionId(String text) {
        try {
            return GoNumbers.parseId(text);
        } catch (ApiException e) {
            throw new ApiException(RequestErrors.REGION_ID);
        }
    }

    private CompletionStage<HttpReply> ofRegion(HttpCall call, List<String> variables) {
        return requests.rulesOf(regionId(variables.get(0)))
                .thenApply(rules -> HttpResponses.tree(200, rules.isEmpty() ? null : rules(rules)));
    }

    private CompletionStage<HttpReply> fit(HttpCall call, List<String> variables) {
        return requests.fit(regionId(variables.get(0)))
                .thenApply(fit -> HttpResponses.tree(200, json(fit)));
    }

    private static Map<String, Object> json(RegionFit fit) {
        List<Object> fits = new ArrayList<>();
        for (RegionFit.RuleFit one : fit.rules()) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("rule", RuleApi.PlacementRule.of(one.rule()));
            json.put("peers", peers(one.peers()));
            json.put("peers-different-role", peers(one.otherRole()));
            json.put("isolation-score", one.isolation());
            json.put("witness-score", (long) one.witnesses());
            fits.add(json);
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("rule-fits", fits);
        json.put("orphan-peers", peers(fit.orphans()));
        return json;
    }

    private static Object peers(List<Peer> peers) {
        return peers.isEmpty() ? null : peers.stream().map(RegionJson::plainPeer).toList();
    }

    private CompletionStage<HttpReply> ofKey(HttpCall call, List<String> variables) {
        String text = variables.get(0);
        Bytes key;
        try {
            key = Bytes.wrap(HexFormat.of().parseHex(text));
        } catch (IllegalArgumentException e) {
            throw new ApiException(RequestErrors.REGION_KEY, text);
        }
        return render(rules -> rules(rules.at(key)));
    }

    private CompletionStage<HttpReply> get(HttpCall call, List<String> variables) {
        return render(rules -> {
            Rule rule = rules.get(variables.get(0), variables.get(1));
            if (rule == null) {
                throw new ApiException(RequestErrors.RULE_UNKNOWN);
            }
            return RuleApi.PlacementRule.of(rule);
        });
    }

    private CompletionStage<HttpReply> delete(HttpCall call, List<String> variables) {
        return reply(
                requests.delete(variables.get(0), variables.get(1)), "Delete rule successfully.");
    }

    private CompletionStage<HttpReply> group(HttpCall call, List<String> variables) {
        return requests.rules()
                .thenApply(rules -> {
                    RuleGroup group = rules.group(variables.get(0));
                    return group == null
                            ? HttpResponses.tree(404, null)
                            : HttpResponses.tree(200, RuleApi.Group.of(group));
                });
    }

    private CompletionStage<HttpReply> setGroup(HttpCall call, List<String> variables) {
        RuleGroup group = RuleBodies.group(JsonBody.value(call));
        return reply(requests.setGroup(group), "Update rule group successfully.");
    }

    private CompletionStage<HttpReply> deleteGroup(HttpCall call, List<String> variables) {
        return reply(requests.deleteGroup(variables.get(0)), "Delete rule group successfully.");
    }

    private CompletionStage<HttpReply> setBundles(HttpCall call, List<String> variables) {
        List<?> body = JsonBody.list(call, "Go value of type []placement.GroupBundle");
        List<RuleRequests.Bundle> bundles =
                body.stream().map(one -> RuleBodies.bundle(one, "")).toList();
        boolean replaceAll = !Query.has(call, "partial");
        return reply(
                requests.setBundles(bundles, replaceAll), "Update rules and groups successfully.");
    }

    private CompletionStage<HttpReply> bundle(HttpCall call, List<String> variables) {
        String id = variables.get(0);
        return renderInBackground(rules -> bundle(rules, rules.groupOrDefault(id)));
    }

    private CompletionStage<HttpReply> setBundle(HttpCall call, List<String> variables) {
        String id = variables.get(0);
        RuleRequests.Bundle bundle = RuleBodies.bundle(JsonBody.value(call), id);
        if (!bundle.group().id().equals(id)) {
            throw new ApiException(RequestErrors.RULE_GROUP_DIFFERS, bundle.group().id(), id);
        }
        return reply(
                requests.setBundles(List.of(bundle), false),
                "Update group and rules successfully.");
    }

    private CompletionStage<HttpReply> deleteBundles(HttpCall call, List<String> variables) {
        String id = PathDecoder.decode(variables.get(0));
        CompletionStage<ChangeSummary.Source> deleted =
                Query.isOn(call, "regexp")
                        ? requests.deleteBundles(RequestPattern.compile(id))
                        : requests.deleteBundle(id);
        return reply(deleted, "Delete group and rules successfully.");
    }
}
