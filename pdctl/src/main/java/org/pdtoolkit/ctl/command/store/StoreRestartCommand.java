package org.pdtoolkit.ctl.command.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ShutdownGuard;
import org.pdtoolkit.ctl.model.StoreReturn;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.schedule.outage.OutageVerdict;

/** {@code store restart}: selects and groups the stores for a {@link RollingRestart}. */
final class StoreRestartCommand {
    static final String EXEC = "--exec";

    private static final String BY = "--by";
    private static final String RESUME = "--resume";
    private static final String EXAMPLE =
            "pdctl store restart --label engine=tikv"
                    + " --exec 'ssh -- \"$STORE_HOST\" systemctl restart tikv'";

    private StoreRestartCommand() {}

    static CommandNode node() {
        CommandNode node =
                CommandNode.command(
                                "restart",
                                "Restarts stores without losing a quorum.",
                                StoreRestartCommand::run)
                        .needsCluster()
                        .schema(RollingRestart.Output.class);
        StoreSelection.addTo(node)
                .option(EXEC, "COMMAND", "the shell command that restarts one store")
                .option(
                        BY,
                        "KEY",
                        "restart a whole zone, or other label, at a time",
                        CompletionSource.LABELS)
                .flag(RESUME, "continue the last restart after a failure");
        Poller.withWait(node, "maximum time for COMMAND or a wait, default 10m");
        return MaintenanceSteps.addFlags(node)
                .confirmable()
                .about(
                        "Runs COMMAND for each given store, or for all, during a"
                                + " maintenance, with STORE_ID, STORE_ADDRESS, STORE_HOST,"
                                + " STORE_ENGINE and STORE_LABEL_<KEY> set. The store must get a"
                                + " new start time and catch up, and TiFlash must take queries. A"
                                + " failure or Ctrl-C stops the restart and ends its maintenance.")
                .example(EXAMPLE);
    }

    private static void run(Invocation call) {
        if (call.option(EXEC) == null || call.option(EXEC).isBlank()) {
            throw CtlException.usage(EXEC + " is missing or empty", "for example: " + EXAMPLE);
        }
        if (call.flag(RESUME) && !StoreSelection.isEmpty(call)) {
            throw CtlException.usage(
                    RESUME + " takes no store ids and no --label",
                    "it continues with the stores that the last restart has left");
        }
        Duration limit = Poller.limit(call, MaintenanceSteps.DEFAULT_LIMIT);
        List<Long> named =
                StoreSelection.isEmpty(call) ? List.of() : StoreSelection.read(call, EXAMPLE);
        Members members = call.client().members();
        Map<Long, StoreStatus> all = StoreStatus.readAll(call.client());
        try (RestartJournal journal =
                RestartJournal.open(call.session().console(), members.clusterId())) {
            List<StoreStatus> stores = select(call, journal, named, all);
            List<List<StoreStatus>> groups = group(call, stores, journal);
            MaintenanceSteps steps =
                    new MaintenanceSteps(
                            call, limit, entry -> entry.who().equals(RollingRestart.owner(call)));
            RollingRestart restart = new RollingRestart(call, steps, journal, limit);
            restart.requireNoOtherMaintenance(stores);
            steps.noteLimits();
            if (stores.stream().map(store -> store.info().tiflash()).distinct().count() > 1
                    && !call.option(EXEC).contains("ENGINE")) {
                call.session()
                        .console()
                        .note(
                                "warning: the command runs for both TiKV and TiFlash; use"
                                        + " $STORE_ENGINE in it, or --label engine=tikv");
            }
            if (!StoreSelection.acceptsUnknownTiflash(call)) {
                StoreReturn.requireObservable(
                        call.client(),
                        stores.stream().filter(one -> !journal.hasExecuted(one)).toList());
            }
            if (call.isDryRun()) {
                restart.preview(groups);
                return;
            }
            List<Long> ids = groups.stream().flatMap(List::stream).map(StoreStatus::id).toList();
            Confirmation.ask(
                    call,
                    OutageVerdict.storeNames(ids)
                            + " will be restarted, "
                            + (call.option(BY) == null ? "one" : "one " + call.option(BY))
                            + " at a time",
                    "restart");
            journal.keepOnly(ids);
            ShutdownGuard.run(() -> runSteps(call, restart, groups, journal));
        }
    }

    private static List<StoreStatus> select(
            Invocation call, RestartJournal journal, List<Long> named, Map<Long, StoreStatus> all) {
        if (call.flag(RESUME)) {
            journal.load();
            List<StoreStatus> stores = new ArrayList<>();
            for (long id : journal.remaining()) {
                if (all.containsKey(id) && !all.get(id).isTombstone()) {
                    stores.add(all.get(id));
                } else {
                    call.note(
                            "store "
                                    + Long.toUnsignedString(id)
                                    + " has been removed, and is skipped");
                }
            }
            return stores;
        }
        if (journal.exists()) {
            call.note(
                    "this replaces an unfinished restart; " + RESUME + " would continue that one");
        }
        return named.isEmpty()
                ? all.values().stream().filter(store -> !store.isTombstone()).toList()
                : named.stream().map(id -> StoreStatus.require(all, id)).toList();
    }

    /**
     * Returns the stores of each step. A store without the label is a step of its own. Stores that
     * may be down go first, because they would make the other steps unsafe.
     */
    private static List<List<StoreStatus>> group(
            Invocation call, List<StoreStatus> stores, RestartJournal journal) {
        String key = call.option(BY);
        if (key != null
                && !call.flag(RESUME)
                && stores.stream().noneMatch(store -> store.labels().containsKey(key))) {
            throw CtlException.notFound(
                    "none of the stores has the label " + key,
                    "'pdctl label' lists the labels; without "
                            + BY
                            + ", the stores restart one by one");
        }
        Map<Object, List<StoreStatus>> groups = new LinkedHashMap<>();
        stores.stream()
                .sorted(
                        Comparator.comparing(
                                store -> !store.isSilent() && !journal.hasExecuted(store)))
                .forEach(store -> {
                    String value = key == null ? null : store.labels().get(key);
                    Object group = value == null ? store.id() : value.toLowerCase(Locale.ROOT);
                    groups.computeIfAbsent(group, unused -> new ArrayList<>()).add(store);
                });
        return List.copyOf(groups.values());
    }

    private static void runSteps(
            Invocation call,
            RollingRestart restart,
            List<List<StoreStatus>> groups,
            RestartJournal journal) {
        int count = journal.remaining().size();
        try {
            restart.run(groups);
        } catch (CtlException e) {
            List<Long> left = journal.remaining();
            if (left.isEmpty()) {
                throw e;
            }
            boolean partial = left.size() < count && e.exit() != ExitCode.INTERRUPTED;
            boolean grouped = e.exit() == ExitCode.REFUSED && call.option(BY) != null;
            call.note(
                    "%d of %d stores are done; left: %s"
                            .formatted(count - left.size(), count, OutageVerdict.storeNames(left)));
            call.note(
                    (grouped ? "to continue one store at a time, run: " : "to continue, run: ")
                            + resumeCommand(call, !grouped));
            throw e.reworded(partial ? ExitCode.PARTIAL : e.exit(), e.getMessage(), e.hint());
        }
    }

    private static String resumeCommand(Invocation call, boolean withGroups) {
        StringBuilder command =
                new StringBuilder(new ShellCommands(call).pdctl("store restart " + RESUME));
        for (String option : List.of(BY, Poller.WAIT, EXEC)) {
            String value = call.option(option);
            if (value != null && (withGroups || !option.equals(BY))) {
                command.append(' ').append(option).append(' ').append(ShellCommands.quoted(value));
            }
        }
        for (String flag :
                List.of(
                        StoreSelection.ALLOW_TIFLASH,
                        StoreSelection.UNKNOWN_TIFLASH,
                        MaintenanceSteps.ALLOW_ASYNC)) {
            command.append(call.flag(flag) ? " " + flag : "");
        }
        return command.toString();
    }
}
