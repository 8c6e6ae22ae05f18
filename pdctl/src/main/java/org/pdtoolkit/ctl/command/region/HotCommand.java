package org.pdtoolkit.ctl.command.region;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.api.HotApi;
import org.pdtoolkit.api.HotApi.HotPeer;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.HotspotTables;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ListOptions;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.tidb.TableRanges;

/** {@code hot}: shows current and past hotspots. */
public final class HotCommand {

    private static final String GET = "get the hotspots";

    private HotCommand() {}

    public static CommandNode node() {
        CommandNode group = CommandNode.group("hot", "Shows hot regions and store load.");
        regions(group, "write").example("pdctl hot write", "pdctl hot write 1 2");
        group.with(HotMapCommand.node());
        regions(group, "read").example("pdctl hot read");
        group.subcommand(
                        "store",
                        "Shows the read and write rates of each store.",
                        HotCommand::stores)
                .collected()
                .example("pdctl hot store");
        group.subcommand("buckets", "Shows the hot buckets within regions.", HotCommand::buckets)
                .collected()
                .varargs("REGION...", "only these regions")
                .example("pdctl hot buckets 2");
        return group.with(HotHistoryCommand.node());
    }

    private static void buckets(Invocation call) {
        ApiCommands.show(call, GET, HotApi.BUCKETS.query(filter(call, "region_id", "region id")));
    }

    private static void stores(Invocation call) {
        ApiCommands.show(
                call, "get the store load", HotApi.STORES, HotspotTables::fromMetricToStore);
    }

    private static CommandNode regions(CommandNode hot, String name) {
        String summary = "Shows the hot " + name + " regions.";
        return TableOption.addTo(hot.subcommand(name, summary, call -> showRegions(call, name)))
                .collected()
                .varargs("STORE...", "only these stores")
                .option(
                        ListOptions.LIMIT,
                        "N",
                        "only the N regions with the most bytes",
                        List.of("10", "100"));
    }

    private static void showRegions(Invocation call, String name) {
        Route<HotApi.HotRegions> route =
                HotApi.REGIONS.at(name).query(filter(call, "store_id", "store id"));
        long limit = ListOptions.limit(call, 0, "pdctl hot write --limit 10");
        TableRanges table = TableOption.read(call);
        String body = call.client().call(GET, route).body() + "\n";
        if (table == null && limit == 0) {
            call.show(
                    new TabularResponse(
                            body,
                            page ->
                                    HotspotTables.hotRegions(
                                            Json.read(route, body).hottest(), call.names())));
            return;
        }
        Set<Long> inTable = new HashSet<>();
        if (table != null) {
            table.scan(call.client(), region -> inTable.add(region.id()));
        }
        HotApi.HotRegions all = Json.read(route, body);
        List<HotPeer> hottest =
                all.hottest().stream()
                        .filter(peer -> table == null || inTable.contains(peer.regionId()))
                        .limit(limit == 0 ? Long.MAX_VALUE : limit)
                        .toList();
        Set<Long> ids = hottest.stream().map(HotPeer::regionId).collect(Collectors.toSet());
        call.show(
                new TabularResponse(
                        Json.pretty(
                                new Selection(only(all.asPeer(), ids), only(all.asLeader(), ids))),
                        page -> HotspotTables.hotRegions(hottest, call.names())));
    }

    /** Some of the hot regions, without the totals of their stores. */
    private record Selection(Map<String, Peers> asPeer, Map<String, Peers> asLeader) {}

    private record Peers(int regionsCount, List<HotPeer> statistics) {}

    private static Map<String, Peers> only(Map<String, HotApi.HotStore> stores, Set<Long> regions) {
        Map<String, Peers> kept = new LinkedHashMap<>();
        stores.forEach((store, load) -> {
            List<HotPeer> peers =
                    Stream.ofNullable(load)
                            .flatMap(one -> one.statistics().stream())
                            .filter(peer -> regions.contains(peer.regionId()))
                            .toList();
            kept.put(store, new Peers(peers.size(), peers));
        });
        return kept;
    }

    /** Returns the arguments as the values of a parameter. */
    private static String filter(Invocation call, String parameter, String what) {
        return call.arguments().stream()
                .map(word -> parameter + "=" + Ids.decimal(word, what, "pdctl hot write 1"))
                .collect(Collectors.joining("&"));
    }
}
