package org.pdtoolkit.ctl.command.store;

import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;

/** {@code stores}: deprecated aliases of some {@code store} commands, kept for old scripts. */
public final class DeprecatedStoresCommand {

    private DeprecatedStoresCommand() {}

    public static CommandNode node() {
        return CommandNode.group("stores", "Deprecated; use 'store'.")
                .with(
                        old(
                                        "show",
                                        "store",
                                        call ->
                                                ApiCommands.show(
                                                        call, "get the stores", StoreApi.STORES))
                                .readsBundle()
                                .with(
                                        old("limit", "store limit", StoreLimits::run)
                                                .readsBundle()
                                                .varargs("TYPE", "add-peer or remove-peer")))
                .with(
                        CommandNode.group("set", "Deprecated; use 'store limit all'.")
                                .with(
                                        old("limit", "store limit all", StoreLimits::setAll)
                                                .varargs("RATE [TYPE]", "as in 'store limit'")))
                .with(
                        Confirmation.flag(
                                old(
                                        "remove-tombstone",
                                        "store remove-tombstone",
                                        StoreCommand::removeTombstones)))
                .hidden();
    }

    private static CommandNode old(String name, String today, Action action) {
        return CommandNode.command(
                name,
                "Deprecated; use '" + today + "'.",
                call -> {
                    call.note("this command is deprecated; use 'pdctl " + today + "' instead");
                    action.run(call);
                });
    }
}
