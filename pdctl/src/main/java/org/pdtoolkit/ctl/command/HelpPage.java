package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.Session;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Renders the help of one command so that it fits on one screen. */
public final class HelpPage {
    private static final int SCREEN_COLUMNS = 80;
    private static final int SCREEN_ROWS = 23;
    private static final int CONTINUATION_INDENT = 11;

    private HelpPage() {}

    /** Returns the command's full name without {@code pdctl}; empty for the root. */
    public static String path(CommandSpec spec) {
        String qualified = spec.qualifiedName(" ");
        int blank = qualified.indexOf(' ');
        return blank < 0 ? "" : qualified.substring(blank + 1);
    }

    /** Returns the command's synopsis, including its own flags. */
    public static String synopsis(CommandSpec spec) {
        StringBuilder text = new StringBuilder(withoutFlags(spec));
        String path = path(spec);
        for (OptionSpec option : ownFlags(spec)) {
            if (!path.isEmpty()) {
                text.append(" [").append(FullParser.name(option));
                text.append(option.arity().max() == 0 ? "" : " " + option.paramLabel());
                text.append(']');
            }
        }
        return text.toString();
    }

    private static String withoutFlags(CommandSpec spec) {
        StringBuilder text = new StringBuilder("pdctl");
        String path = path(spec);
        if (!path.isEmpty()) {
            text.append(' ').append(path);
        }
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            boolean required = positional.required();
            text.append(required ? " " : " [").append(positional.paramLabel());
            text.append(required ? "" : "]");
        }
        return text.toString();
    }

    /** Returns the command's own flags, without the global ones. */
    public static List<OptionSpec> ownFlags(CommandSpec spec) {
        List<OptionSpec> options = new ArrayList<>();
        for (OptionSpec option : spec.options()) {
            boolean inherited = option.inherited();
            boolean global = option.scopeType() == CommandLine.ScopeType.INHERIT;
            if (!inherited && !global) {
                options.add(option);
            }
        }
        return options;
    }

    /** Returns the global flags. */
    public static List<OptionSpec> globalFlags(CommandSpec root) {
        List<OptionSpec> options = new ArrayList<>(root.options());
        options.removeAll(ownFlags(root));
        return options;
    }

    /** Returns whether the command is runnable, rather than only a group of subcommands. */
    public static boolean isRunnable(CommandSpec spec) {
        return spec.userObject() instanceof Action;
    }

    /** Returns the subcommands that are not hidden. */
    public static List<CommandSpec> children(CommandSpec spec) {
        return spec.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden())
                .toList();
    }

    /** Returns the flag's names and value placeholder, as shown in help. */
    public static String names(OptionSpec option) {
        String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        return String.join(", ", option.names()) + value;
    }

    /** The layouts of a help page, from the most spacious to the most compact. */
    private enum Density {
        /** Keeps all paragraphs and lists one subcommand per line. */
        LOOSE,
        /** Keeps the summary as its own paragraph, and joins all other paragraphs into one. */
        CLOSE,
        /** Like {@link #CLOSE}, but without blank lines. */
        DENSE,
        /** Like {@link #CLOSE}, but lists the subcommands in columns, without their summaries. */
        TIGHT
    }

    static String of(CommandSpec spec, Session session) {
        if (path(spec).isEmpty()) {
            return HelpTopics.rootPage(spec, session);
        }
        String page = "";
        for (Density setting : Density.values()) {
            page = page(spec, setting);
            if (page.lines().count() <= SCREEN_ROWS) {
                return page;
            }
        }
        return packed(spec);
    }

    /** Lays out a command with many flags and subcommands, and leaves the rest to its man page. */
    private static String packed(CommandSpec spec) {
        StringBuilder text = new StringBuilder();
        wrap(text, "", spec.usageMessage().description()[0]);
        usage(text, spec, true);
        StringBuilder line = new StringBuilder("Commands:");
        for (CommandSpec child : children(spec)) {
            if (line.length() + 2 + child.name().length() > SCREEN_COLUMNS) {
                text.append(line).append('\n');
                line.setLength(0);
            }
            line.append("  ").append(child.name());
        }
        text.append(line);
        argumentsAndFlags(text, spec);
        example(text, "Example: ", spec.usageMessage().footer()[0]);
        return text + "More: man pdctl-" + path(spec).split(" ", 2)[0] + "; pdctl help flags\n";
    }

    private static void argumentsAndFlags(StringBuilder text, CommandSpec spec) {
        List<String[]> words = new ArrayList<>();
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            words.add(new String[] {positional.paramLabel(), positional.description()[0]});
        }
        List<String[]> flags = rows(ownFlags(spec));
        String title = words.isEmpty() ? "Flags" : "Arguments" + (flags.isEmpty() ? "" : ", flags");
        words.addAll(flags);
        section(text, title, words);
    }

    private static String page(CommandSpec spec, Density setting) {
        boolean tight = setting == Density.TIGHT;
        StringBuilder text = new StringBuilder();
        List<String> thoughts = List.of(spec.usageMessage().description());
        wrap(text, "", thoughts.get(0));
        List<String> more = thoughts.subList(1, thoughts.size());
        if (!more.isEmpty() && setting != Density.LOOSE) {
            more = List.of(String.join(" ", more));
        }
        more.forEach(paragraph -> wrap(text, "", paragraph));
        text.append('\n');
        usage(text, spec, tight);
        if (tight) {
            columns(text, children(spec));
        } else {
            section(text, "Commands", summaries(children(spec)));
        }
        argumentsAndFlags(text, spec);
        text.append('\n');
        String head = "Example: ";
        for (String line : spec.usageMessage().footer()) {
            example(text, head, line);
            head = " ".repeat(head.length());
        }
        String page = text.append("Global flags: pdctl help flags\n").toString();
        return setting == Density.DENSE ? page.replace("\n\n", "\n") : page;
    }

    /** Appends a command line. A long one continues after a backslash, outside any quotes. */
    private static void example(StringBuilder text, String head, String line) {
        int cut = -1;
        char quote = 0;
        for (int i = 0;
                head.length() + line.length() > SCREEN_COLUMNS
                        && head.length() + i + 2 <= SCREEN_COLUMNS;
                i++) {
            char c = line.charAt(i);
            if (c == quote) {
                quote = 0;
            } else if (quote == 0 && (c == '\'' || c == '"')) {
                quote = c;
            } else if (quote == 0 && c == ' ') {
                cut = i;
            }
        }
        if (cut < 0) {
            text.append(head).append(line).append('\n');
            return;
        }
        text.append(head).append(line, 0, cut).append(" \\\n");
        example(text, " ".repeat(CONTINUATION_INDENT), line.substring(cut + 1));
    }

    private static void usage(StringBuilder text, CommandSpec spec, boolean tight) {
        String path = path(spec);
        String head = "Usage: ";
        if (isRunnable(spec)) {
            // If the synopsis does not fit on one line, replace its flags with [FLAG...]. They are
            // listed further down the page.
            String all = synopsis(spec);
            boolean fits = head.length() + all.length() <= SCREEN_COLUMNS;
            wrap(text, head, fits ? all : withoutFlags(spec) + " [FLAG...]");
            head = " ".repeat(head.length());
        }
        if (!children(spec).isEmpty()) {
            text.append(head).append("pdctl ").append(path);
            text.append(" COMMAND").append(tight ? " [--help]" : "").append('\n');
        }
    }

    static List<String[]> summaries(List<CommandSpec> commands) {
        List<String[]> rows = new ArrayList<>();
        for (CommandSpec command : commands) {
            rows.add(new String[] {command.name(), command.usageMessage().description()[0]});
        }
        return rows;
    }

    static List<String[]> rows(List<OptionSpec> options) {
        List<String[]> rows = new ArrayList<>();
        for (OptionSpec option : options) {
            rows.add(new String[] {names(option), option.description()[0]});
        }
        return rows;
    }

    static void section(StringBuilder text, String title, List<String[]> rows) {
        if (rows.isEmpty()) {
            return;
        }
        text.append('\n').append(title).append(":\n");
        int widest = 0;
        for (String[] row : rows) {
            widest = Math.max(widest, row[0].length());
        }
        for (String[] row : rows) {
            String head = "  " + row[0] + " ".repeat(widest - row[0].length() + 2);
            wrap(text, head, row[1]);
        }
    }

    /** Appends the command names in as many columns as fit, in column-major order. */
    private static void columns(StringBuilder text, List<CommandSpec> commands) {
        int widest = 0;
        for (CommandSpec command : commands) {
            widest = Math.max(widest, command.name().length());
        }
        int columns = Math.max(1, SCREEN_COLUMNS / (widest + 2));
        int rows = (commands.size() + columns - 1) / columns;
        text.append("\nCommands:\n");
        for (int row = 0; row < rows; row++) {
            StringBuilder line = new StringBuilder();
            for (int i = row; i < commands.size(); i += rows) {
                String name = commands.get(i).name();
                line.append("  ").append(name).append(" ".repeat(widest - name.length()));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
    }

    /** Appends a word-wrapped paragraph after a prefix, with a hanging indent. */
    static void wrap(StringBuilder text, String head, String paragraph) {
        StringBuilder line = new StringBuilder(head);
        boolean fresh = true;
        for (String word : paragraph.split(" ")) {
            if (!fresh && line.length() + 1 + word.length() > SCREEN_COLUMNS) {
                text.append(line).append('\n');
                line = new StringBuilder(" ".repeat(head.length()));
                fresh = true;
            }
            line.append(fresh ? "" : " ").append(word);
            fresh = false;
        }
        text.append(line).append('\n');
    }
}
