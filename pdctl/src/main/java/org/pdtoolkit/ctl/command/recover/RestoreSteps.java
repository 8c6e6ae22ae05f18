package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.command.recover.Plan.Finding;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;
import org.pdtoolkit.ctl.model.NoResponse;
import org.pdtoolkit.ctl.model.NoResponse.Evidence;

/**
 * Plans a restore when no member was found whose data is worth more than a backup. Each address
 * must refuse connections, or belong to a host that the user has declared lost.
 *
 * @param blank the clusters that were found, all {@link Cluster#isExpendable expendable}
 */
record RestoreSteps(Observations seen, List<Cluster> blank, RecoverOptions options, Plan plan) {
    /** Returns the last step of a restore or of force-new-cluster. */
    static String afterwards(Plan plan) {
        return "Save a new backup with 'pdctl snapshot save'. "
                + (plan.isPdServer()
                        ? "pd-server may now have an older GC safe point than the stores, on which"
                                + " TiKV panics; restart the stores, or let GC advance first."
                        : "PD withholds the GC safe point from the stores until GC has run again;"
                                + " 'pdctl doctor' shows the state, and the stores to"
                                + " restart before any TiDB restarts. In TiDB, repeat lost"
                                + " changes with ALTER RESOURCE GROUP and ALTER PLACEMENT"
                                + " POLICY. Stores may stall for a minute, because"
                                + " timestamps jump beyond their storage.max-ts.max-drift.");
    }

    void add() {
        if (running().isEmpty()) {
            plan.found(Situation.NO_MEMBER_RESPONDS, "No member responds.");
        } else {
            plan.workOn(blank.get(0));
            plan.found(
                    Situation.PD_QUORUM_LOST, "The members that respond lack the cluster's data.");
        }
        for (NoResponse silence : silent()) {
            boolean advice = silence.evidence() == Evidence.RUNNING && !silence.hint().isEmpty();
            plan.warn(silence.message() + (advice ? " (" + silence.hint() + ")" : ""));
        }
        List<String> undeclared =
                hosts(Evidence.UNKNOWN).stream().filter(host -> !isLost(host)).toList();
        if (options.backup() != null
                && !(undeclared.isEmpty() && hosts(Evidence.RUNNING).isEmpty())) {
            // The restore is only postponed, so the check must still name the backup.
            plan.check(options);
        }
        if (!hosts(Evidence.RUNNING).isEmpty()) {
            plan.note(Finding.UNVERIFIED_MEMBERS);
            plan.act(
                    State.NEXT,
                    "A process that pdctl cannot use is running, so the cluster may be serving. Do"
                            + " not restore. Correct the addresses and TLS files given to pdctl, or"
                            + " restart a member that hangs:",
                    hosts(Evidence.RUNNING).stream().map(Action.ListUnits::new).toList());
        } else if (options.backup() == null) {
            search(guessMembers());
        } else if (!undeclared.isEmpty()) {
            plan.note(Finding.UNVERIFIED_MEMBERS);
            plan.step(
                    State.NEXT,
                    "Restore the connection to "
                            + String.join(", ", undeclared)
                            + ". A time-out does not show that a member is gone.");
            List<String> lost =
                    Stream.concat(options.lost().stream(), undeclared.stream()).toList();
            plan.act(
                    State.OTHERWISE,
                    "Only if these hosts are off and their data is gone, declare them lost:",
                    List.of(new Action.Rerun(options.withLost(lost))));
        } else {
            restore();
        }
    }

    private List<NoResponse> silent() {
        return seen.silent().stream()
                .sorted(Comparator.comparing(NoResponse::url).thenComparing(NoResponse::message))
                .toList();
    }

    private List<Unit> running() {
        return blank.stream().flatMap(cluster -> cluster.running().stream()).toList();
    }

    private List<String> hosts(Evidence... kinds) {
        return silent().stream()
                .filter(silence -> List.of(kinds).contains(silence.evidence()))
                .map(silence -> ShellCommands.host(silence.url()))
                .filter(host -> !host.isEmpty())
                .distinct()
                .toList();
    }

    private List<Unit> restored() {
        List<Unit> units = new ArrayList<>();
        options.initialCluster()
                .forEach(
                        (name, urls) -> units.add(new Unit(name, ShellCommands.host(urls.get(0)))));
        return units;
    }

    private boolean isLost(String host) {
        return options.lost().contains(host)
                || restored().stream()
                        .anyMatch(u -> u.host().equals(host) && options.lost().contains(u.name()));
    }

    private Map<String, List<String>> guessMembers() {
        Map<String, List<String>> members = new LinkedHashMap<>();
        blank.forEach(cluster -> cluster.peerUrls().forEach(members::putIfAbsent));
        if (members.isEmpty()) {
            for (NoResponse silence : silent()) {
                String url = silence.url().replaceFirst("(:\\d+)?(/[^:]*)?$", "") + ":2380";
                members.put("pd" + (members.size() + 1), List.of(url));
            }
        }
        return members;
    }

    private void search(Map<String, List<String>> guessed) {
        plan.act(
                State.NEXT,
                "Check the addresses given to pdctl; if the members have moved, pass the new ones."
                        + " Then start every member whose disk survives; one is enough to avoid a"
                        + " restore:",
                hosts(Evidence.values()).stream().map(Action.ListUnits::new).toList());
        plan.act(
                State.OTHERWISE,
                "If no member's data survives, restore the newest backup. Put in its"
                        + " file name, and the members' real names and peer URLs:",
                List.of(new Action.Rerun(options.withBackup("pd.snapshot", guessed))));
    }

    /** A damaged member has closed its peer port, so only its client URL shows that it runs. */
    private void warnOfUnaskedHosts() {
        for (Unit unit : restored()) {
            if (!running().contains(unit)
                    && !hosts(Evidence.values()).contains(unit.host())
                    && !isLost(unit.host())) {
                plan.warn(
                        ("pdctl knows no client URL of %1$s on %2$s. If %1$s still runs, its memory"
                                        + " may hold newer data: do not stop it, and run recover"
                                        + " with its address.")
                                .formatted(unit.name(), unit.host()));
            }
        }
    }

    private void restore() {
        // A new token gives a new Raft cluster id, so that an old member cannot take part.
        String token = "restored-" + plan.tag();
        List<Action> build = new ArrayList<>();
        for (Unit unit : restored()) {
            build.add(new Action.SetAside(unit, token));
            build.add(new Action.Restore(unit, options.backup(), options.initialCluster(), token));
        }
        plan.warn(
                "Rules, settings and keyspaces return to their values in the backup. If they"
                        + " changed since, stop TiKV and its clients first.");
        warnOfUnaskedHosts();
        List<Unit> stopped =
                restored().stream()
                        .filter(unit -> !running().contains(unit) && !isLost(unit.host()))
                        .toList();
        if (!stopped.isEmpty()) {
            plan.act(
                    State.OPTIONAL,
                    "A stopped member may still have its data, which is newer than any backup. If"
                            + " its disk is readable, check that first; leave out the other"
                            + " members:",
                    options.withLost(List.of()).inspect(stopped));
        }
        plan.act(
                State.NEXT,
                "Check the backup and its cluster id, and that the hosts' clocks are right:",
                List.of(new Action.CheckBackup(options.backup())));
        plan.act(
                State.NEXT,
                "Stop all old members. If a host does not respond, power it off or disconnect it:",
                Stream.concat(restored().stream(), running().stream())
                        .distinct()
                        .map(Action.Stop::new)
                        .toList());
        plan.act(
                State.NEXT,
                "Build the data directories. Take all commands from this output, because"
                        + " the token must match"
                        + (plan.isPdServer() ? ":" : ". Old data is kept in NAME.before-TOKEN:"),
                build);
        plan.act(
                State.NEXT,
                "Start the members:",
                restored().stream().map(unit -> new Action.Start(unit, true)).toList());
        if (plan.isPdServer()) {
            plan.step(
                    State.NEXT,
                    "Before any store connects, run 'pd-recover --from-old-member' and restart the"
                            + " members; otherwise pd-server repeats the ids issued"
                            + " since the backup.");
        }
        plan.step(State.LATER, "Restart the stores that joined after the backup.");
        plan.step(State.LATER, afterwards(plan));
    }
}
