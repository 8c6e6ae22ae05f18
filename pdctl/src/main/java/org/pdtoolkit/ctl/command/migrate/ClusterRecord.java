package org.pdtoolkit.ctl.command.migrate;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.ClusterConfig;
import org.pdtoolkit.ctl.model.Fields;
import org.pdtoolkit.ctl.model.LeaderRpc;
import org.pdtoolkit.ctl.model.SafePoints;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.units.PdRelease;

/**
 * Reads the state that a move must preserve, as a JSON object. Each section maps the names of its
 * items to their values, without the fields that change by themselves.
 */
final class ClusterRecord {
    static final String CLUSTER_ID = "cluster id";
    static final String TIMESTAMP = "timestamp";
    static final String ID = "id";
    static final String SAFE_POINTS = "safe points";
    static final String MEMBERS = "members";

    /** The peer URLs of each member that has not published its client URLs yet. */
    static final String UNSTARTED = "unstarted members";

    /** The bounds of the key ranges that have no route. */
    static final String ROUTES = "routes";

    static final String RESOURCE_GROUPS = "resource groups";
    static final String KEYSPACES = "keyspaces";

    /** The sections that the server has no API for, so that their content is unknown. */
    static final String UNREPORTED = "unreported";

    static final String SETTINGS = "settings";
    static final String SCHEDULERS = "schedulers";
    static final String SCHEDULER_SETTINGS = "scheduler settings";

    private static final String GROUPS_API = "/resource-manager/api/v1/config/groups";
    private static final String KEYSPACES_API = "/pd/api/v2/keyspaces?limit=1000&page_token=";
    private static final int LOGICAL_BITS = 18;

    private ClusterRecord() {}

    static boolean isRecord(Object tree) {
        return Stream.of(CLUSTER_ID, TIMESTAMP, ID)
                        .allMatch(name -> Json.field(tree, name) instanceof JsonNumber)
                && Json.field(tree, SETTINGS) instanceof Map
                && Json.field(tree, SAFE_POINTS) instanceof Map<?, ?> points
                && points.values().stream()
                        .allMatch(point -> Json.field(point, "safe_point") instanceof JsonNumber);
    }

    static Map<String, Object> read(LiveCluster cluster) {
        Map<String, Object> record = new LinkedHashMap<>();
        record.put(CLUSTER_ID, new JsonNumber(cluster.id()));
        List<?> members = Fields.list(cluster.get(API + "members"), "members");
        record.put(
                MEMBERS,
                index(
                        started(members),
                        "name",
                        member -> pick(member, "client_urls", "peer_urls", "leader_priority")));
        record.put(UNSTARTED, unstarted(members));
        record.put("stores", stores(cluster));
        record.put("rules", rules(cluster));
        record.put(
                "label rules",
                index(
                        cluster.list(API + "config/region-label/rules"),
                        "id",
                        rule -> pick(rule, "index", "labels", "rule_type", "data")));
        record.put(SETTINGS, ClusterConfig.settings(cluster.config()));
        schedulers(cluster, record);
        record.put(KEYSPACES, keyspaces(cluster));
        record.put(
                RESOURCE_GROUPS,
                index(cluster.list(GROUPS_API), "name", ClusterRecord::resourceGroup));
        record.put(UNREPORTED, unreported(cluster));
        record.put(SAFE_POINTS, safePoints(cluster.safePoints()));
        record.put(ROUTES, Routes.missing(cluster).bounds());
        ProtoMessage request = new ProtoMessage().with(2, 1);
        ProtoMessage timestamp =
                LeaderRpc.call(cluster.client(), "get a timestamp", "Tso", request).message(3);
        record.put(
                TIMESTAMP,
                JsonNumber.unsigned(timestamp.number(1) << LOGICAL_BITS | timestamp.number(2)));
        ProtoMessage id =
                LeaderRpc.call(cluster.client(), "allocate an id", "AllocID", new ProtoMessage());
        record.put(ID, JsonNumber.unsigned(id.number(2)));
        return record;
    }

    private static List<String> unreported(LiveCluster cluster) {
        List<String> sections = new ArrayList<>();
        if (cluster.find(KEYSPACES_API) == null) {
            sections.add(KEYSPACES);
        }
        if (cluster.find(GROUPS_API) == null) {
            sections.add(RESOURCE_GROUPS);
        }
        // In a later release, a missing response means that the leader is still loading.
        boolean old =
                PdRelease.parse(cluster.version())
                        .filter(release -> !release.has(PdRelease.Trait.RESOURCE_GROUPS))
                        .isPresent();
        return old ? sections : List.of();
    }

    private static List<?> started(List<?> members) {
        return members.stream().filter(one -> !Json.list(one, "client_urls").isEmpty()).toList();
    }

    private static List<?> unstarted(List<?> members) {
        return members.stream()
                .filter(one -> Json.list(one, "client_urls").isEmpty())
                .map(one -> Json.list(one, "peer_urls"))
                .toList();
    }

    private static Map<String, Object> stores(LiveCluster cluster) {
        Map<String, Object> stores = new TreeMap<>();
        for (StoreStatus item : StoreStatus.list(cluster.find(API + "stores"))) {
            String id = item.idText();
            Map<String, Object> store = pick(item.meta(), "address", "labels", "state", "version");
            store.putAll(pick(item.status(), "leader_weight", "region_weight"));
            store.put("limit", Json.field(cluster.find(API + "stores/limit"), id));
            stores.put(id, store);
        }
        return stores;
    }

    private static Map<String, Object> rules(LiveCluster cluster) {
        Map<String, Object> rules = new TreeMap<>();
        Object replication = Json.field(cluster.config(), "replication");
        if (!ClusterConfig.placementRulesEnabled(replication)) {
            return rules;
        }
        for (Object bundle : cluster.list(API + "config/placement-rule")) {
            String group = Fields.text(bundle, "group_id");
            rules.put(group, pick(bundle, "group_index", "group_override"));
            for (Object rule : Fields.list(bundle, "rules")) {
                rules.put(
                        group + "/" + Json.text(rule, "id"),
                        pick(
                                rule,
                                "index",
                                "override",
                                "start_key",
                                "end_key",
                                "role",
                                "is_witness",
                                "count",
                                "label_constraints",
                                "location_labels",
                                "isolation_level"));
            }
        }
        return rules;
    }

    private static void schedulers(LiveCluster cluster, Map<String, Object> record) {
        Map<String, Object> names = new TreeMap<>();
        Map<String, Object> settings = new TreeMap<>();
        for (Object item : cluster.list(API + "schedulers")) {
            String name = String.valueOf(item);
            names.put(name, true);
            addFields(
                    settings,
                    name,
                    cluster.find(API + "scheduler-config/" + ApiCommands.segment(name) + "/list"));
        }
        record.put(SCHEDULERS, names);
        record.put(SCHEDULER_SETTINGS, settings);
    }

    private static Map<String, Object> keyspaces(LiveCluster cluster) {
        Map<String, Object> keyspaces = new TreeMap<>();
        String token = "";
        do {
            Object page = cluster.find(KEYSPACES_API + ApiCommands.segment(token));
            keyspaces.putAll(
                    index(
                            page == null ? List.of() : Fields.list(page, "keyspaces"),
                            "name",
                            keyspace -> pick(keyspace, "id", "state", "config")));
            token = Json.text(page, "next_page_token");
        } while (!token.isEmpty());
        return keyspaces;
    }

    private static Object resourceGroup(Object group) {
        Map<String, Object> fields =
                pick(group, "mode", "priority", "runaway_settings", "background_settings");
        fields.put(
                "r_u",
                Json.field(Json.field(Json.field(group, "r_u_settings"), "r_u"), "settings"));
        return fields;
    }

    private static Map<String, Object> safePoints(SafePoints all) {
        Map<String, Object> points = new TreeMap<>();
        for (SafePoints.Service service : all.services()) {
            Map<String, Object> point = new LinkedHashMap<>();
            point.put("safe_point", JsonNumber.unsigned(service.ts()));
            point.put("expired_at", JsonNumber.unsigned(service.expiredAt()));
            points.put("service " + service.id(), point);
        }
        points.put("GC", Map.of("safe_point", JsonNumber.unsigned(all.gc())));
        return points;
    }

    private static Map<String, Object> index(
            List<?> items, String key, Function<Object, Object> value) {
        Map<String, Object> indexed = new TreeMap<>();
        items.forEach(item -> indexed.put(Fields.text(item, key), value.apply(item)));
        return indexed;
    }

    private static Map<String, Object> pick(Object tree, String... names) {
        Map<String, Object> picked = new LinkedHashMap<>();
        for (String name : names) {
            if (Json.field(tree, name) != null) {
                picked.put(name, Json.field(tree, name));
            }
        }
        return picked;
    }

    private static void addFields(Map<String, Object> target, String prefix, Object tree) {
        if (tree instanceof Map<?, ?> fields) {
            fields.forEach((name, value) -> target.put(prefix + "." + name, value));
        }
    }
}
