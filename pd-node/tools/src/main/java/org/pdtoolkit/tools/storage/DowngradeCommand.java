package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.member.start.RequiredFeature;
import org.pdtoolkit.storage.support.StorageFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code storage downgrade}, which lets an older release open a data directory. */
@Command(
        name = "downgrade",
        description =
                "Prepares a data directory for an older release, or says"
                        + " why that release cannot serve it. Needed only if the"
                        + " older release refuses the directory. Changes no data,"
                        + " and the next start with this release undoes it.",
        footer = "Example: pd-node storage downgrade /var/lib/pd-node/pd1 --to 0.4.0")
final class DowngradeCommand extends OfflineCommand {
    @Parameters(paramLabel = "DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Option(
            names = "--to",
            paramLabel = "RELEASE",
            required = true,
            description = "Release that will run next, such as 0.4.0.")
    private String release;

    @Override
    public Integer call() throws IOException {
        if (!release.matches("\\d{1,6}\\.\\d{1,6}\\.\\d{1,6}")) {
            throw usageError("invalid --to '" + release + "': expected a release such as 0.4.0");
        }
        try (SourceDirectory source = SourceDirectory.open(directory)) {
            for (String label : StorageFormat.requiredFeatures(source.path())) {
                String since = RequiredFeature.of(label).orElseThrow().since();
                if (Arrays.compare(numbers(release), numbers(since)) < 0) {
                    throw new OfflineException(
                            ExitCode.FAILED,
                            directory
                                    + " needs the feature '"
                                    + label
                                    + "', which release "
                                    + release
                                    + " lacks; nothing was changed. Use "
                                    + since
                                    + " or later, or see 'Going back' in the upgrade guide");
                }
            }
            StorageFormat.requireFeatures(source.path(), List.of());
        }
        streams()
                .out()
                .println(directory + ": release " + release + " can open it; start no older one");
        return ExitCode.OK.number();
    }

    private static int[] numbers(String release) {
        return Arrays.stream(release.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
    }
}
