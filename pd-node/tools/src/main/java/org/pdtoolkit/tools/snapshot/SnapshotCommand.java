package org.pdtoolkit.tools.snapshot;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import org.pdtoolkit.tools.storage.ToolCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code pd-node snapshot} command and its subcommands. */
@Command(
        name = "pd-node snapshot",
        description = "Inspects a saved snapshot, restores a cluster from it, or converts it.",
        footer = "Example: pd-node snapshot status backup.db")
public final class SnapshotCommand extends ToolCommand {
    private SnapshotCommand(Streams streams) {
        super(
                streams,
                List.of(
                        SnapshotStatusCommand.class,
                        SnapshotRestoreCommand.class,
                        SnapshotConvertCommand.class,
                        CheckRecordsCommand.class,
                        SnapshotSettingsCommand.class,
                        RestoreMembersCommand.class));
    }

    /**
     * Runs a subcommand.
     *
     * @param args the arguments after {@code snapshot}
     * @return the exit code
     */
    public static int run(String[] args, InputStream in, PrintStream out, PrintStream err) {
        return new SnapshotCommand(new Streams(in, out, err)).execute(args);
    }

    /** Returns the picocli model, which also generates the man page. */
    static CommandLine of(Streams streams) {
        return new SnapshotCommand(streams).commandLine();
    }
}
