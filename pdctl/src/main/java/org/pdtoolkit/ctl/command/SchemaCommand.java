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
 * {@code schema}: prints the JSON Schema of the results that pdctl builds itself, as opposed to PD
 * responses that it passes through.
 */
final class SchemaCommand {
    private static final String DEFINITIONS = "$defs";

    private SchemaCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "schema", "Shows the JSON schema of pdctl's output.", SchemaCommand::run)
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
        if (!(Json.field(all.get(DEFINITIONS), name) instanceof Map<?, ?> definition)) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "'" + name + "' has no schema in pdctl: it prints PD's response unchanged",
                    "for commands that make a change, see 'pdctl schema success'");
        }
        Map<Object, Object> one = new LinkedHashMap<>();
        one.put("$schema", all.get("$schema"));
        one.put("title", "pdctl " + name);
        one.putAll(definition);
        call.show(View.body(Json.pretty(one)));
    }
}
