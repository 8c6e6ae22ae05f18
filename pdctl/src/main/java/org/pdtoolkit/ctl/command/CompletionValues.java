package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Resources;
import org.pdtoolkit.ctl.cli.ShellWords;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Looks up the completion candidates of an argument or flag, in the command's definition or in
 * {@code completion-values.txt}.
 */
final class CompletionValues {
    private static final Map<String, List<String>> TABLE = table();

    private CompletionValues() {}

    /**
     * Returns the completion candidates of an argument or flag. An entry of the form {@code @name}
     * is a placeholder for values that a {@link CompletionSource} looks up at run time.
     */
    static List<String> values(CommandSpec spec, ArgSpec arg) {
        String name = arg instanceof OptionSpec option ? FullParser.name(option) : arg.paramLabel();
        return values(HelpPage.path(spec), name, arg.completionCandidates());
    }

    /**
     * Like {@link #values(CommandSpec, ArgSpec)}, without picocli's model.
     *
     * @param name the name of a flag, or the label of an argument
     * @param known the candidates in the command's definition, or {@code null}
     */
    static List<String> values(String command, String name, Iterable<String> known) {
        if (name.equals(GlobalOptions.COLUMNS)) {
            return ListColumns.candidates(command);
        }
        if (known instanceof CompletionSource live) {
            return List.of("@" + live.word());
        }
        List<String> values = new ArrayList<>();
        if (known != null) {
            known.forEach(values::add);
        }
        return values.isEmpty() ? fromTable(command, name) : values;
    }

    /** Returns the flags whose values depend on the command: its own, and {@code --columns}. */
    static List<OptionSpec> flagsOf(CommandSpec spec) {
        List<OptionSpec> flags = new ArrayList<>(HelpPage.ownFlags(spec));
        flags.add(spec.findOption(GlobalOptions.COLUMNS));
        return flags;
    }

    /**
     * Looks up the candidates of an argument or flag in {@code completion-values.txt}. Tries the
     * entry for this command first, then those for its parent commands, and finally the entry that
     * applies to all commands.
     */
    private static List<String> fromTable(String command, String name) {
        for (String path = command; ; path = path.substring(0, path.lastIndexOf(' '))) {
            List<String> values = TABLE.get((path + " " + name).strip());
            if (values != null) {
                return values;
            }
            if (path.indexOf(' ') < 0) {
                return TABLE.getOrDefault(name, List.of());
            }
        }
    }

    /**
     * Returns the source that an {@code @name} entry refers to, or {@code null} for a literal
     * value.
     */
    static CompletionSource live(String value) {
        return value.startsWith("@")
                ? CompletionSource.valueOf(value.substring(1).toUpperCase(Locale.ROOT))
                : null;
    }

    private static Map<String, List<String>> table() {
        Map<String, List<String>> table = new LinkedHashMap<>();
        for (String line : Resources.text("completion-values.txt").split("\n")) {
            int equals = line.indexOf(" = ");
            if (!line.startsWith("#") && equals > 0) {
                String[] values = ShellWords.split(line.substring(equals + 3));
                table.put(line.substring(0, equals), List.of(values));
            }
        }
        return table;
    }
}
