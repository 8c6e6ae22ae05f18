package org.pdtoolkit.ctl.command.gc;

import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Response;

/** {@code gc-state hold}: shows and ends the hold of the GC safe point after a recovery. */
final class GcHoldCommand {

    private GcHoldCommand() {}

    static CommandNode node() {
        return ApiCommands.node(
                        "hold",
                        "Shows whether the GC safe point is withheld from the stores.",
                        "get the hold of the GC safe point",
                        GcApi.HOLD)
                .collected()
                .schema(GcApi.Hold.class)
                .about(
                        "After a restore or force-new-cluster, the stored GC safe point may be"
                                + " below one that a store has seen, on which TiKV panics. PD"
                                + " therefore sends the stores an error, and they collect no new"
                                + " garbage, until GC advances the safe point to"
                                + " ends_at_safe_point. With TiDB, that takes tidb_gc_life_time"
                                + " plus up to two GC runs. Meanwhile PD keeps surplus replicas,"
                                + " and refuses new barriers from over 10 minutes"
                                + " before the recovery.")
                .example("pdctl gc-state hold")
                .with(release());
    }

    private static CommandNode release() {
        return CommandNode.command(
                        "release",
                        "Gives the stores the stored GC safe point again.",
                        GcHoldCommand::release)
                .printsSuccess()
                .confirmable()
                .flag("--force", "release although stores have not restarted")
                .about(
                        "PD refuses until every store that it knows of has restarted since the"
                                + " recovery. Use --force only if the others are stopped, or if"
                                + " the safe point has not advanced since the backup.")
                .example("pdctl gc-state hold release");
    }

    private static void release(Invocation call) {
        Confirmation.ask(
                call, "a running store that has seen a later GC safe point will panic", "release");
        Route<?> route = GcApi.END_HOLD.query(call.flag("--force") ? "force=true" : "");
        Response response = call.client().call("release the GC safe point", route);
        call.show(WriteResults.withMessage(response.message(), response.body().strip() + "\n"));
    }
}
