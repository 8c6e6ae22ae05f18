package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.HealthNotes;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.KeyArgument;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Body;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.region.Region;

/** {@code region}: looks up and lists regions. */
public final class RegionCommand {

    private static final String EXAMPLE = "pdctl region 2";
    private static final String NO_FORWARD = "--no-forward";
    private static final String NO_FORWARD_HELP =
            "let a follower respond instead of forwarding to the leader";
    private static final int SCAN = 1_024;
    private static final int TOP_DEFAULT = 16;
    private static final int PARSED_BYTES_MAX = 16 << 20;
    private static final List<String> HISTOGRAMS = List.of("hist-size", "hist-keys");
    private static final List<String> CHECKS =
            Stream.concat(RegionFilter.CHECKS.stream(), HISTOGRAMS.stream()).toList();
    private static final List<String> PARTS = List.of("all", "leader", "learner", "pending");
    private static final List<String> FLOWS = List.of("byte", "query");

    private RegionCommand() {}

    public static CommandNode node() {
        CommandNode node =
                CommandNode.command(
                        "region",
                        "Shows one region, or filters and sorts all.",
                        RegionCommand::show);
        RegionListing.addFlags(listing(node))
                .about(
                        "A region must pass all filters, and match one value of each"
                                + " comma-separated list. A row is the region's last heartbeat; on"
                                + " a terminal it also shows silent stores and a lost quorum. EPOCH"
                                + " is version.conf_ver, which splits and peer changes raise.")
                .optional("ID", "the region id; default: all regions", List.of())
                .example(
                        "pdctl region --store 1 --sort write --limit 3 --wide",
                        EXAMPLE,
                        "pdctl region --table shop.orders --check no-quorum")
                .with(key())
                .with(keys());
        listing(node.subcommand("scan", "Lists all regions, page by page.", RegionCommand::scan))
                .example("pdctl region scan");
        node.with(check());
        node.subcommand(
                        "sibling",
                        "Shows the regions adjacent to a region.",
                        RegionCommand::sibling)
                .readsBundle()
                .flag(NO_FORWARD, NO_FORWARD_HELP)
                .argument("ID", "the region id")
                .example("pdctl region sibling 2");
        node.with(store())
                .with(RegionsOfKeyspace.node())
                .with(TiflashKeys.node())
                .with(RegionMapCommand.node())
                .with(RegionHistoryCommand.node());
        node.subcommand(
                        "range-holes",
                        "Lists the key ranges that no region covers.",
                        RegionCommand::holes)
                .collected()
                .flag(NO_FORWARD, NO_FORWARD_HELP)
                .example("pdctl region range-holes");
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
        return node.flag(NO_FORWARD, NO_FORWARD_HELP);
    }

    private static CommandNode listing(CommandNode node) {
        return TableOption.addTo(withNoForward(node)).readsBundle();
    }

    static Response get(Invocation call, Route<?> path) {
        return call.flag(NO_FORWARD)
                ? call.client().callLocal("get the regions", path)
                : call.client().call("get the regions", path);
    }

    /** Returns a list of any length. A bundle would order a streamed list differently. */
    private static Body list(Invocation call, Route<?> path) {
        return call.settings().connection().isOffline()
                ? Body.of(get(call, path).body())
                : download(call, path, Long.MAX_VALUE);
    }

    private static Body download(Invocation call, Route<?> path, long bytesMax) {
        RegionLists lists = new RegionLists(call.client(), call.flag(NO_FORWARD));
        return call.withProgress("reading the regions", () -> lists.download(path, bytesMax));
    }

    static void regions(Invocation call, Route<?> path) {
        RegionsOfTable table = RegionsOfTable.read(call);
        if (table == null) {
            showList(call, list(call, path), null);
        } else {
            table.showPartOf(path, region -> true);
        }
    }

    /** Prints a list, and on a terminal how many of all regions it has. */
    static void showList(Invocation call, Body body, RegionOrder order) {
        showList(call, body, order, regions -> "");
    }

    private static void showList(
            Invocation call, Body body, RegionOrder order, Function<List<Region>, String> ending) {
        RegionView.of(call, order).show(call, body);
        if (call.isTableForPeople()) {
            List<Region> regions =
                    RegionScan.list(body).stream().filter(one -> one.id() != 0).toList();
            long total = new RegionLists(call.failFastClient(), call.flag(NO_FORWARD)).count();
            call.session()
                    .console()
                    .note(RegionPrinter.summary(regions.size(), total) + ending.apply(regions));
        }
    }

    static CtlException unknownStore(String id) {
        return CtlException.notFound(
                "store " + id + " does not exist", "'pdctl store' lists the stores");
    }

    private static void holes(Invocation call) {
        call.show(
                new RangeHolesView(
                        get(call, RegionApi.HOLES).body() + "\n",
                        call.names(),
                        call.isForPeople()));
    }

    private static void histogram(Invocation call, Route<?> path) {
        Response response = get(call, path);
        if (call.isForPeople()) {
            call.show(new TabularResponse(response.body(), Table::of));
        } else {
            ApiCommands.show(call, response);
        }
    }

    private static String id(String text) {
        return Ids.decimal(text, "region id", EXAMPLE);
    }

    private static void show(Invocation call) {
        List<String> arguments = call.arguments();
        boolean selects = call.flag(TableOption.FLAG) || RegionListing.hasFlags(call);
        if (!arguments.isEmpty() && selects) {
            throw CtlException.usage(
                    (call.flag(TableOption.FLAG) ? "--table" : "the flags of the list")
                            + " cannot be combined with a region id",
                    "omit one of them");
        } else if (!arguments.isEmpty()) {
            String id = id(arguments.get(0));
            showOne(call, RegionApi.BY_ID.at(id), "region " + id + " does not exist");
        } else {
            // A bundle streams its list without the count.
            Body body =
                    selects || call.settings().connection().isOffline()
                            ? null
                            : download(call, RegionApi.REGIONS, wholeListBytesMax(call));
            if (body == null) {
                RegionListing.run(call, RegionFilters.of(call));
            } else {
                showList(call, body, null);
            }
        }
    }

    /** Returns the size above which the list of all regions is read and printed in parts. */
    private static long wholeListBytesMax(Invocation call) {
        if (call.settings().jq() != null) {
            return Long.MAX_VALUE;
        }
        Format format = call.settings().format();
        boolean unparsed =
                (format == null || format == Format.RAW)
                        && !call.session().console().tty().out()
                        && !call.flag(GlobalOptions.NAMES);
        return unparsed ? Runtime.getRuntime().maxMemory() / 4 : PARSED_BYTES_MAX;
    }

    private static CommandNode keyed(String name, String summary, Action action) {
        return withNoForward(CommandNode.command(name, summary, action))
                .readsBundle()
                .option("--format", "FORMAT", "key format: hex (default), raw, encode or table");
    }

    private static CommandNode key() {
        return keyed("key", "Shows the region that contains a key.", RegionCommand::byKey)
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
        showOne(
                call,
                RegionApi.BY_KEY.atEncoded(Keys.urlEncode(key)),
                "PD knows no region that contains the key");
    }

    /** Shows one region. PD's releases return null or a region 0 in place of an error. */
    private static void showOne(Invocation call, Route<?> route, String missing) {
        String body = get(call, route).body();
        if (body.matches("(?s)\\s*(null|\\{\\s*\"id\":\\s*0\\b).*")) {
            throw CtlException.notFound(missing, "'pdctl region' lists the regions");
        }
        RegionView view = RegionView.of(call, null);
        view.show(call, body);
        if (view.states() != null && call.isForPeople()) {
            RegionDetail.show(call, RegionScan.list(body).get(0), view.states());
        }
    }

    private static CommandNode keys() {
        return keyed("keys", "Lists the regions in a key range.", RegionCommand::byKeys)
                .argument("START", "the start key")
                .optional("END", "the end key (exclusive)", List.of())
                .optional("LIMIT", "maximum number of regions, default 16; -1 for all", List.of())
                .dashedArguments()
                .example("pdctl region keys --format raw a k 10");
    }

    private static void byKeys(Invocation call) {
        List<String> words = call.arguments();
        String format = call.option("--format");
        StringBuilder path = new StringBuilder();
        byte[] end = words.size() > 1 ? KeyArgument.parse(call, words.get(1), format) : new byte[0];
        if (words.size() > 1) {
            path.append("end_key=").append(Keys.urlEncode(end)).append('&');
        }
        path.append("key=").append(Keys.urlEncode(KeyArgument.parse(call, words.get(0), format)));
        if (words.size() > 2) {
            path.append("&limit=").append(signedLimit(words.get(2)));
        }
        showList(
                call,
                list(call, RegionApi.SCAN.query(path.toString())),
                null,
                regions -> {
                    Bytes reached = regions.isEmpty() ? Bytes.EMPTY : regions.getLast().endKey();
                    boolean more =
                            !reached.isEmpty()
                                    && (end.length == 0 || reached.compareTo(Bytes.wrap(end)) < 0);
                    return more && !words.contains("-1") ? "; more follow with the LIMIT -1" : "";
                });
    }

    /** Parses a limit of a key range scan, where a negative number means no limit. */
    static String signedLimit(String text) {
        return text.matches("-\\d{1,9}") ? text : limit(text);
    }

    static String limit(String text) {
        if (!text.matches("\\d{1,18}")) {
            throw CtlException.invalid(
                    text, "limit", "a non-negative integer", "pdctl region topsize 10");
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
        RegionView view = RegionView.of(call, null);
        Bytes from = Bytes.EMPTY;
        do {
            Route<?> path =
                    RegionApi.SCAN.query(
                            "key=" + Keys.urlEncode(from.toArray()) + "&limit=" + SCAN);
            Body body = list(call, path);
            List<Bytes> ends = new ArrayList<>();
            body.parse(in -> ends.addAll(RegionApi.endKeys(in)));
            if (ends.isEmpty()) {
                return;
            }
            view.show(call, body);
            from = ends.getLast();
        } while (!from.isEmpty());
    }

    private static CommandNode check() {
        return listing(
                        CommandNode.command(
                                "check",
                                "Lists the regions that fail a given check.",
                                RegionCommand::checked))
                .argument("PROBLEM", "one of the checks above", CHECKS)
                .about(
                        "miss-peer, extra-peer: fewer or more peers than the rules ask for."
                                + " down-peer, pending-peer: the leader reports a peer"
                                + " as down or lagging."
                                + " learner-peer. offline-peer: a peer on a store that"
                                + " is being removed."
                                + " empty-region, oversized-region, undersized-region:"
                                + " by the split and merge"
                                + " settings.",
                        "no-quorum: too many voters are on stopped stores. no-leader: that, or the"
                                + " leader's store has stopped, or the first heartbeat is overdue."
                                + " not-reported: this PD leader has had no heartbeat."
                                + " isolation: more voters"
                                + " share a zone, rack or host than necessary."
                                + " misplaced: the region breaks a placement rule by its"
                                + " counts, labels, roles, leader or isolation level.",
                        "hist-size and hist-keys count the regions by size and by keys.")
                .optional("BOUND", "the histogram's bucket width, in MiB or keys", List.of())
                .example("pdctl region check miss-peer", "pdctl region check hist-size 10");
    }

    private static void checked(Invocation call) {
        String problem = call.argument(0).toLowerCase(Locale.ROOT);
        if (!CHECKS.contains(problem)) {
            throw CtlException.invalid(
                    problem, "check", String.join(", ", CHECKS), "pdctl region check miss-peer");
        }
        Route<?> path = RegionApi.CHECK.at(problem);
        if (!RegionFilter.LISTED_CHECKS.contains(problem) && !HISTOGRAMS.contains(problem)) {
            RegionListing.run(call, RegionFilter.ofChecks(Set.of(problem)));
        } else if (call.flag(TableOption.FLAG)) {
            if (HISTOGRAMS.contains(problem)) {
                throw CtlException.usage(
                        "--table cannot be combined with " + problem,
                        "'pdctl region topsize --table DB.TABLE' lists the sizes");
            }
            regions(call, path);
        } else if (HISTOGRAMS.contains(problem)) {
            String usual = problem.equals("hist-size") ? "10" : "10000";
            List<String> words = call.arguments();
            histogram(
                    call, path.query("bound=" + (words.size() > 1 ? limit(words.get(1)) : usual)));
        } else {
            Body body = list(call, path);
            showList(call, body, null);
            if (call.client().connection().isOffline()) {
                noteIfCut(call, Json.read(RegionApi.CHECK, body.text()));
            }
            if (call.isForPeople() || call.settings().format() == Format.TABLE) {
                HealthNotes.afterChecks(call, Set.of(problem), false);
            } else {
                HealthNotes.afterRawCheck(call);
            }
        }
    }

    private static void noteIfCut(Invocation call, RegionApi.Regions list) {
        long count = list.count();
        int listed = list.regions().size();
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
        regions(call, RegionApi.SIBLINGS.at(id(call.argument(0))));
    }

    private static CommandNode store() {
        return listing(
                        CommandNode.command(
                                "store",
                                "Lists the regions with a peer on a store.",
                                RegionCommand::onStore))
                .argument("ID", "the store id", CompletionSource.STORES)
                .option("--type", "TYPE", "peer type: all, leader, learner or pending")
                .example("pdctl region store 1 --type leader");
    }

    private static void onStore(Invocation call) {
        String type =
                call.option("--type") == null
                        ? "all"
                        : call.option("--type").toLowerCase(Locale.ROOT);
        if (!PARTS.contains(type)) {
            throw CtlException.invalid(
                    type,
                    "type",
                    "all, leader, learner or pending",
                    "pdctl region store 1 --type leader");
        }
        String id = Ids.decimal(call.argument(0), "store id", "pdctl region store 1");
        Route<?> path = RegionApi.OF_STORE.at(id).query("type=" + type);
        if (call.isForPeople()) {
            requireKnown(call, id);
        }
        if (type.equals("all")) {
            regions(call, path);
            return;
        }
        // Older releases of PD ignore the type.
        Predicate<Region> wanted = region -> hasPeer(region, Long.parseUnsignedLong(id), type);
        RegionsOfTable table = RegionsOfTable.read(call);
        if (table != null) {
            table.showPartOf(path, wanted);
            return;
        }
        Body body = list(call, path);
        if (!RegionScan.list(body).stream().allMatch(wanted)) {
            body = RegionLists.filtered(body, wanted);
        }
        showList(call, body, null);
    }

    /** Scripts get an empty list for an unknown store, as from pd-ctl. */
    private static void requireKnown(Invocation call, String id) {
        long store = Long.parseUnsignedLong(id);
        if (Cancellation.orElse(
                () ->
                        StoreLiveness.read(call.client()).get(store) == null
                                && RegionScan.list(list(call, RegionApi.OF_STORE.at(id))).isEmpty(),
                false)) {
            throw unknownStore(id);
        }
    }

    private static boolean hasPeer(Region region, long store, String type) {
        return switch (type) {
            case "leader" -> region.leader() != null && region.leader().storeId() == store;
            case "pending" ->
                    region.pendingPeers().stream().anyMatch(peer -> peer.storeId() == store);
            default -> region.peerOn(store) != null && region.peerOn(store).isLearner();
        };
    }

    private static void top(CommandNode parent, String name, String summary, String route) {
        listing(parent.subcommand(name, summary, call -> showTop(call, route, call.arguments())))
                .optional("LIMIT", "number of regions, default 16", List.of())
                .example("pdctl region " + name + " 10");
    }

    private static void showTop(Invocation call, String route, List<String> words) {
        String limit = words.isEmpty() ? null : limit(words.get(0));
        if (call.flag(TableOption.FLAG)) {
            RegionsOfTable.read(call)
                    .showTop(
                            RegionOrder.ofRoute(route),
                            limit == null ? TOP_DEFAULT : Long.parseLong(limit));
        } else {
            Route<?> path = RegionApi.TOP.at(route).query(limit == null ? "" : "limit=" + limit);
            showList(call, list(call, path), RegionOrder.ofRoute(route));
        }
    }

    private static void flowTop(CommandNode parent, String name, String summary, String route) {
        listing(parent.subcommand(name, summary, call -> showFlowTop(call, route)))
                .optional("BY", "byte (default) or query", FLOWS)
                .optional("LIMIT", "number of regions, default 16", List.of())
                .example("pdctl region " + name + " query 10");
    }

    private static void showFlowTop(Invocation call, String route) {
        List<String> words = call.arguments();
        boolean named = !words.isEmpty() && FLOWS.contains(words.get(0));
        String by = named && words.get(0).equals("query") ? "query" : "flow";
        showTop(call, route + by, named ? words.subList(1, words.size()) : words);
    }
}
