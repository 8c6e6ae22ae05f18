package org.pdtoolkit.ctl.command.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.RecoveryProgress;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.text.Durations;

/**
 * {@code unsafe}: recovers regions that lost their quorum, and deletes invalid records. Both can
 * lose data.
 */
public final class UnsafeCommand {

    private static final String EXAMPLE = "pdctl unsafe remove-failed-stores 4,5";

    private UnsafeCommand() {}

    public static CommandNode node() {
        CommandNode recovery =
                CommandNode.command(
                                GlobalOptions.RECOVERY,
                                "Recovers regions whose quorum was on failed stores.",
                                UnsafeCommand::run)
                        .confirmable()
                        .optional(
                                "ID,ID...",
                                "the permanently failed stores",
                                CompletionSource.STORES)
                        .option(
                                "--plan-execution-timeout",
                                "SECONDS",
                                "timeout for each recovery step, such as 60 or 1m")
                        .flag("--auto-detect", "detect the failed stores")
                        .flag(
                                "--disable-paranoid-check",
                                "let new empty regions overlap old peers, or cover keys of"
                                        + " unknown stores")
                        .about(
                                "Use it when a region has lost most of its replicas."
                                        + " Data that only the failed stores had is lost.",
                                "As in pd-ctl, --timeout limits the whole recovery"
                                        + " here. It takes seconds, or a duration such as 10m.",
                                "If the PD leader changes, the recovery stops; run the"
                                        + " command again.")
                        .example(EXAMPLE, "pdctl unsafe remove-failed-stores show");
        recovery.subcommand("show", "Shows the recovery progress.", UnsafeCommand::show)
                .collected()
                .example("pdctl unsafe remove-failed-stores show");
        recovery.subcommand("abort", "Aborts the recovery.", UnsafeCommand::abort)
                .example("pdctl unsafe remove-failed-stores abort");
        return CommandNode.group(
                        "unsafe", "Recovers the cluster from lost stores or invalid records.")
                .with(recovery)
                .with(deleteRecordNode());
    }

    private static CommandNode deleteRecordNode() {
        return CommandNode.command(
                        "delete-record",
                        "Deletes a stored record that the leader cannot read.",
                        UnsafeCommand::deleteRecord)
                .printsSuccess()
                .confirmable()
                .argument("PATH", "the record's path, as shown by 'pdctl doctor'")
                .about(
                        "Only a record that is marked invalid can be deleted. Scheduling"
                                + " then continues without it. If the record is a placement rule"
                                + " whose replicas are still needed, set the rule again instead."
                                + " pd-ctl does not have this command.")
                .example("pdctl unsafe delete-record region_label/orders");
    }

    private static void deleteRecord(Invocation call) {
        String path = call.arguments().get(0);
        Confirmation.ask(call, "the record " + path + " will be deleted", "delete");
        Route<?> route = AdminApi.DELETE_INVALID_RECORD.query("path=" + Route.encode(path));
        WriteResults.show(call, call.client().call("delete the record", route));
    }

    private static void run(Invocation call) {
        List<String> words = call.arguments();
        boolean detect = call.flag("--auto-detect");
        if (detect != words.isEmpty()) {
            throw CtlException.usage(
                    detect
                            ? "--auto-detect cannot be combined with store ids"
                            : "specify the failed stores, or pass --auto-detect",
                    "for example: " + EXAMPLE);
        }
        Map<String, Object> body = new TreeMap<>();
        if (detect) {
            body.put("auto-detect", true);
        } else {
            List<Object> stores = new ArrayList<>();
            for (String id : words.get(0).split(",", -1)) {
                stores.add(new JsonNumber(Ids.decimal(id.strip(), "store id", EXAMPLE)));
            }
            body.put("stores", stores);
        }
        seconds(call, "timeout", body);
        seconds(call, "plan-execution-timeout", body);
        if (call.flag("--disable-paranoid-check")) {
            body.put("disable-paranoid-check", true);
        }
        Request start =
                new Request(
                        "start the recovery", AdminApi.REMOVE_FAILED_STORES, Json.compact(body));
        String who = detect ? "the detected failed stores" : "stores " + words.get(0);
        Confirmation.ask(
                call,
                "data that exists only on " + who + " will be lost permanently",
                detect ? "auto-detect" : words.get(0),
                List.of(start));
        WriteResults.show(call, call.client().call(start));
    }

    private static void seconds(Invocation call, String name, Map<String, Object> body) {
        String text = call.option("--" + name);
        if (text == null) {
            return;
        }
        String seconds = Durations.inSeconds(text);
        if (!seconds.matches("[1-9]\\d{0,8}")) {
            throw CtlException.usage(
                    "'"
                            + text
                            + "' is not a valid timeout; --"
                            + name
                            + " takes a positive number of whole seconds, or a"
                            + " duration such as 10m",
                    "for example: " + EXAMPLE + " --" + name + " 300");
        }
        body.put(name, new JsonNumber(seconds));
    }

    private static void show(Invocation call) {
        String body = call.client().call("get the recovery progress", AdminApi.RECOVERY).body();
        call.show(new RecoveryProgress(body + "\n", call.names()));
    }

    private static void abort(Invocation call) {
        WriteResults.show(
                call, call.client().call("abort the recovery", AdminApi.ABORT_RECOVERY, null));
    }
}
