package org.pdtoolkit.tools.storage;

import java.util.concurrent.Callable;
import org.pdtoolkit.tools.storage.ToolCommand.Streams;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The base class of the {@code storage} and {@code snapshot} subcommands. */
public abstract class OfflineCommand implements Callable<Integer> {
    /** The instructions printed after a member's data has been copied. */
    static final String NEXT_STEP =
            "next: start pd-node --data-dir %1$s --storage %2$s with the member's other"
                    + " flags. Keep the original directory until the node runs on the copy. Never"
                    + " run nodes on both.";

    @ParentCommand private ToolCommand parent;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help and exit.")
    private boolean help;

    @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

    public Streams streams() {
        return parent.streams();
    }

    String name() {
        return spec.name();
    }

    public CommandLine.ParameterException usageError(String message) {
        return new CommandLine.ParameterException(spec.commandLine(), message);
    }
}
