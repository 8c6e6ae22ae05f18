package org.pdtoolkit.ctl.command.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.RestartLease;
import org.pdtoolkit.ctl.model.StoreMaintenance;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.schedule.outage.OutageVerdict;
import org.pdtoolkit.schedule.store.Maintenance;

/** Restarts groups of stores one after the other, each inside a maintenance. */
final class RollingRestart {
    private static final long POLL_MILLIS = 100;

    private final Invocation call;
    private final MaintenanceSteps steps;
    private final RestartJournal journal;
    private final Duration limit;

    /** Marks this user's restarts, so that a maintenance left by a killed pdctl is recognized. */
    private final String who;

    private final List<Result> results = new ArrayList<>();
    private String position = "";

    RollingRestart(
            Invocation call, MaintenanceSteps steps, RestartJournal journal, Duration limit) {
        this.call = call;
        this.steps = steps;
        this.journal = journal;
        this.limit = limit;
        who = owner(call);
        steps.onProgress(this::progress);
    }

    static String owner(Invocation call) {
        return MaintenanceSteps.who(call) + Maintenance.BY_RESTART;
    }

    private void progress(String text) {
        call.session().console().note(position + text);
    }

    /** Refuses stores whose maintenance the restart did not begin and must not end. */
    void requireNoOtherMaintenance(List<StoreStatus> stores) {
        steps.requireOwned(ids(stores));
    }

    /** Prints the steps, each checked against the present state of the cluster. */
    void preview(List<List<StoreStatus>> groups) {
        CtlException refusal = null;
        for (int step = 1; step <= groups.size(); step++) {
            List<StoreStatus> group = groups.get(step - 1);
            OutageVerdict verdict = steps.check(ids(group), false);
            refusal =
                    refusal == null && !verdict.safe() ? OkToStopCommand.refusal(verdict) : refusal;
            for (StoreStatus store : group) {
                results.add(
                        new Result(
                                step,
                                store,
                                verdict.safe() ? "would restart" : "not safe",
                                verdict.reasons(),
                                null));
            }
        }
        showResults();
        if (refusal != null) {
            throw refusal;
        }
    }

    void run(List<List<StoreStatus>> groups) {
        RestartLease lease = RestartLease.hold(steps.client().connection(), who);
        try {
            restartAll(groups);
        } finally {
            lease.release();
        }
    }

    private void restartAll(List<List<StoreStatus>> groups) {
        steps.adopt(ids(groups.stream().flatMap(List::stream).toList()));
        long start = System.nanoTime();
        for (int step = 1; step <= groups.size(); step++) {
            List<StoreStatus> group = groups.get(step - 1);
            position = "[" + step + "/" + groups.size() + "] ";
            long stepStart = System.nanoTime();
            try {
                restart(group);
            } catch (RuntimeException e) {
                steps.abandon();
                throw e;
            }
            journal.finished(ids(group));
            Duration took = Duration.ofNanos(System.nanoTime() - stepStart);
            for (StoreStatus store : group) {
                results.add(new Result(step, store, "restarted", null, took.toSeconds()));
            }
            Duration left =
                    Duration.ofNanos((System.nanoTime() - start) / step * (groups.size() - step));
            progress(
                    names(group)
                            + ": restarted in "
                            + Times.span(took)
                            + (step == groups.size()
                                    ? ""
                                    : "; about " + Times.span(left) + " to go"));
            steps.noteEvictions(ids(group));
            steps.awaitSync();
        }
        showResults();
    }

    private void restart(List<StoreStatus> group) {
        requireNoOtherMaintenance(group);
        Map<Long, Long> previousStarts = new LinkedHashMap<>();
        List<StoreStatus> waiting = new ArrayList<>();
        for (StoreStatus store : refreshed(group)) {
            if (journal.hasRestarted(store) && !store.isSilent()) {
                progress(store.name() + ": restarted by the earlier run");
                previousStarts.put(store.id(), journal.startBefore(store.id()));
            } else {
                waiting.add(store);
            }
        }
        if (!waiting.isEmpty()) {
            progress(names(waiting) + ": checking, and moving the leaders away");
            // The maintenance is renewed before the command, and must outlast it and one wait.
            Duration needed = limit.multipliedBy(3).plusMinutes(1);
            steps.begin(
                    ids(waiting),
                    Collections.min(List.of(needed, StoreMaintenance.DURATION_MAX)),
                    who);
            List<StoreStatus> stores = refreshed(waiting);
            stores.forEach(store -> previousStarts.put(store.id(), store.startTime()));
            journal.executing(previousStarts);
            progress(names(stores) + ": running the command");
            execute(stores);
        }
        steps.awaitReturn(
                ids(group),
                previousStarts,
                "check the store's log and that the command restarts this store, or raise --wait");
        steps.end(ids(group));
    }

    private List<StoreStatus> refreshed(List<StoreStatus> stores) {
        Map<Long, StoreStatus> all = steps.read(() -> StoreStatus.readAll(steps.client()));
        return stores.stream().map(store -> StoreStatus.require(all, store.id())).toList();
    }

    /** Runs the command for all stores at once. A failure does not abort the other commands. */
    private void execute(List<StoreStatus> stores) {
        List<StoreProcess> processes = new ArrayList<>();
        try {
            for (StoreStatus store : stores) {
                Cancellation.check();
                processes.add(
                        new StoreProcess(
                                call.option(StoreRestartCommand.EXEC),
                                store,
                                call.session().console()));
            }
            long start = System.nanoTime();
            List<StoreProcess> running = new ArrayList<>(processes);
            while (!running.isEmpty() && System.nanoTime() - start < limit.toNanos()) {
                running.removeIf(StoreProcess::poll);
                // Also pauses after the last exit: Ctrl-C may reach the command before pdctl.
                steps.client().pause(POLL_MILLIS);
            }
            List<String> failures =
                    processes.stream()
                            .map(StoreProcess::failure)
                            .filter(text -> !text.isEmpty())
                            .toList();
            if (!failures.isEmpty()) {
                throw new CtlException(
                        running.isEmpty() ? ExitCode.FAILED : ExitCode.UNKNOWN_OUTCOME,
                        String.join("; ", failures),
                        "check whether the store is running, and correct the command");
            }
        } finally {
            processes.forEach(StoreProcess::close);
        }
    }

    /** The outcome for one store. A dry run has the reason, and a restart its duration. */
    private record Result(
            @Doc("stores with the same step restart together") int step,
            @Unsigned long storeId,
            String address,
            @Doc(oneOf = "restarted, would restart, not safe") String result,
            @Doc(oneOf = "tikv, tiflash, tiflash_compute") String engine,
            @Doc("the duration of the step; absent in a dry run") @Nullable Long seconds,
            @Doc("why the step is not safe; only in a dry run") @Nullable String reason) {
        Result(int step, StoreStatus store, String result, String reason, Long seconds) {
            this(
                    step,
                    store.id(),
                    store.address(),
                    result,
                    store.info().kind().engine(),
                    seconds,
                    reason);
        }
    }

    private void showResults() {
        call.show(new TabularResponse(Json.pretty(new Output(results)), tree -> table()));
    }

    private Table table() {
        return new Table(
                List.of("STEP", "ID", "ADDRESS", "RESULT", "ENGINE"),
                results.stream()
                        .map(one ->
                                List.of(
                                        Integer.toString(one.step),
                                        Long.toUnsignedString(one.storeId),
                                        one.address,
                                        one.result,
                                        one.engine))
                        .toList());
    }

    private static List<Long> ids(List<StoreStatus> stores) {
        return stores.stream().map(StoreStatus::id).toList();
    }

    private static String names(List<StoreStatus> stores) {
        return OutageVerdict.storeNames(ids(stores));
    }

    @Doc("The stores of a completed restart or, with --dry-run, of the planned one.")
    record Output(List<Result> stores) {}
}
