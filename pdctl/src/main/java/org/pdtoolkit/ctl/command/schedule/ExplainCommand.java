package org.pdtoolkit.ctl.command.schedule;

import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.render.Table;

/** {@code explain}: shows the reasons for PD's scheduling decisions. */
public final class ExplainCommand {
    private static final String EXPLAIN = "/pd/api/v1/explain/";

    private ExplainCommand() {}

    public static CommandNode node() {
        return CommandNode.group(
                        "explain", "Explains why a region or store is or is not scheduled.")
                .with(
                        CommandNode.command(
                                        "region",
                                        "Shows each checker's decision for a region.",
                                        call -> explain(call, "region"))
                                .argument("ID", "the region id")
                                .example("pdctl explain region 2"))
                .with(
                        CommandNode.command(
                                        "store",
                                        "Shows whether leaders and peers can move to or"
                                                + " from a store.",
                                        call -> explain(call, "store"))
                                .argument("ID", "the store id", CompletionSource.STORES)
                                .example("pdctl explain store 1"))
                .about("Requires pd-node; pd-server does not support it.");
    }

    private static void explain(Invocation call, String what) {
        String id = Ids.decimal(call.argument(0), what + " id", "pdctl explain " + what + " 2");
        String body = call.client().get("get an explanation", EXPLAIN + what + "/" + id).body();
        call.show(new TabularResponse(body + "\n", Table::of));
    }
}
