package org.pdtoolkit.ctl.command.store;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.DependentValues;
import org.pdtoolkit.ctl.cli.HotspotTables;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.StoreStatus;

/** {@code store limit}: shows and sets how many peers a store may add and remove per minute. */
final class StoreLimits {

    private static final List<String> TYPES = List.of("add-peer", "remove-peer");
    private static final String ALL = "all";
    private static final String EXAMPLE = "for example: pdctl store limit 1 30 add-peer";

    /** The highest rate that pd-ctl sets for all stores. */
    private static final int RATE_FOR_ALL_MAX = 200;

    private StoreLimits() {}

    static CommandNode node() {
        return CommandNode.command(
                        "limit",
                        "Shows or sets store limits, in peers per minute.",
                        StoreLimits::run)
                .collected()
                .varargs(
                        "[ID|all] [KEY VALUE...] [RATE] [TYPE]",
                        "without a rate, shows the limits",
                        new DependentValues(List.of(ALL, "@stores"), StoreLimits::next))
                .flag("--force", "allow a rate above " + RATE_FOR_ALL_MAX + " for all")
                .about(
                        "TYPE is add-peer or remove-peer; by default both are set. KEY"
                                + " VALUE pairs after 'all' select the stores that have any of"
                                + " these labels.")
                .example("pdctl store limit", "pdctl store limit 1 30", "pdctl store limit all 20");
    }

    /** Returns the completion candidates for the word after {@code typed}. */
    private static List<String> next(List<String> typed) {
        if (typed.isEmpty()) {
            return List.of(ALL, "@stores");
        }
        if (typed.size() % 2 == 1) {
            boolean ended = typed.getLast().endsWith("-peer");
            return ended ? List.of() : List.of("15", "30", "60");
        }
        if (typed.getLast().matches("[\\d.]+")) {
            return List.of("add-peer", "remove-peer");
        }
        return typed.get(0).equals(ALL) ? List.of("@label_values") : List.of();
    }

    static void run(Invocation call) {
        run(call, new ArrayList<>(call.arguments()), call.flag("--force"));
    }

    /** Runs {@code stores set limit}, for which pd-ctl has no maximum rate. */
    static void setAll(Invocation call) {
        if (call.arguments().isEmpty()) {
            throw CtlException.usage("RATE is missing", EXAMPLE);
        }
        List<String> words = new ArrayList<>(List.of(ALL));
        words.addAll(call.arguments());
        run(call, words, true);
    }

    private static void run(Invocation call, List<String> words, boolean force) {
        String type = takeType(words);
        if (words.size() == 1) {
            if (!words.get(0).equals(ALL)) {
                StoreCommand.id(words.get(0));
            }
            if (!type.isEmpty()) {
                throw CtlException.usage("RATE is missing", EXAMPLE);
            }
            call.note("no RATE was given, so no limit is changed");
        }
        if (words.size() <= 1) {
            String query = type.isEmpty() ? "" : "type=" + type;
            ApiCommands.show(
                    call,
                    "get the store limits",
                    StoreApi.LIMITS.query(query),
                    HotspotTables::fromStoreToMetric);
            return;
        }
        JsonNumber rate = rate(words.removeLast());
        String whom = words.remove(0);
        Map<String, Object> body = new TreeMap<>();
        body.put("rate", rate);
        if (!type.isEmpty()) {
            body.put("type", type);
        }
        if (!whom.equals(ALL)) {
            if (!words.isEmpty()) {
                throw CtlException.usage(
                        "labels are only allowed after 'all'",
                        "for example: pdctl store limit all zone z1 30");
            }
            WriteResults.post(
                    call,
                    "set the store limit",
                    StoreApi.SET_LIMIT.at(StoreCommand.id(whom)),
                    body);
            return;
        }
        if (!force && Double.parseDouble(rate.text()) > RATE_FOR_ALL_MAX) {
            throw CtlException.usage(
                    "the rate "
                            + rate
                            + " is too high for all stores; expected at most "
                            + RATE_FOR_ALL_MAX
                            + ", because a higher rate raises latency and makes operators time out",
                    "set the limit of single stores, or pass --force");
        }
        if (!words.isEmpty()) {
            Map<String, String> labels = StoreCommand.labels(words);
            requireMatchingStore(call, labels);
            body.put("labels", labels);
        }
        WriteResults.post(call, "set the store limit", StoreApi.SET_LIMITS, body);
    }

    /** Removes the final TYPE from the arguments and returns it, or returns an empty string. */
    private static String takeType(List<String> words) {
        int last = words.size() - 1;
        if (last >= 0 && TYPES.contains(words.get(last))) {
            return words.remove(last);
        }
        if (last >= 2
                && last % 2 == 0
                && isNumber(words.get(last - 1))
                && !isNumber(words.get(last))) {
            throw CtlException.usage(
                    "'"
                            + words.get(last)
                            + "' is not a valid limit type; expected add-peer or remove-peer",
                    EXAMPLE);
        }
        return "";
    }

    private static boolean isNumber(String text) {
        return Values.numberOrText(text) instanceof JsonNumber;
    }

    private static JsonNumber rate(String text) {
        if (Values.numberOrText(text) instanceof JsonNumber rate
                && Double.parseDouble(rate.text()) > 0) {
            return rate;
        }
        throw CtlException.usage(
                "'" + text + "' is not a valid rate; expected a number above 0", EXAMPLE);
    }

    /** Rejects labels that select no store, for which PD would report success. */
    private static void requireMatchingStore(Invocation call, Map<String, String> labels) {
        List<StoreStatus> stores;
        try {
            stores = StoreStatus.readListed(call.client());
        } catch (CtlException e) {
            if (e.isMissingRoute()) {
                return;
            }
            throw e;
        }
        for (StoreStatus store : stores) {
            // TiKV sets no engine label.
            Map<String, String> own = new HashMap<>(Map.of("engine", "tikv"));
            own.putAll(store.info().labels());
            if (!Collections.disjoint(own.entrySet(), labels.entrySet())) {
                return;
            }
        }
        throw CtlException.notFound(
                "no store has any of the labels " + labels, "'pdctl label' lists the labels");
    }
}
