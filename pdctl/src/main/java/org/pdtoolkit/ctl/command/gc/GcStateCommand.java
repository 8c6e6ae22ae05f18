package org.pdtoolkit.ctl.command.gc;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.GcStates;

/** {@code gc-state}: shows the GC safe points and barriers of keyspaces. */
public final class GcStateCommand {

    private static final String EXAMPLE = "pdctl gc-state keyspace 4294967295";
    private static final String EXPIRED = "--include-expired";
    private static final String NO_GLOBAL = "--exclude-global-barriers";

    private GcStateCommand() {}

    public static CommandNode node() {
        return CommandNode.group("gc-state", "Shows GC safe points and GC barriers.")
                .with(
                        barriers(
                                        CommandNode.command(
                                                        "all",
                                                        "Shows the GC state of all keyspaces.",
                                                        GcStateCommand::all)
                                                .collected()
                                                .schema("gc-state all"))
                                .example("pdctl gc-state all"))
                .with(
                        barriers(
                                        CommandNode.command(
                                                        "keyspace",
                                                        "Shows the GC state of one keyspace.",
                                                        GcStateCommand::one)
                                                .readsBundle()
                                                .schema("gc-state keyspace"))
                                .argument(
                                        "ID",
                                        "the keyspace id, or "
                                                + GcStates.NO_KEYSPACE
                                                + " for the null keyspace")
                                .example(EXAMPLE))
                .with(GcHoldCommand.node())
                .with(GcCorrectCommand.node());
    }

    private static CommandNode barriers(CommandNode node) {
        return node.flag(EXPIRED, "include expired barriers")
                .flag(NO_GLOBAL, "omit the global barriers");
    }

    private static void all(Invocation call) {
        GcStates all = GcStates.all(call.client(), call.flag(EXPIRED), !call.flag(NO_GLOBAL));
        List<?> states = all.states().stream().map(state -> json("keyspace_id", state)).toList();
        show(call, new LinkedHashMap<>(Map.of("gc_states", states)), all);
    }

    private static void one(Invocation call) {
        long id = Long.parseUnsignedLong(Ids.decimal(call.argument(0), "keyspace id", EXAMPLE));
        if (id < 0 || id > GcStates.NO_KEYSPACE) {
            throw CtlException.usage(
                    "'"
                            + call.argument(0)
                            + "' is not a valid keyspace id; expected an unsigned 32-bit integer",
                    "for example: " + EXAMPLE);
        }
        GcStates one = GcStates.of(call.client(), id, call.flag(EXPIRED), !call.flag(NO_GLOBAL));
        Map<String, Object> tree = new LinkedHashMap<>(Map.of("requested_keyspace_id", id));
        tree.putAll(json("effective_keyspace_id", one.states().get(0)));
        show(call, tree, one);
    }

    private static Map<String, Object> json(String idField, GcStates.State state) {
        Map<String, Object> tree = new LinkedHashMap<>(Map.of(idField, state.keyspace()));
        tree.put("is_keyspace_level_gc", state.ownGc());
        tree.put("txn_safe_point", JsonNumber.unsigned(state.txn()));
        tree.put("gc_safe_point", JsonNumber.unsigned(state.gc()));
        tree.put("gc_barriers", state.barriers().stream().map(GcStateCommand::json).toList());
        return tree;
    }

    private static Map<String, Object> json(GcStates.Barrier barrier) {
        Map<String, Object> tree = new LinkedHashMap<>(Map.of("barrier_id", barrier.id()));
        tree.put("barrier_ts", JsonNumber.unsigned(barrier.ts()));
        tree.put("ttl_seconds", barrier.ttlSeconds());
        return tree;
    }

    private static void show(Invocation call, Map<String, Object> tree, GcStates states) {
        if (!call.flag(NO_GLOBAL)) {
            tree.put(
                    "global_gc_barriers",
                    states.global().stream().map(GcStateCommand::json).toList());
        }
        call.show(
                new TabularResponse(
                        Json.pretty(tree),
                        same -> new GcTables(call).states(states, call.client().now())));
    }
}
