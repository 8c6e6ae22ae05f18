package org.pdtoolkit.ctl.command.keyspace;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.keys.KeyspaceKeys;

/**
 * {@code keyspace set-placement} and {@code revert-placement}: restricts a keyspace to stores with
 * given labels.
 */
final class KeyspacePlacement {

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
        return CommandNode.command(
                        "revert-placement",
                        "Removes the placement rules of a keyspace.",
                        KeyspacePlacement::revert)
                .confirmable()
                .argument("ID", "the keyspace id")
                .example("pdctl keyspace revert-placement 1");
    }

    private static void set(Invocation call) {
        int id = KeyspaceKeys.id(call.argument(0), EXAMPLE);
        List<String> labels = call.arguments().subList(1, call.arguments().size());
        List<RuleApi.Constraint> constraints = new ArrayList<>();
        for (String label : labels) {
            int at = label.indexOf('=');
            if (at < 1 || at == label.length() - 1) {
                throw CtlException.invalid(label, "label", "KEY=VALUE", EXAMPLE);
            }
            constraints.add(
                    new RuleApi.Constraint(
                            label.substring(0, at), "in", List.of(label.substring(at + 1))));
        }
        boolean raw = call.flag("--raw");
        KeyspaceKeys keys = KeyspaceKeys.of(id, raw);
        String group = "keyspace-" + id;
        RuleApi.PlacementRule rule =
                new RuleApi.PlacementRule(
                        group,
                        group + "-rule-" + (raw ? "raw" : "txn"),
                        0,
                        false,
                        keys.start(),
                        keys.end(),
                        "voter",
                        false,
                        REPLICAS,
                        constraints,
                        List.of(),
                        "",
                        0,
                        0);
        call.client()
                .call(
                        "set the placement",
                        RuleApi.SET_BUNDLES.query("partial=true"),
                        List.of(new RuleApi.Bundle(group, RANK, true, List.of(rule))));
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
        call.client().call("revert the placement", RuleApi.DELETE_BUNDLE.at("keyspace-" + id));
        say(call, "Successfully reverted placement rules for keyspace " + id);
    }

    private static void say(Invocation call, String text) {
        call.show(WriteResults.withMessage(text, text + "\n"));
    }
}
