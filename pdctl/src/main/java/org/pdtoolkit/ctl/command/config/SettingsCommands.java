package org.pdtoolkit.ctl.command.config;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import org.pdtoolkit.api.SavedSettings;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.JsonFile;
import org.pdtoolkit.ctl.cli.NodeProgram;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.cli.YamlFile;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.TemporarySettings;
import org.pdtoolkit.ctl.preview.Effect;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.SafeText;

/** {@code config export}, {@code config diff} and {@code config apply}. */
final class SettingsCommands {
    private static final String PRUNE = "--prune";
    private static final String SNAPSHOT = "--snapshot";
    private static final String OTHER_CLUSTER = "--other-cluster";

    private SettingsCommands() {}

    static CommandNode export() {
        return CommandNode.command(
                        "export",
                        "Prints the cluster's settings as a YAML file.",
                        SettingsCommands::export)
                .readsBundle()
                .schema(SettingsExport.Document.class)
                .option("--out", "FILE", "write to this file instead of standard output")
                .option(
                        SNAPSHOT,
                        "FILE",
                        "read a backup instead of the cluster; - for standard input")
                .about(
                        "The file has the settings, placement rules, schedulers, the labels,"
                                + " limits and weights of the stores, and the leader priorities of"
                                + " the members. An unchanged cluster gives the same bytes.",
                        "It leaves out the rules of TiDB, its operator and BR, temporary values,"
                                + " and schedulers that act on given stores or keys, such as"
                                + " evict-leader-scheduler.")
                .example(
                        "pdctl config export --out cluster.yaml",
                        "pdctl config export --snapshot pd.snapshot | pdctl config diff -");
    }

    static CommandNode diff() {
        return withFile(
                        CommandNode.command(
                                "diff",
                                "Compares the cluster with a settings file.",
                                SettingsCommands::diff))
                .needsCluster()
                .schema(SettingsReport.Diff.class)
                .about(
                        "Exits with 0 if the cluster matches, with 9 if it differs, and with 2 if"
                                + " the file has a mistake. If the file says 'complete: true', a"
                                + " rule, scheduler or label that it lacks is a difference too.")
                .example("pdctl config diff cluster.yaml");
    }

    static CommandNode apply() {
        return withFile(
                        CommandNode.command(
                                        "apply",
                                        "Changes the cluster to match a settings file.",
                                        call -> new SettingsApply(call, read(call)).run())
                                .needsCluster()
                                .schema(SettingsReport.Applied.class))
                .confirmable()
                .flag(PRUNE, "delete the rules, schedulers and labels that a complete file lacks")
                .about(
                        "Validates the whole file, shows the changes, applies them and reads them"
                                + " back. What the file does not name is left alone. To delete"
                                + " something, give a rule the count 0, a scheduler the value"
                                + " false, or a label the value \"\".",
                        "If a request fails, lists what was and was not applied; the exit code is"
                                + " 9 if some changes were. The command can be repeated.")
                .example(
                        "pdctl config apply cluster.yaml --dry-run",
                        "pdctl config apply cluster.yaml");
    }

    private static CommandNode withFile(CommandNode node) {
        return node.argument("FILE", "YAML or JSON as from 'config export'; - for standard input")
                .flag(OTHER_CLUSTER, "accept another cluster's file, and match stores by address");
    }

    private static JsonFile read(Invocation call) {
        return YamlFile.read(call, call.argument(0));
    }

    private static void export(Invocation call) {
        String snapshot = call.option(SNAPSHOT);
        SettingsExport export =
                call.withProgress(
                        "reading the settings",
                        () ->
                                new SettingsExport(
                                        snapshot == null
                                                ? new LiveSettings(call.client())
                                                : saved(call, snapshot)));
        note(call, export.notes());
        if (snapshot == null) {
            noteTemporary(call, TemporarySettings.read(call.client()));
        }
        String file = PlacementRules.fileOr(call, "--out", YamlFile.STANDARD_INPUT);
        if (file.equals(YamlFile.STANDARD_INPUT)) {
            call.show(export);
        } else {
            boolean json = call.settings().format() == Format.JSON || file.endsWith(".json");
            UserFiles.write(
                    call, "settings", file, json ? Json.pretty(export.tree()) : export.raw());
        }
    }

    /** Lets pd-node read a snapshot, so that the readers of its records are not repeated here. */
    private static LiveSettings saved(Invocation call, String snapshot) {
        File file = new File(UserFiles.expandHome(call, snapshot));
        Redirect input = Redirect.INHERIT;
        if (snapshot.equals(YamlFile.STANDARD_INPUT)) {
            YamlFile.requireFreeInput(call.session());
        } else if (file.exists() && !file.isDirectory()) {
            input = Redirect.from(file);
        } else {
            throw CtlException.usage(
                    "no such file: " + snapshot, "give a file from 'pdctl snapshot save'");
        }
        try {
            // A pipe's name means nothing to the child process.
            String name =
                    input != Redirect.INHERIT && file.isFile()
                            ? file.getCanonicalPath()
                            : YamlFile.STANDARD_INPUT;
            SavedSettings saved =
                    Json.read(
                            SavedSettings.class,
                            NodeProgram.json(input, "snapshot", "settings", name));
            note(call, saved.problems());
            return new LiveSettings(saved);
        } catch (IOException e) {
            throw CtlException.failed(
                    "cannot read the snapshot: " + e.getMessage(),
                    "this needs pd-node on this machine, and an intact snapshot",
                    e);
        }
    }

    /**
     * Reads the cluster and compares a file with it.
     *
     * @throws CtlException if the file has mistakes
     */
    static SettingsPlan compare(Invocation call, JsonFile source) {
        SettingsFile file = new SettingsFile(source);
        file.requireValid(call.session().console());
        SettingsPlan plan =
                call.withProgress(
                        "comparing the settings",
                        () ->
                                new SettingsPlan(
                                        file,
                                        new LiveSettings(call.client()),
                                        call.flag(PRUNE),
                                        call.flag(OTHER_CLUSTER)));
        file.requireValid(call.session().console());
        return plan;
    }

    private static void diff(Invocation call) {
        JsonFile source = read(call);
        SettingsPlan plan = compare(call, source);
        note(call, plan.notes());
        note(
                call,
                plan.obstacles().stream()
                        .map(e -> "cannot be applied: " + e.getMessage())
                        .toList());
        List<String> temporary = noteTemporary(call, TemporarySettings.read(call.client()));
        int count = plan.differences().size() + plan.extras().size();
        String verdict = count == 0 ? "matches " : "differs from ";
        SettingsReport.Diff diff =
                new SettingsReport.Diff(
                        count == 0,
                        Effect.redacted(plan.differences()),
                        Effect.redacted(plan.extras()),
                        temporary);
        call.show(
                new SettingsReport(diff)
                        .changes("To match the file:", plan.differences())
                        .extras(plan.extras())
                        .line("The cluster " + verdict + source.name() + "."));
        if (count > 0) {
            throw CtlException.alreadyReported(ExitCode.PARTIAL);
        }
    }

    /** Prints and returns a sentence for each value that overrides a stored one for a time. */
    static List<String> noteTemporary(Invocation call, TemporarySettings temporary) {
        List<String> notes =
                temporary.failure() == null
                        ? temporary.entries().stream()
                                .map(entry ->
                                        entry.describe() + "; that overrides the stored value")
                                .toList()
                        : List.of("not checked: " + temporary.failure().getMessage());
        note(call, notes);
        return notes;
    }

    static void note(Invocation call, List<String> notes) {
        notes.forEach(text -> call.note(SafeText.oneLine(text)));
    }
}
