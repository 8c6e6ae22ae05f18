package org.pdtoolkit.ctl.command.config;

import org.pdtoolkit.api.DryRunApi;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.JsonFile;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Change;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Stage;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Step;
import org.pdtoolkit.ctl.preview.ChangePreview;
import org.pdtoolkit.ctl.text.Words;

/**
 * Has the server validate a plan without applying it, and forecasts the scheduling that follows.
 */
final class SettingsPreview {
    /** The most that pd-node's dry run takes, less room for the quoting of several requests. */
    private static final int BODY_CHARS_MAX = 750_000;

    private final Invocation call;
    private final SettingsFile file;
    private final List<String> unchecked = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private DryRunApi.Plan forecast;

    /**
     * Runs the checks.
     *
     * @throws CtlException if the server would reject a request
     */
    SettingsPreview(Invocation call, JsonFile source, SettingsPlan plan) {
        this.call = call;
        file = new SettingsFile(source);
        List<Step> chain = plan.steps().stream().filter(SettingsPreview::isChained).toList();
        List<Step> single = new ArrayList<>(plan.steps());
        CtlException rejection = null;
        boolean moves = chain.stream().anyMatch(step -> step.stage().compareTo(Stage.LABELS) >= 0);
        if (moves && (plan.has(Stage.ENABLE_RULES) || !fits(chain))) {
            unchecked.add("which regions would move");
        } else if (moves) {
            try {
                forecast(chain.stream().map(Step::request).toList());
                single.removeIf(SettingsPreview::isChained);
            } catch (CtlException e) {
                rejection = requireRejection(e);
            }
        }
        int count = 0;
        for (Step step : single) {
            boolean independent =
                    step.independent()
                            && !(step.stage() == Stage.REPLICATION
                                    && plan.has(Stage.RESET_DEFAULT_RULE));
            count +=
                    independent && fits(List.of(step)) && validate(step)
                            ? 0
                            : step.changes().size();
        }
        file.requireValid(call.session().console());
        if (rejection != null) {
            throw rejection;
        }
        if (count > 0 && unchecked.stream().noneMatch(what -> what.contains("server accepts"))) {
            unchecked.add(
                    "whether the server accepts "
                            + Words.count(count, "change")
                            + " that only pdctl could validate");
        }
    }

    /** Returns whether a step decides where peers belong, or how fast they get there. */
    private static boolean isChained(Step step) {
        return step.request().is(ConfigApi.SET)
                || step.request().is(ConfigApi.SET_SCHEDULE)
                || (step.stage().compareTo(Stage.STORE_LIMITS) >= 0
                        && step.stage().compareTo(Stage.REMOVE_LABELS) <= 0);
    }

    private static boolean fits(List<Step> steps) {
        return steps.stream()
                        .mapToLong(step -> String.valueOf(step.request().body()).length())
                        .sum()
                < BODY_CHARS_MAX;
    }

    private void forecast(List<Request> requests) {
        ChangePreview preview = call.preview(requests);
        unchecked.addAll(preview.unchecked());
        warnings.addAll(preview.outcome().warnings());
        lines.addAll(preview.lines());
        forecast = preview.outcome().forecast();
    }

    /** Returns whether the server has checked a request. Records a rejection with its line. */
    private boolean validate(Step step) {
        try {
            return call.client().validate(step.request()) != null;
        } catch (CtlException e) {
            String reason = requireRejection(e).serverMessage();
            Change culprit =
                    step.changes().stream()
                            .filter(one -> reason.contains(SettingValues.name(one.effect().name())))
                            .findFirst()
                            .orElse(step.changes().get(0));
            file.mistake(culprit.source(), "the server rejects this: " + reason, e.hint());
            return true;
        }
    }

    /** Returns a failure that is about the request, and throws any other. */
    private static CtlException requireRejection(CtlException failure) {
        if (failure.exit() != ExitCode.FAILED && failure.exit() != ExitCode.NOT_FOUND) {
            throw failure;
        }
        return failure;
    }

    List<String> unchecked() {
        return unchecked;
    }

    List<String> warnings() {
        return warnings;
    }

    /** Returns the forecast and its warnings as text. */
    List<String> lines() {
        return lines;
    }

    /** Returns the forecast as JSON, or null if there is none. */
    DryRunApi.Plan forecast() {
        return forecast;
    }
}
