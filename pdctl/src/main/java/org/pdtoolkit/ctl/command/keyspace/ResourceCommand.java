package org.pdtoolkit.ctl.command.keyspace;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.DependentValues;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Values;

/**
 * {@code resource-manager}: shows and changes the configuration of the resource group controller.
 */
public final class ResourceCommand {

    private ResourceCommand() {}

    public static CommandNode node() {
        String words = "pdctl resource-manager config controller ";
        CommandNode controller =
                CommandNode.group(
                                "controller",
                                "Shows and changes the client-side controller settings.")
                        .with(
                                ApiCommands.node(
                                                "show",
                                                "Shows the controller settings.",
                                                "get the controller settings",
                                                ResourceApi.CONTROLLER)
                                        .collected()
                                        .example(words + "show"))
                        .with(
                                CommandNode.command(
                                                "set",
                                                "Changes a controller setting.",
                                                ResourceCommand::set)
                                        .argument("KEY", "the setting name, without its section")
                                        .argument(
                                                "VALUE",
                                                "a number or a string",
                                                new DependentValues(
                                                        List.of(),
                                                        typed ->
                                                                typed.get(0).startsWith("enable-")
                                                                        ? List.of("true", "false")
                                                                        : List.of("10s", "30s")))
                                        .dashedArguments()
                                        .example(words + "set ltb-max-wait-duration 10s"));
        return CommandNode.group("resource-manager", "Configures the resource manager.")
                .with(
                        CommandNode.group(
                                        "config",
                                        "Shows and changes the resource manager's settings.")
                                .with(controller));
    }

    private static void set(Invocation call) {
        String key = call.argument(0);
        Object value = Values.numberOrText(call.argument(1));
        call.client()
                .call(
                        "change the controller settings",
                        ResourceApi.SET_CONTROLLER,
                        Map.of(key, value));
        call.success(Map.of("key", key, "value", value));
    }
}
