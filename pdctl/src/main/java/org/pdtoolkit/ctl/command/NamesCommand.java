package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.ConfigFile;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterNames;
import org.pdtoolkit.ctl.model.Members;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.SafeText;

/**
 * {@code __names WHAT}: prints dynamic completion candidates, one per line, for the completion
 * scripts.
 */
public final class NamesCommand {
    static final String NAME = "__names";

    private static final int LOGICAL_BITS = 18;

    private NamesCommand() {}

    static CommandNode node() {
        List<String> kinds = new ArrayList<>();
        for (CompletionSource live : CompletionSource.values()) {
            kinds.add(live.word());
        }
        return CommandNode.command(NAME, "Lists completion candidates.", NamesCommand::run)
                .argument("WHAT", "the kind of candidate, such as members or stores", kinds)
                .hidden();
    }

    private static void run(Invocation call) {
        StringBuilder text = new StringBuilder();
        for (CompletionSource live : CompletionSource.values()) {
            if (live.word().equals(call.argument(0))) {
                read(live, call.session().console(), call.client())
                        .forEach(name -> text.append(name).append('\n'));
            }
        }
        call.session().console().data(text.toString());
    }

    /**
     * Returns the candidates of a source, from PD or from local state. Omits names with control
     * characters, because shells print candidates and insert them into the line unescaped.
     */
    public static List<String> read(CompletionSource live, Console console, PdClient client) {
        return all(live, console, client).stream().filter(SafeText::isPrintable).toList();
    }

    private static List<String> all(CompletionSource live, Console console, PdClient client) {
        return switch (live) {
            case CONTEXTS -> ConfigFile.read(console).contexts();
            // The shell completes file names itself.
            case FILES -> List.of();
            case TIMESTAMP -> List.of(Long.toString(client.now().toEpochMilli() << LOGICAL_BITS));
            case NOW -> List.of(Long.toString(client.now().getEpochSecond()));
            case MEMBERS -> Members.read(client).names();
            default -> ClusterNames.read(live.word(), client);
        };
    }
}
