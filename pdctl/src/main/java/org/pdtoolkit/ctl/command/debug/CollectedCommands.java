package org.pdtoolkit.ctl.command.debug;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Session;

/**
 * The commands whose responses a bundle records, and the means to run them.
 *
 * @param tree builds all commands, by path
 */
record CollectedCommands(Session.Runner runner, Supplier<Map<String, CommandNode>> tree) {
    /** Returns the command lines of the commands that declare this use. */
    List<String> lines(CommandNode.BundleUse use) {
        List<String> lines = new ArrayList<>();
        for (Map.Entry<String, CommandNode> command : tree.get().entrySet()) {
            if (command.getValue().bundleUse() == use) {
                lines.add(command.getKey());
                for (String variant : command.getValue().collectedVariants()) {
                    lines.add(command.getKey() + " " + variant);
                }
            }
        }
        return lines;
    }
}
