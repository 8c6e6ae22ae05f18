package org.pdtoolkit.ctl.command.keyspace;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.keys.KeyspaceKeys;
import org.pdtoolkit.ctl.render.View;

/** {@code keyspace}: manages keyspaces, the isolated key ranges of tenants. */
public final class KeyspaceCommand {

    private static final String GET = "get the keyspace";
    private static final String REFRESH = "--force_refresh_group_id";
    private static final String UPDATE = "pdctl keyspace update-config ks1 --update a=1,b=2";
    // The request timeout for creating a keyspace. PD responds only after regions are split at the
    // keyspace boundaries, and by default waits up to 30 s for that.
    private static final Duration SPLIT_WAIT = Duration.ofSeconds(40);
    private static final List<String> STATES =
            List.of("enabled", "disabled", "archived", "tombstone");
    private static final int FIRST_FINAL_STATE = 2;

    private KeyspaceCommand() {}

    public static CommandNode node() {
        CommandNode group =
                CommandNode.group("keyspace", "Shows and changes keyspaces.")
                        .with(byIdOrName("show", "Shows a keyspace.", KeyspaceCommand::show));
        group.subcommand("create", "Creates a keyspace.", KeyspaceCommand::create)
                .argument("NAME", "letters, digits, - and _")
                .option("--config", "KEY=VALUE,...", "the keyspace's configuration")
                .about(
                        "Waits until TiKV has split the regions at the keyspace boundaries, which"
                                + " can take 30 seconds.")
                .example("pdctl keyspace create ks1 --config a=1,b=2");
        group.with(updateConfig());
        group.subcommand("update-state", "Changes the state of a keyspace.", KeyspaceCommand::state)
                .confirmable()
                .argument("NAME", "the keyspace name", CompletionSource.KEYSPACES)
                .argument("STATE", "enabled, disabled, archived or tombstone", STATES)
                .about("The archived and tombstone states cannot be undone.")
                .example("pdctl keyspace update-state ks1 disabled");
        group.subcommand("list", "Lists the keyspaces.", KeyspaceCommand::list)
                .collected()
                .option("--limit", "N", "maximum number of keyspaces")
                .option("--page_token", "TOKEN", "the next_page_token of the previous page")
                .example("pdctl keyspace list --limit 100");
        CommandNode range =
                byIdOrName("range", "Shows the key range of a keyspace.", KeyspaceCommand::range);
        for (CommandNode node : range.children().values()) {
            node.flag("--raw", "use the raw KV key range").schema(Range.class);
        }
        return group.with(range).with(KeyspacePlacement.set()).with(KeyspacePlacement.revert());
    }

    /**
     * The action of a subcommand that selects a keyspace by name or by id. {@code named} is true if
     * the argument is a name.
     */
    private interface KeyspaceAction {
        void run(Invocation call, boolean named);
    }

    private static CommandNode byIdOrName(String name, String summary, KeyspaceAction action) {
        CommandNode group = CommandNode.group(name, summary);
        group.subcommand("id", "Selects the keyspace by id.", call -> action.run(call, false))
                .readsBundle()
                .argument("ID", "the keyspace id")
                .example("pdctl keyspace " + name + " id 1");
        group.subcommand("name", "Selects the keyspace by name.", call -> action.run(call, true))
                .readsBundle()
                .argument("NAME", "the keyspace name", CompletionSource.KEYSPACES)
                .option(REFRESH, "BOOL", "if true, refresh the keyspace group id")
                .example("pdctl keyspace " + name + " name DEFAULT");
        return group;
    }

    private static void show(Invocation call, boolean named) {
        String word = call.argument(0);
        if (named) {
            boolean refresh = "true".equals(call.option(REFRESH));
            ApiCommands.show(
                    call,
                    GET,
                    KeyspaceApi.BY_NAME
                            .at(word)
                            .query(refresh ? "force_refresh_group_id=true" : ""));
        } else {
            int id = KeyspaceKeys.id(word, "pdctl keyspace show id 1");
            ApiCommands.show(call, GET, KeyspaceApi.BY_ID.at(id));
        }
    }

    private static void range(Invocation call, boolean named) {
        String id = call.argument(0);
        if (named) {
            id = Long.toString(call.client().get(GET, KeyspaceApi.BY_NAME.at(id)).id());
        }
        KeyspaceKeys keys =
                KeyspaceKeys.of(
                        KeyspaceKeys.id(id, "pdctl keyspace range id 1"), call.flag("--raw"));
        call.show(View.body(Json.pretty(new Range(keys.end(), keys.start()))));
    }

    private static void create(Invocation call) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("name", call.argument(0));
        body.put("config", pairs(call, "--config"));
        PdClient client = call.client(SPLIT_WAIT);
        ApiCommands.show(call, client.call("create the keyspace", KeyspaceApi.CREATE, body));
    }

    /** Returns the values of a flag that may be comma-separated or repeated. */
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
                        "'" + word + "' is not a valid setting; " + flag + " takes KEY=VALUE,...",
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

    private static CommandNode updateConfig() {
        return CommandNode.command(
                        "update-config",
                        "Changes the configuration of a keyspace.",
                        KeyspaceCommand::update)
                .argument("NAME", "the keyspace name", CompletionSource.KEYSPACES)
                .option("--update", "KEY=VALUE,...", "settings to set")
                .option("--remove", "KEY,...", "settings to remove")
                .option(
                        "--expect",
                        "KEY=VALUE,...",
                        "update only if these settings have these values")
                .option("--expect-absent", "KEY,...", "update only if these settings are absent")
                .example(UPDATE, "pdctl keyspace update-config ks1 --update a=2 --expect a=1");
    }

    private static void update(Invocation call) {
        Map<String, Object> changes = pairs(call, "--update");
        words(call, "--remove").forEach(key -> put(changes, key, null));
        if (changes.isEmpty()) {
            throw CtlException.usage(
                    "nothing to change: pass --update or --remove", "for example: " + UPDATE);
        }
        Map<String, Object> conditions = pairs(call, "--expect");
        words(call, "--expect-absent").forEach(key -> put(conditions, key, null));
        Map<String, Object> body = new TreeMap<>();
        body.put("config", changes);
        if (!conditions.isEmpty()) {
            body.put("preconditions", conditions);
        }
        send(call, "update the keyspace", KeyspaceApi.SET_CONFIG, body);
    }

    private static void state(Invocation call) {
        String state = call.argument(1);
        if (!STATES.contains(state.toLowerCase(Locale.ROOT))) {
            throw CtlException.invalid(
                    state,
                    "state",
                    String.join(", ", STATES),
                    "pdctl keyspace update-state ks1 disabled");
        }
        if (STATES.indexOf(state.toLowerCase(Locale.ROOT)) >= FIRST_FINAL_STATE) {
            Confirmation.ask(
                    call,
                    "keyspace "
                            + call.argument(0)
                            + " cannot be restored after its state is set to "
                            + state,
                    call.argument(0));
        }
        send(call, "change the keyspace's state", KeyspaceApi.SET_STATE, Map.of("state", state));
    }

    private static void send(Invocation call, String what, Route<?> route, Map<String, ?> body) {
        ApiCommands.show(call, call.client().call(what, route.at(call.argument(0)), body));
    }

    private static void list(Invocation call) {
        Route<?> route = KeyspaceApi.KEYSPACES;
        for (String name : List.of("limit", "page_token")) {
            String value = call.option("--" + name);
            if (value != null) {
                route = route.query(name + "=" + Route.encode(value));
            }
        }
        ApiCommands.show(call, "list the keyspaces", route);
    }

    private record Range(
            @Doc("hex; exclusive") String endKey, @Doc("hex; inclusive") String startKey) {}
}
