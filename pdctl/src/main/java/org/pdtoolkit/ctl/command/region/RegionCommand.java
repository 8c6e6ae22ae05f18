package org.pdtoolkit.ctl.command.region;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.KeyArgument;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.keys.Keys;

/** {@code region}: looks up and lists regions. */
public final class RegionCommand {
    private static final String REGION = "/pd/api/v1/region/";
    static final String REGIONS = "/pd/api/v1/regions";
    private static final String EXAMPLE = "pdctl region 2";
    private static final int SCAN = 1_024;
    private static final int TOP_DEFAULT = 16;
    private static final List<String> CHECKS =
            List.of(
                    "miss-peer",
                    "extra-peer",
                    "down-peer",
                    "learner-peer",
                    "pending-peer",
                    "offline-peer",
                    "empty-region",
                    "oversized-region",
                    "undersized-region",
                    "hist-size",
                    "hist-keys");
    private static final Set<String> HISTOGRAMS = Set.of("hist-size", "hist-keys");
    private static final List<String> PARTS = List.of("all", "leader", "learner", "pending");
    private static final List<String> FLOWS = List.of("byte", "query");

    private RegionCommand() {}

    public static CommandNode node() {
        CommandNode node =
                listing(
                                CommandNode.command(
                                                "region",
                                                "Shows one region, or all.",
                                                RegionCommand::show)
                                        .readsBundle())
                        .optional("ID", "the region id; default: all regions", List.of())
                        .example(EXAMPLE, "pdctl region --table shop.orders")
                        .with(key())
                        .with(keys())
                        .with(
                                listing(
                                                CommandNode.command(
                                                                "scan",
                                                                "Lists all regions, page by page.",
                                                                RegionCommand::scan)
                                                        .readsBundle())
                                        .example("pdctl region scan"))
                        .with(check())
                        .with(
                                withNoForward(
                                                CommandNode.command(
                                                                "sibling",
                                                                "Shows the regions adjacent"
                                                                        + " to a region.",
                                                                RegionCommand::sibling)
                                                        .readsBundle())
                                        .argument("ID", "the region id")
                                        .example("pdctl region sibling 2"))
                        .with(store())
                        .with(RegionsOfKeyspace.node())
                        .with(TiflashKeys.node())
                        .with(RegionMapCommand.node())
                        .with(RegionHistoryCommand.node())
                        .with(
                                withNoForward(
                                                CommandNode.command(
                                                                "range-holes",
                                                                "Lists the key ranges that no"
                                                                        + " region covers.",
                                                                RegionCommand::holes)
                                                        .collected())
                                        .example("pdctl region range-holes"));
        flowTop(node, "topread", "Lists the regions with the most reads.", "read");
        flowTop(node, "topwrite", "Lists the regions with the most writes.", "write");
        top(node, "topconfver", "Lists the regions with the highest conf_ver.", "confver");
        top(node, "topversion", "Lists the regions with the highest epoch version.", "version");
        top(node, "topsize", "Lists the largest regions.", "size");
        top(node, "topkeys", "Lists the regions with the most keys.", "keys");
        top(node, "topcpu", "Lists the regions with the highest CPU usage.", "cpu");
        return node;
    }

    static CommandNode withNoForward(CommandNode node) {
        return node.flag(
                "--no-forward", "let a follower respond instead of forwarding to the leader");
    }

    private static CommandNode listing(CommandNode node) {
        return TableOption.addTo(withNoForward(node));
    }

    static Response get(Invocation call, String path) {
        return call.flag("--no-forward")
                ? call.client().getLocal("get the regions", path)
                : call.client().get("get the regions", path);
    }

    static void regions(Invocation call, String path) {
        RegionsOfTable table = RegionsOfTable.read(call);
        if (table == null) {
            call.show(RegionView.of(get(call, path).body(), call.names()));
        } else {
            table.showPartOf(path, region -> true);
        }
    }

    private static void holes(Invocation call) {
        call.show(
                new RangeHolesView(
                        get(call, REGIONS + "/range-holes").body() + "\n",
                        call.names(),
                        call.isForPeople()));
    }

    private static void plain(Invocation call, String path) {
        ApiCommands.show(call, get(call, path));
    }

    private static String id(String text) {
        return Ids.decimal(text, "region id", EXAMPLE);
    }

    private static void show(Invocation call) {
        List<String> arguments = call.arguments();
        if (!call.flag(TableOption.FLAG) && arguments.isEmpty()) {
            regions(call, REGIONS);
        } else if (!call.flag(TableOption.FLAG)) {
            String id = id(arguments.get(0));
            showOne(call, "id/" + id, "region " + id + " does not exist");
        } else if (arguments.isEmpty()) {
            RegionsOfTable.read(call).showAll();
        } else {
            throw CtlException.usage(
                    "--table cannot be combined with a region id", "omit one of them");
        }
    }

    private static CommandNode format(CommandNode node) {
        return node.option("--format", "FORMAT", "key format: hex (default), raw, encode or table");
    }

    private static CommandNode key() {
        return format(
                        withNoForward(
                                CommandNode.command(
                                                "key",
                                                "Shows the region that contains a key.",
                                                RegionCommand::byKey)
                                        .readsBundle()))
                .argument("KEY", "the key in hex or by name, unless --format is given")
                .example(
                        "pdctl region key 7480000000000000FF2D",
                        "pdctl region key --format raw k05")
                .about(
                        "A name is a key as pdctl shows it, such as 'shop.orders row"
                                + " 30' for the row with that primary key.");
    }

    private static void byKey(Invocation call) {
        byte[] key = KeyArgument.parse(call, call.argument(0), call.option("--format"));
        showOne(call, "key/" + Keys.urlEncode(key), "PD knows no region that contains the key");
    }

    /** Shows one region. PD's releases return null or a region 0 in place of an error. */
    private static void showOne(Invocation call, String route, String missing) {
        String body = get(call, REGION + route).body();
        if (body.matches("(?s)\\s*(null|\\{\\s*\"id\":\\s*0\\b).*")) {
            throw new CtlException(ExitCode.NOT_FOUND, missing, "'pdctl region' lists the regions");
        }
        call.show(RegionView.of(body, call.names()));
    }

    private static CommandNode keys() {
        return format(
                        withNoForward(
                                CommandNode.command(
                                                "keys",
                                                "Lists the regions in a key range.",
                                                RegionCommand::byKeys)
                                        .readsBundle()))
                .argument("START", "the start key")
                .optional("END", "the end key (exclusive)", List.of())
                .optional("LIMIT", "maximum number of regions, default 16; -1 for all", List.of())
                .dashedArguments()
                .example("pdctl region keys --format raw a k 10");
    }

    private static void byKeys(Invocation call) {
        List<String> words = call.arguments();
        String format = call.option("--format");
        StringBuilder path = new StringBuilder(REGIONS).append("/key?");
        if (words.size() > 1) {
            path.append("end_key=")
                    .append(Keys.urlEncode(KeyArgument.parse(call, words.get(1), format)))
                    .append('&');
        }
        path.append("key=").append(Keys.urlEncode(KeyArgument.parse(call, words.get(0), format)));
        if (words.size() > 2) {
            path.append("&limit=").append(signedLimit(words.get(2)));
        }
        regions(call, path.toString());
    }

    /** Parses a limit of a key range scan, where a negative number means no limit. */
    static String signedLimit(String text) {
        return text.matches("-\\d{1,9}") ? text : limit(text);
    }

    static String limit(String text) {
        if (!text.matches("\\d{1,18}")) {
            throw CtlException.usage(
                    "'" + text + "' is not a valid limit; expected a non-negative integer",
                    "for example: pdctl region topsize 10");
        }
        return text;
    }

    /**
     * Prints each page of regions as it arrives, so that output starts at once on a large cluster.
     */
    private static void scan(Invocation call) {
        if (call.flag(TableOption.FLAG)) {
            RegionsOfTable.read(call).showPages();
            return;
        }
        String from = "";
        do {
            byte[] key = Keys.parse(from, "hex");
            String path = REGIONS + "/key?key=" + Keys.urlEncode(key) + "&limit=" + SCAN;
            String body = get(call, path).body();
            List<?> regions = Json.list(Json.parse(body), "regions");
            if (regions.isEmpty()) {
                return;
            }
            call.show(RegionView.of(body, call.names()));
            from = Json.text(regions.get(regions.size() - 1), "end_key");
        } while (!from.isEmpty());
    }

    private static CommandNode check() {
        return listing(
                        CommandNode.command(
                                        "check",
                                        "Lists the regions that fail a given check.",
                                        RegionCommand::checked)
                                .readsBundle())
                .argument("PROBLEM", "a check such as miss-peer, or hist-size or hist-keys", CHECKS)
                .optional("BOUND", "the histogram's bucket width, in MiB or keys", List.of())
                .example("pdctl region check miss-peer", "pdctl region check hist-size 10");
    }

    private static void checked(Invocation call) {
        String problem = call.argument(0);
        if (!CHECKS.contains(problem)) {
            throw CtlException.usage(
                    "'" + problem + "' is not a valid check; expected " + String.join(", ", CHECKS),
                    "for example: pdctl region check miss-peer");
        }
        String path = REGIONS + "/check/" + problem;
        if (call.flag(TableOption.FLAG)) {
            if (HISTOGRAMS.contains(problem)) {
                throw CtlException.usage(
                        "--table cannot be combined with " + problem,
                        "'pdctl region topsize --table DB.TABLE' lists the sizes");
            }
            regions(call, path);
        } else if (HISTOGRAMS.contains(problem)) {
            String usual = problem.equals("hist-size") ? "10" : "10000";
            List<String> words = call.arguments();
            plain(call, path + "?bound=" + (words.size() > 1 ? limit(words.get(1)) : usual));
        } else {
            String body = get(call, path).body();
            call.show(RegionView.of(body, call.names()));
            if (call.client().connection().isOffline()) {
                noteIfCut(call, Json.parse(body));
            }
        }
    }

    private static void noteIfCut(Invocation call, Object list) {
        long count = JsonNumbers.unsigned(list, "count");
        int listed = Json.list(list, "regions").size();
        if (listed < count) {
            call.note(
                    "the bundle has only "
                            + listed
                            + " of the "
                            + count
                            + " regions of this list; 'region scan' lists all regions");
        }
    }

    private static void sibling(Invocation call) {
        regions(call, REGIONS + "/sibling/" + id(call.argument(0)));
    }

    private static CommandNode store() {
        return listing(
                        CommandNode.command(
                                        "store",
                                        "Lists the regions with a peer on a store.",
                                        RegionCommand::onStore)
                                .readsBundle())
                .argument("ID", "the store id", CompletionSource.STORES)
                .option("--type", "TYPE", "peer type: all, leader, learner or pending")
                .example("pdctl region store 1 --type leader");
    }

    private static void onStore(Invocation call) {
        String type = call.option("--type") == null ? "all" : call.option("--type");
        if (!PARTS.contains(type)) {
            throw CtlException.usage(
                    "'" + type + "' is not a valid type; expected all, leader, learner or pending",
                    "for example: pdctl region store 1 --type leader");
        }
        String id = Ids.decimal(call.argument(0), "store id", "pdctl region store 1");
        String path = REGIONS + "/store/" + id + "?type=" + type;
        if (type.equals("all")) {
            regions(call, path);
            return;
        }
        // Older releases of PD ignore the type.
        Predicate<Object> wanted = region -> hasPeer(region, id, type);
        RegionsOfTable table = RegionsOfTable.read(call);
        if (table != null) {
            table.showPartOf(path, wanted);
            return;
        }
        String body = get(call, path).body();
        List<?> all = Json.list(Json.parse(body), "regions");
        List<?> kept = all.stream().filter(wanted).toList();
        if (kept.size() < all.size()) {
            body = Json.compact(new TreeMap<>(Map.of("count", kept.size(), "regions", kept)));
        }
        call.show(RegionView.of(body, call.names()));
    }

    private static boolean hasPeer(Object region, String store, String type) {
        List<?> peers =
                switch (type) {
                    case "leader" -> Collections.singletonList(Json.field(region, "leader"));
                    case "pending" -> Json.list(region, "pending_peers");
                    default ->
                            Json.list(region, "peers").stream()
                                    .filter(peer -> Json.text(peer, "role_name").equals("Learner"))
                                    .toList();
                };
        return peers.stream()
                .anyMatch(
                        peer ->
                                JsonNumbers.unsigned(peer, "store_id")
                                        == Long.parseUnsignedLong(store));
    }

    private static void top(CommandNode parent, String name, String summary, String route) {
        parent.with(
                listing(
                                CommandNode.command(
                                                name,
                                                summary,
                                                call -> showTop(call, route, call.arguments()))
                                        .readsBundle())
                        .optional("LIMIT", "number of regions, default 16", List.of())
                        .example("pdctl region " + name + " 10"));
    }

    private static void showTop(Invocation call, String route, List<String> words) {
        String limit = words.isEmpty() ? null : limit(words.get(0));
        if (call.flag(TableOption.FLAG)) {
            RegionsOfTable.read(call)
                    .showTop(route, limit == null ? TOP_DEFAULT : Long.parseLong(limit));
        } else {
            regions(call, REGIONS + "/" + route + (limit == null ? "" : "?limit=" + limit));
        }
    }

    private static void flowTop(CommandNode parent, String name, String summary, String route) {
        parent.with(
                listing(
                                CommandNode.command(
                                                name,
                                                summary,
                                                call -> {
                                                    List<String> words = call.arguments();
                                                    boolean named =
                                                            !words.isEmpty()
                                                                    && FLOWS.contains(words.get(0));
                                                    String by =
                                                            named && words.get(0).equals("query")
                                                                    ? "query"
                                                                    : "flow";
                                                    List<String> rest =
                                                            named
                                                                    ? words.subList(1, words.size())
                                                                    : words;
                                                    showTop(call, route + by, rest);
                                                })
                                        .readsBundle())
                        .optional("BY", "byte (default) or query", FLOWS)
                        .optional("LIMIT", "number of regions, default 16", List.of())
                        .example("pdctl region " + name + " query 10"));
    }
}
