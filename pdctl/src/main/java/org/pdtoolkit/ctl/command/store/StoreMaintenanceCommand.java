package org.pdtoolkit.ctl.command.store;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ShutdownGuard;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.model.StoreMaintenance;
import org.pdtoolkit.ctl.model.StoreMaintenance.Entry;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.text.Durations;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.schedule.outage.OutageVerdict;
import org.pdtoolkit.schedule.store.Maintenance;

/** {@code store maintenance}: prepares stores for a stop, and returns them to service. */
final class StoreMaintenanceCommand {
    private static final String FOR = "--for";
    private static final String NOW = "--now";
    private static final String FORCE = "--force";
    private static final String EXCLUSIVE = "--exclusive";
    private static final String BEGIN = "pdctl store maintenance begin 3 --for 30m";
    private static final String END = "pdctl store maintenance end 3";
    private static final String WAIT = "maximum time for each wait, default 10m";
    private static final Duration DEFAULT_DURATION = Duration.ofMinutes(30);

    private StoreMaintenanceCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "maintenance",
                        "Lists the stores in maintenance.",
                        StoreMaintenanceCommand::list)
                .collected()
                .schema(Output.class)
                .about("A store in maintenance leads no region, and may be stopped at any moment.")
                .example("pdctl store maintenance")
                .with(beginNode())
                .with(endNode());
    }

    private static CommandNode beginNode() {
        CommandNode node =
                CommandNode.command(
                                "begin",
                                "Prepares stores for a stop.",
                                StoreMaintenanceCommand::begin)
                        .printsSuccess();
        MaintenanceSteps.addFlags(StoreSelection.addTo(node));
        return Poller.withWait(node, WAIT)
                .option(
                        FOR,
                        "TIME",
                        "time after which pd-node ends the maintenance, default 30m",
                        List.of("30m", "2h"))
                .flag(
                        EXCLUSIVE,
                        "let no other user renew the maintenance, or end it without --force")
                .about(
                        "Runs ok-to-stop and moves the leaders away. Exits with 0 when the stores"
                                + " may stop, or with 7. A failure or Ctrl-C undoes it; a second"
                                + " run extends it.",
                        "pd-node replaces the stores' peers only for regions at risk. On"
                                + " pd-server, adds leader evictions, which neither expire nor"
                                + " delay repairs.")
                .example(BEGIN, "pdctl store maintenance begin --label zone=z1 --for 2h");
    }

    private static CommandNode endNode() {
        CommandNode node =
                CommandNode.command(
                                "end", "Returns stores to service.", StoreMaintenanceCommand::end)
                        .printsSuccess();
        StoreSelection.addUnknownTiflashFlag(StoreSelection.addTo(node));
        return Poller.withWait(node, WAIT)
                .flag(FORCE, "also end another user's exclusive maintenance, or that of a restart")
                .flag(NOW, "do not wait, for example for a store that will not come back")
                .about(
                        "Waits until the stores send heartbeats and have caught up, then lets the"
                                + " leaders return. After a timeout, the maintenance continues. A"
                                + " leader eviction that existed before the maintenance "
                                + "stays. After --allow-async, also waits for the state "
                                + "sync.")
                .example(END);
    }

    private record Output(@Doc("the stores in maintenance") List<Row> stores) {}

    private static void list(Invocation call) {
        Map<Long, StoreStatus> stores = StoreStatus.readAll(call.client());
        List<Row> rows =
                StoreMaintenance.of(call.client()).list().values().stream()
                        .map(entry -> Row.of(entry, stores.get(entry.store())))
                        .toList();
        call.show(
                new TabularResponse(
                        Json.pretty(new Output(rows)), tree -> table(rows, call.client().now())));
    }

    /** A store in maintenance. Its record may have been removed meanwhile. */
    private record Row(
            @Unsigned long storeId,
            String address,
            @Doc("PD's state_name; empty if the store's record was removed") String state,
            long leaderCount,
            @Doc("whether the start time has changed since the begin") boolean restarted,
            @Doc(format = "date-time") String since,
            @Doc(value = "null on pd-server", type = "string, null", format = "date-time")
                    String expires,
            String who) {
        static Row of(Entry entry, StoreStatus store) {
            boolean known = store != null;
            return new Row(
                    entry.store(),
                    known ? store.address() : "",
                    known ? store.state() : "",
                    known ? store.leaderCount() : 0,
                    known && store.startTime() != 0 && store.startTime() != entry.startTime(),
                    Times.utc(entry.since()),
                    entry.expires().map(Times::utc).orElse(null),
                    entry.who());
        }
    }

    private static Table table(List<Row> stores, Instant now) {
        List<List<String>> rows = new ArrayList<>();
        for (Row item : stores) {
            rows.add(
                    List.of(
                            Long.toUnsignedString(item.storeId),
                            item.state(),
                            Long.toString(item.leaderCount),
                            item.restarted ? "yes" : "no",
                            relative(item.since(), now),
                            relative(Objects.toString(item.expires, ""), now),
                            item.who()));
        }
        return rows.isEmpty()
                ? Table.ofRow("no store is in maintenance")
                : new Table(
                        List.of("ID", "STATE", "LEADERS", "RESTARTED", "BEGUN", "EXPIRES", "BY"),
                        rows);
    }

    private static String relative(String time, Instant now) {
        return time.isEmpty() ? "never" : Times.relative(Instant.parse(time), now);
    }

    private static void begin(Invocation call) {
        Duration duration =
                call.option(FOR) == null
                        ? DEFAULT_DURATION
                        : Durations.parse(FOR, call.option(FOR), StoreMaintenance.DURATION_MAX);
        Duration limit = Poller.limit(call, MaintenanceSteps.DEFAULT_LIMIT);
        List<Long> ids = StoreSelection.read(call, BEGIN);
        Map<Long, StoreStatus> stores = StoreStatus.readAll(call.client());
        ids.forEach(id -> StoreStatus.require(stores, id));
        String who =
                MaintenanceSteps.who(call) + (call.flag(EXCLUSIVE) ? Maintenance.EXCLUSIVE : "");
        MaintenanceSteps steps =
                new MaintenanceSteps(call, limit, entry -> mayRenew(call, entry, who));
        steps.noteLimits();
        Map<Long, Entry> before = steps.requireOwned(ids);
        if (call.isDryRun()) {
            previewBegin(call, steps, ids, duration, MaintenanceSteps.byOwner(ids, before, who));
            return;
        }

        for (long id : ids) {
            if (before.containsKey(id)) {
                call.note(
                        stores.get(id).name()
                                + " is already in maintenance: "
                                + before.get(id).describe(call.client().now()));
            }
        }
        ShutdownGuard.run(() -> {
            try {
                steps.begin(ids, duration, who);
            } catch (CtlException e) {
                steps.abandon();
                throw e;
            }
        });
        call.note(
                OutageVerdict.storeNames(ids)
                        + " may stop now; afterwards, run: "
                        + steps.command("store maintenance end", ids));
        call.success(Map.of("store_ids", ids.stream().map(JsonNumber::unsigned).toList()));
    }

    private static boolean mayRenew(Invocation call, Entry entry, String who) {
        return entry.isOfRestart()
                ? !entry.isHeld(call.client())
                : Maintenance.mayRenew(who, entry.who())
                        || entry.who().equals(who + Maintenance.EXCLUSIVE);
    }

    private static void previewBegin(
            Invocation call,
            MaintenanceSteps steps,
            List<Long> ids,
            Duration duration,
            Map<String, List<Long>> byOwner) {
        OutageVerdict verdict = steps.check(ids, true);
        if (!verdict.safe()) {
            throw OkToStopCommand.refusal(verdict);
        }
        String names = OutageVerdict.storeNames(ids);
        call.note("every region keeps a quorum without " + names);
        if (!steps.maintenance().isNative()) {
            GrpcDryRun.stopBefore(
                    call,
                    "evict the leaders of " + names + " and record that",
                    "etcdserverpb.KV/Txn",
                    null);
        }
        StoreMaintenance preview = StoreMaintenance.of(call.client());
        boolean tiflash = call.flag(StoreSelection.ALLOW_TIFLASH);
        byOwner.forEach((owner, stores) ->
                preview.begin(stores, duration, owner, tiflash, steps.allowsAsync()));
    }

    private static void end(Invocation call) {
        Duration limit = Poller.limit(call, MaintenanceSteps.DEFAULT_LIMIT);
        List<Long> ids = StoreSelection.read(call, END);
        Map<Long, StoreStatus> stores = StoreStatus.readAll(call.client());
        String who = MaintenanceSteps.who(call);
        MaintenanceSteps steps =
                new MaintenanceSteps(
                        call,
                        limit,
                        entry ->
                                call.flag(FORCE)
                                        || entry.belongsTo(who)
                                        || !entry.isHeld(call.client()));
        Map<Long, Entry> entries = steps.requireOwned(ids);
        for (long id : ids) {
            if (!entries.containsKey(id)) {
                WriteWatch.alreadyDone();
                call.note(StoreStatus.require(stores, id).name() + " is not in maintenance");
            } else if (!entries.get(id).belongsTo(who)) {
                call.note(
                        "store "
                                + Long.toUnsignedString(id)
                                + " is in another user's maintenance: "
                                + entries.get(id).describe(call.client().now()));
            }
        }
        if (call.isDryRun()) {
            if (!steps.maintenance().isNative()) {
                GrpcDryRun.stopBefore(
                        call,
                        "end the maintenance of " + OutageVerdict.storeNames(ids),
                        "etcdserverpb.KV/DeleteRange",
                        null);
            }
            StoreMaintenance.of(call.client()).end(ids, Set.of());
            return;
        }
        // A store that was removed during its maintenance never comes back.
        List<Long> present =
                ids.stream()
                        .filter(id -> stores.containsKey(id) && !stores.get(id).isTombstone())
                        .toList();
        if (!call.flag(NOW)) {
            steps.awaitReturn(
                    present,
                    Map.of(),
                    "the maintenance continues. Start the store and run the command"
                            + " again, or stop waiting with: "
                            + steps.command("store maintenance end --now", present));
        }
        // A maintenance that another user has begun during the wait is not the one to end.
        steps.end(
                ids,
                entry ->
                        entries.containsKey(entry.store())
                                && entries.get(entry.store()).who().equals(entry.who()));
        Map<Long, StoreStatus> after = steps.read(() -> StoreStatus.readAll(steps.client()));
        for (long id : present) {
            StoreStatus store = StoreStatus.require(after, id);
            if (entries.containsKey(id) && entries.get(id).startTime() == store.startTime()) {
                call.note(store.name() + " has not restarted during its maintenance");
            }
        }
        steps.noteEvictions(present);
        if (!call.flag(NOW)) {
            steps.awaitSync();
        }
        call.success(Map.of("store_ids", ids.stream().map(JsonNumber::unsigned).toList()));
    }
}
