package org.pdtoolkit.ctl.command.gc;

import java.util.List;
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
        return node.flag("--include-expired", "include expired barriers")
                .flag("--exclude-global-barriers", "omit the global barriers");
    }

    private static GcStates states(Invocation call) {
        return new GcStates(
                call.client(),
                call.flag("--include-expired"),
                !call.flag("--exclude-global-barriers"));
    }

    private static void all(Invocation call) {
        Object tree = states(call).all();
        show(call, tree, Json.list(tree, "gc_states"));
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
        Object tree = states(call).of(id);
        show(call, tree, List.of(tree));
    }

    private static void show(Invocation call, Object tree, List<?> states) {
        List<?> global = Json.list(tree, GcStates.GLOBAL);
        call.show(
                new TabularResponse(
                        Json.pretty(tree),
                        same -> new GcTables(call).states(states, global, call.client().now())));
    }
}
