package org.pdtoolkit.ctl.command.schedule;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.KeyArgument;
import org.pdtoolkit.ctl.keys.Keys;

/** The {@code scheduler add} subcommands for schedulers that work on one key range. */
final class RangeSchedulers {
    private static final String SCATTER = "scatter-range-scheduler";
    private static final String BALANCE = "balance-range-scheduler";

    private RangeSchedulers() {}

    static void addTo(CommandNode add) {
        add.with(scatter(SCATTER, RangeSchedulers::addScatter))
                .with(
                        scatter(
                                        "scatter-range",
                                        call -> {
                                            call.note(
                                                    "scatter-range is deprecated; use "
                                                            + SCATTER
                                                            + " instead");
                                            addScatter(call);
                                        })
                                .hidden())
                .with(balance());
    }

    private static CommandNode range(CommandNode node) {
        return node.argument("START", "the start key").argument("END", "the end key (exclusive)");
    }

    private static CommandNode format(CommandNode node) {
        return node.option("--format", "FORMAT", "key format: hex (default), raw, encode or table");
    }

    private static CommandNode scatter(String name, Action action) {
        CommandNode command =
                CommandNode.command(name, "Scatters the regions of a key range.", action);
        return format(range(command))
                .argument("NAME", "a name for the range")
                .example("pdctl scheduler add " + name + " --format raw a m first");
    }

    private static void addScatter(Invocation call) {
        Map<String, Object> body = body(call, SCATTER, 0, "_key");
        body.put("range_name", call.argument(2));
        SchedulerCommand.create(call, body);
    }

    private static CommandNode balance() {
        CommandNode command =
                CommandNode.command(
                                BALANCE,
                                "Balances a key range across the stores.",
                                RangeSchedulers::addBalance)
                        .argument("ENGINE", "tikv or tiflash", List.of("tikv", "tiflash"))
                        .argument(
                                "RULE",
                                "what to balance: leader-scatter, peer-scatter or learner-scatter",
                                List.of("leader-scatter", "peer-scatter", "learner-scatter"))
                        .argument("ALIAS", "a name for the range");
        return format(range(command))
                .example(
                        "pdctl scheduler add "
                                + BALANCE
                                + " --format raw tikv leader-scatter first a m");
    }

    private static void addBalance(Invocation call) {
        Map<String, Object> body = body(call, BALANCE, 3, "-key");
        body.put("engine", call.argument(0));
        body.put("rule", call.argument(1));
        body.put("alias", call.argument(2));
        SchedulerCommand.create(call, body);
    }

    /**
     * Builds a request body with the scheduler name and a key range. The start and end keys are the
     * command arguments at {@code first} and {@code first + 1}. PD spells their fields with a
     * suffix that depends on the scheduler.
     */
    private static Map<String, Object> body(
            Invocation call, String name, int first, String suffix) {
        String format = call.option("--format");
        Map<String, Object> body = new TreeMap<>();
        body.put("name", name);
        body.put(
                "start" + suffix,
                Keys.urlEncode(KeyArgument.parse(call, call.argument(first), format)));
        body.put(
                "end" + suffix,
                Keys.urlEncode(KeyArgument.parse(call, call.argument(first + 1), format)));
        return body;
    }
}
