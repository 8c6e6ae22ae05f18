package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.cluster.history.HistoryCopy;
import org.pdtoolkit.cluster.region.LegacyHotRegionFiles;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.fence.PromiseFile;
import org.pdtoolkit.member.start.CommitMark;
import org.pdtoolkit.member.start.ForcedCluster;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.encryption.RecordCipher;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.FileAccess;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code storage convert}, which copies a data directory to another backend or
 * encryption.
 */
@Command(
        name = "convert",
        description = {
            "Copies a data directory into a new one, and verifies the copy. The"
                    + " original is not changed.",
            "The copy has the original's backend and master key, unless options"
                    + " say otherwise. An encrypted copy gets a new data key."
        },
        footer = {
            "Examples:",
            "  pd-node storage convert pd1 --to h2 --output pd1.h2",
            "  pd-node storage convert pd1 --encrypt-with master.key --output pd1.encrypted"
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

    @Option(
            names = "--to",
            paramLabel = "BACKEND",
            description = "Backend of the new data directory: file or h2. Default: that of DIR.")
    private String to;

    @Mixin private BackendOptions options;

    @Mixin private SourceKey sourceKey;

    @Mixin private TargetKey targetKey;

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
        Optional<Encryption> wanted = targetKey.read(this);
        try (SourceDirectory source = damage.open(directory, sourceKey)) {
            StorageChoice choice =
                    new StorageChoice(
                            to == null ? backend : to,
                            options.values(),
                            wanted.orElse(source.encryption()));
            copy(source, choice, progress);
            streams().out().println(String.format(NEXT_STEP, output, choice.backend()));
            if (choice.encryption().isOn() != source.encryption().isOn()) {
                streams().out().println(TargetKey.settings(choice.encryption()));
            }
        }
        return ExitCode.OK.number();
    }

    private void copy(SourceDirectory source, StorageChoice choice, Progress progress)
            throws IOException {
        try (NewDirectory target = NewDirectory.begin(output, choice)) {
            String digest =
                    target.build(
                            sink -> {
                                ContentEncoder encoder = new ContentEncoder();
                                reportRegionDamage(
                                        ContentSource.read(
                                                source.storage(),
                                                ContentSink.all(sink, encoder, progress)));
                                return encoder.sha256();
                            },
                            (staging, cipher) -> {
                                copyMarkers(staging);
                                progress.step("copying the history");
                                copyHistory(RecordCipher.of(source.storage()), staging, cipher);
                            });
            streams()
                    .out()
                    .println(
                            output
                                    + ": converted from "
                                    + source.backend()
                                    + " to "
                                    + choice.backend()
                                    + ": "
                                    + progress.counts()
                                    + ", digest "
                                    + digest
                                    + " (same for the original and the copy)");
        }
    }

    /** Copies the files that the node keeps beside the data of its backend. */
    private void copyMarkers(Path staging) throws IOException {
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
                        staging.resolve(name), Files.readAllBytes(directory.resolve(name)));
            }
        }
    }

    /** The member works without its history, so a failure only warns. */
    private void copyHistory(RecordCipher sourceCipher, Path staging, RecordCipher targetCipher) {
        Path legacy = directory.resolve(LegacyHotRegionFiles.DIRECTORY);
        try {
            new HistoryCopy(sourceCipher, targetCipher).copy(directory, staging);
            if (Files.isDirectory(legacy) && targetCipher != RecordCipher.NONE) {
                streams()
                        .err()
                        .println(
                                "warning: the copy lacks "
                                        + legacy
                                        + ", whose old format cannot be encrypted");
            } else if (Files.isDirectory(legacy)) {
                Path copy = staging.resolve(LegacyHotRegionFiles.DIRECTORY);
                DurableFiles.createDirectories(copy);
                try (Stream<Path> files = Files.list(legacy)) {
                    for (Path file : files.toList()) {
                        Files.copy(file, copy.resolve(file.getFileName()));
                    }
                }
            }
        } catch (IOException | UncheckedIOException e) {
            streams()
                    .err()
                    .println(
                            "warning: the copy has only a part of the history in "
                                    + directory
                                    + ": "
                                    + e);
        }
    }
}
