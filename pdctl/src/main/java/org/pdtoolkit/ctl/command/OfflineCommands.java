package org.pdtoolkit.ctl.command;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.ParsedCommand;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Refuses the commands that cannot run under {@code --bundle} before they start, so that they
 * cannot prompt, write a file or run a program on the strength of old data.
 */
final class OfflineCommands {
    private OfflineCommands() {}

    static void require(ParsedCommand line) {
        if (line.path().isEmpty() || line.has(GlobalOptions.HELP)) {
            return;
        }
        String path = String.join(" ", line.path());
        Map<String, CommandNode> commands = CommandTree.byPath(line.path().subList(0, 1));
        if (commands.get(path).runsOnBundle()) {
            return;
        }
        List<String> children =
                commands.keySet().stream()
                        .filter(other ->
                                other.startsWith(path + " ") && commands.get(other).runsOnBundle())
                        .map(other -> "'" + other + "'")
                        .toList();
        throw children.isEmpty()
                ? CtlException.usage(
                        "'" + path + "' needs a running cluster: a bundle is a read-only snapshot",
                        "run the command without --bundle")
                : CtlException.usage(
                        "'" + path + "' needs a subcommand",
                        "a bundle supports " + String.join(", ", children));
    }
}
