package org.pdtoolkit.ctl.command.keyspace;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.ctl.cli.Action;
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
        CommandNode manager =
                CommandNode.group("resource-manager", "Configures the resource manager.");
        CommandNode config =
                manager.subgroup("config", "Shows and changes the resource manager's settings.");
        CommandNode controller =
                config.subgroup(
                        "controller", "Shows and changes the client-side controller settings.");
        Action show = ApiCommands.showing("get the controller settings", ResourceApi.CONTROLLER);
        controller
                .subcommand("show", "Shows the controller settings.", show)
                .collected()
                .example(words + "show");
        controller
                .subcommand("set", "Changes a controller setting.", ResourceCommand::set)
                .argument("KEY", "the setting name, without its section")
                .argument(
                        "VALUE",
                        "a number or a string",
                        new DependentValues(List.of(), ResourceCommand::examples))
                .dashedArguments()
                .example(words + "set ltb-max-wait-duration 10s");
        return manager;
    }

    private static List<String> examples(List<String> typed) {
        return typed.get(0).startsWith("enable-")
                ? List.of("true", "false")
                : List.of("10s", "30s");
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
