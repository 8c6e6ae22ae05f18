package org.pdtoolkit.ctl.cli;

import org.pdtoolkit.api.Named;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.api.Doc;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.ctl.render.WordWrap;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.TableNames;

/** The findings of a command such as {@code doctor}, in the order of its checks. */
public final class CheckReport implements TableView, NamedView {
    private static final String INDENT = "    ";

    /** The severity of a finding. */
    public enum Verdict {
        OK("ok"),
        WARNING("warning"),
        FAILED("FAILED");

        private final String word;

        Verdict(String word) {
            this.word = word;
        }
    }

    /** The result of one check. */
    @Doc("Also printed by 'migrate check' and 'migrate verify'.")
    public record Finding(
            String check,
            Verdict verdict,
            @Named("finding") String text,
            @Doc("the recommended action; empty if the check passed") @Named("next_step")
                    String step,
            @Doc("the shell commands that next_step refers to, in order") List<String> commands) {}

    private final List<Finding> findings = new ArrayList<>();
    private final Map<String, String> blockers = new HashMap<>();
    private final String commandName;
    private RuntimeException internalError;
    private boolean folded;

    /** Creates an empty report. Next steps refer to the command by the given name. */
    public CheckReport(String commandName) {
        this.commandName = commandName;
    }

    /** Records that a finding of the check {@code cause} keeps other checks from running. */
    public void blockedBy(String cause, Collection<String> checks) {
        checks.forEach(check -> blockers.putIfAbsent(check, cause));
    }

    /**
     * Drops the findings of all other checks. A check that was blocked by a dropped one warns in
     * its place, so that it does not seem to have passed.
     *
     * @param listAll whether each of the checks must have a finding
     */
    public void retain(Collection<String> checks, boolean listAll) {
        findings.removeIf(finding -> !checks.contains(finding.check()));
        for (String check : checks) {
            String cause = blockers.get(check);
            boolean missing = listAll && isSilent(check);
            if (cause != null && (missing || !checks.contains(cause))) {
                warning(
                        check,
                        "not checked, because of a problem that the check " + cause + " reports",
                        "follow the step of '" + commandName + " --check " + cause + "'");
            } else if (missing) {
                ok(check, "nothing to report");
            }
        }
    }

    private boolean isSilent(String check) {
        return findings.stream().noneMatch(finding -> finding.check().equals(check));
    }

    /** Makes a terminal show the checks that passed in one line. */
    public void foldPassed() {
        folded = true;
    }

    public void ok(String check, String text) {
        add(check, Verdict.OK, text, "", List.of());
    }

    public void warning(String check, String text, String step, String... commands) {
        add(check, Verdict.WARNING, text, step, List.of(commands));
    }

    public void failed(String check, String text, String step, String... commands) {
        add(check, Verdict.FAILED, text, step, List.of(commands));
    }

    public void add(
            String check, Verdict verdict, String text, String step, List<String> commands) {
        findings.add(new Finding(check, verdict, text, step, commands));
    }

    /** Reports that a check passed, unless it already has a finding. */
    public void okIfSilent(String check, String text) {
        if (isSilent(check)) {
            ok(check, text);
        }
    }

    /** Moves the warnings and failures of some checks in front of the check that they affect. */
    public void listCausesBefore(String symptom, Set<String> causes) {
        int first = findings.stream().map(Finding::check).toList().indexOf(symptom);
        if (first >= 0) {
            findings.subList(first, findings.size())
                    .sort(
                            Comparator.comparing(one ->
                                    one.verdict() == Verdict.OK || !causes.contains(one.check())));
        }
    }

    /** Reports a check that could not run. It fails if a response could not be understood. */
    public void notChecked(String check, CtlException why) {
        add(
                check,
                why.is(Reason.INVALID_RESPONSE) ? Verdict.FAILED : Verdict.WARNING,
                "not checked: " + why.getMessage(),
                why.hint().isEmpty() || why.exit() == ExitCode.UNKNOWN_OUTCOME
                        ? "run " + commandName + " again"
                        : why.hint(),
                List.of());
    }

    /** Runs a check. A failure in it becomes a finding, so that the other checks still run. */
    public void attempt(String check, Runnable body) {
        attempt(check, body, List.of());
    }

    /** Runs a check whose failure keeps the {@code dependents} from running. */
    public void attempt(String check, Runnable body, Collection<String> dependents) {
        try {
            body.run();
            return;
        } catch (CtlException e) {
            // After Ctrl-C, print nothing: aborted requests would look like unreachable members.
            Cancellation.check();
            notChecked(check, e);
        } catch (RuntimeException e) {
            internalError = internalError == null ? e : internalError;
            warning(
                    check,
                    "not checked: internal error in pdctl: " + e,
                    "this is a bug; rerun " + commandName + " with --debug and report the output");
        }
        blockedBy(check, dependents);
    }

    /** Throws the first unexpected exception that {@link #attempt} caught, if any. */
    public void rethrowInternalError() {
        if (internalError != null) {
            throw internalError;
        }
    }

    /** Returns the number of findings with the given verdict. */
    public long count(Verdict verdict) {
        return findings.stream().filter(finding -> finding.verdict() == verdict).count();
    }

    public int size() {
        return findings.size();
    }

    @Override
    public View withNames(TableNames names) {
        CheckReport named = new CheckReport(commandName);
        named.folded = folded;
        for (Finding one : findings) {
            named.add(
                    one.check(),
                    one.verdict(),
                    names.textWithRegions(one.text()),
                    names.tables(one.step()),
                    one.commands());
        }
        return named;
    }

    public Object tree() {
        return Json.tree(findings);
    }

    @Override
    public Table table() {
        List<List<String>> rows = new ArrayList<>();
        for (Finding finding : findings) {
            rows.add(List.of(finding.check(), finding.verdict().word, finding.text()));
        }
        return new Table(List.of("CHECK", "VERDICT", "FINDING"), rows);
    }

    /** Prints the table, then the next steps, those of failed checks first. */
    @Override
    public String render(Screen screen, Colors paint) {
        StringBuilder text =
                new StringBuilder(
                        folded ? folded(screen, paint) : table().text(screen.columns(), paint));
        List<Finding> problems =
                findings.stream()
                        .filter(finding -> finding.verdict() != Verdict.OK)
                        .sorted(Comparator.comparing(Finding::verdict).reversed())
                        .toList();
        if (!problems.isEmpty()) {
            text.append('\n').append(paint.as(Colors.Style.HEADING, "NEXT STEPS")).append('\n');
        }
        for (Finding finding : problems) {
            String label = finding.check() + ":";
            String step = WordWrap.of(label + " " + paint.sanitize(finding.step()), screen.width());
            Colors.Style style =
                    finding.verdict() == Verdict.FAILED ? Colors.Style.BAD : Colors.Style.WARNING;
            text.append(paint.as(style, label)).append(step.substring(label.length())).append('\n');
            // Commands are never wrapped, so that they can be copied.
            finding.commands()
                    .forEach(command ->
                            text.append(INDENT).append(paint.sanitize(command)).append('\n'));
        }
        return text.toString();
    }

    /** Lists the problems, and only the names of the checks that passed. */
    private String folded(Screen screen, Colors paint) {
        Table all = table();
        List<List<String>> problems =
                all.rows().stream().filter(row -> !row.get(1).equals(Verdict.OK.word)).toList();
        List<String> passed =
                findings.stream()
                        .map(Finding::check)
                        .distinct()
                        .filter(check ->
                                problems.stream().noneMatch(row -> row.get(0).equals(check)))
                        .toList();
        String summary =
                "%s passed: %s. '%s --all' shows them."
                        .formatted(
                                Words.count(passed.size(), "check"),
                                String.join(", ", passed),
                                commandName);
        String table =
                problems.isEmpty()
                        ? ""
                        : new Table(all.headings(), problems).text(screen.columns(), paint) + "\n";
        return passed.isEmpty()
                ? table
                : table + WordWrap.of(paint.sanitize(summary), screen.width()) + "\n";
    }
}
