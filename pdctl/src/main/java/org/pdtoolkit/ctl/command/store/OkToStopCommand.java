package org.pdtoolkit.ctl.command.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.OutageApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.Outages;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.schedule.outage.Cause;
import org.pdtoolkit.schedule.outage.OutageVerdict;

/** {@code store ok-to-stop}: checks that every region stays available if some stores stop. */
final class OkToStopCommand {
    private static final String NO_WAIT = "--no-wait";
    private static final String EXAMPLE = "pdctl store ok-to-stop 1";

    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(60);

    private OkToStopCommand() {}

    static CommandNode node() {
        CommandNode node =
                CommandNode.command(
                                "ok-to-stop",
                                "Checks that every region keeps a quorum if stores stop.",
                                OkToStopCommand::run)
                        .readsBundle()
                        .schema(OutageApi.Verdict.class);
        return StoreSelection.addTiflashFlags(StoreSelection.addTo(node))
                .flag(NO_WAIT, "do not wait; may miss a failure of the last 15 s")
                .about(
                        "Exits with 0 if the stores may stop together. Otherwise names the regions"
                                + " and the cause, and exits with 7. Reserves nothing.",
                        "Down and pending peers do not count, nor do stores that are silent,"
                                + " stalled, full,"
                                + " catching up or in maintenance (on pd-server, also evicted)."
                                + " Witnesses, TiFlash, dr-auto-sync and running operators are"
                                + " checked. Any region that lacks a quorum or a heartbeat means"
                                + " no.",
                        "--label also selects the PD members with that label, and checks them as"
                                + " 'member ok-to-stop' does. A warning names the members that"
                                + " publish no such label.",
                        "PD shows a failed store as Up for 20 s, so a yes waits up to 15 s for a"
                                + " new heartbeat of each other store. If the PD leader has not yet"
                                + " heard from a store or a region, as after an election, the"
                                + " command waits as long for that heartbeat.")
                .example(EXAMPLE, "pdctl store ok-to-stop --label zone=z1");
    }

    private static void run(Invocation call) {
        List<Long> stores = StoreSelection.read(call, EXAMPLE);
        Outages outages =
                new Outages(call.client(SCAN_TIMEOUT))
                        .onProgress(call::note)
                        .acceptingUnknownTiflash(StoreSelection.acceptsUnknownTiflash(call));
        Cause[] accepted = StoreSelection.accepted(call);
        OutageVerdict ofStores =
                call.flag(NO_WAIT)
                        ? outages.okToStopNow(stores, accepted)
                        : outages.okToStop(stores, accepted);
        OutageVerdict verdict = LabeledMembers.addTo(ofStores, call);
        call.show(new VerdictView(verdict));
        verdict.warnings().forEach(text -> call.session().console().note("warning: " + text));
        if (call.settings().connection().isOffline()) {
            call.note(
                    "this verdict is for "
                            + Times.utc(call.client().now())
                            + "; check the running cluster before you stop a store");
        }
        if (!verdict.safe()) {
            String tables =
                    ofStores.safe()
                            ? ""
                            : Cancellation.orElse(
                                    () -> call.names().tablesIn(() -> outages.endangered(ofStores)),
                                    "");
            if (!tables.isEmpty()) {
                call.note("affected tables: " + tables);
            }
            throw verdict.undecided()
                    ? undecided(verdict, outages.secondsUntilReported())
                    : refusal(verdict);
        }
    }

    /** Returns the error for a verdict that is not safe, with the next step for its first cause. */
    static CtlException refusal(OutageVerdict verdict) {
        OutageVerdict.Problem first = verdict.problems().get(0);
        String hint = "";
        for (Cause cause : Cause.values()) {
            hint = first.is(cause) ? hint(cause, first, verdict.stores().size()) : hint;
        }
        return CtlException.refused(
                (verdict.undecided()
                                ? "not known yet whether it is ok to stop "
                                : "not ok to stop ")
                        + OutageVerdict.storeNames(verdict.stores())
                        + ": "
                        + verdict.reasons(),
                hint);
    }

    private static CtlException undecided(OutageVerdict verdict, long seconds) {
        CtlException refusal = refusal(verdict);
        return seconds <= 0
                        || !(verdict.has(Cause.NOT_REPORTED) || verdict.has(Cause.STORE_UNKNOWN))
                ? refusal
                : refusal.reworded(
                        ExitCode.REFUSED,
                        refusal.getMessage(),
                        "idle regions report up to a minute after a change of leader; ask again in "
                                + seconds
                                + " s");
    }

    private static String hint(Cause cause, OutageVerdict.Problem problem, int stopping) {
        String others = OutageVerdict.storeNames(problem.stores());
        return switch (cause) {
            case NO_SUCH_STORE -> "'pdctl store' lists the stores";
            case NO_QUORUM ->
                    "start or restart " + others + " first; if that fails, run 'pdctl recover'";
            case MAJORITY, WITNESS ->
                    stopping > 1
                            ? "stop fewer stores; 'pdctl doctor' shows the fault tolerance"
                            : "add replicas first; see 'pdctl config show replication'";
            case JOINT_STATE, OPERATOR, UNKNOWN_OPERATOR ->
                    "try again when the operators have finished; see 'pdctl operator show'";
            case STORE_DOWN ->
                    "start " + others + " first, or wait until PD has replaced the peers";
            case STORE_STALLED, STORE_SILENT, DOWN_PEER -> "check " + others + ", and try again";
            case MAINTENANCE -> "end the maintenance or leader eviction of " + others + " first";
            case STORE_FULL -> "free disk space on " + others + " first";
            case STORE_CATCHING_UP -> "try again in a minute; catching up takes at most five";
            case PENDING_PEER -> "try again when 'pdctl region check pending-peer' is empty";
            case DR_LAST_VOTER ->
                    "let PD change to async first: use 'pdctl store maintenance begin' or "
                            + "'pdctl store restart' with "
                            + MaintenanceSteps.ALLOW_ASYNC;
            case DR_WOULD_SWITCH ->
                    "stop fewer stores of that site, or let PD change to async first: use"
                            + " 'pdctl store maintenance begin' with "
                            + MaintenanceSteps.ALLOW_ASYNC;
            case DR_WAITING, DR_SWITCHING, DR_CUT_OFF ->
                    "try again when the state has changed; 'pdctl doctor' shows what "
                            + "dr-auto-sync waits for";
            case LAST_TIFLASH_REPLICA ->
                    "add a TiFlash replica, or accept that TiFlash queries fail: "
                            + StoreSelection.ALLOW_TIFLASH;
            case TIFLASH_STARTING ->
                    "wait until "
                            + others
                            + " takes queries, or pass "
                            + StoreSelection.ALLOW_TIFLASH;
            case PD_MEMBERS ->
                    "'pdctl member ok-to-stop' with these names shows the next step; to check"
                            + " only the stores, give their ids";
            case STORE_UNKNOWN, NOT_REPORTED, KEY_RANGE_HOLE ->
                    "try again in a minute; if nothing changes, run 'pdctl doctor'";
        };
    }

    /** Shows a verdict as one sentence if it is safe, and otherwise as a table of regions. */
    record VerdictView(OutageVerdict verdict) implements TableView {
        private static final int ROWS_PER_CAUSE = 10;

        @Override
        public Object tree() {
            return Json.tree(OutageApi.Verdict.of(verdict));
        }

        @Override
        public Table table() {
            if (verdict.safe()) {
                String text =
                        "ok to stop %s: every region keeps a quorum (%s of %s affected)"
                                .formatted(
                                        OutageVerdict.storeNames(verdict.stores()),
                                        verdict.affected(),
                                        verdict.regions());
                return Table.ofRow(
                        verdict.drState().isEmpty()
                                ? text
                                : text + "; dr-auto-sync: " + verdict.drState());
            }
            List<List<String>> rows = new ArrayList<>();
            for (OutageVerdict.Problem problem : verdict.problems()) {
                String cause = problem.cause().replace('_', ' ');
                int shown = Math.min(ROWS_PER_CAUSE, problem.examples().size());
                for (OutageVerdict.Example example : problem.examples().subList(0, shown)) {
                    long id = example.region();
                    rows.add(
                            List.of(
                                    id == 0 ? "-" : Long.toUnsignedString(id),
                                    cause,
                                    example.detail()));
                }
                if (problem.is(Cause.PD_MEMBERS)) {
                    rows.add(List.of("-", cause, problem.message()));
                } else if (problem.count() > shown) {
                    String more = (problem.count() - shown) + " more; -o json lists up to 100";
                    rows.add(List.of("...", cause, more));
                }
            }
            return new Table(List.of("REGION", "CAUSE", "PEERS BY STORE"), rows);
        }

        @Override
        public String render(Screen screen, Colors paint) {
            return table().wrapped(screen.columns(), paint);
        }
    }
}
