package org.pdtoolkit.ctl.preview;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.ReplicationStatus;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleChange;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreLimits.Change;
import org.pdtoolkit.units.GoDuration;

/**
 * The stores, settings, rules and store limits of a server without forecasts, in the scheduler's
 * types. Write requests can be applied to it as the server would apply them.
 */
public final class ClusterModel {
    /** The remove-peer limit that PD gives an Offline store. */
    private static final double UNLIMITED = 1e8;

    private static final Map<String, Change> LIMITS =
            Map.of("add-peer", Change.ADD_PEER, "remove-peer", Change.REMOVE_PEER);

    final Cluster cluster = new Cluster(() -> PeerIds.NONE, new SplittableRandom(0));

    /**
     * Builds the model from PD's responses.
     *
     * @param bundles null if placement rules are disabled
     */
    ClusterModel(StoreLiveness stores, Object config, List<?> bundles, Object limits) {
        for (String section : List.of("schedule", "replication")) {
            settings(Json.field(config, section));
        }
        set(Setting.CLUSTER_VERSION, Json.text(config, "cluster-version"));
        List<String> rejecting = new ArrayList<>();
        for (Object label : Json.list(Json.field(config, "label-property"), "reject-leader")) {
            rejecting.add(Json.text(label, "key") + "=" + Json.text(label, "value"));
        }
        cluster.settings(cluster.settings().with(Setting.REJECT_LEADER_LABELS, rejecting));
        stores.stores().values().forEach(store -> addStore(store, limits));
        if (bundles != null) {
            Map<Rule.Key, Rule> rules = new HashMap<>();
            Map<String, RuleGroup> groups = new HashMap<>();
            rules.put(RuleSet.DEFAULT_RULE, null);
            for (Object bundle : bundles) {
                RuleGroup group = group(bundle);
                groups.put(group.id(), group);
                for (Object json : Json.list(bundle, "rules")) {
                    Rule rule = RuleJson.input(group.id(), json).stored();
                    rules.put(rule.key(), rule);
                }
            }
            cluster.rules(cluster.rules().with(rules, groups));
        }
    }

    private void addStore(StoreStatus status, Object limits) {
        Store store = new Store(status.info());
        store.weights(status.figure("leader_weight", 1), status.figure("region_weight", 1));
        cluster.stores().put(store);
        Object own = Json.field(limits, Long.toUnsignedString(store.id()));
        LIMITS.forEach((type, change) -> {
            double usual = cluster.limits().rate(store.id(), change);
            cluster.limits().rate(store.id(), change, JsonNumbers.decimal(own, type, usual));
        });
    }

    /** Applies the settings in a JSON object, whose names may lack their section. */
    void settings(Object json) {
        if (json instanceof Map<?, ?> values) {
            values.forEach((name, value) -> {
                for (String section : List.of("", "schedule.", "replication.")) {
                    Setting.of(section + name)
                            .ifPresent(setting -> set(setting, String.valueOf(value)));
                }
            });
        }
    }

    private void set(Setting setting, String text) {
        Object value =
                switch (setting.kind()) {
                    case COUNT -> (Object) (long) Double.parseDouble(text);
                    case RATIO -> (Object) Double.parseDouble(text);
                    case SWITCH -> Boolean.parseBoolean(text);
                    case TEXT -> text;
                    case DURATION -> GoDuration.parseMillis(text);
                    case WORDS ->
                            Arrays.stream(text.split(",", -1)).filter(w -> !w.isEmpty()).toList();
                };
        cluster.settings(cluster.settings().with(setting, value));
    }

    /**
     * Applies a request for which {@link PlacementRequests#affectsForecast} is true.
     *
     * @throws RuntimeException if a value or a rule is invalid
     */
    void apply(Request request) {
        String[] target = request.path().substring(API.length()).split("\\?", 2);
        List<String> path = List.of(target[0].split("/", -1));
        String query = target.length > 1 ? target[1] : "";
        Object body = request.body() == null ? null : Json.parse(request.body());
        boolean delete = request.method().equals("DELETE");
        if (path.get(0).equals("stores")) {
            cluster.stores().all().stream()
                    .filter(store -> hasLabels(store, Json.field(body, "labels")))
                    .forEach(store -> limit(store, body));
        } else if (path.get(0).equals("store")) {
            changeStore(store(path.get(1)), path.size() > 2 ? path.get(2) : "", query, body);
        } else if (path.contains("replication-mode") && path.size() == 2) {
            cluster.replication(ReplicationStatus.configured(cluster.replication(), body));
        } else if (path.size() == 1 || List.of("replicate", "schedule").contains(path.get(1))) {
            settings(body);
        } else {
            RuleChange change = cluster.rules().change();
            if (delete) {
                String name = URLDecoder.decode(path.get(2), StandardCharsets.UTF_8);
                Predicate<String> matches =
                        query.contains("regexp")
                                ? Pattern.compile(name).asPredicate()
                                : name::equals;
                change.deleteBundles(matches);
            } else {
                changeRules(change, path.get(1), query, body);
            }
            cluster.rules(change.build(0));
        }
    }

    private Store store(String id) {
        Store store = cluster.stores().get(Long.parseUnsignedLong(id));
        if (store == null) {
            throw LocalForecast.Rejected.unknownStore(id);
        }
        return store;
    }

    private void changeStore(Store store, String part, String query, Object body) {
        if (part.equals("limit")) {
            limit(store, body);
        } else if (part.equals("label")) {
            Map<String, String> labels = new LinkedHashMap<>(store.info().labels());
            if (body instanceof Map<?, ?> given) {
                labels.keySet().removeIf(key -> query.contains("force") && !key.equals("engine"));
                given.forEach((key, value) -> labels.put(key.toString(), value.toString()));
                labels.values().removeIf(String::isEmpty);
            } else {
                labels.remove(String.valueOf(body));
            }
            StoreInfo old = store.info();
            store.info(StoreInfo.of(old.id(), old.address(), labels).withState(old.state()));
        } else if (query.contains("state=Up")) {
            store.info(store.removed() ? store.info() : store.info().withState(NodeState.SERVING));
        } else if (store.up()) {
            store.info(store.info().withState(NodeState.REMOVING));
            cluster.limits().rate(store.id(), Change.REMOVE_PEER, UNLIMITED);
        }
    }

    private static boolean hasLabels(Store store, Object wanted) {
        if (!(wanted instanceof Map<?, ?> labels)) {
            return true;
        }
        return labels.entrySet().stream()
                .anyMatch(label ->
                        store.info()
                                .selectorLabel(label.getKey().toString())
                                .equals(label.getValue()));
    }

    private void limit(Store store, Object body) {
        String wanted = Json.text(body, "type");
        LIMITS.forEach((type, change) -> {
            if (wanted.isEmpty() || wanted.equals(type)) {
                cluster.limits().rate(store.id(), change, JsonNumbers.decimal(body, "rate", 0));
            }
        });
    }

    private void changeRules(RuleChange change, String resource, String query, Object body) {
        List<?> items = body instanceof List<?> list ? list : List.of(body);
        if (resource.equals("placement-rule") && body instanceof List<?> && query.isEmpty()) {
            change.deleteBundles(group -> true);
        }
        for (Object item : items) {
            String id = Json.text(item, "id");
            String group = Json.text(item, "group_id");
            if (resource.equals("rule_group")) {
                change.setGroup(
                        new RuleGroup(
                                id, JsonNumbers.signed(item, "index"), flag(item, "override")));
            } else if (resource.equals("placement-rule")) {
                change.setBundle(
                        group(item),
                        Json.list(item, "rules").stream().map(one -> rule(group, one)).toList());
            } else if (!Json.text(item, "action").equals("del")) {
                change.set(rule("", item));
            } else if (flag(item, "delete_by_id_prefix")) {
                change.deletePrefix(group, id);
            } else {
                change.delete(group, id);
            }
        }
    }

    private Rule rule(String bundle, Object json) {
        return RuleJson.input(bundle, json).check(bundle, cluster.settings(), cluster.stores());
    }

    private static RuleGroup group(Object bundle) {
        return new RuleGroup(
                Json.text(bundle, "group_id"),
                JsonNumbers.signed(bundle, "group_index"),
                flag(bundle, "group_override"));
    }

    private static boolean flag(Object json, String name) {
        return Json.text(json, name).equals("true");
    }
}
