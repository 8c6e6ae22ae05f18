package org.pdtoolkit.ctl.command.gc;

import java.util.List;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Unsigned;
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
        CommandNode group = CommandNode.group("gc-state", "Shows GC safe points and GC barriers.");
        barriers(
                        group.subcommand(
                                "all", "Shows the GC state of all keyspaces.", GcStateCommand::all))
                .collected()
                .schema(GcStates.class)
                .example("pdctl gc-state all");
        barriers(
                        group.subcommand(
                                "keyspace",
                                "Shows the GC state of one keyspace.",
                                GcStateCommand::one))
                .readsBundle()
                .schema(OfKeyspace.class)
                .argument(
                        "ID",
                        "the keyspace id, or " + GcStates.NO_KEYSPACE + " for the null keyspace")
                .example(EXAMPLE);
        return group.with(GcHoldCommand.node()).with(GcCorrectCommand.node());
    }

    private static CommandNode barriers(CommandNode node) {
        return node.flag(EXPIRED, "include expired barriers")
                .flag(NO_GLOBAL, "omit the global barriers");
    }

    private static void all(Invocation call) {
        GcStates all = GcStates.all(call.client(), call.flag(EXPIRED), !call.flag(NO_GLOBAL));
        show(call, new GcStates(all.states(), global(call, all)), all);
    }

    private static void one(Invocation call) {
        long id = Long.parseUnsignedLong(Ids.decimal(call.argument(0), "keyspace id", EXAMPLE));
        if (id < 0 || id > GcStates.NO_KEYSPACE) {
            throw CtlException.invalid(
                    call.argument(0), "keyspace id", "an unsigned 32-bit integer", EXAMPLE);
        }
        GcStates one = GcStates.of(call.client(), id, call.flag(EXPIRED), !call.flag(NO_GLOBAL));
        GcStates.State state = one.states().getFirst();
        show(
                call,
                new OfKeyspace(
                        id,
                        state.keyspace(),
                        state.ownGc(),
                        state.txn(),
                        state.gc(),
                        state.barriers(),
                        global(call, one)),
                one);
    }

    private record OfKeyspace(
            long requestedKeyspaceId,
            @Doc("the keyspace whose safe points apply") long effectiveKeyspaceId,
            @Doc("whether the keyspace has its own safe points") boolean isKeyspaceLevelGc,
            @Unsigned long txnSafePoint,
            @Unsigned long gcSafePoint,
            List<GcStates.Barrier> gcBarriers,
            @Nullable List<GcStates.Barrier> globalGcBarriers) {}

    private static List<GcStates.Barrier> global(Invocation call, GcStates states) {
        return call.flag(NO_GLOBAL) ? null : states.global();
    }

    private static void show(Invocation call, Record result, GcStates states) {
        call.show(
                new TabularResponse(
                        Json.pretty(result),
                        tree -> new GcTables(call).states(states, call.client().now())));
    }
}
