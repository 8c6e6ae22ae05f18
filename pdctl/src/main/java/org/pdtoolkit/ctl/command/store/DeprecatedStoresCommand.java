package org.pdtoolkit.ctl.command.store;

import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;

/** {@code stores}: deprecated aliases of some {@code store} commands, kept for old scripts. */
public final class DeprecatedStoresCommand {

    private DeprecatedStoresCommand() {}

    public static CommandNode node() {
        CommandNode stores = CommandNode.group("stores", "Deprecated; use 'store'.").hidden();
        CommandNode show =
                old(
                        stores,
                        "show",
                        "store",
                        ApiCommands.showing("get the stores", StoreApi.STORES));
        old(show.readsBundle(), "limit", "store limit", StoreLimits::run)
                .readsBundle()
                .varargs("TYPE", "add-peer or remove-peer");
        CommandNode set = stores.subgroup("set", "Deprecated; use 'store limit all'.");
        old(set, "limit", "store limit all", StoreLimits::setAll)
                .varargs("RATE [TYPE]", "as in 'store limit'");
        old(stores, "remove-tombstone", "store remove-tombstone", StoreCommand::removeTombstones)
                .confirmable();
        return stores;
    }

    private static CommandNode old(CommandNode parent, String name, String today, Action action) {
        return parent.subcommand(
                name,
                "Deprecated; use '" + today + "'.",
                call -> {
                    call.note("this command is deprecated; use 'pdctl " + today + "' instead");
                    action.run(call);
                });
    }
}
