package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.Session;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The top-level help: one screen that lists the commands by group, and help topics for the details.
 */
final class HelpTopics {
    /** The topic that lists all top-level commands with their summaries. */
    static final String ALL = "all";

    /** The topic that lists the global flags. */
    static final String FLAGS = "flags";

    /** The top-level commands by group, in help order. */
    static final Map<String, List<String>> GROUPS = groups();

    private static final String PAGE =
            """
            Manages a PD cluster. Without a command, starts the shell or runs a script.
            Usage: pdctl [-u ADDR] [-o FORMAT] COMMAND [--help]
            """;

    private static final List<String> EVERYDAY =
            List.of(
                    "doctor", "top", "member", "store", "region", "table", "hot", "config",
                    "events", "explain");

    /** The commands that have no effect outside the shell and scripts. */
    private static final List<String> SESSION_ONLY = List.of("connect", "output", "timing", "exit");

    private static final String SHELL = "shell";

    private static final String SHELL_PAGE =
            """
            pdctl without a command starts the shell. A line is a command, with or without
            the word pdctl and a final ;. The prompt names the cluster and the PD leader.

              output table            print tables, also in a pipe or a file
              store | grep Down       pipe the output to a program, which sh runs
              config show > old.json  write the output to a file; >> appends
              output json             set another format for this session; auto resets it
              connect ADDR|CONTEXT    change the cluster, or with a member's name the member
              watch 1 member status   repeat a command
              timing on               show how long each command takes
              source FILE             run the commands in a file

              Tab completes, Up and Ctrl-R search the history, and Ctrl-L clears the screen.
              Ctrl-C cancels a command, Ctrl-Z suspends the shell, Ctrl-D or exit ends it.

            Quotes and backslashes work as in sh, and nothing is expanded. Quote a | or >
            that belongs to an argument. A line that starts with a space is not saved.
            A pipe or a file gets JSON, unless 'output table' is set. A destructive command
            asks wherever its output goes. If the shell's member stops responding or is cut
            off, the shell turns to another member of the same cluster, and says so.
            """;

    private static final String PLACEMENT = "placement";

    private static final String PLACEMENT_PAGE =
            """
            To keep a table's leaders or replicas in a zone, give it a placement policy in
            TiDB. TiDB writes the placement rules, and keeps them up to date when the table
            is truncated or gets partitions.

              CREATE PLACEMENT POLICY in_z1 LEADER_CONSTRAINTS="[+zone=z1]" FOLLOWERS=2;
              ALTER TABLE shop.orders PLACEMENT POLICY=in_z1;

            To undo it:

              ALTER TABLE shop.orders PLACEMENT POLICY=DEFAULT;

            'pdctl label' lists the labels of the stores, and 'pdctl table shop.orders' shows
            the table's rules and its leaders by zone.
            """;

    private HelpTopics() {}

    private static Map<String, List<String>> groups() {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        groups.put("overview", List.of("top", "health", "hot", "cluster"));
        groups.put(
                "diagnosis",
                List.of("doctor", "explain", "events", "audit", "debug", "log", "ping"));
        groups.put("recovery", List.of("recover", "snapshot", "unsafe"));
        groups.put("members", List.of("member", "certs", "migrate", "tiup"));
        groups.put("data", List.of("table", "store", "region", "label", "keyspace", "key", "kv"));
        groups.put("balance", List.of("scheduler", "operator"));
        groups.put("time", List.of("tso", "min-resolved-ts", "service-gc-safepoint", "gc-state"));
        groups.put(
                "upkeep",
                List.of("config", "maintenance", "resource-manager", "meta-service-group"));
        groups.put(
                "sessions",
                List.of(
                        "context",
                        "connect",
                        "output",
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
        return GROUPS.containsKey(topic) || List.of(FLAGS, SHELL, PLACEMENT, ALL).contains(topic);
    }

    /** Returns the names of the help topics. */
    static List<String> names() {
        List<String> names = new ArrayList<>(GROUPS.keySet());
        names.add(FLAGS);
        names.add(SHELL);
        names.add(PLACEMENT);
        names.add(ALL);
        return names;
    }

    private static List<String> offered(List<String> commands, Session session) {
        return commands.stream()
                .filter(name -> session.used() || !SESSION_ONLY.contains(name))
                .toList();
    }

    /** Returns the top-level help page. */
    static String rootPage(CommandSpec root, Session session) {
        StringBuilder text = new StringBuilder(PAGE);
        HelpPage.section(text, "Everyday commands", summaries(root, EVERYDAY));
        HelpPage.wrap(
                text.append('\n'),
                "Others: ",
                GROUPS.values().stream()
                        .flatMap(group -> offered(group, session).stream())
                        .filter(name -> !EVERYDAY.contains(name))
                        .sorted()
                        .collect(Collectors.joining(", ")));
        return text.append("Example: pdctl -u http://127.0.0.1:2379 top\n")
                .append(
                        "More help: pdctl help COMMAND|all|flags|shell|placement; "
                                + "exit codes: man pdctl\n")
                .toString();
    }

    /** Returns the help page of a topic. */
    static String page(CommandSpec root, String topic, Session session) {
        if (topic.equals(SHELL)) {
            return SHELL_PAGE;
        }
        if (topic.equals(PLACEMENT)) {
            return PLACEMENT_PAGE;
        }
        StringBuilder text = new StringBuilder();
        if (topic.equals(FLAGS)) {
            HelpPage.section(text, "Global flags", HelpPage.rows(HelpPage.globalFlags(root)));
            HelpPage.section(text, "Startup flags", HelpPage.rows(HelpPage.ownFlags(root)));
        } else {
            GROUPS.forEach((name, words) -> {
                if (topic.equals(ALL) || topic.equals(name)) {
                    HelpPage.section(text, title(name), summaries(root, offered(words, session)));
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
