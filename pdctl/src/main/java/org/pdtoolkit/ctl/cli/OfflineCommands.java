package org.pdtoolkit.ctl.cli;

import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * The commands that run under {@code --bundle}. Any other is refused before it starts, so that it
 * cannot prompt, write a file or run a program on the strength of old data. A listed command that
 * writes only with certain arguments is stopped by the bundle itself.
 */
public final class OfflineCommands {
    /** Command paths; {@code *} includes all subcommands. */
    private static final List<String> PATHS =
            List.of(
                    "member",
                    "member leader",
                    "member leader show",
                    "member history",
                    "member list",
                    "member ok-to-stop",
                    "health",
                    "cluster *",
                    "tso",
                    "tso allocators",
                    "store",
                    "store check",
                    "store ok-to-stop",
                    "store maintenance",
                    "store limit",
                    "stores show *",
                    "region *",
                    "operator show",
                    "operator check",
                    "operator history",
                    "scheduler show",
                    "scheduler config",
                    "scheduler describe",
                    "config show *",
                    "config export",
                    "config placement-rules show",
                    "config placement-rules load",
                    "config placement-rules rule-group show",
                    "config placement-rules rule-bundle get",
                    "config placement-rules rule-bundle load",
                    "config affinity show",
                    "hot *",
                    "label *",
                    "min-resolved-ts",
                    "service-gc-safepoint",
                    "gc-state all",
                    "gc-state keyspace",
                    "gc-state hold",
                    "keyspace show *",
                    "keyspace list",
                    "keyspace range *",
                    "maintenance show",
                    "resource-manager config controller show",
                    "unsafe remove-failed-stores show",
                    "meta-service-group list",
                    "events",
                    "audit *",
                    "doctor",
                    "explain store",
                    "key",
                    "table",
                    "completion",
                    "exit",
                    "source",
                    "timing",
                    "schema",
                    "version",
                    "help",
                    "__members",
                    "__names");

    private OfflineCommands() {}

    /** Returns whether a command path, such as {@code store check}, runs on a bundle. */
    public static boolean includes(String path) {
        for (String listed : PATHS) {
            if (listed.endsWith("*")
                    ? (path + " ").startsWith(listed.substring(0, listed.length() - 1))
                    : path.equals(listed)) {
                return true;
            }
        }
        return false;
    }

    static void require(ParsedCommand line) {
        String path = String.join(" ", line.path());
        if (path.isEmpty() || line.has(GlobalOptions.HELP) || includes(path)) {
            return;
        }
        List<String> children =
                PATHS.stream()
                        .filter(listed -> listed.startsWith(path + " "))
                        .map(listed -> "'" + listed.replace(" *", "") + "'")
                        .toList();
        throw CtlException.usage(
                "'"
                        + path
                        + (children.isEmpty()
                                ? "' needs a running cluster: a bundle is a read-only snapshot"
                                : "' needs a subcommand"),
                children.isEmpty()
                        ? "run the command without --bundle"
                        : "a bundle supports " + String.join(", ", children));
    }
}
