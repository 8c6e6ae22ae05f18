package org.pdtoolkit.ctl.command.keyspace;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.client.CtlException;

/** {@code meta-service-group}: manages the external services that store keyspace metadata. */
public final class MetaGroupCommand {

    private static final String UPSERT =
            "pdctl meta-service-group upsert -g g1=10.0.0.1:2379,10.0.0.2:2379";

    private MetaGroupCommand() {}

    public static CommandNode node() {
        CommandNode group =
                CommandNode.group(
                        "meta-service-group",
                        "Manages external services that store keyspace metadata.");
        group.subcommand(
                        "list",
                        "Lists the groups.",
                        ApiCommands.showing(
                                "list the meta-service groups", KeyspaceApi.META_GROUPS))
                .collected()
                .example("pdctl meta-service-group list");
        group.subcommand(
                        "upsert",
                        "Adds groups, or changes their addresses.",
                        MetaGroupCommand::upsert)
                .option(
                        "-g",
                        "--group",
                        "ID=ADDRESS,...",
                        "a group id and its addresses; repeatable")
                .example(UPSERT);
        group.subcommand(
                        "delete",
                        "Deletes groups that have no keyspaces.",
                        MetaGroupCommand::delete)
                .confirmable()
                .argument("ID", "the group id")
                .varargs("ID...", "more group ids")
                .example("pdctl meta-service-group delete g1");
        group.subcommand(
                        "set-enabled",
                        "Sets whether a group accepts new keyspaces.",
                        MetaGroupCommand::enable)
                .argument("ID", "the group id")
                .argument("BOOL", "true or false", List.of("true", "false"))
                .example("pdctl meta-service-group set-enabled g1 true");
        group.subcommand(
                        "set-assignment-count",
                        "Sets the count of keyspaces assigned to a group.",
                        MetaGroupCommand::count)
                .argument("ID", "the group id")
                .argument("COUNT", "the number of keyspaces")
                .dashedArguments()
                .example("pdctl meta-service-group set-assignment-count g1 0");
        return group;
    }

    private static void upsert(Invocation call) {
        Map<String, Object> groups = new TreeMap<>();
        for (String group : call.options("--group")) {
            int at = group.indexOf('=');
            if (at < 1 || group.length() == at + 1) {
                throw CtlException.usage(
                        "'" + group + "' is not a valid group; -g takes ID=ADDRESS,...",
                        "for example: " + UPSERT);
            }
            if (groups.put(group.substring(0, at).strip(), group.substring(at + 1)) != null) {
                throw CtlException.usage(
                        group.substring(0, at) + " is given twice", "for example: " + UPSERT);
            }
        }
        if (groups.isEmpty()) {
            throw CtlException.usage("--group is required", "for example: " + UPSERT);
        }
        patch(call, "update the meta-service groups", KeyspaceApi.SET_META_GROUPS, groups);
    }

    private static void delete(Invocation call) {
        Map<String, Object> groups = new TreeMap<>();
        call.arguments().forEach(id -> groups.put(id, null));
        String ids = String.join(" ", call.arguments());
        Confirmation.ask(call, "these meta-service groups will be deleted: " + ids, ids);
        patch(call, "delete the meta-service groups", KeyspaceApi.SET_META_GROUPS, groups);
    }

    private static void enable(Invocation call) {
        boolean enabled =
                Values.parseBoolean(
                        call.argument(1), "pdctl meta-service-group set-enabled g1 true");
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
                "update the meta-service group",
                KeyspaceApi.SET_META_GROUP_STATUS.at(call.argument(0)),
                Map.of(name, value));
    }

    private static void patch(Invocation call, String what, Route<?> route, Map<String, ?> body) {
        ApiCommands.show(call, call.client().call(what, route, body));
    }
}
