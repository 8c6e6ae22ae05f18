package org.pdtoolkit.ctl.command.schedule;

import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Live;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Tabled;
import org.pdtoolkit.ctl.render.Table;

/** {@code explain}: why PD does what it does, or nothing. */
public final class ExplainCommand {
    private static final String EXPLAIN = "/pd/api/v1/explain/";

    private ExplainCommand() {}

    public static Node node() {
        return Node.group("explain", "Says why a region or a store is moved, or is not.")
                .with(
                        Node.command(
                                        "region",
                                        "What each checker makes of a region.",
                                        call -> explain(call, "region"))
                                .argument("ID", "a region")
                                .example("pdctl explain region 2"))
                .with(
                        Node.command(
                                        "store",
                                        "Why a store gives and takes leaders and peers, or not.",
                                        call -> explain(call, "store"))
                                .argument("ID", "a store", Live.STORES)
                                .example("pdctl explain store 1"))
                .about("Other PDs than this project's do not answer it.");
    }

    private static void explain(Invocation call, String what) {
        String id = Ids.decimal(call.argument(0), what + " id", "pdctl explain " + what + " 2");
        String body = call.client().get("get an explanation", EXPLAIN + what + "/" + id).body();
        call.show(new Tabled(body + "\n", Table::of));
    }
}
