package org.pdtoolkit.tools.storage;

import static org.pdtoolkit.tests.support.ManPage.bold;
import static org.pdtoolkit.tests.support.ManPage.escape;
import static org.pdtoolkit.tests.support.ManPage.italic;

import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.tests.support.ManPage;
import org.pdtoolkit.tools.certs.CertsCommand;
import org.pdtoolkit.tools.snapshot.SnapshotCommand;
import org.pdtoolkit.tools.storage.ToolCommand.Streams;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Checks the parts of the offline tools' man pages that come from the picocli models. */
class ManPagesTest {
    @ParameterizedTest
    @ValueSource(classes = {CertsCommand.class, SnapshotCommand.class, StorageCommand.class})
    void thePageIsCurrent(Class<?> tool) throws Exception {
        // Each tool's factory is private to its package.
        Method factory = tool.getDeclaredMethod("of", Streams.class);
        factory.setAccessible(true);
        Streams streams = new Streams(InputStream.nullInputStream(), System.out, System.err);
        CommandLine root = (CommandLine) factory.invoke(null, streams);
        ManPage synopsis = new ManPage();
        ManPage commands = new ManPage();
        for (CommandLine command : root.getSubcommands().values()) {
            if (command.getCommandSpec().usageMessage().hidden()) {
                continue;
            }
            synopsis(synopsis, command.getCommandSpec());
            describe(commands, command.getCommandSpec());
        }
        Map<String, ManPage> parts =
                new HashMap<>(Map.of("synopsis", synopsis, "commands", commands));
        if (tool != CertsCommand.class) {
            ManPage codes = new ManPage();
            for (ExitCode code : ExitCode.values()) {
                if (code != ExitCode.NO_QUORUM || tool == StorageCommand.class) {
                    codes.item(bold("" + code.number()), escape(code.meaning()));
                }
            }
            parts.put("exit codes", codes);
        }
        String name = root.getCommandSpec().qualifiedName().replace(' ', '-');
        ManPage.assertPartsCurrent(Path.of("../../man", name + ".8"), parts);
    }

    private static void synopsis(ManPage page, CommandSpec command) {
        StringBuilder words = new StringBuilder();
        StringBuilder last = new StringBuilder();
        for (ArgSpec parameter : command.positionalParameters()) {
            String label = italic(parameter.paramLabel());
            if (parameter.isMultiValue()) {
                last.append(
                        parameter.hideParamSyntax() ? " " + label : " [\\-\\- " + label + "...]");
            } else {
                words.append(label);
            }
        }
        for (OptionSpec option : command.options()) {
            String shown = bold(option.longestName()) + value(option);
            words.append(' ').append(option.required() ? shown : "[" + shown + "]");
        }
        page.lines(".B " + escape(command.qualifiedName()), words.append(last).toString(), ".br");
    }

    private static void describe(ManPage page, CommandSpec command) {
        String description = escape(String.join("\n.PP\n", command.usageMessage().description()));
        page.lines(".SS " + escape(command.name()), description);
        for (ArgSpec parameter : command.positionalParameters()) {
            page.item(italic(parameter.paramLabel()), escape(parameter.description()[0]));
        }
        for (OptionSpec option : command.options()) {
            String names = bold(String.join(", ", option.names()));
            page.item(names + value(option), escape(option.description()[0]));
        }
        for (String line : command.usageMessage().footer()) {
            String example = line.replaceFirst("^Examples?: *", "").strip();
            if (!example.isEmpty()) {
                page.example(example);
            }
        }
    }

    private static String value(OptionSpec option) {
        return option.arity().max() == 0 ? "" : " " + italic(option.paramLabel());
    }
}
