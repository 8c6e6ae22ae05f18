package org.pdtoolkit.ctl.command;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.JsonSchema;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.command.table.TableJson;
import org.pdtoolkit.ctl.preview.DryRunView;
import org.pdtoolkit.ctl.render.Success;
import org.pdtoolkit.ctl.render.View;

/**
 * {@code schema}: prints the JSON Schema of the results that pdctl builds itself, and of the
 * commands that pd-ctl lacks.
 */
final class SchemaCommand {
    /** The definitions that several commands share, each with one of these commands. */
    private static final Map<String, String> SHARED =
            Map.of(
                    "doctor",
                    "doctor",
                    "events",
                    "events",
                    "explain",
                    "explain store",
                    "keyspace range",
                    "keyspace range id",
                    "tso",
                    "tso",
                    "tso now",
                    "tso now");

    private static final String ABOUT =
            "'pdctl schema COMMAND' finds the definition of a command. Commands"
                    + " of pd-ctl that have none print PD's JSON unchanged. Fields may be"
                    + " added, but are never removed and never change type.";

    private SchemaCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "schema", "Shows the JSON schema of pdctl's output.", SchemaCommand::run)
                .readsBundle()
                .withoutSchema()
                .varargs("COMMAND", "a command name, 'success', 'error' or 'dry-run'; default: all")
                .about(
                        "The schema describes -o json. Later versions may add fields but"
                                + " never remove them. Other commands print PD's JSON unchanged,"
                                + " or a 'success' object after a change.")
                .example("pdctl schema", "pdctl schema tso");
    }

    private static void run(Invocation call) {
        String name = String.join(" ", call.arguments());
        Map<String, CommandNode> commands = CommandTree.byPath();
        Map<String, Class<?>> types = definitions(commands);
        Map<String, Object> schema = new LinkedHashMap<>();
        schema.put("$schema", "https://json-schema.org/draft/2020-12/schema");
        if (name.isEmpty()) {
            Map<String, Object> all = new TreeMap<>();
            types.forEach((definition, type) -> all.put(definition, JsonSchema.of(type)));
            schema.put("title", "JSON output that pdctl generates with -o json");
            schema.put("description", ABOUT);
            schema.put("$defs", all);
        } else {
            schema.put("title", "pdctl " + name);
            schema.putAll(
                    JsonSchema.of(
                            types.containsKey(name)
                                    ? types.get(name)
                                    : declaredBy(name, commands.get(name))));
        }
        call.show(View.body(Json.pretty(schema)));
    }

    /** Returns the types by the name of their definition, which is usually that of the command. */
    private static Map<String, Class<?>> definitions(Map<String, CommandNode> commands) {
        Map<String, Class<?>> types = new HashMap<>();
        types.put("success", Success.class);
        types.put("error", ErrorReport.Output.class);
        types.put("dry-run", DryRunView.Output.class);
        types.put("table DB.TABLE", TableJson.class);
        SHARED.forEach((name, path) -> types.put(name, commands.get(path).schema()));
        commands.forEach((path, command) -> {
            Class<?> type = command.schema();
            if (type != null && type != void.class && !types.containsValue(type)) {
                types.put(path, type);
            }
        });
        return types;
    }

    private static Class<?> declaredBy(String path, CommandNode command) {
        if (command == null || command.action() == null) {
            throw CtlException.notFound(
                    "'" + path + (command == null ? "' is not a command" : "' needs a subcommand"),
                    "'pdctl help' lists the commands, and 'pdctl schema' prints all schemas");
        }
        if (command.schema() == null) {
            throw CtlException.notFound(
                    "'" + path + "' has no schema in pdctl: it prints PD's response unchanged",
                    "for commands that make a change, see 'pdctl schema success'");
        }
        if (command.schema() == void.class) {
            throw CtlException.notFound(
                    "'" + path + "' has no schema: it prints no result of its own as JSON",
                    "'pdctl help " + path + "' describes its output");
        }
        return command.schema();
    }
}
