package org.pdtoolkit.ctl.command.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.JsonFile;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Change;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Stage;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Step;
import org.pdtoolkit.ctl.model.TemporarySettings;
import org.pdtoolkit.ctl.preview.Effect;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.text.Words;

/** Runs {@code config apply}: validates a plan, asks, sends its requests and reads the result. */
final class SettingsApply {
    /** How often the result is read. A follower may need a moment to apply the last write. */
    private static final int READS_MAX = 4;

    private static final long READ_PAUSE_MILLIS = 250;

    /** The least time that a request gets, because it may hold thousands of rules. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Invocation call;
    private final JsonFile source;
    private final List<Effect> applied = new ArrayList<>();
    private final List<Effect> uncertain = new ArrayList<>();
    private List<Effect> pending = List.of();
    private SettingsPlan plan;
    private SettingsPreview preview;

    SettingsApply(Invocation call, JsonFile source) {
        this.call = call;
        this.source = source;
    }

    void run() {
        plan = SettingsCommands.compare(call, source);
        validate();
        pending = effects(plan.steps());
        String changes = Words.count(pending.size(), "change");
        if (pending.isEmpty()) {
            show("unchanged", "", "Nothing to change.");
        } else if (call.isDryRun()) {
            show(
                    "dry-run",
                    "Would apply, in this order:",
                    "Dry run: " + changes + ", none applied.");
        } else {
            confirm(changes);
            try {
                send();
                readBack();
            } catch (CtlException e) {
                throw failure(e);
            }
            show(
                    "success",
                    "",
                    "Applied and verified " + Words.count(applied.size(), "change") + ".");
        }
    }

    private static List<Effect> effects(List<Step> steps) {
        return steps.stream().flatMap(step -> step.effects().stream()).toList();
    }

    private void validate() {
        SettingsCommands.note(call, plan.notes());
        TemporarySettings temporary = TemporarySettings.read(call.client());
        SettingsCommands.noteTemporary(call, temporary);
        for (Step step : plan.steps()) {
            for (Change change : step.changes()) {
                temporary
                        .find(change.effect().name())
                        .ifPresent(entry ->
                                plan.obstacle(
                                        change.source(),
                                        "PD rejects a change while " + entry.describe(),
                                        "wait, or run '" + entry.clearCommand() + "'"));
            }
        }
        List<CtlException> obstacles = plan.obstacles();
        if (!obstacles.isEmpty()) {
            SettingsCommands.note(
                    call, obstacles.stream().skip(1).map(CtlException::getMessage).toList());
            throw obstacles.get(0);
        }
        preview = new SettingsPreview(call, source, plan);
        SettingsCommands.note(
                call, preview.unchecked().stream().map(what -> "not checked: " + what).toList());
    }

    private void confirm(String changes) {
        call.session().console().note(SettingsReport.listing("Changes, in this order:", pending));
        preview.lines().forEach(line -> call.session().console().note(SafeText.oneLine(line)));
        if (!Confirmation.isRequired(call)) {
            return;
        }
        Confirmation.require(call, changes + " will be applied", "apply");
        plan = SettingsCommands.compare(call, source);
        if (!effects(plan.steps()).equals(pending)) {
            throw CtlException.refused(
                    "the cluster changed while pdctl waited for the answer; nothing was applied",
                    "run the command again to see the new changes");
        }
    }

    private void send() {
        // Stored rules are hidden while placement rules are disabled, so compare again afterwards.
        if (plan.has(Stage.ENABLE_RULES)) {
            send(Stage.ENABLE_RULES);
            plan = SettingsCommands.compare(call, source);
            List<Effect> rest = effects(plan.steps());
            if (!rest.equals(pending)) {
                String heading = "With the stored rules, the remaining changes are:";
                call.session().console().note(SettingsReport.listing(heading, rest));
            }
            pending = rest;
        }
        send(Stage.PRIORITIES);
    }

    private void send(Stage last) {
        for (Step step : plan.steps()) {
            if (step.stage().compareTo(last) > 0) {
                return;
            }
            List<Effect> later = pending.subList(step.changes().size(), pending.size());
            try {
                call.client(PATIENCE).call(step.request());
            } catch (CtlException e) {
                // Only a rejection and a failed connection prove that nothing was stored.
                boolean unknown =
                        e.exit() == ExitCode.UNKNOWN_OUTCOME
                                || e.exit() == ExitCode.INTERRUPTED
                                || e.exit() == ExitCode.NO_LEADER;
                if (unknown) {
                    uncertain.addAll(step.effects());
                    pending = later;
                }
                throw e;
            }
            applied.addAll(step.effects());
            pending = later;
        }
    }

    private void readBack() {
        for (int reads = 1; reads <= READS_MAX; reads++) {
            plan = SettingsCommands.compare(call, source);
            if (plan.steps().isEmpty()) {
                return;
            }
            call.client().pause(READ_PAUSE_MILLIS);
        }
        pending = plan.differences();
        List<String> names = pending.stream().map(Effect::name).toList();
        applied.removeIf(effect -> names.contains(effect.name()));
        throw new CtlException(
                ExitCode.PARTIAL,
                "the server accepted every request, but the cluster still differs from the file",
                "the server ignored a value, or another client changed it; see 'pdctl audit'");
    }

    private CtlException failure(CtlException cause) {
        boolean sent = pending.isEmpty() && uncertain.isEmpty();
        show(
                "failed",
                "Not applied:",
                sent
                        ? "Every change was sent, but the result could not be read back."
                        : "Stopped after " + Words.count(applied.size(), "change") + ".");
        boolean partial = !applied.isEmpty() && cause.exit() != ExitCode.INTERRUPTED;
        return cause.reworded(
                partial ? ExitCode.PARTIAL : cause.exit(),
                cause.getMessage(),
                cause.hint().isEmpty() || !uncertain.isEmpty()
                        ? "run the command again; it applies only what still differs"
                        : cause.hint());
    }

    private void show(String status, String pendingHeading, String verdict) {
        boolean failed = status.equals("failed");
        SettingsReport.Applied result =
                new SettingsReport.Applied(
                        status,
                        Effect.redacted(applied),
                        Effect.redacted(uncertain),
                        Effect.redacted(pending),
                        Effect.redacted(plan.extras()),
                        preview.warnings(),
                        preview.unchecked(),
                        preview.forecast(),
                        !applied.isEmpty() || !uncertain.isEmpty());
        call.show(
                new SettingsReport(result)
                        .changes(failed ? "Applied:" : "", applied)
                        .changes("May or may not be applied:", uncertain)
                        .changes(pendingHeading, pending)
                        .extras(plan.extras())
                        .lines(status.equals("dry-run") ? preview.lines() : List.of())
                        .line(verdict));
    }
}
