package org.pdtoolkit.ctl.command.cluster;

import org.pdtoolkit.api.ClusterApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.render.View;

/** {@code cluster} and {@code cluster status}. */
public final class ClusterCommand {
    private ClusterCommand() {}

    public static CommandNode node() {
        CommandNode command =
                CommandNode.command(
                                "cluster",
                                "Shows the cluster's id and replica count.",
                                call -> show(call, "get the cluster", ClusterApi.CLUSTER))
                        .collected()
                        .example("pdctl cluster");
        command.subcommand(
                        "status",
                        "Shows whether the cluster is bootstrapped and ready.",
                        call -> show(call, "get the cluster status", ClusterApi.STATUS))
                .collected()
                .example("pdctl cluster status");
        return command;
    }

    private static void show(Invocation call, String what, Route<?> route) {
        Response answer = call.client().call(what, route);
        call.show(View.body(answer.body().strip() + "\n"));
    }
}
