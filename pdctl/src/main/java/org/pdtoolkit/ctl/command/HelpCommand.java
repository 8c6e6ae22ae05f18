package org.pdtoolkit.ctl.command;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** {@code help [COMMAND...]}: prints the help of a command or topic. */
final class HelpCommand {
    private HelpCommand() {}

    static CommandNode node() {
        return CommandNode.command("help", "Shows help for a command or a topic.", HelpCommand::run)
                .readsBundle()
                .withoutSchema()
                .varargs("COMMAND", "a command with its subcommands, or a help topic")
                .about("Topics: " + String.join(", ", HelpTopics.names()) + ".")
                .example("pdctl help member leader", "pdctl help flags");
    }

    private static void run(Invocation call) {
        CommandSpec spec = CommandTree.all();
        List<String> words = call.arguments();
        if (words.size() == 1 && HelpTopics.has(words.get(0))) {
            call.session().console().data(HelpTopics.page(spec, words.get(0), call.session()));
            return;
        }
        for (String word : words) {
            Map<String, CommandLine> children = spec.subcommands();
            if (!children.containsKey(word)) {
                throw UsageErrors.unmatched(spec, word);
            }
            spec = children.get(word).getCommandSpec();
        }
        call.session().console().data(HelpPage.of(spec, call.session()));
    }
}
