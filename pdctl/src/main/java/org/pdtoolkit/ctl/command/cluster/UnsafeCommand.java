package org.pdtoolkit.ctl.command.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Deeds;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Live;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Pages;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;

/**
 * {@code unsafe}: recovers regions without a quorum and deletes invalid records; both lose data.
 */
public final class UnsafeCommand {
    private static final String RECOVERY = "/pd/api/v1/admin/unsafe/remove-failed-stores";

    private static final String EXAMPLE = "pdctl unsafe remove-failed-stores 4,5";

    private UnsafeCommand() {}

    public static Node node() {
        Node recovery =
                Confirmation.flag(
                                Node.command(
                                        GlobalOptions.RECOVERY,
                                        "Lets regions go on without stores that are lost.",
                                        UnsafeCommand::run))
                        .optional("ID,ID...", "the stores that will never come back", Live.STORES)
                        .option(
                                "--plan-execution-timeout",
                                "SECONDS",
                                "give up a step after so long")
                        .flag("--auto-detect", "take all stores that are gone")
                        .flag("--disable-paranoid-check", "leave out the check at the end")
                        .about(
                                "What only the lost stores had is gone for good. Use it when more"
                                        + " than half of some region's replicas are lost.",
                                "With this command --timeout takes whole seconds, as in pd-ctl, and"
                                        + " is the limit of the whole recovery.",
                                "It ends without a result when PD gets another leader. Give the"
                                        + " same command again then.")
                        .example(EXAMPLE, "pdctl unsafe remove-failed-stores show")
                        .with(
                                Pages.node(
                                                "show",
                                                "Shows how far it is.",
                                                "get the recovery",
                                                RECOVERY + "/show")
                                        .example("pdctl unsafe remove-failed-stores show"))
                        .with(
                                Node.command("abort", "Breaks it off.", UnsafeCommand::abort)
                                        .example("pdctl unsafe remove-failed-stores abort"));
        return Node.group("unsafe", "Recovers from lost stores and invalid records.")
                .with(recovery)
                .with(deleteRecordNode());
    }

    private static Node deleteRecordNode() {
        return Confirmation.flag(
                        Node.command(
                                "delete-record",
                                "Deletes a stored record that the leader cannot read.",
                                UnsafeCommand::deleteRecord))
                .argument("PATH", "the record, as 'pdctl doctor' names it")
                .about(
                        "Only a record that is marked invalid can be deleted. Scheduling continues"
                                + " without it, so set a placement rule again instead of deleting"
                                + " it if its replicas are still needed. PD has no such command.")
                .example("pdctl unsafe delete-record region_label/orders");
    }

    private static void deleteRecord(Invocation call) {
        String path = call.arguments().get(0);
        Confirmation.ask(call, "the record " + path + " will be deleted", "delete");
        String target = "/pd/api/v1/admin/invalid-record?path=" + Pages.segment(path);
        Deeds.show(call, call.client().delete("delete the record", target));
    }

    private static void run(Invocation call) {
        List<String> words = call.arguments();
        boolean detect = call.flag("--auto-detect");
        if (detect != words.isEmpty()) {
            throw CtlException.usage(
                    detect
                            ? "--auto-detect finds the stores itself; name none"
                            : "name the stores that are lost, or pass --auto-detect",
                    "for example: " + EXAMPLE);
        }
        Map<String, Object> body = new TreeMap<>();
        if (detect) {
            body.put("auto-detect", true);
        } else {
            List<Object> stores = new ArrayList<>();
            for (String id : words.get(0).split(",", -1)) {
                stores.add(new Json.Num(Ids.decimal(id.strip(), "store id", EXAMPLE)));
            }
            body.put("stores", stores);
        }
        seconds(call, "timeout", body);
        seconds(call, "plan-execution-timeout", body);
        if (call.flag("--disable-paranoid-check")) {
            body.put("disable-paranoid-check", true);
        }
        if (Confirmation.asks(call)) {
            String who = detect ? "all stores that are gone" : "stores " + words.get(0);
            Confirmation.require(
                    call,
                    "what only " + who + " had will be lost for good",
                    detect ? "auto-detect" : words.get(0));
        }
        Deeds.post(call, "begin the recovery", RECOVERY, body);
    }

    private static void seconds(Invocation call, String name, Map<String, Object> body) {
        String text = call.option("--" + name);
        if (text == null) {
            return;
        }
        if (!text.matches("[1-9]\\d{0,8}")) {
            throw CtlException.usage(
                    "'" + text + "' is no time; --" + name + " takes whole seconds above 0",
                    "for example: " + EXAMPLE + " --" + name + " 300");
        }
        body.put(name, new Json.Num(text));
    }

    private static void abort(Invocation call) {
        Deeds.show(call, call.client().post("break off the recovery", RECOVERY + "/abort", "null"));
    }
}
