package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.start.RepairState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code storage verify}, which reads a whole data directory and checks its consistency.
 */
@Command(
        name = "verify",
        description = {
            "Reads the whole data directory, scanning the key-value pairs in both"
                    + " directions. Checks that the log, state and snapshot are consistent and"
                    + " that a node could load them.",
            "Prints a digest of the content. Data directories with equal digests have"
                    + " equal content, regardless of their backends."
        },
        footer = "Example: pd-node storage verify /var/lib/pd-node/pd1 --progress")
final class VerifyCommand extends ProgressCommand {
    @Parameters(paramLabel = "DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        Verification verification = new Verification();
        ContentEncoder digest = new ContentEncoder();
        Progress progress = progress();
        try (SourceDirectory source = SourceDirectory.open(directory)) {
            reportRegionDamage(
                    ContentSource.read(
                            source.storage(), ContentSink.all(verification, digest, progress)));
            verification.finish(source.storage());
        }
        verification.notes().forEach(note -> streams().err().println("note: " + note));
        if (!verification.problems().isEmpty()) {
            throw new OfflineException(
                    ExitCode.DAMAGED,
                    directory
                            + ": damaged:\n  "
                            + String.join("\n  ", verification.problems())
                            + "\n"
                            + RepairState.ADVICE);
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
}
