package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.pdtoolkit.member.StorageCheck;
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
                        + " sizes, regions and snapshot of a data directory. Fails"
                        + " afterwards if it is damaged.",
        footer = "Example: pd-node storage inspect /var/lib/pd-node/pd1 --format json")
final class InspectCommand extends ProgressCommand {
    @Parameters(paramLabel = "DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Mixin private SourceKey key;

    @Mixin private FormatOption format;

    @Override
    protected int call(Progress progress) throws IOException {
        try (SourceDirectory source = SourceDirectory.openUnchecked(directory, key::of)) {
            StorageCheck check = source.check();
            try {
                InspectionFormatter seen = new InspectionFormatter(Inspection.of(source));
                streams().out().print(format.json() ? seen.json() : seen.table());
                streams().out().flush();
            } finally {
                // The verdict explains a failure to show the directory.
                check.requireIntact();
            }
        }
        return ExitCode.OK.number();
    }
}
