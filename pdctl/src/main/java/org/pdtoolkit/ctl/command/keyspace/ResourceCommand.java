package org.pdtoolkit.ctl.command.keyspace;

import java.util.Map;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Pages;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.client.Json;

/** {@code resource-manager}: how the consumption of resource groups is counted. */
public final class ResourceCommand {
    private static final String CONTROLLER = "/resource-manager/api/v1/config/controller";

    private ResourceCommand() {}

    public static Node node() {
        String words = "pdctl resource-manager config controller ";
        Node controller =
                Node.group("controller", "Shows and changes the settings of all clients.")
                        .with(
                                Pages.node("show", "Shows them.", "get the settings", CONTROLLER)
                                        .example(words + "show"))
                        .with(
                                Node.command("set", "Changes one.", ResourceCommand::set)
                                        .argument("KEY", "as shown, without its section")
                                        .argument("VALUE", "a number or a text")
                                        .dashedArguments()
                                        .example(words + "set ltb-max-wait-duration 10s"));
        return Node.group("resource-manager", "Shows and steers how resource groups are served.")
                .with(Node.group("config", "Its settings.").with(controller));
    }

    private static void set(Invocation call) {
        String key = call.argument(0);
        Object value = Values.numberOrText(call.argument(1));
        call.client().post("change the settings", CONTROLLER, Json.compact(Map.of(key, value)));
        call.success(Map.of("key", key, "value", value));
    }
}
