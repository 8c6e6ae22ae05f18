package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code storage inspect}, which shows a data directory's identity, Raft state and
 * sizes.
 */
@Command(
        name = "inspect",
        description =
                "Shows the backend, identity, hard state, log, applied state, members,"
                        + " sizes, regions and snapshot of a data directory.",
        footer = "Example: pd-node storage inspect /var/lib/pd-node/pd1 --format json")
final class InspectCommand extends OfflineCommand {
    @Parameters(paramLabel = "DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Mixin private FormatOption format;

    @Override
    public Integer call() throws IOException {
        try (SourceDirectory source = SourceDirectory.open(directory)) {
            InspectionFormatter seen = new InspectionFormatter(Inspection.of(source));
            streams().out().print(format.json() ? seen.json() : seen.table());
            streams().out().flush();
        }
        return ExitCode.OK.number();
    }
}
