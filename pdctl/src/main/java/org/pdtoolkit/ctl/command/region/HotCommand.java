package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.HotspotTables;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.MemberClient;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.View;

/** {@code hot}: shows current and past hotspots. */
public final class HotCommand {
    private static final String HOT = "/pd/api/v1/hotspot/";
    private static final String GET = "get the hotspots";
    private static final String HISTORY = "pdctl hot history 1629294000000 1631980800000";

    /** Maps each history filter on the command line to its field in PD's request. */
    private static final Map<String, String> FILTERS =
            new TreeMap<>(
                    Map.of(
                            "hot_region_type", "hot_region_type",
                            "region_id", "region_ids",
                            "store_id", "store_ids",
                            "peer_id", "peer_ids",
                            "is_leader", "is_leaders",
                            "is_learner", "is_learners"));

    private static final Set<String> BOOLEAN_FILTERS = Set.of("is_leaders", "is_learners");

    private HotCommand() {}

    public static CommandNode node() {
        return CommandNode.group("hot", "Shows hot regions and store load.")
                .with(
                        regions("write", "Shows the hot write regions.")
                                .example("pdctl hot write", "pdctl hot write 1 2"))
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
                .with(
                        CommandNode.command(
                                        "history",
                                        "Shows the hot region history.",
                                        HotCommand::history)
                                .argument("START", "start time in milliseconds since 1970")
                                .argument("END", "end time in milliseconds since 1970")
                                .varargs("[KEY VALUE]...", "filters")
                                .about(
                                        "KEY is hot_region_type (read or write),"
                                                + " region_id, store_id, peer_id (ids may be"
                                                + " comma-separated), is_leader or is_learner.",
                                        "Each member stores the history from its time as"
                                                + " leader, so all addresses in -u are queried.")
                                .example(HISTORY, HISTORY + " hot_region_type read store_id 1,2"));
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

    private static void history(Invocation call) {
        List<String> words = call.arguments();
        Map<String, Object> query = new TreeMap<>();
        query.put("start_time", Values.number(words.get(0), "time", HISTORY));
        query.put("end_time", Values.number(words.get(1), "time", HISTORY));
        for (String field : BOOLEAN_FILTERS) {
            query.put(field, List.of(true, false));
        }
        for (int i = 2; i < words.size(); i += 2) {
            String field = FILTERS.get(words.get(i));
            if (field == null || i + 1 == words.size()) {
                throw CtlException.usage(
                        field == null
                                ? "'"
                                        + words.get(i)
                                        + "' is not a valid filter; expected one of "
                                        + FILTERS.keySet()
                                : "the value of " + words.get(i) + " is missing",
                        "for example: " + HISTORY + " region_id 2");
            }
            query.put(field, filter(field, words.get(i + 1)));
        }
        Request request =
                new Request(
                        "get the hot region history",
                        "GET",
                        HOT + "regions/history",
                        Json.compact(query));
        List<Object> all = new ArrayList<>();
        for (Endpoint endpoint : call.settings().endpoints()) {
            String body = MemberClient.client(call, endpoint).call(request).body();
            all.addAll(Json.list(Json.parse(body), "history_hot_region"));
        }
        Comparator<Object> newest = Comparator.comparing(entry -> number(entry, "update_time"));
        all.sort(newest.reversed().thenComparing(entry -> number(entry, "region_id")));
        Map<String, Object> found = new TreeMap<>();
        found.put("history_hot_region", all.isEmpty() ? null : all);
        call.show(View.body(Json.compact(found) + "\n"));
    }

    private static Object filter(String field, String value) {
        if (field.equals("hot_region_type")) {
            return List.of(value);
        }
        if (BOOLEAN_FILTERS.contains(field)) {
            return List.of(Values.parseBoolean(value, HISTORY + " is_leader true"));
        }
        List<Object> ids = new ArrayList<>();
        for (String id : value.split(",", -1)) {
            ids.add(
                    new Json.Num(
                            Ids.decimal(
                                    id, field.replace("_ids", " id"), HISTORY + " region_id 1,2")));
        }
        return ids;
    }

    private static long number(Object entry, String name) {
        return Json.field(entry, name) instanceof Json.Num number
                ? Long.parseUnsignedLong(number.text())
                : 0;
    }
}
