package org.pdtoolkit.ctl.command.migrate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.pdtoolkit.api.Added;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.GcApi.SafePoints;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Omitted;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.ClusterConfig;
import org.pdtoolkit.ctl.model.LeaderRpc;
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

    private static final int LOGICAL_BITS = 18;

    private ClusterRecord() {}

    /** The parts of a record that are not compared item by item, or that need their meaning. */
    record Facts(
            @Named(CLUSTER_ID) @Unsigned long clusterId,
            @Unsigned long timestamp,
            @Unsigned long id,
            Map<String, Object> settings,
            @Named(SAFE_POINTS) Map<String, Point> safePoints,
            @Added Map<String, Member> members,
            @Added @Named(UNSTARTED) List<Object> unstarted,
            @Added List<String> routes,
            @Added List<String> unreported) {}

    /** A started member. */
    record Member(
            @Omitted List<String> clientUrls,
            @Omitted List<String> peerUrls,
            @Omitted int leaderPriority) {}

    /** A safe point. Only that of a service expires. */
    record Point(@Unsigned long safePoint, @Nullable Long expiredAt) {}

    /**
     * Returns the facts of a record that was read from a file.
     *
     * @throws CtlException if it is no record
     */
    static Facts facts(Object tree, String file) {
        try {
            return Json.convert(Facts.class, tree);
        } catch (CtlException e) {
            throw CtlException.usage(
                    file + " was not written by 'pdctl migrate record'",
                    "before the move, run: pdctl migrate record before.json");
        }
    }

    static Map<String, Object> read(LiveCluster cluster) {
        Map<String, Object> record = new LinkedHashMap<>();
        record.put(CLUSTER_ID, new JsonNumber(cluster.id()));
        Map<Boolean, List<MemberApi.Member>> started =
                cluster.get(MemberApi.MEMBERS).members().stream()
                        .collect(Collectors.partitioningBy(one -> !one.clientUrls().isEmpty()));
        record.put(
                MEMBERS,
                index(
                        started.get(true),
                        MemberApi.Member::name,
                        one -> new Member(one.clientUrls(), one.peerUrls(), one.leaderPriority())));
        record.put(UNSTARTED, started.get(false).stream().map(MemberApi.Member::peerUrls).toList());
        record Labels(
                long index,
                List<RuleApi.RegionLabel> labels,
                String ruleType,
                List<RuleApi.Range> data) {}
        record.put("stores", stores(cluster));
        record.put("rules", rules(cluster));
        record.put(
                "label rules",
                index(
                        cluster.list(RuleApi.LABEL_RULES),
                        RuleApi.RegionLabelRule::id,
                        rule ->
                                new Labels(
                                        rule.index(),
                                        rule.labels(),
                                        rule.ruleType(),
                                        rule.data())));
        record.put(SETTINGS, ClusterConfig.settings(cluster.config()));
        schedulers(cluster, record);
        record.put(KEYSPACES, keyspaces(cluster));
        record.put(
                RESOURCE_GROUPS,
                index(
                        cluster.list(ResourceApi.GROUPS),
                        ResourceApi.ResourceGroup::name,
                        ClusterRecord::resourceGroup));
        record.put(UNREPORTED, unreported(cluster));
        record.put(SAFE_POINTS, safePoints(cluster.get(GcApi.SAFE_POINTS)));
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
        return Json.fields(Json.tree(record));
    }

    private static List<String> unreported(LiveCluster cluster) {
        List<String> sections = new ArrayList<>();
        if (!cluster.serves(keyspacePage(""))) {
            sections.add(KEYSPACES);
        }
        if (!cluster.serves(ResourceApi.GROUPS)) {
            sections.add(RESOURCE_GROUPS);
        }
        // In a later release, a missing response means that the leader is still loading.
        boolean old =
                PdRelease.parse(cluster.version())
                        .filter(release -> !release.has(PdRelease.Trait.RESOURCE_GROUPS))
                        .isPresent();
        return old ? sections : List.of();
    }

    private static Map<String, Object> stores(LiveCluster cluster) {
        record Store(
                String address,
                @Omitted List<StoreApi.Label> labels,
                @Omitted int state,
                @Omitted String version,
                double leaderWeight,
                double regionWeight,
                StoreApi.Limit limit) {}
        return index(
                cluster
                        .find(StoreApi.STORES)
                        .map(StoreApi.Stores::stores)
                        .orElse(List.of())
                        .stream()
                        .map(StoreStatus::new)
                        .toList(),
                StoreStatus::idText,
                one ->
                        new Store(
                                one.address(),
                                one.meta().labels(),
                                one.meta().state(),
                                one.meta().version(),
                                one.status().leaderWeight(),
                                one.status().regionWeight(),
                                cluster.find(StoreApi.LIMITS).orElse(Map.of()).get(one.idText())));
    }

    private static Map<String, Object> rules(LiveCluster cluster) {
        record Group(long groupIndex, boolean groupOverride) {}
        Map<String, Object> rules = new TreeMap<>();
        if (cluster.settings().replication().enablePlacementRules()) {
            for (RuleApi.Bundle bundle : cluster.list(RuleApi.BUNDLES)) {
                rules.put(bundle.groupId(), new Group(bundle.groupIndex(), bundle.groupOverride()));
                bundle.rules()
                        .forEach(rule ->
                                rules.put(bundle.groupId() + "/" + rule.id(), rule.content()));
            }
        }
        return rules;
    }

    private static void schedulers(LiveCluster cluster, Map<String, Object> record) {
        Map<String, Object> names = new TreeMap<>();
        Map<String, Object> settings = new TreeMap<>();
        for (String name : cluster.list(SchedulingApi.SCHEDULERS)) {
            names.put(name, true);
            Route<?> route = SchedulingApi.CONFIG.at(name);
            if (cluster.serves(route)) {
                Json.fields(ClusterConfig.parse(cluster.body(route)))
                        .forEach((key, value) -> settings.put(name + "." + key, value));
            }
        }
        record.put(SCHEDULERS, names);
        record.put(SCHEDULER_SETTINGS, settings);
    }

    private static Route<KeyspaceApi.Keyspaces> keyspacePage(String token) {
        return KeyspaceApi.KEYSPACES.query("limit=1000&page_token=" + Route.encode(token));
    }

    private static Map<String, Object> keyspaces(LiveCluster cluster) {
        record Keyspace(long id, String state, @Omitted Map<String, String> config) {}
        Map<String, Object> keyspaces = new TreeMap<>();
        String token = "";
        do {
            KeyspaceApi.Keyspaces page =
                    cluster.find(keyspacePage(token))
                            .orElse(new KeyspaceApi.Keyspaces(List.of(), ""));
            page.keyspaces()
                    .forEach(one ->
                            keyspaces.put(
                                    one.name(), new Keyspace(one.id(), one.state(), one.config())));
            token = page.nextPageToken();
        } while (!token.isEmpty());
        return keyspaces;
    }

    private static Object resourceGroup(ResourceApi.ResourceGroup group) {
        record Group(
                long mode,
                long priority,
                @Nullable Object runawaySettings,
                @Nullable Object backgroundSettings,
                Object rU) {}
        return new Group(
                group.mode(),
                group.priority(),
                group.runawaySettings(),
                group.backgroundSettings(),
                Optional.ofNullable(group.rUSettings())
                        .map(ResourceApi.RequestUnits::rU)
                        .map(ResourceApi.TokenBucket::settings)
                        .orElse(null));
    }

    private static Map<String, Object> safePoints(SafePoints all) {
        Map<String, Object> points =
                index(
                        all.serviceGcSafePoints(),
                        one -> "service " + one.serviceId(),
                        one -> new Point(one.safePoint(), one.expiredAt()));
        points.put("GC", new Point(all.gcSafePoint(), null));
        return points;
    }

    private static <T> Map<String, Object> index(
            List<T> items, Function<T, String> key, Function<T, Object> value) {
        Map<String, Object> indexed = new TreeMap<>();
        items.forEach(item -> indexed.put(key.apply(item), value.apply(item)));
        return indexed;
    }
}
