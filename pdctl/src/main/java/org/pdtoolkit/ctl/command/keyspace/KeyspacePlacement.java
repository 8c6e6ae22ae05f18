package org.pdtoolkit.ctl.command.keyspace;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.keys.KeyspaceKeys;

/**
 * {@code keyspace set-placement} and {@code revert-placement}: restricts a keyspace to stores with
 * given labels.
 */
final class KeyspacePlacement {
    private static final String BUNDLES = ApiCommands.CONFIG + "/placement-rule";
    private static final String EXAMPLE = "pdctl keyspace set-placement 1 zone=z1";
    private static final int RANK = 100;
    private static final int REPLICAS = 3;

    private KeyspacePlacement() {}

    static CommandNode set() {
        return CommandNode.command(
                        "set-placement",
                        "Places a keyspace on stores with given labels.",
                        KeyspacePlacement::set)
                .argument("ID", "the keyspace id")
                .argument("KEY=VALUE", "a label that the stores must have")
                .varargs("KEY=VALUE...", "more labels; a store must have all of them")
                .flag("--raw", "use the raw KV key range")
                .about("Creates a placement rule group named keyspace-ID.")
                .example(EXAMPLE);
    }

    static CommandNode revert() {
        return Confirmation.flag(
                        CommandNode.command(
                                "revert-placement",
                                "Removes the placement rules of a keyspace.",
                                KeyspacePlacement::revert))
                .argument("ID", "the keyspace id")
                .example("pdctl keyspace revert-placement 1");
    }

    private static void set(Invocation call) {
        int id = KeyspaceKeys.id(call.argument(0), EXAMPLE);
        List<String> labels = call.arguments().subList(1, call.arguments().size());
        List<Object> constraints = new ArrayList<>();
        for (String label : labels) {
            int at = label.indexOf('=');
            if (at < 1 || at == label.length() - 1) {
                throw CtlException.usage(
                        "'" + label + "' is not a valid label; expected KEY=VALUE",
                        "for example: " + EXAMPLE);
            }
            Map<String, Object> constraint = new LinkedHashMap<>();
            constraint.put("key", label.substring(0, at));
            constraint.put("op", "in");
            constraint.put("values", List.of(label.substring(at + 1)));
            constraints.add(constraint);
        }
        boolean raw = call.flag("--raw");
        KeyspaceKeys keys = KeyspaceKeys.of(id, raw);
        String group = "keyspace-" + id;
        Map<String, Object> rule = new LinkedHashMap<>();
        rule.put("group_id", group);
        rule.put("id", group + "-rule-" + (raw ? "raw" : "txn"));
        rule.put("start_key", keys.start());
        rule.put("end_key", keys.end());
        rule.put("role", "voter");
        rule.put("is_witness", false);
        rule.put("count", REPLICAS);
        rule.put("label_constraints", constraints);
        Map<String, Object> bundle = new LinkedHashMap<>();
        bundle.put("group_id", group);
        bundle.put("group_index", RANK);
        bundle.put("group_override", true);
        bundle.put("rules", List.of(rule));
        String path = BUNDLES + "?partial=true";
        call.client().post("set the placement", path, Json.compact(List.of(bundle)));
        say(
                call,
                "Successfully set placement rules for keyspace "
                        + id
                        + " with label constraints: "
                        + String.join(", ", labels));
    }

    private static void revert(Invocation call) {
        int id = KeyspaceKeys.id(call.argument(0), "pdctl keyspace revert-placement 1");
        Confirmation.ask(
                call,
                "the placement rules of keyspace " + id + " will be deleted",
                call.argument(0));
        call.client().delete("revert the placement", BUNDLES + "/keyspace-" + id);
        say(call, "Successfully reverted placement rules for keyspace " + id);
    }

    private static void say(Invocation call, String text) {
        call.show(WriteResults.withMessage(text, text + "\n"));
    }
}
