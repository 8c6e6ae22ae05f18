package org.pdtoolkit.ctl.command.gc;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.model.SafePoints;
import org.pdtoolkit.ctl.render.View;

/** The {@code min-resolved-ts} and {@code service-gc-safepoint} commands. */
public final class GcCommand {
    private GcCommand() {}

    public static CommandNode minResolvedTs() {
        return ApiCommands.node(
                        "min-resolved-ts",
                        "Shows the min resolved TS of all stores.",
                        "get the min resolved TS",
                        "/pd/api/v1/min-resolved-ts")
                .collected()
                .example("pdctl min-resolved-ts");
    }

    public static CommandNode servicePoints() {
        return CommandNode.command(
                        "service-gc-safepoint",
                        "Lists the service GC safe points, oldest first.",
                        GcCommand::show)
                .collected()
                .example("pdctl service-gc-safepoint")
                .with(
                        Confirmation.flag(
                                        CommandNode.command(
                                                "delete",
                                                "Deletes the GC safe point of a service.",
                                                GcCommand::deleteSafePoint))
                                .argument("SERVICE", "the service_id from the list")
                                .about(
                                        "Use this only if the service is permanently"
                                                + " gone. Afterwards, GC may delete data that the"
                                                + " service needs.")
                                .example("pdctl service-gc-safepoint delete ticdc"));
    }

    private static void show(Invocation call) {
        Object page = call.client().json("get the safe points", SafePoints.PATH);
        if (!(page instanceof Map<?, ?> all)) {
            call.show(View.body(Json.pretty(page)));
            return;
        }
        List<Object> services = new ArrayList<>(Json.list(page, SafePoints.SERVICES));
        services.sort(
                Comparator.comparing(each -> new BigInteger("0" + Json.text(each, "safe_point"))));
        Map<Object, Object> shown = new LinkedHashMap<>(all);
        shown.replace(SafePoints.SERVICES, services);
        call.show(
                new TabularResponse(
                        Json.pretty(shown),
                        tree ->
                                new GcTables(call)
                                        .services(SafePoints.of(tree), call.client().now())));
    }

    private static void deleteSafePoint(Invocation call) {
        String path = SafePoints.PATH + "/" + ApiCommands.segment(call.argument(0));
        Confirmation.ask(
                call,
                "GC may permanently delete old versions that " + call.argument(0) + " still needs",
                call.argument(0));
        Response answer = call.client().delete("delete the safe point", path);
        call.show(WriteResults.withMessage(answer.message(), answer.body().strip() + "\n"));
    }
}
