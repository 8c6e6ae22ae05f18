package org.pdtoolkit.ctl.command.region;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.HotspotTables;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ListOptions;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.ctl.tidb.TableRanges;

/** {@code hot}: shows current and past hotspots. */
public final class HotCommand {
    private static final String HOT = "/pd/api/v1/hotspot/";
    private static final String GET = "get the hotspots";

    private HotCommand() {}

    public static CommandNode node() {
        return CommandNode.group("hot", "Shows hot regions and store load.")
                .with(
                        regions("write", "Shows the hot write regions.")
                                .example("pdctl hot write", "pdctl hot write 1 2"))
                .with(HotMapCommand.node())
                .with(regions("read", "Shows the hot read regions.").example("pdctl hot read"))
                .with(
                        CommandNode.command(
                                        "store",
                                        "Shows the read and write rates of each store.",
                                        HotCommand::stores)
                                .collected()
                                .example("pdctl hot store"))
                .with(
                        CommandNode.command(
                                        "buckets",
                                        "Shows the hot buckets within regions.",
                                        call -> ApiCommands.show(call, GET, buckets(call)))
                                .collected()
                                .varargs("REGION...", "only these regions")
                                .example("pdctl hot buckets 2"))
                .with(HotHistoryCommand.node());
    }

    private static void stores(Invocation call) {
        ApiCommands.show(
                call, "get the store load", HOT + "stores", HotspotTables::fromMetricToStore);
    }

    private static CommandNode regions(String name, String summary) {
        return TableOption.addTo(
                        CommandNode.command(name, summary, call -> showRegions(call, name))
                                .collected())
                .varargs("STORE...", "only these stores")
                .option(
                        ListOptions.LIMIT,
                        "N",
                        "only the N regions with the most bytes",
                        List.of("10", "100"));
    }

    private static void showRegions(Invocation call, String name) {
        String path = filteredPath(call, "regions/" + name, "store_id", "store id");
        long limit = ListOptions.limit(call, 0, "pdctl hot write --limit 10");
        TableRanges table = TableOption.read(call);
        String body = call.client().get(GET, path).body() + "\n";
        if (table != null) {
            Set<String> ids = new HashSet<>();
            table.scan(call.client(), region -> ids.add(Long.toUnsignedString(region.id())));
            body = Json.pretty(only(Json.parse(body), ids));
        }
        if (limit > 0) {
            Object all = Json.parse(body);
            Set<String> hottest =
                    HotspotTables.hotRegions(all, TableNames.NONE).rows().stream()
                            .limit(limit)
                            .map(row -> row.get(0))
                            .collect(Collectors.toSet());
            body = Json.pretty(only(all, hottest));
        }
        call.show(new TabularResponse(body, page -> HotspotTables.hotRegions(page, call.names())));
    }

    /** Removes the other regions from a response, and the totals that include them. */
    private static Object only(Object page, Set<String> regions) {
        Map<String, Object> roles = new LinkedHashMap<>();
        for (String role : List.of("as_peer", "as_leader")) {
            Map<String, Object> kept = new LinkedHashMap<>();
            if (Json.field(page, role) instanceof Map<?, ?> stores) {
                stores.forEach((store, load) -> {
                    List<?> peers =
                            Json.list(load, "statistics").stream()
                                    .filter(peer -> regions.contains(Json.text(peer, "region_id")))
                                    .toList();
                    kept.put(
                            store.toString(),
                            new TreeMap<>(
                                    Map.of("regions_count", peers.size(), "statistics", peers)));
                });
            }
            roles.put(role, kept);
        }
        return roles;
    }

    private static String buckets(Invocation call) {
        return filteredPath(call, "buckets", "region_id", "region id");
    }

    /**
     * Builds the request path, adding each command argument as a query parameter named {@code
     * field}.
     */
    private static String filteredPath(Invocation call, String page, String field, String what) {
        StringBuilder path = new StringBuilder(HOT).append(page);
        char separator = '?';
        for (String word : call.arguments()) {
            path.append(separator).append(field).append('=');
            path.append(Ids.decimal(word, what, "pdctl hot write 1"));
            separator = '&';
        }
        return path.toString();
    }
}
