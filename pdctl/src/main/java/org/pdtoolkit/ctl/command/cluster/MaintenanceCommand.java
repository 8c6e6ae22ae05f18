package org.pdtoolkit.ctl.command.cluster;

import java.util.List;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Request;

/**
 * {@code maintenance}: manages the cluster-wide maintenance lock, which allows one task at a time.
 * {@link MaintenanceActions} has the other subcommands.
 */
public final class MaintenanceCommand {

    private MaintenanceCommand() {}

    public static CommandNode node() {
        CommandNode group =
                CommandNode.group(
                                "maintenance",
                                "Manages the maintenance lock, alarms and compaction.")
                        .about("To stop a store, see 'pdctl store maintenance' instead.");
        task(group.subcommand("set", "Starts a maintenance task.", MaintenanceCommand::set))
                .option("--desc", "TEXT", "a description of the task")
                .example("pdctl maintenance set upgrade t1 --desc 'to 8.5.2'");
        group.subcommand("show", "Shows the current maintenance task.", MaintenanceCommand::show)
                .collected()
                .optional("TYPE", "show the task only if it has this type", List.of())
                .example("pdctl maintenance show");
        task(group.subcommand("delete", "Ends a maintenance task.", MaintenanceCommand::delete))
                .example("pdctl maintenance delete upgrade t1");
        return MaintenanceActions.addTo(group);
    }

    private static CommandNode task(CommandNode node) {
        return node.argument("TYPE", "the task type, such as upgrade")
                .argument("ID", "the task id");
    }

    private static void set(Invocation call) {
        String description = call.option("--desc") == null ? "" : call.option("--desc");
        Request request =
                new Request(
                        "start the maintenance task",
                        AdminApi.START_TASK.at(call.arguments().toArray()),
                        description);
        WriteResults.showRaw(
                call, call.client().call(request.withHeader("Content-Type", "text/plain")));
    }

    private static void show(Invocation call) {
        ApiCommands.show(
                call,
                "get the maintenance task",
                call.arguments().isEmpty() ? AdminApi.TASKS : AdminApi.TASK.at(call.argument(0)));
    }

    private static void delete(Invocation call) {
        WriteResults.showRaw(
                call,
                call.client()
                        .call(
                                "end the maintenance task",
                                AdminApi.END_TASK.at(call.arguments().toArray())));
    }
}
