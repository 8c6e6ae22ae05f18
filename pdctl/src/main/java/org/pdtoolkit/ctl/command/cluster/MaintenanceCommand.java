package org.pdtoolkit.ctl.command.cluster;

import java.util.List;
import org.pdtoolkit.ctl.cli.Deeds;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Pages;
import org.pdtoolkit.ctl.client.Request;

/** {@code maintenance}: one task at a time, so that two upgrades never meet. */
public final class MaintenanceCommand {
    private static final String MAINTENANCE = "/pd/api/v2/maintenance";

    private MaintenanceCommand() {}

    public static Node node() {
        return Node.group("maintenance", "Keeps other maintenance out while one goes on.")
                .with(
                        task(Node.command("set", "Begins a task.", MaintenanceCommand::set))
                                .option("--desc", "TEXT", "what is being done, for others")
                                .example("pdctl maintenance set upgrade t1 --desc 'to 8.5.2'"))
                .with(
                        Node.command("show", "Shows the task.", MaintenanceCommand::show)
                                .optional("TYPE", "only if it is of this type", List.of())
                                .example("pdctl maintenance show"))
                .with(
                        task(Node.command("delete", "Ends a task.", MaintenanceCommand::delete))
                                .example("pdctl maintenance delete upgrade t1"));
    }

    private static Node task(Node node) {
        return node.argument("TYPE", "such as upgrade").argument("ID", "names the task");
    }

    private static String path(Invocation call) {
        StringBuilder path = new StringBuilder(MAINTENANCE);
        call.arguments().forEach(word -> path.append('/').append(Pages.segment(word)));
        return path.toString();
    }

    private static void set(Invocation call) {
        String description = call.option("--desc") == null ? "" : call.option("--desc");
        Request request = new Request("begin the task", "PUT", path(call), description);
        Deeds.tell(call, call.client().call(request.with("Content-Type", "text/plain")));
    }

    private static void show(Invocation call) {
        Pages.show(call, "get the task", path(call));
    }

    private static void delete(Invocation call) {
        Deeds.tell(call, call.client().delete("end the task", path(call)));
    }
}
