package org.pdtoolkit.ctl.model;

import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.api.StoreApi.Label;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/** Reads completion candidates, such as store ids and scheduler names, from a running cluster. */
public final class ClusterNames {

    private static final String WHAT = "get completion candidates";

    private ClusterNames() {}

    /**
     * Returns the distinct candidates of one kind.
     *
     * @param kind the completion source, such as {@code stores} or {@code keyspaces}
     */
    public static List<String> read(String kind, PdClient client) {
        Stream<?> names =
                switch (kind) {
                    case "stores" -> stores(client).map(store -> Long.toUnsignedString(store.id()));
                    case "store_addresses" -> stores(client).map(StoreApi.StoreMeta::address);
                    case "versions" -> stores(client).map(StoreApi.StoreMeta::version);
                    case "schedulers" -> client.get(WHAT, SchedulingApi.SCHEDULERS).stream();
                    case "datacentres" ->
                            client.members().members().stream().map(MemberApi.Member::dcLocation);
                    case "member_ids" ->
                            client.members().members().stream().map(MemberApi.Member::id);
                    case "member_urls" ->
                            client.members().members().stream()
                                    .flatMap(one -> one.clientUrls().stream());
                    // Includes the keys that PD expects, which no store may have yet.
                    case "labels" ->
                            Stream.concat(
                                    labels(client).map(Label::key),
                                    RegionStates.locationLabels(client).stream());
                    case "label_values" -> labels(client).map(Label::value);
                    case "store_labels" -> labels(client).map(one -> one.key() + "=" + one.value());
                    case "regions" ->
                            regions(client).map(region -> Long.toUnsignedString(region.id()));
                    case "keys" -> regions(client).map(RegionApi.RegionInfo::endKey);
                    case "keyspaces" -> keyspaces(client).map(KeyspaceApi.Keyspace::name);
                    case "keyspace_ids" -> keyspaces(client).map(KeyspaceApi.Keyspace::id);
                    case "rule_groups" ->
                            client.get(WHAT, RuleApi.GROUPS).stream().map(RuleApi.Group::id);
                    case "rule_ids" ->
                            client.get(WHAT, RuleApi.RULES).stream().map(RuleApi.PlacementRule::id);
                    case "meta_service_groups" ->
                            client.get(WHAT, KeyspaceApi.META_GROUPS).stream()
                                    .map(KeyspaceApi.MetaGroup::id);
                    case "safepoint_services" ->
                            client.get(WHAT, GcApi.SAFE_POINTS).serviceGcSafePoints().stream()
                                    .map(GcApi.ServiceSafePoint::serviceId);
                    // The calls that have a limit, which are the keys of a table in each section.
                    case "services" ->
                            Json.fields(client.get(WHAT, AuditApi.MIDDLEWARE)).values().stream()
                                    .flatMap(section -> Json.fields(section).values().stream())
                                    .flatMap(limits -> Json.fields(limits).keySet().stream());
                    case "settings" ->
                            Stream.of("schedule", "replication", "pd-server")
                                    .map(Json.fields(client.get(WHAT, ConfigApi.ALL.raw()))::get)
                                    .flatMap(section -> Json.fields(section).keySet().stream());
                    default -> Stream.empty();
                };
        return names.map(String::valueOf).filter(name -> !name.isEmpty()).distinct().toList();
    }

    private static Stream<StoreApi.StoreMeta> stores(PdClient client) {
        return client.get(WHAT, StoreApi.STORES).stores().stream().map(StoreApi.Store::store);
    }

    private static Stream<Label> labels(PdClient client) {
        return client.get(WHAT, StoreApi.LABELS).stream();
    }

    private static Stream<RegionApi.RegionInfo> regions(PdClient client) {
        return client.get(WHAT, RegionApi.SCAN.query("key=&limit=50")).regions().stream();
    }

    private static Stream<KeyspaceApi.Keyspace> keyspaces(PdClient client) {
        return client.get(WHAT, KeyspaceApi.KEYSPACES).keyspaces().stream();
    }
}
