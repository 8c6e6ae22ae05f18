package org.pdtoolkit.ctl.command.store;

import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Pages;

/** {@code stores}: deprecated aliases of some {@code store} commands, kept for old scripts. */
public final class OldStores {
    private static final String STORES = "/pd/api/v1/stores";

    private OldStores() {}

    public static Node node() {
        return Node.group("stores", "Deprecated; use 'store'.")
                .with(
                        old("show", "store", call -> Pages.show(call, "get the stores", STORES))
                                .with(
                                        old("limit", "store limit", StoreCommand::limits)
                                                .words("TYPE", "add-peer or remove-peer")))
                .with(
                        Node.group("set", "Deprecated; use 'store limit all'.")
                                .with(
                                        old("limit", "store limit all", StoreCommand::limitAll)
                                                .words("RATE [TYPE]", "as in 'store limit'")))
                .with(
                        Confirmation.flag(
                                old(
                                        "remove-tombstone",
                                        "store remove-tombstone",
                                        StoreCommand::removeTombstones)))
                .hidden();
    }

    private static Node old(String name, String today, Action action) {
        return Node.command(
                name,
                "Deprecated; use '" + today + "'.",
                call -> {
                    call.note("this command is deprecated; use 'pdctl " + today + "' instead");
                    action.run(call);
                });
    }
}
