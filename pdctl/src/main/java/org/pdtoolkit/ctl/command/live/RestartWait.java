package org.pdtoolkit.ctl.command.live;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.StoreMaintenance;
import org.pdtoolkit.ctl.model.StoreReturn;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.model.UnregisteredStores;

/** {@code wait restart}: waits until a store has a new start time and has caught up. */
final class RestartWait {
    private static final String PREVIOUS = "--previous-start";

    private static final String EXAMPLE = "pdctl wait restart 3 --previous-start 1767225600";

    private final long store;
    private final boolean acceptsUnknown;
    private Long previousStart;
    private StoreReturn condition;

    private RestartWait(long store, Long previousStart, boolean acceptsUnknown) {
        this.acceptsUnknown = acceptsUnknown;
        this.store = store;
        this.previousStart = previousStart;
    }

    static CommandNode node() {
        return WaitCommand.limited(
                        "restart",
                        "Waits until a store has restarted and caught up.",
                        RestartWait::run,
                        EXAMPLE)
                .argument("ID", "the store id", CompletionSource.STORES)
                .option(
                        PREVIOUS,
                        "SECONDS",
                        "the store's start_timestamp before the restart",
                        CompletionSource.NOW)
                .flag(
                        StoreReturn.ACCEPTING_FLAG,
                        "go by heartbeats if TiFlash's status is unreadable")
                .about(
                        "The store must have another start time than before, and then send a"
                                + " heartbeat. The earlier start time is by default the one"
                                + " at 'store"
                                + " maintenance begin' or, without a maintenance, the one at the"
                                + " start of this command.");
    }

    private static void run(Invocation call) {
        long id = Long.parseUnsignedLong(Ids.decimal(call.argument(0), "store id", EXAMPLE));
        String previous = call.option(PREVIOUS);
        if (previous != null && !previous.matches("[1-9][0-9]{0,10}")) {
            throw CtlException.usage(
                    "invalid " + PREVIOUS + " '" + previous + "': expected Unix seconds",
                    "read it before the restart: pdctl store 3 --jq .store.start_timestamp");
        }
        RestartWait wait =
                new RestartWait(
                        id,
                        previous == null ? null : Long.valueOf(previous),
                        call.flag(StoreReturn.ACCEPTING_FLAG));
        try {
            WaitCommand.await(call, wait::missing);
        } catch (CtlException e) {
            if (e.exit() == ExitCode.UNKNOWN_OUTCOME
                    && wait.condition != null
                    && wait.condition.cannotTell()) {
                throw e.withHint(StoreReturn.UNKNOWN_HINT);
            }
            throw e.exit() == ExitCode.UNKNOWN_OUTCOME && previous == null
                    ? e.withHint(
                            "check the store's log; if it restarted before"
                                    + " this command began, pass "
                                    + PREVIOUS)
                    : e;
        }
    }

    private String missing(PdClient client) {
        try {
            return whyNotBack(client);
        } catch (CtlException e) {
            String reason = UnregisteredStores.awaited(client, store, e);
            // PD knows no start time of such a store, so its registration proves the restart.
            previousStart = previousStart == null ? Long.valueOf(-1) : previousStart;
            return reason;
        }
    }

    private String whyNotBack(PdClient client) {
        if (condition == null) {
            StoreMaintenance maintenance = StoreMaintenance.of(client);
            if (previousStart == null) {
                StoreMaintenance.Entry entry = StoreMaintenance.listIfPossible(client).get(store);
                previousStart =
                        entry == null
                                ? StoreStatus.require(StoreStatus.readAll(client), store)
                                        .startTime()
                                : entry.startTime();
            }
            condition =
                    new StoreReturn(
                                    client,
                                    maintenance,
                                    List.of(store),
                                    Map.of(store, previousStart))
                            .acceptingUnknownTiflash(acceptsUnknown);
        }
        return condition.missing();
    }
}
