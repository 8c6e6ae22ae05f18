package org.pdtoolkit.ctl.command.gc;

import java.util.Comparator;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.GcApi.SafePoints;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Response;

/** The {@code min-resolved-ts} and {@code service-gc-safepoint} commands. */
public final class GcCommand {
    private GcCommand() {}

    public static CommandNode minResolvedTs() {
        return ApiCommands.node(
                        "min-resolved-ts",
                        "Shows the min resolved TS of all stores.",
                        "get the min resolved TS",
                        GcApi.MIN_RESOLVED_TS)
                .collected()
                .example("pdctl min-resolved-ts");
    }

    public static CommandNode servicePoints() {
        CommandNode command =
                CommandNode.command(
                                "service-gc-safepoint",
                                "Lists the service GC safe points, oldest first.",
                                GcCommand::show)
                        .collected()
                        .example("pdctl service-gc-safepoint");
        command.subcommand(
                        "delete",
                        "Deletes the GC safe point of a service.",
                        GcCommand::deleteSafePoint)
                .confirmable()
                .argument("SERVICE", "the service_id from the list")
                .about(
                        "Use this only if the service is permanently gone. Afterwards, GC may"
                                + " delete data that the service needs.")
                .example("pdctl service-gc-safepoint delete ticdc");
        return command;
    }

    private static void show(Invocation call) {
        SafePoints all = call.client().get("get the safe points", GcApi.SAFE_POINTS);
        SafePoints shown =
                new SafePoints(
                        all.serviceGcSafePoints().stream()
                                .sorted(
                                        Comparator.comparing(
                                                GcApi.ServiceSafePoint::safePoint,
                                                Long::compareUnsigned))
                                .toList(),
                        all.minServiceGcSafePoint(),
                        all.gcSafePoint(),
                        all.gcSafePointHeld());
        call.show(
                new TabularResponse(
                        Json.pretty(shown),
                        tree -> new GcTables(call).services(shown, call.client().now())));
    }

    private static void deleteSafePoint(Invocation call) {

        Confirmation.ask(
                call,
                "GC may permanently delete old versions that " + call.argument(0) + " still needs",
                call.argument(0));
        Response answer =
                call.client()
                        .call(
                                "delete the safe point",
                                GcApi.DELETE_SAFE_POINT.at(call.argument(0)));
        call.show(WriteResults.withMessage(answer.message(), answer.body().strip() + "\n"));
    }
}
