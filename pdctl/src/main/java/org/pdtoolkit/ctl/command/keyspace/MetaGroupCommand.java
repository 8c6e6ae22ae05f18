package org.pdtoolkit.ctl.command.keyspace;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Pages;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;

/** {@code meta-service-group}: outside services that keep metadata for keyspaces. */
public final class MetaGroupCommand {
    private static final String GROUPS = "/pd/api/v2/meta-service-groups";
    private static final String UPSERT =
            "pdctl meta-service-group upsert -g g1=10.0.0.1:2379,10.0.0.2:2379";

    private MetaGroupCommand() {}

    public static Node node() {
        return Node.group(
                        "meta-service-group",
                        "Spreads keyspaces over outside services for their metadata.")
                .with(
                        Pages.node("list", "Lists the groups.", "list the groups", GROUPS)
                                .example("pdctl meta-service-group list"))
                .with(
                        Node.command(
                                        "upsert",
                                        "Adds groups, or changes their addresses.",
                                        MetaGroupCommand::upsert)
                                .option("-g", "--group", "ID=ADDRESS,...", "a group; repeatable")
                                .example(UPSERT))
                .with(
                        Confirmation.flag(
                                        Node.command(
                                                "delete",
                                                "Removes groups that no keyspace is in.",
                                                MetaGroupCommand::delete))
                                .argument("ID", "a group")
                                .words("ID...", "further groups")
                                .example("pdctl meta-service-group delete g1"))
                .with(
                        Node.command(
                                        "set-enabled",
                                        "Says whether new keyspaces are given to a group.",
                                        MetaGroupCommand::enable)
                                .argument("ID", "a group")
                                .argument("BOOL", "true or false", List.of("true", "false"))
                                .example("pdctl meta-service-group set-enabled g1 true"))
                .with(
                        Node.command(
                                        "set-assignment-count",
                                        "Corrects how many keyspaces count as a group's own.",
                                        MetaGroupCommand::count)
                                .argument("ID", "a group")
                                .argument("COUNT", "a number")
                                .dashedArguments()
                                .example("pdctl meta-service-group set-assignment-count g1 0"));
    }

    private static void upsert(Invocation call) {
        Map<String, Object> groups = new TreeMap<>();
        for (String group : call.options("--group")) {
            int at = group.indexOf('=');
            if (at < 1 || group.length() == at + 1) {
                throw CtlException.usage(
                        "'" + group + "' is not a group; -g takes ID=ADDRESS,...",
                        "for example: " + UPSERT);
            }
            if (groups.put(group.substring(0, at).strip(), group.substring(at + 1)) != null) {
                throw CtlException.usage(
                        group.substring(0, at) + " is given twice", "for example: " + UPSERT);
            }
        }
        if (groups.isEmpty()) {
            throw CtlException.usage("there is no group to add", "for example: " + UPSERT);
        }
        patch(call, "change the groups", GROUPS, groups);
    }

    private static void delete(Invocation call) {
        Map<String, Object> groups = new TreeMap<>();
        call.arguments().forEach(id -> groups.put(id, null));
        String ids = String.join(" ", call.arguments());
        Confirmation.ask(call, "PD will forget the addresses of " + ids, ids);
        patch(call, "remove the groups", GROUPS, groups);
    }

    private static void enable(Invocation call) {
        boolean enabled =
                Values.truth(call.argument(1), "pdctl meta-service-group set-enabled g1 true");
        status(call, "enabled", enabled);
    }

    private static void count(Invocation call) {
        status(
                call,
                "assignment_count",
                Values.number(
                        call.argument(1),
                        "count",
                        "pdctl meta-service-group set-assignment-count g1 0"));
    }

    private static void status(Invocation call, String name, Object value) {
        patch(
                call,
                "change the group",
                GROUPS + "/" + Pages.segment(call.argument(0)) + "/status",
                Map.of(name, value));
    }

    private static void patch(Invocation call, String what, String path, Map<String, ?> body) {
        Pages.show(call, new Request(what, "PATCH", path, Json.compact(body)));
    }
}
