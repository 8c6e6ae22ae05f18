package org.pdtoolkit.ctl.command.schedule;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.ctl.text.Durations;

/** {@code scheduler}: lists, adds, removes, pauses and configures schedulers. */
public final class SchedulerCommand {

    private static final String EVICT = "evict-leader-scheduler";
    private static final String GRANT = "grant-leader-scheduler";
    private static final String GRANT_HOT = "grant-hot-region-scheduler";
    private static final String SHUFFLE_REGION = "shuffle-region-scheduler";

    private static final String HOT_REGION = "balance-hot-region-scheduler";
    private static final String NAME_OR_ALL = "the scheduler name, or all";
    private static final String POSITIVE = "[1-9]\\d{0,17}";

    /** Internal settings of balance-hot-region-scheduler, which are hidden as in pd-ctl. */
    private static final Set<String> HOT_REGION_INTERNALS =
            Set.of(
                    "max-zombie-rounds",
                    "max-peer-number",
                    "byte-rate-rank-step-ratio",
                    "key-rate-rank-step-ratio",
                    "query-rate-rank-step-ratio",
                    "cpu-rate-rank-step-ratio",
                    "count-rank-step-ratio",
                    "great-dec-ratio",
                    "minor-dec-ratio",
                    "enable-for-tiflash");

    /** The schedulers that take no arguments, with their help summaries. */
    private static final Map<String, String> PLAIN = new LinkedHashMap<>();

    static {
        PLAIN.put("balance-leader-scheduler", "Balances leaders across stores.");
        PLAIN.put("balance-region-scheduler", "Balances regions across stores.");
        PLAIN.put(HOT_REGION, "Balances read and write hotspots.");
        PLAIN.put("balance-witness-scheduler", "Balances witnesses across stores.");
        PLAIN.put("evict-slow-store-scheduler", "Evicts leaders from a slow store.");
        PLAIN.put(
                "evict-slow-trend-scheduler", "Evicts leaders from a store that is slowing down.");
        PLAIN.put(
                "evict-stopping-store-scheduler",
                "Evicts leaders from a store that is shutting down.");
        PLAIN.put("label-scheduler", "Evicts leaders from reject-leader stores.");
        PLAIN.put("random-merge-scheduler", "Merges random adjacent regions, for testing.");
        PLAIN.put("shuffle-leader-scheduler", "Moves leaders at random, for testing.");
        PLAIN.put(SHUFFLE_REGION, "Moves peers at random, for testing.");
        PLAIN.put("transfer-witness-leader-scheduler", "Transfers leaders away from witnesses.");
    }

    private SchedulerCommand() {}

    public static CommandNode node() {
        CommandNode group =
                CommandNode.group("scheduler", "Lists, adds, removes and configures schedulers.");
        group.subcommand("show", "Lists the schedulers.", SchedulerCommand::show)
                .collected("--status paused", "--status disabled")
                .option("--status", "STATUS", "filter by status: paused or disabled")
                .flag("-t", "--timestamp", "with --status: show the pause and resume times")
                .example("pdctl scheduler show", "pdctl scheduler show --status paused");
        group.with(add());
        group.subcommand("remove", "Removes a scheduler.", SchedulerCommand::remove)
                .argument("NAME", "the scheduler name", CompletionSource.SCHEDULERS)
                .example("pdctl scheduler remove " + EVICT);
        group.subcommand("pause", "Pauses a scheduler.", SchedulerCommand::pause)
                .argument("NAME", NAME_OR_ALL, CompletionSource.SCHEDULERS)
                .argument("DURATION", "seconds, or a duration such as 10m", List.of("10m", "1h"))
                .example(
                        "pdctl scheduler pause balance-leader-scheduler 10m",
                        "pdctl scheduler pause all 600");
        group.subcommand("resume", "Resumes a paused scheduler.", call -> delay(call, "0"))
                .argument("NAME", NAME_OR_ALL, CompletionSource.SCHEDULERS)
                .example(
                        "pdctl scheduler resume balance-leader-scheduler",
                        "pdctl scheduler resume all");
        group.with(config());
        group.subcommand(
                        "describe",
                        "Shows a scheduler's status, including why it is idle.",
                        SchedulerCommand::describe)
                .readsBundle()
                .argument("NAME", "the scheduler name", CompletionSource.SCHEDULERS)
                .example("pdctl scheduler describe balance-region-scheduler");
        return group;
    }

    private static void show(Invocation call) {
        String status = call.option("--status");
        if (status == null || status.isEmpty()) {
            call.show(SchedulerList.read(call.client()));
            return;
        }
        status = status.toLowerCase(Locale.ROOT);
        if (!status.equals("paused") && !status.equals("disabled")) {
            // PD would list every scheduler, as if all of them had this status.
            throw CtlException.invalid(
                    status, "status", "paused or disabled", "pdctl scheduler show --status paused");
        }
        String query = "status=" + status + (call.flag("--timestamp") ? "&timestamp=true" : "");
        plain(call, SchedulingApi.SCHEDULERS.query(query));
    }

    private static void plain(Invocation call, Route<?> route) {
        ApiCommands.show(call, "get the schedulers", route);
    }

    private static void describe(Invocation call) {
        plain(call, SchedulingApi.DIAGNOSIS.at(call.argument(0)));
    }

    private static CommandNode add() {
        CommandNode add = CommandNode.group("add", "Adds a scheduler.");
        PLAIN.forEach((name, summary) ->
                add.subcommand(name, summary, call -> create(call, Map.of("name", name)))
                        .example("pdctl scheduler add " + name));
        RangeSchedulers.addTo(add);
        add.with(forStore(EVICT, "Evicts all leaders from a store."))
                .with(forStore(GRANT, "Transfers leaders to a store."));
        add.subcommand(
                        "shuffle-hot-region-scheduler",
                        "Moves hot regions at random, for testing.",
                        SchedulerCommand::addShuffleHot)
                .optional("LIMIT", "maximum concurrent operators, default 1", List.of())
                .example("pdctl scheduler add shuffle-hot-region-scheduler 2");
        add.subcommand(
                        GRANT_HOT,
                        "Keeps hot regions on the given stores.",
                        SchedulerCommand::addGrantHot)
                .argument("LEADER", "the store for the leaders", CompletionSource.STORES)
                .argument("PEERS", "the stores for the peers, comma-separated")
                .example("pdctl scheduler add grant-hot-region-scheduler 1 2,3");
        return add;
    }

    static void create(Invocation call, Map<String, ?> body) {
        WriteResults.post(call, "add the scheduler", SchedulingApi.ADD_SCHEDULER, body);
    }

    private static CommandNode forStore(String name, String summary) {
        return CommandNode.command(name, summary, call -> addStore(call, name, call.argument(0)))
                .argument("STORE", "the store id", CompletionSource.STORES)
                .example("pdctl scheduler add " + name + " 1");
    }

    /**
     * Adds a store to the evict-leader or grant-leader scheduler. A single scheduler instance
     * handles all stores, so the scheduler is created only if it is not running yet.
     */
    private static void addStore(Invocation call, String name, String store) {
        Map<String, Object> body = storeBody(name, store);
        if (call.client().schedulers().contains(name)) {
            extend(call, name, body);
        } else {
            create(call, body);
        }
    }

    private static Map<String, Object> storeBody(String name, String store) {
        return new TreeMap<>(Map.of("name", name, "store_id", storeId(store)));
    }

    private static void extend(Invocation call, String name, Map<String, Object> body) {
        WriteResults.post(
                call, "add the store to the scheduler", SchedulingApi.SET_CONFIG.at(name), body);
    }

    private static JsonNumber storeId(String text) {
        return new JsonNumber(Ids.decimal(text, "store id", "pdctl scheduler add " + EVICT + " 1"));
    }

    private static void addShuffleHot(Invocation call) {
        JsonNumber limit = limit(call.arguments().isEmpty() ? "1" : call.argument(0));
        create(call, new TreeMap<>(Map.of("name", "shuffle-hot-region-scheduler", "limit", limit)));
    }

    private static void addGrantHot(Invocation call) {
        Map<String, Object> body = new TreeMap<>();
        body.put("name", GRANT_HOT);
        body.put("store-leader-id", call.argument(0));
        body.put("store-id", call.argument(1));
        create(call, body);
    }

    private static void remove(Invocation call) {
        String name = call.argument(0);
        for (String stores : List.of(EVICT, GRANT)) {
            if (name.startsWith(stores + "-")) {
                removeStore(call, stores, name.substring(stores.length() + 1));
                return;
            }
        }
        call.client().call("remove the scheduler", SchedulingApi.REMOVE_SCHEDULER.at(name));
        call.success(Map.of("name", name));
    }

    private static void removeStore(Invocation call, String name, String store) {
        Route<?> route = SchedulingApi.REMOVE_STORE.at(name, storeId(store));
        try {
            call.client().call("remove the store from the scheduler", route);
        } catch (CtlException e) {
            // The scheduler's routes end with the scheduler, which ends with its last store.
            if (e.isMissingRoute()) {
                throw CtlException.notFound(
                        name + " is not set on store " + store + ", or on any other store",
                        "'pdctl scheduler show' lists the running schedulers");
            }
            throw e;
        }
        call.success(Map.of("name", name, "store_id", store));
    }

    private static void pause(Invocation call) {
        String seconds = Durations.inSeconds(call.argument(1));
        if (!seconds.matches(POSITIVE)) {
            throw CtlException.invalid(
                    call.argument(1),
                    "number of seconds",
                    "a positive integer, or whole seconds with a unit",
                    "pdctl scheduler pause balance-leader-scheduler 10m");
        }
        delay(call, seconds);
    }

    private static JsonNumber limit(String text) {
        if (!text.matches(POSITIVE)) {
            throw CtlException.invalid(
                    text,
                    "limit",
                    "a positive integer",
                    "pdctl scheduler add shuffle-hot-region-scheduler 2");
        }
        return new JsonNumber(text);
    }

    private static void delay(Invocation call, String seconds) {

        WriteResults.post(
                call,
                "pause the scheduler",
                SchedulingApi.PAUSE_SCHEDULER.at(call.argument(0)),
                Map.of("delay", new JsonNumber(seconds)));
    }

    private static CommandNode config() {
        return CommandNode.command(
                        "config",
                        "Shows or changes a scheduler's settings.",
                        SchedulerCommand::configure)
                .readsBundle()
                .argument("NAME", "the scheduler name", CompletionSource.SCHEDULERS)
                .varargs("show | set KEY VALUE | ...", "the action; default: show")
                .dashedArguments()
                .about(
                        "evict-leader-scheduler and grant-leader-scheduler also accept"
                                + " add-store ID and delete-store ID. shuffle-region-scheduler"
                                + " accepts show-roles and set-roles ROLE,ROLE."
                                + " grant-hot-region-scheduler"
                                + " takes set LEADER PEER,PEER.")
                .example(
                        "pdctl scheduler config balance-leader-scheduler",
                        "pdctl scheduler config balance-leader-scheduler set batch 8");
    }

    private static void configure(Invocation call) {
        String name = call.argument(0);
        List<String> words = call.arguments().subList(1, call.arguments().size());
        String action = words.isEmpty() ? "show" : words.get(0);
        boolean complete =
                switch (action) {
                    case "set" -> words.size() == 3;
                    case "add-store", "delete-store", "set-roles" -> words.size() == 2;
                    case "show", "list", "show-roles" -> words.size() <= 1;
                    default -> false;
                };
        if (!complete) {
            throw CtlException.invalid(
                    String.join(" ", words),
                    "action",
                    "show, set KEY VALUE, add-store ID, delete-store ID, show-roles"
                            + " or set-roles ROLES",
                    "pdctl scheduler config " + name + " set batch 8");
        }
        try {
            configure(call, name, action, words);
        } catch (CtlException e) {
            // A scheduler that is not running has no routes.
            if (e.isMissingRoute()) {
                requireRunning(call, name);
            }
            throw e;
        }
    }

    private static void configure(Invocation call, String name, String action, List<String> words) {

        switch (action) {
            case "set" -> {
                Map<String, Object> body = new TreeMap<>();
                if (name.equals(GRANT_HOT)) {
                    body.put("store-leader-id", words.get(1));
                    body.put("store-id", words.get(2));
                } else {
                    body.put(words.get(1), value(words.get(1), words.get(2)));
                }
                WriteResults.post(
                        call,
                        "change the scheduler settings",
                        SchedulingApi.SET_CONFIG.at(name),
                        body);
            }
            case "add-store" -> {
                Map<String, Object> body = storeBody(name, words.get(1));
                requireRunning(call, name);
                extend(call, name, body);
            }
            case "delete-store" -> {
                String store = storeId(words.get(1)).text();
                requireRunning(call, name);
                removeStore(call, name, store);
            }
            case "set-roles" -> {
                List<String> roles =
                        Stream.of(words.get(1).toLowerCase(Locale.ROOT).split(",", -1))
                                .filter(role -> !role.isEmpty())
                                .toList();
                call.client().call("set the roles", SchedulingApi.SET_ROLES.at(name), roles);
                call.success(Map.of("roles", roles));
            }
            default -> showSettings(call, name);
        }
    }

    private static void showSettings(Invocation call, String name) {
        Response settings;
        try {
            settings =
                    call.client().call("get the scheduler settings", SchedulingApi.CONFIG.at(name));
        } catch (CtlException e) {
            if (!name.equals(SHUFFLE_REGION)) {
                requireRunning(call, name);
                throw e;
            }
            // Fall back to the /roles endpoint, where older PD versions serve the settings of
            // shuffle-region-scheduler.
            settings =
                    call.client().call("get the scheduler settings", SchedulingApi.ROLES.at(name));
        }
        Object tree = name.equals(HOT_REGION) ? Json.parse(settings.body()) : null;
        if (tree instanceof Map<?, ?> map) {
            TreeMap<Object, Object> shown = new TreeMap<>(map);
            shown.keySet().removeAll(HOT_REGION_INTERNALS);
            call.show(View.body(Json.pretty(shown)));
        } else {
            call.show(new SchedulerSettings(call.client(), name, settings.body() + "\n"));
        }
    }

    private static void requireRunning(Invocation call, String name) {
        List<String> running = call.client().schedulers();
        if (running.contains(name)) {
            return;
        }
        String meant = ClosestMatch.to(name, running);
        String hint = "'pdctl scheduler show' lists the running schedulers";
        if (name.equals(EVICT) || name.equals(GRANT)) {
            hint = "'pdctl scheduler add " + name + " STORE' adds it";
        } else if (PLAIN.containsKey(name)) {
            hint = "'pdctl scheduler add " + name + "' adds it";
        } else if (!meant.isEmpty()) {
            hint = "did you mean '" + meant + "'?";
        }
        throw CtlException.notFound("there is no scheduler " + name, hint);
    }

    /**
     * Converts a scheduler setting to JSON. The value of a {@code *-priorities} key becomes a list;
     * any other value becomes a boolean, a number or a string. Unlike in pd-ctl, 0 and 1 are
     * booleans only for a switch.
     */
    private static Object value(String key, String text) {
        if (key.endsWith("-priorities")) {
            return new ArrayList<>(List.of(text.split(",", -1)));
        }
        if (key.equals("recovery-duration")) {
            return Values.numberOrText(Durations.inSeconds(text));
        }
        boolean numeric =
                (text.equals("0") || text.equals("1"))
                        && !key.matches("(enable|disable|strict)-.*|disabled?");
        return numeric ? new JsonNumber(text) : Values.booleanOrOther(text);
    }
}
