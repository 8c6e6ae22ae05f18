package org.pdtoolkit.ctl.command.gc;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.LeaderRpc;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.render.Table;

/**
 * {@code gc-state}: shows the GC safe points and barriers of keyspaces. PD exposes them only over
 * gRPC.
 */
public final class GcStateCommand {

    private static final String GET = "get the GC state";
    private static final String EXAMPLE = "pdctl gc-state keyspace 4294967295";

    /** PD's null keyspace id, for keys outside any keyspace. */
    private static final long NO_KEYSPACE = 0xffff_ffffL;

    private static final String GLOBAL = "global_gc_barriers";

    private GcStateCommand() {}

    public static CommandNode node() {
        return CommandNode.group("gc-state", "Shows GC safe points and GC barriers.")
                .with(
                        barriers(
                                        CommandNode.command(
                                                "all",
                                                "Shows the GC state of all keyspaces.",
                                                GcStateCommand::all))
                                .example("pdctl gc-state all"))
                .with(
                        barriers(
                                        CommandNode.command(
                                                "keyspace",
                                                "Shows the GC state of one keyspace.",
                                                GcStateCommand::one))
                                .argument(
                                        "ID",
                                        "the keyspace id, or "
                                                + NO_KEYSPACE
                                                + " for the null keyspace")
                                .example(EXAMPLE));
    }

    private static CommandNode barriers(CommandNode node) {
        return node.flag("--include-expired", "include expired barriers")
                .flag("--exclude-global-barriers", "omit the global barriers");
    }

    private static ProtoMessage callLeader(Invocation call, String method, ProtoMessage request) {
        return LeaderRpc.call(call.client(), GET, method, request);
    }

    private static void all(Invocation call) {
        boolean global = !call.flag("--exclude-global-barriers");
        ProtoMessage answer =
                callLeader(
                        call,
                        "GetAllKeyspacesGCStates",
                        new ProtoMessage().with(3, global ? 0 : 1));
        List<ProtoMessage> states = new ArrayList<>(answer.messages(2));
        states.sort(Comparator.comparing(state -> state.message(1).number(1)));
        List<Object> shown = new ArrayList<>();
        for (ProtoMessage state : states) {
            long id = state.message(1).number(1);
            // Skip keyspaces without keyspace-level GC, because they use the null keyspace's state.
            if (id == NO_KEYSPACE || isKeyspaceLevel(state)) {
                Map<String, Object> one = new LinkedHashMap<>();
                one.put("keyspace_id", id);
                addState(call, one, state);
                shown.add(one);
            }
        }
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("gc_states", shown);
        if (global) {
            tree.put(GLOBAL, barriers(call, answer.messages(3)));
        }
        call.show(
                new TabularResponse(
                        Json.pretty(tree), page -> table(Json.list(page, "gc_states"))));
    }

    private static void one(Invocation call) {
        long id = Long.parseUnsignedLong(Ids.decimal(call.argument(0), "keyspace id", EXAMPLE));
        if (id < 0 || id > NO_KEYSPACE) {
            throw CtlException.usage(
                    "'"
                            + call.argument(0)
                            + "' is not a valid keyspace id; expected an unsigned 32-bit integer",
                    "for example: " + EXAMPLE);
        }
        boolean global = !call.flag("--exclude-global-barriers");
        ProtoMessage request =
                new ProtoMessage().with(2, new ProtoMessage().with(1, id)).with(4, global ? 1 : 0);
        ProtoMessage answer = callLeader(call, "GetGCState", request);
        ProtoMessage state = answer.message(2);
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("requested_keyspace_id", id);
        tree.put("effective_keyspace_id", state.message(1).number(1));
        addState(call, tree, state);
        if (global) {
            tree.put(GLOBAL, barriers(call, answer.message(3).messages(1)));
        }
        call.show(new TabularResponse(Json.pretty(tree), page -> table(List.of(page))));
    }

    private static Table table(List<?> states) {
        List<List<String>> rows = new ArrayList<>();
        for (Object state : states) {
            String id = Json.text(state, "keyspace_id") + Json.text(state, "effective_keyspace_id");
            List<String> barriers = new ArrayList<>();
            for (Object barrier : Json.list(state, "gc_barriers")) {
                barriers.add(
                        Json.text(barrier, "barrier_id") + "@" + Json.text(barrier, "barrier_ts"));
            }
            rows.add(
                    List.of(
                            id.equals(Long.toString(NO_KEYSPACE)) ? "(none)" : id,
                            Json.text(state, "gc_safe_point"),
                            Json.text(state, "txn_safe_point"),
                            String.join(",", barriers)));
        }
        return new Table(List.of("KEYSPACE", "GC SAFE POINT", "TXN SAFE POINT", "BARRIERS"), rows);
    }

    private static boolean isKeyspaceLevel(ProtoMessage state) {
        return state.number(2) != 0;
    }

    private static void addState(Invocation call, Map<String, Object> tree, ProtoMessage state) {
        tree.put("is_keyspace_level_gc", isKeyspaceLevel(state));
        tree.put("txn_safe_point", unsigned(state.number(3)));
        tree.put("gc_safe_point", unsigned(state.number(4)));
        tree.put("gc_barriers", barriers(call, state.messages(5)));
    }

    /** Returns the barriers sorted by timestamp. The lowest one is the one that blocks GC. */
    private static List<Object> barriers(Invocation call, List<ProtoMessage> barriers) {
        List<ProtoMessage> sorted = new ArrayList<>(barriers);
        sorted.sort((a, b) -> Long.compareUnsigned(a.number(2), b.number(2)));
        List<Object> shown = new ArrayList<>();
        for (ProtoMessage barrier : sorted) {
            if (barrier.number(3) > 0 || call.flag("--include-expired")) {
                Map<String, Object> one = new LinkedHashMap<>();
                one.put("barrier_id", barrier.text(1));
                one.put("barrier_ts", unsigned(barrier.number(2)));
                one.put("ttl_seconds", barrier.number(3));
                shown.add(one);
            }
        }
        return shown;
    }

    private static Json.Num unsigned(long value) {
        return new Json.Num(Long.toUnsignedString(value));
    }
}
