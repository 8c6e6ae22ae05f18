package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.cluster.history.FileHistory;
import org.pdtoolkit.cluster.region.LegacyHotRegionFiles;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.fence.PromiseFile;
import org.pdtoolkit.member.start.CommitMark;
import org.pdtoolkit.member.start.ForcedCluster;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.FileAccess;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code storage convert}, which copies a data directory to another backend. */
@Command(
        name = "convert",
        description =
                "Copies a data directory into a new one with the same or another"
                        + " backend, and verifies the copy. The original is not changed.",
        footer = {
            "Example: pd-node storage convert /var/lib/pd-node/pd1 --to h2"
                    + " --output /var/lib/pd-node/pd1.h2"
        })
final class ConvertCommand extends ProgressCommand {
    @Parameters(paramLabel = "DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Option(
            names = "--from",
            paramLabel = "BACKEND",
            description =
                    "Expected backend of DIR: file or h2. Optional; the command fails if"
                            + " DIR uses a different backend.")
    private String from;

    @Mixin private NewStorageOptions made;

    @Mixin private DamageOption damage;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "NEWDIR",
            required = true,
            description = "Data directory to create. Absent, or empty except for lost+found.")
    private Path output;

    @Override
    protected int call(Progress progress) throws IOException {
        String backend = SourceDirectory.backendOf(directory);
        if (from != null && !from.equals(backend)) {
            throw usageError(directory + ": its backend is '" + backend + "', not '" + from + "'");
        }
        Path existing = FileAccess.nearestExisting(output.toAbsolutePath().normalize());
        if (Files.exists(existing) && existing.toRealPath().startsWith(directory.toRealPath())) {
            throw usageError("the new data directory must not be inside " + directory);
        }
        try (SourceDirectory source = damage.open(directory);
                NewDirectory target = NewDirectory.begin(output, made.choice())) {
            String digest =
                    target.build(sink -> {
                        ContentEncoder encoder = new ContentEncoder();
                        reportRegionDamage(
                                ContentSource.read(
                                        source.storage(),
                                        ContentSink.all(sink, encoder, progress)));
                        return encoder.sha256();
                    });
            // Copy the files that the node keeps beside the data of its backend.
            for (String name :
                    List.of(
                            ForcedCluster.MARKER,
                            CommitMark.NAME,
                            PromiseFile.NAME,
                            StopMarker.REMOVED.fileName(),
                            StopMarker.OUTLIVED_FILE,
                            StopMarker.LOST_DATA.fileName(),
                            RepairState.FILE)) {
                if (Files.exists(directory.resolve(name))) {
                    DurableFiles.replace(
                            output.resolve(name), Files.readAllBytes(directory.resolve(name)));
                }
            }
            copyHistory(FileHistory.DIRECTORY);
            copyHistory(LegacyHotRegionFiles.DIRECTORY);
            streams()
                    .out()
                    .println(
                            output
                                    + ": converted from "
                                    + backend
                                    + " to "
                                    + made.backend()
                                    + ": "
                                    + progress.counts()
                                    + ", digest "
                                    + digest
                                    + " (same for the original and the copy)");
        }
        streams().out().println(String.format(NEXT_STEP, output, made.backend()));
        return ExitCode.OK.number();
    }

    /** Copies a directory of the event history. The member works without it, so this only warns. */
    private void copyHistory(String name) {
        if (!Files.isDirectory(directory.resolve(name))) {
            return;
        }
        try {
            Path from = directory.resolve(name).toRealPath();
            try (Stream<Path> files = Files.walk(from)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Path copy = output.resolve(name).resolve(from.relativize(file));
                    DurableFiles.createDirectories(copy.getParent());
                    Files.copy(file, copy);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            streams()
                    .err()
                    .println(
                            "warning: the copy has only a part of "
                                    + directory.resolve(name)
                                    + ": "
                                    + e);
        }
    }
}
