package org.pdtoolkit.tools.storage;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code pd-node storage} command and its subcommands. */
@Command(
        name = "pd-node storage",
        description =
                "Inspects, verifies, exports, imports, converts and repairs the data directory of"
                        + " a stopped node. Lists and tests storage backends.",
        footer = "Example: pd-node storage inspect /var/lib/pd-node/pd1")
public final class StorageCommand extends ToolCommand {
    private StorageCommand(Streams streams) {
        super(
                streams,
                List.of(
                        InspectCommand.class,
                        VerifyCommand.class,
                        ExportCommand.class,
                        ImportCommand.class,
                        ConvertCommand.class,
                        RepairCommand.class,
                        BackendsCommand.class,
                        TestCommand.class));
    }

    /**
     * Runs a subcommand.
     *
     * @param args the arguments after {@code storage}
     * @return the exit code
     */
    public static int run(String[] args, InputStream in, PrintStream out, PrintStream err) {
        return new StorageCommand(new Streams(in, out, err)).execute(args);
    }

    /** Returns the picocli model, which also generates the man page. */
    static CommandLine of(Streams streams) {
        return new StorageCommand(streams).commandLine();
    }
}
