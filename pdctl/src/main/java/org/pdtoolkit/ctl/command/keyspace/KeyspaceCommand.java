package org.pdtoolkit.ctl.command.keyspace;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Live;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Pages;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.keys.KeyspaceKeys;
import org.pdtoolkit.ctl.render.View;

/** {@code keyspace}: parts of the cluster that know nothing of one another. */
public final class KeyspaceCommand {
    private static final String KEYSPACES = "/pd/api/v2/keyspaces";
    private static final String GET = "get the keyspace";
    private static final String REFRESH = "--force_refresh_group_id";
    private static final String UPDATE = "pdctl keyspace update-config ks1 --update a=1,b=2";
    // PD answers when its regions were split, for which it waits half a minute by default.
    private static final Duration SPLIT_WAIT = Duration.ofSeconds(40);
    private static final List<String> STATES =
            List.of("enabled", "disabled", "archived", "tombstone");
    private static final int FIRST_FINAL_STATE = 2;

    private KeyspaceCommand() {}

    public static Node node() {
        return Node.group("keyspace", "Shows and changes keyspaces.")
                .with(byIdOrName("show", "Shows a keyspace.", KeyspaceCommand::show, node -> node))
                .with(
                        Node.command("create", "Adds a keyspace.", KeyspaceCommand::create)
                                .argument("NAME", "letters, digits, - and _")
                                .option("--config", "KEY=VALUE,...", "its settings")
                                .about(
                                        "PD answers when TiKV has split the regions at its ends,"
                                                + " which may take half a minute.")
                                .example("pdctl keyspace create ks1 --config a=1,b=2"))
                .with(updateConfig())
                .with(
                        Confirmation.flag(
                                        Node.command(
                                                "update-state",
                                                "Opens or closes one.",
                                                KeyspaceCommand::state))
                                .argument("NAME", "a keyspace", Live.KEYSPACES)
                                .argument(
                                        "STATE", "enabled, disabled, archived or tombstone", STATES)
                                .about("There is no way back from archived and tombstone.")
                                .example("pdctl keyspace update-state ks1 disabled"))
                .with(
                        Node.command("list", "Lists the keyspaces.", KeyspaceCommand::list)
                                .option("--limit", "N", "so many at most")
                                .option("--page_token", "TOKEN", "next_page_token of the last page")
                                .example("pdctl keyspace list --limit 100"))
                .with(
                        byIdOrName(
                                "range",
                                "Shows which keys a keyspace has.",
                                KeyspaceCommand::range,
                                node -> node.flag("--raw", "the keys of raw clients")))
                .with(KeyspacePlacement.set())
                .with(KeyspacePlacement.revert());
    }

    /** What is done with the answer of a page, or with an id alone. */
    private interface Deed {
        void run(Invocation call, boolean named);
    }

    private interface Flags {
        Node on(Node node);
    }

    private static Node byIdOrName(String name, String summary, Deed deed, Flags flags) {
        Node id =
                Node.command("id", "The keyspace of that id.", call -> deed.run(call, false))
                        .argument("ID", "a number")
                        .example("pdctl keyspace " + name + " id 1");
        Node named =
                Node.command("name", "The keyspace of that name.", call -> deed.run(call, true))
                        .argument("NAME", "a keyspace", Live.KEYSPACES)
                        .option(REFRESH, "BOOL", "with true: look up its group anew")
                        .example("pdctl keyspace " + name + " name DEFAULT");
        return Node.group(name, summary).with(flags.on(id)).with(flags.on(named));
    }

    private static String path(String name) {
        return KEYSPACES + "/" + Pages.segment(name);
    }

    private static void show(Invocation call, boolean named) {
        String word = call.argument(0);
        if (named) {
            boolean refresh = "true".equals(call.option(REFRESH));
            Pages.show(call, GET, path(word) + (refresh ? "?force_refresh_group_id=true" : ""));
        } else {
            int id = KeyspaceKeys.id(word, "pdctl keyspace show id 1");
            Pages.show(call, GET, KEYSPACES + "/id/" + id);
        }
    }

    private static void range(Invocation call, boolean named) {
        String id = call.argument(0);
        if (named) {
            id = Json.text(Json.parse(call.client().get(GET, path(id)).body()), "id");
        }
        KeyspaceKeys keys =
                KeyspaceKeys.of(
                        KeyspaceKeys.id(id, "pdctl keyspace range id 1"), call.flag("--raw"));
        Map<String, String> shown = new TreeMap<>();
        shown.put("start_key", keys.start());
        shown.put("end_key", keys.end());
        call.show(View.body(Json.pretty(shown)));
    }

    private static void create(Invocation call) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("name", call.argument(0));
        body.put("config", pairs(call, "--config"));
        PdClient client = call.client(SPLIT_WAIT);
        Pages.show(call, client.post("add the keyspace", KEYSPACES, Json.compact(body)));
    }

    /** The values of a flag, separated by commas or given one by one. */
    private static List<String> words(Invocation call, String flag) {
        List<String> words = new ArrayList<>();
        call.options(flag).forEach(value -> words.addAll(List.of(value.split(","))));
        return words;
    }

    private static Map<String, Object> pairs(Invocation call, String flag) {
        Map<String, Object> pairs = new TreeMap<>();
        for (String word : words(call, flag)) {
            int at = word.indexOf('=');
            if (at < 1) {
                throw CtlException.usage(
                        "'" + word + "' is not a setting; " + flag + " takes KEY=VALUE,...",
                        "for example: " + UPDATE);
            }
            put(pairs, word.substring(0, at), word.substring(at + 1));
        }
        return pairs;
    }

    private static void put(Map<String, Object> pairs, String key, Object value) {
        if (pairs.containsKey(key)) {
            throw CtlException.usage(key + " is given twice", "for example: " + UPDATE);
        }
        pairs.put(key, value);
    }

    private static Node updateConfig() {
        return Node.command("update-config", "Changes settings.", KeyspaceCommand::update)
                .argument("NAME", "a keyspace", Live.KEYSPACES)
                .option("--update", "KEY=VALUE,...", "settings to set")
                .option("--remove", "KEY,...", "settings to remove")
                .option("--expect", "KEY=VALUE,...", "change nothing unless these are so")
                .option("--expect-absent", "KEY,...", "change nothing if one of these is there")
                .example(UPDATE, "pdctl keyspace update-config ks1 --update a=2 --expect a=1");
    }

    private static void update(Invocation call) {
        Map<String, Object> changes = pairs(call, "--update");
        words(call, "--remove").forEach(key -> put(changes, key, null));
        if (changes.isEmpty()) {
            throw CtlException.usage("there is nothing to change", "for example: " + UPDATE);
        }
        Map<String, Object> conditions = pairs(call, "--expect");
        words(call, "--expect-absent").forEach(key -> put(conditions, key, null));
        Map<String, Object> body = new TreeMap<>();
        body.put("config", changes);
        if (!conditions.isEmpty()) {
            body.put("preconditions", conditions);
        }
        send(call, "change the keyspace", "PATCH", "/config", body);
    }

    private static void state(Invocation call) {
        String state = call.argument(1);
        if (!STATES.contains(state.toLowerCase(Locale.ROOT))) {
            throw CtlException.usage(
                    "'" + state + "' is not a state; expected " + String.join(", ", STATES),
                    "for example: pdctl keyspace update-state ks1 disabled");
        }
        if (STATES.indexOf(state.toLowerCase(Locale.ROOT)) >= FIRST_FINAL_STATE) {
            Confirmation.ask(
                    call,
                    "there is no way back for " + call.argument(0) + " once it is " + state,
                    call.argument(0));
        }
        send(call, "change the keyspace's state", "PUT", "/state", Map.of("state", state));
    }

    private static void send(
            Invocation call, String what, String method, String part, Map<String, ?> body) {
        String path = path(call.argument(0)) + part;
        Pages.show(call, new Request(what, method, path, Json.compact(body)));
    }

    private static void list(Invocation call) {
        StringBuilder path = new StringBuilder(KEYSPACES);
        char separator = '?';
        for (String name : List.of("limit", "page_token")) {
            String value = call.option("--" + name);
            if (value != null) {
                path.append(separator).append(name).append('=');
                path.append(Pages.segment(value));
                separator = '&';
            }
        }
        Pages.show(call, "list the keyspaces", path.toString());
    }
}
