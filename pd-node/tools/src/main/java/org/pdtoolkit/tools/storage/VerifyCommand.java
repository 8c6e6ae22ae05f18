package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pdtoolkit.member.StorageCheck;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.start.StopMarker;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code storage verify}, which reads a whole data directory and checks its consistency.
 */
@Command(
        name = "verify",
        description = {
            "Reads the whole data directory, scanning the key-value pairs in both"
                    + " directions. Checks that the log, state and snapshot are"
                    + " consistent, exactly as a"
                    + " start does. Changes no file.",
            "Prints a digest of the content. Data directories with equal digests have"
                    + " equal content, regardless of their backends."
        },
        footer = "Example: pd-node storage verify /var/lib/pd-node/pd1 --progress")
final class VerifyCommand extends ProgressCommand {
    @Parameters(paramLabel = "DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Mixin private SourceKey key;

    @Override
    protected int call(Progress progress) throws IOException {

        ContentEncoder digest = new ContentEncoder();
        try (SourceDirectory source = SourceDirectory.openUnchecked(directory, key::of)) {
            requireIntact(source.check());
            reportRegionDamage(
                    ContentSource.read(source.storage(), ContentSink.all(digest, progress)));
            ScanComparison.require(source);
        }
        if (Files.exists(StopMarker.LOST_DATA.in(directory))) {
            streams()
                    .err()
                    .println(
                            "note: the files are intact, but "
                                    + StopMarker.LOST_DATA.in(directory)
                                    + " records a loss of entries, which keeps the member"
                                    + " from starting");
        }
        streams()
                .out()
                .println(
                        directory
                                + ": no damage: "
                                + progress.counts()
                                + ", digest "
                                + digest.sha256());
        return ExitCode.OK.number();
    }

    private void requireIntact(StorageCheck check) {
        check.notes().forEach(note -> streams().err().println("note: " + note));
        check.requireIntact();
    }
}
