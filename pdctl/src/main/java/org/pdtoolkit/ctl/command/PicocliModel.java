package org.pdtoolkit.ctl.command;

import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ScopeType;

/** Converts a {@link CommandNode} and its subcommands to picocli's model. */
final class PicocliModel {
    private PicocliModel() {}

    static CommandSpec of(CommandNode node) {
        CommandSpec spec =
                node.action() == null
                        ? CommandSpec.create()
                        : CommandSpec.wrapWithoutInspection(node.action());
        spec.name(node.name());
        spec.usageMessage()
                .description(node.description().toArray(new String[0]))
                .footer(node.examples().toArray(new String[0]))
                .hidden(node.isHidden());
        spec.parser()
                .unmatchedOptionsArePositionalParams(node.takesDashedArguments())
                .stopAtPositional(node.endsFlagsAtFirstWord());
        for (CommandNode.Argument argument : node.arguments()) {
            spec.addPositional(positional(argument, spec.positionalParameters().size()));
        }
        for (CommandNode.Flag flag : node.flags()) {
            spec.addOption(option(flag));
        }
        for (CommandNode child : node.children().values()) {
            spec.addSubcommand(child.name(), of(child));
        }
        return spec;
    }

    private static PositionalParamSpec positional(CommandNode.Argument argument, int index) {
        boolean several = argument.maxCount() > 1;
        PositionalParamSpec.Builder positional =
                PositionalParamSpec.builder()
                        .index(index + (several ? "..*" : ""))
                        .paramLabel(argument.label())
                        .type(several ? List.class : String.class)
                        .arity(several ? "0..*" : argument.minCount() == 0 ? "0..1" : "1")
                        .required(argument.minCount() > 0)
                        .completionCandidates(argument.values())
                        .description(argument.summary());
        return (several ? positional.auxiliaryTypes(String.class) : positional).build();
    }

    private static OptionSpec option(CommandNode.Flag flag) {
        OptionSpec.Builder option =
                OptionSpec.builder(flag.names().toArray(new String[0]))
                        .arity(flag.label() == null ? "0" : "1")
                        .usageHelp(flag.name().equals(GlobalOptions.HELP))
                        .description(flag.summary());
        if (flag.label() != null) {
            option.paramLabel(flag.label()).type(String.class).completionCandidates(flag.values());
        }
        return option.scopeType(flag.inherited() ? ScopeType.INHERIT : ScopeType.LOCAL).build();
    }
}
