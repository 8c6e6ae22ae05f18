package org.pdtoolkit.ctl.command.member;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.MemberClient;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;

/** {@code log}: sets the log level of a member. */
public final class LogCommand {
    private static final List<String> LEVELS = List.of("debug", "info", "warn", "error", "fatal");

    private LogCommand() {}

    public static CommandNode node() {
        return CommandNode.command("log", "Sets the log level of a member.", LogCommand::run)
                .argument("LEVEL", "debug, info, warn, error or fatal", LEVELS)
                .optional("ADDRESS", "the member's client URL; default: the leader", List.of())
                .about("The level lasts until the member restarts.")
                .example("pdctl log debug", "pdctl log info http://127.0.0.1:2379");
    }

    private static void run(Invocation call) {
        String level = call.argument(0);
        Request request =
                new Request(
                        "set the log level", "POST", "/pd/api/v1/admin/log", Json.compact(level));
        List<String> words = call.arguments();
        if (words.size() == 1) {
            call.client().call(request);
        } else {
            for (Endpoint member : Endpoint.parseList(words.get(1))) {
                PdClient client = MemberClient.client(call, member);
                client.call(request.local());
            }
        }
        call.success(Map.of("level", level));
    }
}
