package org.pdtoolkit.ctl.command.live;

import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/** {@code wait idle} and {@code wait store}: wait for scheduling to finish. */
final class SchedulingWaits {
    private static final List<String> STATES = List.of("Up", "Offline", "Tombstone");

    private SchedulingWaits() {}

    static CommandNode idleNode() {
        return WaitCommand.limited(
                "idle",
                "Waits until no operator runs and no peer is missing or down.",
                call -> WaitCommand.await(call, SchedulingWaits::idle),
                "pdctl wait idle --limit 1h");
    }

    static CommandNode storeNode() {
        return WaitCommand.limited(
                        "store",
                        "Waits until a store reaches a state.",
                        SchedulingWaits::store,
                        "pdctl store delete 4 && pdctl wait store 4 Tombstone")
                .argument("ID", "the store id", CompletionSource.STORES)
                .argument("STATE", "Up, Offline or Tombstone", STATES);
    }

    private static void store(Invocation call) {
        String id = Ids.decimal(call.argument(0), "store id", "pdctl wait store 4 Tombstone");
        String state = call.argument(1);
        if (!STATES.contains(state)) {
            throw CtlException.usage(
                    "'" + state + "' is not a valid state; expected Up, Offline or Tombstone",
                    "for example: pdctl wait store 4 Tombstone");
        }
        WaitCommand.await(
                call,
                client -> {
                    String path = "/pd/api/v1/store/" + id;
                    Object store = Json.parse(client.get("get store " + id, path).body());
                    String now = Json.text(Json.field(store, "store"), "state_name");
                    return now.equals(state) ? "" : "store " + id + " is " + now;
                });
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
}
