package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/** Reads completion candidates, such as store ids and scheduler names, from a running cluster. */
public final class ClusterNames {
    private static final String API = "/pd/api/";
    private static final String REGIONS = "v1/regions/key?key=&limit=50";
    private static final String KEYSPACES = "v2/keyspaces";

    /**
     * Describes where to find one kind of completion candidate in PD's HTTP API.
     *
     * @param path the endpoint
     * @param steps the nested JSON field names that lead to the values; an empty name means every
     *     element of a list
     */
    private record Source(String path, String... steps) {}

    private static final Map<String, Source> PLACES =
            Map.ofEntries(
                    Map.entry("stores", new Source("v1/stores", "stores", "", "store", "id")),
                    Map.entry(
                            "store_addresses",
                            new Source("v1/stores", "stores", "", "store", "address")),
                    Map.entry(
                            "versions", new Source("v1/stores", "stores", "", "store", "version")),
                    Map.entry("schedulers", new Source("v1/schedulers", "")),
                    Map.entry("member_ids", new Source("v1/members", "members", "", "member_id")),
                    Map.entry(
                            "member_urls",
                            new Source("v1/members", "members", "", "client_urls", "")),
                    Map.entry("label_values", new Source("v1/labels", "", "value")),
                    Map.entry("regions", new Source(REGIONS, "regions", "", "id")),
                    Map.entry("keys", new Source(REGIONS, "regions", "", "end_key")),
                    Map.entry("keyspaces", new Source(KEYSPACES, "keyspaces", "", "name")),
                    Map.entry("keyspace_ids", new Source(KEYSPACES, "keyspaces", "", "id")),
                    Map.entry("rule_groups", new Source("v1/config/rule_groups", "", "id")),
                    Map.entry(
                            "meta_service_groups", new Source("v2/meta-service-groups", "", "id")),
                    Map.entry("rule_ids", new Source("v1/config/rules", "", "id")),
                    Map.entry(
                            "safepoint_services",
                            new Source("v1/gc/safepoint", SafePoints.SERVICES, "", "service_id")));

    private ClusterNames() {}

    /**
     * Returns the distinct candidates of one kind.
     *
     * @param kind the completion source, such as {@code stores} or {@code keyspaces}
     */
    public static List<String> read(String kind, PdClient client) {
        Set<String> names = new LinkedHashSet<>();
        switch (kind) {
            case "settings" -> {
                Object config = tree(client, "v1/config");
                for (String section : List.of("schedule", "replication", "pd-server")) {
                    if (Json.field(config, section) instanceof Map<?, ?> settings) {
                        settings.keySet().forEach(name -> names.add(name.toString()));
                    }
                }
            }
            case "services" -> {
                if (Json.field(tree(client, "v1/service-middleware/config"), "service-middleware")
                        instanceof Map<?, ?> services) {
                    services.keySet().forEach(name -> names.add(name.toString()));
                }
            }
            case "labels" -> {
                collect(tree(client, "v1/labels"), new String[] {"", "key"}, 0, names);
                // Add the keys that PD expects, which no store may have yet.
                String expected = Json.text(tree(client, "v1/config/replicate"), "location-labels");
                Arrays.stream(expected.split(",", -1))
                        .filter(key -> !key.isEmpty())
                        .forEach(names::add);
            }
            case "store_labels" -> {
                if (tree(client, "v1/labels") instanceof List<?> labels) {
                    for (Object label : labels) {
                        names.add(Json.text(label, "key") + "=" + Json.text(label, "value"));
                    }
                }
            }
            default -> {
                Source place = PLACES.get(kind);
                if (place != null) {
                    collect(tree(client, place.path()), place.steps(), 0, names);
                }
            }
        }
        return new ArrayList<>(names);
    }

    /** Returns the names of the running schedulers. */
    public static List<String> schedulers(PdClient client) {
        return read("schedulers", client);
    }

    private static Object tree(PdClient client, String path) {
        return client.json("get completion candidates", API + path);
    }

    private static void collect(Object tree, String[] steps, int step, Set<String> names) {
        if (tree == null) {
            return;
        }
        if (step == steps.length) {
            if (!tree.toString().isEmpty()) {
                names.add(tree.toString());
            }
        } else if (!steps[step].isEmpty()) {
            collect(Json.field(tree, steps[step]), steps, step + 1, names);
        } else if (tree instanceof List<?> list) {
            list.forEach(item -> collect(item, steps, step + 1, names));
        }
    }
}
