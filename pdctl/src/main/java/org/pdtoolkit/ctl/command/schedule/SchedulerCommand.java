package org.pdtoolkit.ctl.command.schedule;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.ctl.cli.Deeds;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Live;
import org.pdtoolkit.ctl.cli.Nearest;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Pages;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.client.Answer;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.LiveNames;
import org.pdtoolkit.ctl.render.View;

/** {@code scheduler}: who balances the cluster, and how. */
public final class SchedulerCommand {
    private static final String SCHEDULERS = "/pd/api/v1/schedulers";
    private static final String CONFIG = "/pd/api/v1/scheduler-config/";
    private static final String EVICT = "evict-leader-scheduler";
    private static final String GRANT = "grant-leader-scheduler";
    private static final String SHUFFLE_REGION = "shuffle-region-scheduler";

    private static final String HOT_REGION = "balance-hot-region-scheduler";

    /**
     * Settings of balance-hot-region that no user should need; pd-ctl does not show them either.
     */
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

    /** Those that take nothing but their name, and what they do. */
    private static final Map<String, String> PLAIN = new LinkedHashMap<>();

    static {
        PLAIN.put("balance-leader-scheduler", "Lets all stores lead alike.");
        PLAIN.put("balance-region-scheduler", "Keeps all stores equally full.");
        PLAIN.put(HOT_REGION, "Evens out what is read and written.");
        PLAIN.put("balance-witness-scheduler", "Spreads witnesses over the stores.");
        PLAIN.put("evict-slow-store-scheduler", "Moves leaders off a slow store.");
        PLAIN.put("evict-slow-trend-scheduler", "Moves leaders off a store that slows down.");
        PLAIN.put("evict-stopping-store-scheduler", "Moves leaders off a store that stops.");
        PLAIN.put("label-scheduler", "Moves leaders off stores that want none.");
        PLAIN.put("random-merge-scheduler", "Merges neighbours by chance, for tests.");
        PLAIN.put("shuffle-leader-scheduler", "Moves leaders about, for tests.");
        PLAIN.put(SHUFFLE_REGION, "Moves peers about, for tests.");
        PLAIN.put("transfer-witness-leader-scheduler", "Lets others lead than witnesses.");
    }

    private SchedulerCommand() {}

    public static Node node() {
        return Node.group("scheduler", "Shows and steers what balances the cluster.")
                .with(
                        Node.command("show", "Lists the schedulers.", SchedulerCommand::show)
                                .option("--status", "STATUS", "only those paused or disabled")
                                .flag(
                                        "-t",
                                        "--timestamp",
                                        "with --status: since when and until when")
                                .example(
                                        "pdctl scheduler show",
                                        "pdctl scheduler show --status paused"))
                .with(add())
                .with(
                        Node.command("remove", "Removes a scheduler.", SchedulerCommand::remove)
                                .argument("NAME", "a scheduler", Live.SCHEDULERS)
                                .example("pdctl scheduler remove " + EVICT))
                .with(
                        Node.command(
                                        "pause",
                                        "Stops a scheduler for a while.",
                                        SchedulerCommand::pause)
                                .argument("NAME", "a scheduler", Live.SCHEDULERS)
                                .argument("SECONDS", "for how long")
                                .example("pdctl scheduler pause balance-leader-scheduler 600"))
                .with(
                        Node.command(
                                        "resume",
                                        "Lets a paused scheduler go on.",
                                        call -> delay(call, "0"))
                                .argument("NAME", "a scheduler", Live.SCHEDULERS)
                                .example("pdctl scheduler resume balance-leader-scheduler"))
                .with(config())
                .with(
                        Node.command(
                                        "describe",
                                        "Says what a scheduler does, or why it does nothing.",
                                        SchedulerCommand::describe)
                                .argument("NAME", "a scheduler", Live.SCHEDULERS)
                                .example("pdctl scheduler describe balance-region-scheduler"));
    }

    private static void show(Invocation call) {
        String query = "";
        if (call.option("--status") != null) {
            query = "?status=" + Pages.segment(call.option("--status"));
            query += call.flag("--timestamp") ? "&timestamp=true" : "";
        }
        plain(call, SCHEDULERS + query);
    }

    private static void plain(Invocation call, String path) {
        Pages.show(call, "get the schedulers", path);
    }

    private static void describe(Invocation call) {
        plain(call, SCHEDULERS + "/diagnostic/" + Pages.segment(call.argument(0)));
    }

    private static Node add() {
        Node add = Node.group("add", "Adds a scheduler.");
        PLAIN.forEach(
                (name, summary) ->
                        add.with(
                                Node.command(
                                                name,
                                                summary,
                                                call -> create(call, Map.of("name", name)))
                                        .example("pdctl scheduler add " + name)));
        RangeSchedulers.addTo(add);
        return add.with(forStore(EVICT, "Moves all leaders away from a store."))
                .with(forStore(GRANT, "Gathers leaders on a store."))
                .with(
                        Node.command(
                                        "shuffle-hot-region-scheduler",
                                        "Moves hot regions about, for tests.",
                                        SchedulerCommand::addShuffleHot)
                                .optional("LIMIT", "at the same time; 1 is the default", List.of())
                                .example("pdctl scheduler add shuffle-hot-region-scheduler 2"))
                .with(
                        Node.command(
                                        "grant-hot-region-scheduler",
                                        "Keeps hot regions on given stores.",
                                        SchedulerCommand::addGrantHot)
                                .argument("LEADER", "the store that leads them", Live.STORES)
                                .argument("PEERS", "stores of their peers, with commas between")
                                .example("pdctl scheduler add grant-hot-region-scheduler 1 2,3"));
    }

    static void create(Invocation call, Map<String, ?> body) {
        Deeds.post(call, "add the scheduler", SCHEDULERS, body);
    }

    private static Node forStore(String name, String summary) {
        return Node.command(name, summary, call -> addStore(call, name, call.argument(0)))
                .argument("STORE", "a store", Live.STORES)
                .example("pdctl scheduler add " + name + " 1");
    }

    /** Such a scheduler exists once, for all its stores. */
    private static void addStore(Invocation call, String name, String store) {
        Map<String, Object> body = new TreeMap<>();
        body.put("name", name);
        body.put("store_id", storeId(store));
        if (LiveNames.schedulers(call.client()).contains(name)) {
            Deeds.post(call, "add the store", CONFIG + name + "/config", body);
        } else {
            create(call, body);
        }
    }

    private static Json.Num storeId(String text) {
        return new Json.Num(Ids.decimal(text, "store id", "pdctl scheduler add " + EVICT + " 1"));
    }

    private static void addShuffleHot(Invocation call) {
        List<String> words = call.arguments();
        Map<String, Object> body = new TreeMap<>();
        body.put("name", "shuffle-hot-region-scheduler");
        body.put("limit", seconds(words.isEmpty() ? "1" : words.get(0), "limit"));
        create(call, body);
    }

    private static void addGrantHot(Invocation call) {
        Map<String, Object> body = new TreeMap<>();
        body.put("name", "grant-hot-region-scheduler");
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
        call.client().delete("remove the scheduler", SCHEDULERS + "/" + Pages.segment(name));
        call.success(Map.of("name", name));
    }

    private static void removeStore(Invocation call, String name, String store) {
        call.client().delete("remove the store", CONFIG + name + "/delete/" + storeId(store));
        call.success(Map.of("name", name, "store_id", store));
    }

    private static void pause(Invocation call) {
        String seconds = call.argument(1);
        delay(call, seconds(seconds, "time").text());
    }

    private static Json.Num seconds(String text, String what) {
        if (!text.matches("[1-9]\\d{0,8}")) {
            throw CtlException.usage(
                    "'" + text + "' is not a " + what + "; expected a whole number above 0",
                    "for example: pdctl scheduler pause balance-leader-scheduler 600");
        }
        return new Json.Num(text);
    }

    private static void delay(Invocation call, String seconds) {
        String path = SCHEDULERS + "/" + Pages.segment(call.argument(0));
        Deeds.post(call, "pause the scheduler", path, Map.of("delay", new Json.Num(seconds)));
    }

    private static Node config() {
        return Node.command(
                        "config",
                        "Shows or changes a scheduler's settings.",
                        SchedulerCommand::configure)
                .argument("NAME", "a scheduler", Live.SCHEDULERS)
                .words(
                        "show | set KEY VALUE | ...",
                        "what to do with its settings; none: show them")
                .dashedArguments()
                .about(
                        "evict-leader-scheduler and grant-leader-scheduler take add-store ID and"
                                + " delete-store ID, shuffle-region-scheduler show-roles and"
                                + " set-roles ROLE,ROLE.")
                .example(
                        "pdctl scheduler config balance-leader-scheduler",
                        "pdctl scheduler config balance-leader-scheduler set batch 8");
    }

    private static void configure(Invocation call) {
        String name = call.argument(0);
        List<String> words = call.arguments().subList(1, call.arguments().size());
        String deed = words.isEmpty() ? "show" : words.get(0);
        String path = CONFIG + Pages.segment(name);
        boolean complete =
                switch (deed) {
                    case "set" -> words.size() == 3;
                    case "add-store", "delete-store", "set-roles" -> words.size() == 2;
                    case "show", "list", "show-roles" -> words.size() <= 1;
                    default -> false;
                };
        if (!complete) {
            throw CtlException.usage(
                    "'" + String.join(" ", words) + "' is nothing to do with settings",
                    "for example: pdctl scheduler config " + name + " set batch 8");
        }
        switch (deed) {
            case "set" -> {
                Map<String, Object> body = new TreeMap<>();
                body.put(words.get(1), value(words.get(1), words.get(2)));
                Deeds.post(call, "change the settings", path + "/config", body);
            }
            case "add-store" -> {
                Map<String, Object> body = new TreeMap<>();
                body.put("name", name);
                body.put("store_id", storeId(words.get(1)));
                requireRunning(call, name);
                Deeds.post(call, "add the store", path + "/config", body);
            }
            case "delete-store" -> {
                String store = storeId(words.get(1)).text();
                requireRunning(call, name);
                removeStore(call, name, store);
            }
            case "set-roles" -> {
                List<String> roles = List.of(words.get(1).toLowerCase(Locale.ROOT).split(",", -1));
                call.client().post("set the roles", path + "/roles", Json.compact(roles));
                call.success(Map.of("roles", roles));
            }
            default -> showSettings(call, name, path);
        }
    }

    private static void showSettings(Invocation call, String name, String path) {
        Answer settings;
        try {
            settings = call.client().get("get the settings", path + "/list");
        } catch (CtlException e) {
            if (!name.equals(SHUFFLE_REGION)) {
                requireRunning(call, name);
                throw e;
            }
            // Older PDs know its roles only.
            settings = call.client().get("get the settings", path + "/roles");
        }
        Object tree = name.equals(HOT_REGION) ? Json.parse(settings.body()) : null;
        if (tree instanceof Map<?, ?> map) {
            TreeMap<Object, Object> shown = new TreeMap<>(map);
            shown.keySet().removeAll(HOT_REGION_INTERNALS);
            call.show(View.body(Json.pretty(shown)));
        } else {
            Pages.show(call, settings);
        }
    }

    private static void requireRunning(Invocation call, String name) {
        List<String> running = LiveNames.schedulers(call.client());
        if (running.contains(name)) {
            return;
        }
        String meant = Nearest.to(name, running);
        String hint = "'pdctl scheduler show' lists those that run";
        if (name.equals(EVICT) || name.equals(GRANT)) {
            hint = "'pdctl scheduler add " + name + " STORE' adds it";
        } else if (PLAIN.containsKey(name)) {
            hint = "'pdctl scheduler add " + name + "' adds it";
        } else if (!meant.isEmpty()) {
            hint = "did you mean '" + meant + "'?";
        }
        throw new CtlException(ExitCode.NOT_FOUND, "there is no scheduler " + name, hint);
    }

    /** As pd-ctl reads a value: a truth, a number, or else a text. */
    private static Object value(String key, String text) {
        if (key.endsWith("-priorities")) {
            return new ArrayList<>(List.of(text.split(",", -1)));
        }
        return Values.truthOrOther(text);
    }
}
