package org.pdtoolkit.ctl.command.region;

import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.HotspotTables;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;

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
                                .example("pdctl hot store"))
                .with(
                        CommandNode.command(
                                        "buckets",
                                        "Shows the hot buckets within regions.",
                                        call -> ApiCommands.show(call, GET, buckets(call)))
                                .varargs("REGION...", "only these regions")
                                .example("pdctl hot buckets 2"))
                .with(HotHistoryCommand.node());
    }

    private static void stores(Invocation call) {
        ApiCommands.show(
                call, "get the store load", HOT + "stores", HotspotTables::fromMetricToStore);
    }

    private static CommandNode regions(String name, String summary) {
        return CommandNode.command(
                        name,
                        summary,
                        call ->
                                ApiCommands.show(
                                        call,
                                        GET,
                                        filteredPath(
                                                call, "regions/" + name, "store_id", "store id"),
                                        HotspotTables::hotRegions))
                .varargs("STORE...", "only these stores");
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
