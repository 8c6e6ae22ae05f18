package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Durations;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;

/** {@code wait}: blocks a script until the cluster reaches a given state. */
public final class WaitCommand {
    private static final String LIMIT = "--limit";
    private static final Duration DEFAULT_LIMIT = Duration.ofMinutes(5);
    private static final List<String> STATES = List.of("Up", "Offline", "Tombstone");
    private static final long PAUSE_MILLIS = 500;

    private WaitCommand() {}

    /**
     * A condition to poll. Returns an empty string if it holds, otherwise the reason why it does
     * not.
     */
    private interface Condition {
        String missing(PdClient client);
    }

    public static CommandNode node() {
        return CommandNode.group("wait", "Waits until the cluster reaches a given state.")
                .about("Intended for scripts. Exits with 5 on timeout.")
                .with(
                        limited(
                                "ready",
                                "Waits until there is a leader and all members are healthy.",
                                call -> await(call, WaitCommand::ready),
                                "pdctl wait ready && systemctl restart pd-node@pd2"))
                .with(
                        limited(
                                "idle",
                                "Waits until no operator runs and no peer is missing or down.",
                                call -> await(call, WaitCommand::idle),
                                "pdctl wait idle --limit 1h"))
                .with(
                        limited(
                                        "store",
                                        "Waits until a store reaches a state.",
                                        WaitCommand::store,
                                        "pdctl store delete 4 && pdctl wait store 4 Tombstone")
                                .argument("ID", "the store id", CompletionSource.STORES)
                                .argument("STATE", "Up, Offline or Tombstone", STATES));
    }

    private static CommandNode limited(String name, String summary, Action action, String example) {
        return CommandNode.command(name, summary, action)
                .option(
                        LIMIT,
                        "TIME",
                        "maximum time to wait, default 5m",
                        List.of("1m", "10m", "1h"))
                .example(example);
    }

    private static void store(Invocation call) {
        String id = Ids.decimal(call.argument(0), "store id", "pdctl wait store 4 Tombstone");
        String state = call.argument(1);
        if (!STATES.contains(state)) {
            throw CtlException.usage(
                    "'" + state + "' is not a valid state; expected Up, Offline or Tombstone",
                    "for example: pdctl wait store 4 Tombstone");
        }
        await(
                call,
                client -> {
                    String path = "/pd/api/v1/store/" + id;
                    Object store = Json.parse(client.get("get store " + id, path).body());
                    String now = Json.text(Json.field(store, "store"), "state_name");
                    return now.equals(state) ? "" : "store " + id + " is " + now;
                });
    }

    private static String ready(PdClient client) {
        Members members = Members.parse(client.get("get the members", Members.PATH).body());
        if (members.leader().isEmpty()) {
            return "there is no leader";
        }
        String health = client.get("get the member health", "/pd/api/v1/health").body();
        if (Json.parse(health) instanceof List<?> all) {
            for (Object member : all) {
                if (!Json.text(member, "health").equals("true")) {
                    return Json.text(member, "name") + " is not healthy";
                }
            }
        }
        return "";
    }

    private static String idle(PdClient client) {
        String operators = client.get("get the operators", "/pd/api/v1/operators").body();
        int busy = Json.parse(operators) instanceof List<?> list ? list.size() : 0;
        if (busy > 0) {
            return busy + " operators are running";
        }
        for (String kind : List.of("miss-peer", "down-peer")) {
            String path = "/pd/api/v1/regions/check/" + kind;
            String count =
                    Json.text(Json.parse(client.get("check the regions", path).body()), "count");
            if (!count.isEmpty() && !count.equals("0")) {
                return count + " regions have a " + kind;
            }
        }
        return "";
    }

    private static void await(Invocation call, Condition condition) {
        String limit = call.option(LIMIT);
        Duration longest = limit == null ? DEFAULT_LIMIT : Durations.parse(LIMIT, limit);
        long start = System.nanoTime();
        PdClient client = call.failFastClient();
        String told = "";
        while (true) {
            String missing = poll(client, condition);
            if (missing.isEmpty()) {
                call.success(Map.of("waited_ms", (System.nanoTime() - start) / 1_000_000));
                return;
            }
            if (System.nanoTime() - start > longest.toNanos()) {
                throw new CtlException(
                        ExitCode.UNKNOWN_OUTCOME,
                        "timed out: " + missing,
                        "run 'pdctl doctor' to find the cause, or raise --limit");
            }
            if (!missing.equals(told)) {
                call.note(missing);
                told = missing;
            }
            client.pause(PAUSE_MILLIS);
        }
    }

    /**
     * Polls the condition once. An unreachable or leaderless cluster counts as not ready, because
     * it may be restarting.
     */
    private static String poll(PdClient client, Condition condition) {
        try {
            return condition.missing(client);
        } catch (CtlException e) {
            boolean passes =
                    e.exit() == ExitCode.CANNOT_CONNECT
                            || e.exit() == ExitCode.NO_LEADER
                            || e.exit() == ExitCode.UNKNOWN_OUTCOME;
            if (!passes) {
                throw e;
            }
            return e.exit() == ExitCode.NO_LEADER ? "there is no leader" : "PD is not responding";
        }
    }
}
