package org.pdtoolkit.ctl.command.gc;

import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Response;

/** {@code gc-state correct}: corrects the stored values that are ahead of the timestamps. */
final class GcCorrectCommand {

    private GcCorrectCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "correct",
                        "Lowers safe points that are ahead of the timestamps.",
                        GcCorrectCommand::correct)
                .printsSuccess()
                .confirmable()
                .flag("--force", "lower a GC safe point although stores may be running")
                .about(
                        "Sets each safe point that is more than a minute ahead to the current"
                                + " timestamp, in all keyspaces. Deletes such a min resolved TS or"
                                + " external timestamp. 'pdctl doctor' lists the values. TiKV"
                                + " panics when the GC safe point goes back, so PD lowers that one"
                                + " only after all stores have been stopped for 20 seconds.")
                .example("pdctl gc-state correct");
    }

    private static void correct(Invocation call) {
        Confirmation.ask(
                call, "safe points that are ahead of the timestamps will go back", "correct");
        Route<?> route = GcApi.CORRECT_TIMESTAMPS.query(call.flag("--force") ? "force=true" : "");
        Response response = call.client().call("correct the stored timestamps", route);
        call.show(WriteResults.withMessage(response.message(), response.body().strip() + "\n"));
    }
}
