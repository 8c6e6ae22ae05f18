package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.MemberClient;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.Table;

/** {@code log}: shows or sets the log level of a member. */
public final class LogCommand {
    private static final List<String> LEVELS = List.of("debug", "info", "warn", "error", "fatal");

    private LogCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "log", "Shows or sets the log level of a member.", LogCommand::run)
                .schema(Levels.class)
                .optional(
                        "LEVEL",
                        "debug, info, warn, error or fatal; default: show all levels",
                        LEVELS)
                .optional(
                        "ADDRESS",
                        "the member's name or client URL; default: the leader",
                        List.of())
                .about("The level lasts until the member restarts.")
                .example("pdctl log", "pdctl log debug", "pdctl log info pd1");
    }

    private static void run(Invocation call) {
        if (call.arguments().isEmpty()) {
            show(call);
            return;
        }
        String level = call.argument(0);
        if (call.isDryRun() && !isLevel(level)) {
            throw CtlException.invalid(
                    level, "log level", "debug, info, warn, error or fatal", "pdctl log debug");
        }
        Request request =
                new Request("set the log level", AdminApi.SET_LOG_LEVEL, Json.compact(level));
        List<String> words = call.arguments();
        if (words.size() == 1) {
            call.client().call(request);
        } else {
            List<Endpoint> members = new ArrayList<>();
            for (String word : words.get(1).split(",", -1)) {
                members.add(resolve(call, word.strip()).get(0));
            }
            for (Endpoint member : members) {
                MemberClient.client(call, member).call(request.local());
            }
        }
        call.success(Map.of("level", level));
    }

    private static boolean isLevel(String level) {
        return LEVELS.contains(level.toLowerCase(Locale.ROOT)) || level.equalsIgnoreCase("warning");
    }

    /**
     * Resolves a member name or an address. A word without a port or a scheme is a member name,
     * unless it has dots and no member has that name.
     */
    private static List<Endpoint> resolve(Invocation call, String word) {
        if (word.matches("[^:/%]+")) {
            try {
                return Endpoint.of(LeaderTransfer.requireMember(call, word));
            } catch (CtlException e) {
                if (!word.contains(".") || e.exit() == ExitCode.INTERRUPTED) {
                    throw e;
                }
            }
        }
        return Endpoint.parseList(word);
    }

    /** Shows each member's level, which is null if the member does not respond. */
    private static void show(Invocation call) {
        PdClient client = call.client();
        Map<String, String> levels = new TreeMap<>();
        CtlException failure = null;
        for (MemberApi.Member member : client.members().members()) {
            if (member.name().isEmpty()) {
                continue;
            }
            try {
                PdClient own = new PdClient(client.connection().withEndpoints(Endpoint.of(member)));
                levels.put(
                        member.name(),
                        own.getLocal("get the log level of " + member.name(), ConfigApi.ALL)
                                .log()
                                .level());
            } catch (CtlException e) {
                Cancellation.check();
                levels.put(member.name(), null);
                failure = e;
            }
        }
        List<List<String>> rows = new ArrayList<>();
        levels.forEach((name, level) -> rows.add(List.of(name, level == null ? "unknown" : level)));
        call.show(
                new TabularResponse(
                        Json.pretty(levels), tree -> new Table(List.of("NAME", "LEVEL"), rows)));
        if (failure != null) {
            throw new CtlException(
                    ExitCode.PARTIAL, failure.getMessage(), failure.hint(), failure.getCause());
        }
    }

    @Doc(value = "The log level by member name; null if it did not respond.", type = "string, null")
    private interface Levels extends Map<String, String> {}
}
