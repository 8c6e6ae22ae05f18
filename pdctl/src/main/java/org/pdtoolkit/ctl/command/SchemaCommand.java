package org.pdtoolkit.ctl.command;

import java.util.LinkedHashMap;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Resources;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.View;

/**
 * {@code schema}: prints the JSON Schema of the results that pdctl builds itself, and of the
 * commands that pd-ctl lacks.
 */
final class SchemaCommand {
    private static final String DEFINITIONS = "$defs";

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
        Map<?, ?> all = (Map<?, ?>) Json.parse(Resources.text("output-schema.json"));
        String name = String.join(" ", call.arguments());
        if (name.isEmpty()) {
            call.show(View.body(Json.pretty(all)));
            return;
        }
        Object definitions = all.get(DEFINITIONS);
        Object named = Json.field(definitions, name);
        Map<?, ?> definition =
                (Map<?, ?>) (named != null ? named : Json.field(definitions, declaredBy(name)));
        Map<Object, Object> one = new LinkedHashMap<>();
        one.put("$schema", all.get("$schema"));
        one.put("title", "pdctl " + name);
        one.putAll(definition);
        call.show(View.body(Json.pretty(one)));
    }

    /** Returns the name of the definition that a command declares. */
    private static String declaredBy(String path) {
        CommandNode command = CommandTree.byPath().get(path);
        if (command == null || command.action() == null) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "'" + path + (command == null ? "' is not a command" : "' needs a subcommand"),
                    "'pdctl help' lists the commands, and 'pdctl schema' prints all schemas");
        }
        if (command.schemaName() == null) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "'" + path + "' has no schema in pdctl: it prints PD's response unchanged",
                    "for commands that make a change, see 'pdctl schema success'");
        }
        if (command.schemaName().isEmpty()) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "'" + path + "' has no schema: it prints no result of its own as JSON",
                    "'pdctl help " + path + "' describes its output");
        }
        return command.schemaName();
    }
}
