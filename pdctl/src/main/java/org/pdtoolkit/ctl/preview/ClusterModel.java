package org.pdtoolkit.ctl.preview;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.RuleApi.BundleEdit;
import org.pdtoolkit.api.RuleApi.RuleEdit;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.api.StoreApi.LimitChange;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.ClusterConfig;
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
    final ConfigApi.Config config;
    private ConfigApi.ReplicationMode mode;

    /**
     * Builds the model from PD's responses.
     *
     * @param config the parsed response of {@link ConfigApi#ALL}
     * @param bundles called only if placement rules are enabled
     */
    ClusterModel(
            StoreLiveness stores,
            Object config,
            Supplier<List<RuleApi.Bundle>> bundles,
            Map<String, StoreApi.Limit> limits) {
        this.config = Json.convert(ConfigApi.Config.class, config);
        mode = this.config.replicationMode();
        Map<String, Object> values = ClusterConfig.settings(config);
        values.keySet().removeIf(name -> !name.matches("(schedule|replication)\\..*"));
        settings(values);
        set(Setting.CLUSTER_VERSION, this.config.clusterVersion());
        List<String> rejecting =
                this.config.rejectingLabels().stream()
                        .map(one -> one.key() + "=" + one.value())
                        .toList();
        cluster.settings(cluster.settings().with(Setting.REJECT_LEADER_LABELS, rejecting));
        stores.stores().values().forEach(store -> addStore(store, limits.get(store.idText())));
        if (this.config.replication().enablePlacementRules()) {
            Map<Rule.Key, Rule> rules = new HashMap<>();
            Map<String, RuleGroup> groups = new HashMap<>();
            rules.put(RuleSet.DEFAULT_RULE, null);
            for (RuleApi.Bundle one : bundles.get()) {
                groups.put(
                        one.groupId(),
                        new RuleGroup(one.groupId(), one.groupIndex(), one.groupOverride()));
                one.rules().stream()
                        .map(rule -> rule.input().stored())
                        .forEach(rule -> rules.put(rule.key(), rule));
            }
            cluster.rules(cluster.rules().with(rules, groups));
        }
    }

    private void addStore(StoreStatus status, StoreApi.Limit limit) {
        Store store = new Store(status.info());
        store.weights(status.status().leaderWeight(), status.status().regionWeight());
        cluster.stores().put(store);
        if (limit != null) {
            LIMITS.forEach(
                    (type, change) -> cluster.limits().rate(store.id(), change, limit.rate(type)));
        }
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
        String path = request.path();
        String query = path.replaceFirst("^[^?]*\\??", "");
        String body = request.body() == null ? "null" : request.body();
        if (request.is(StoreApi.SET_LIMITS)) {
            LimitChange limit = ApiJson.read(LimitChange.class, body);
            cluster.stores().all().stream()
                    .filter(store -> hasLabels(store, limit.labels()))
                    .forEach(store -> limit(store, limit));
        } else if (path.startsWith(StoreApi.STORE.prefix())) {
            changeStore(store(StoreApi.STORE.values(path).getFirst()), request, query, body);
        } else if (request.is(ConfigApi.SET_REPLICATION_MODE)) {
            mode = ApiJson.read(ConfigApi.ModeChange.class, body).applyTo(mode);
            cluster.replication(ReplicationStatus.configured(cluster.replication(), mode));
        } else if (Stream.of(ConfigApi.SET, ConfigApi.SET_REPLICATION, ConfigApi.SET_SCHEDULE)
                .anyMatch(request::is)) {
            settings(Json.parse(body));
        } else {
            RuleChange change = cluster.rules().change();
            changeRules(change, request, query, body);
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

    private void changeStore(Store store, Request request, String query, String json) {
        if (request.is(StoreApi.SET_LIMIT)) {
            limit(store, ApiJson.read(LimitChange.class, json));
        } else if (StoreApi.SET_LABELS.matches(request.path())) {
            Object body = Json.parse(json);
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

    private static boolean hasLabels(Store store, Map<String, String> labels) {
        return labels == null
                || labels.entrySet().stream()
                        .anyMatch(one ->
                                store.info().selectorLabel(one.getKey()).equals(one.getValue()));
    }

    private void limit(Store store, LimitChange limit) {
        LIMITS.forEach((type, change) -> {
            if (limit.type().isEmpty() || limit.type().equals(type)) {
                cluster.limits().rate(store.id(), change, limit.rate());
            }
        });
    }

    private void changeRules(RuleChange change, Request request, String query, String body) {
        if (request.is(RuleApi.DELETE_BUNDLE)) {
            String segment = RuleApi.DELETE_BUNDLE.values(request.path()).getFirst();
            String name = URLDecoder.decode(segment, StandardCharsets.UTF_8);
            change.deleteBundles(
                    query.contains("regexp") ? Pattern.compile(name).asPredicate() : name::equals);
        } else if (request.is(RuleApi.SET_GROUP)) {
            RuleApi.Group group = ApiJson.read(RuleApi.Group.class, body);
            change.setGroup(new RuleGroup(group.id(), group.index(), group.override()));
        } else if (request.is(RuleApi.SET_BUNDLE)) {
            setBundle(change, ApiJson.read(BundleEdit.class, body));
        } else if (request.is(RuleApi.SET_BUNDLES)) {
            change.deleteBundles(group -> query.isEmpty());
            ApiJson.readList(BundleEdit.class, body).forEach(one -> setBundle(change, one));
        } else if (request.is(RuleApi.BATCH)) {
            ApiJson.readList(RuleEdit.class, body).forEach(one -> edit(change, one));
        } else {
            edit(change, ApiJson.read(RuleEdit.class, body));
        }
    }

    private void setBundle(RuleChange change, BundleEdit bundle) {
        change.setBundle(
                new RuleGroup(bundle.groupId(), bundle.groupIndex(), bundle.groupOverride()),
                bundle.rules().stream().map(one -> checked(bundle.groupId(), one)).toList());
    }

    private void edit(RuleChange change, RuleEdit rule) {
        if (!rule.action().equals("del")) {
            change.set(checked("", rule));
        } else if (rule.deleteByIdPrefix()) {
            change.deletePrefix(rule.groupId(), rule.id());
        } else {
            change.delete(rule.groupId(), rule.id());
        }
    }

    private Rule checked(String bundle, RuleEdit rule) {
        return rule.rule(bundle).input().check(bundle, cluster.settings(), cluster.stores());
    }
}
