package org.pdtoolkit.ctl.command;

import java.util.List;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Node;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ScopeType;

/** Converts a {@link Node} and its subcommands to picocli's model. */
final class Model {
    private Model() {}

    static CommandSpec of(Node node) {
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
        for (Node.Argument argument : node.arguments()) {
            spec.addPositional(positional(argument, spec.positionalParameters().size()));
        }
        for (Node.Flag flag : node.flags()) {
            spec.addOption(option(flag));
        }
        for (Node child : node.children().values()) {
            spec.addSubcommand(child.name(), of(child));
        }
        return spec;
    }

    private static PositionalParamSpec positional(Node.Argument argument, int index) {
        boolean several = argument.most() > 1;
        PositionalParamSpec.Builder positional =
                PositionalParamSpec.builder()
                        .index(index + (several ? "..*" : ""))
                        .paramLabel(argument.label())
                        .type(several ? List.class : String.class)
                        .arity(several ? "0..*" : argument.least() == 0 ? "0..1" : "1")
                        .required(argument.least() > 0)
                        .completionCandidates(argument.values())
                        .description(argument.summary());
        return (several ? positional.auxiliaryTypes(String.class) : positional).build();
    }

    private static OptionSpec option(Node.Flag flag) {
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
