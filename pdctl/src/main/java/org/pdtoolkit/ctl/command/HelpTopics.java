package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The help of pdctl itself: one screen with the first words by what they are for, and a topic for
 * what there is no room for on it.
 */
final class HelpTopics {
    /** All first words, a line each. */
    static final String ALL = "all";

    /** The flags of every command. */
    static final String FLAGS = "flags";

    /** What the first words are for, in the order of the page. */
    static final Map<String, List<String>> GROUPS = groups();

    private static final String PAGE =
            """
            Operates a PD cluster.

            Usage: pdctl COMMAND [--help]
                   pdctl [-f FILE]   the shell on a terminal, else the lines of stdin
            """;

    private HelpTopics() {}

    private static Map<String, List<String>> groups() {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        groups.put(
                "overview",
                List.of("top", "events", "audit", "doctor", "health", "explain", "hot"));
        groups.put("members", List.of("member", "ping", "cluster", "log"));
        groups.put("data", List.of("store", "region", "label", "keyspace", "key"));
        groups.put("balance", List.of("scheduler", "operator", "config"));
        groups.put("time", List.of("tso", "min-resolved-ts", "service-gc-safepoint", "gc-state"));
        groups.put(
                "upkeep",
                List.of("maintenance", "unsafe", "resource-manager", "meta-service-group"));
        groups.put(
                "sessions",
                List.of(
                        "context",
                        "wait",
                        "watch",
                        "source",
                        "timing",
                        "completion",
                        "schema",
                        "version",
                        "help",
                        "exit"));
        return groups;
    }

    static boolean has(String topic) {
        return GROUPS.containsKey(topic) || topic.equals(FLAGS) || topic.equals(ALL);
    }

    /** What stands behind {@code help}, besides commands. */
    static List<String> names() {
        List<String> names = new ArrayList<>(GROUPS.keySet());
        names.add(FLAGS);
        names.add(ALL);
        return names;
    }

    /** The page of pdctl itself. */
    static String first(CommandSpec root) {
        StringBuilder text = new StringBuilder(PAGE);
        List<String[]> rows = new ArrayList<>();
        GROUPS.forEach((name, words) -> rows.add(new String[] {name, String.join(", ", words)}));
        HelpPage.section(text, "Commands", rows);
        List<String[]> flags = new ArrayList<>();
        for (String name : List.of("--pd", "--output")) {
            flags.addAll(HelpPage.rows(List.of(root.findOption(name))));
        }
        HelpPage.section(text, "Flags", flags);
        return text.append('\n')
                .append("Example: pdctl -u http://127.0.0.1:2379 top\n")
                .append("What they do: pdctl help balance, or help all; more flags: help flags\n")
                .append("Exit codes and files: man pdctl\n")
                .toString();
    }

    /** The page of a topic. */
    static String page(CommandSpec root, String topic) {
        StringBuilder text = new StringBuilder();
        if (topic.equals(FLAGS)) {
            HelpPage.section(text, "Flags of every command", HelpPage.rows(HelpPage.global(root)));
            HelpPage.section(text, "Flags of pdctl itself", HelpPage.rows(HelpPage.own(root)));
        } else {
            GROUPS.forEach(
                    (name, words) -> {
                        if (topic.equals(ALL) || topic.equals(name)) {
                            HelpPage.section(text, title(name), summaries(root, words));
                        }
                    });
        }
        return text.substring(1);
    }

    private static String title(String name) {
        return Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }

    private static List<String[]> summaries(CommandSpec root, List<String> words) {
        List<CommandSpec> commands = new ArrayList<>();
        for (String word : words) {
            CommandLine command = root.subcommands().get(word);
            commands.add(command.getCommandSpec());
        }
        return HelpPage.summaries(commands);
    }
}
