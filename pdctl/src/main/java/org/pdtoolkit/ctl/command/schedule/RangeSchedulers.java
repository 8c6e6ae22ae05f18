package org.pdtoolkit.ctl.command.schedule;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.keys.Keys;

/** Schedulers that look after one range of keys. */
final class RangeSchedulers {
    private static final String SCATTER = "scatter-range-scheduler";
    private static final String BALANCE = "balance-range-scheduler";

    private RangeSchedulers() {}

    static void addTo(Node add) {
        add.with(scatter(SCATTER, RangeSchedulers::addScatter))
                .with(
                        scatter(
                                        "scatter-range",
                                        call -> {
                                            call.note("its name is " + SCATTER + " today");
                                            addScatter(call);
                                        })
                                .hidden())
                .with(balance());
    }

    private static Node range(Node node) {
        return node.argument("START", "a key").argument("END", "a key; the regions before it");
    }

    private static Node format(Node node) {
        return node.option(
                "--format", "FORMAT", "how keys are typed: hex (default), raw, encode, table");
    }

    private static Node scatter(String name, Action action) {
        return format(
                        range(
                                Node.command(
                                        name,
                                        "Evens out the regions of one range of keys.",
                                        action)))
                .argument("NAME", "what to call the range")
                .example("pdctl scheduler add " + name + " --format raw a m first");
    }

    private static void addScatter(Invocation call) {
        Map<String, Object> body = body(call, SCATTER, 0);
        body.put("start_key", body.remove("start-key"));
        body.put("end_key", body.remove("end-key"));
        body.put("range_name", call.argument(2));
        SchedulerCommand.create(call, body);
    }

    private static Node balance() {
        return format(
                        range(
                                Node.command(
                                                BALANCE,
                                                "Keeps one range of keys even over the stores.",
                                                RangeSchedulers::addBalance)
                                        .argument(
                                                "ENGINE",
                                                "tikv or tiflash",
                                                List.of("tikv", "tiflash"))
                                        .argument(
                                                "RULE",
                                                "which peers: leader-scatter, peer-scatter or"
                                                        + " learner-scatter",
                                                List.of(
                                                        "leader-scatter",
                                                        "peer-scatter",
                                                        "learner-scatter"))
                                        .argument("ALIAS", "what to call the range")))
                .example(
                        "pdctl scheduler add "
                                + BALANCE
                                + " --format raw tikv leader-scatter first a m");
    }

    private static void addBalance(Invocation call) {
        Map<String, Object> body = body(call, BALANCE, 3);
        body.put("engine", call.argument(0));
        body.put("rule", call.argument(1));
        body.put("alias", call.argument(2));
        SchedulerCommand.create(call, body);
    }

    /** The name and the range, whose keys are the arguments from this one on. */
    private static Map<String, Object> body(Invocation call, String name, int first) {
        String format = call.option("--format");
        Map<String, Object> body = new TreeMap<>();
        body.put("name", name);
        body.put("start-key", Keys.segment(Keys.parse(call.argument(first), format)));
        body.put("end-key", Keys.segment(Keys.parse(call.argument(first + 1), format)));
        return body;
    }
}
