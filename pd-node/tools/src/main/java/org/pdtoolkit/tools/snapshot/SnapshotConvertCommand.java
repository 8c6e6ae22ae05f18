package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.tools.bbolt.BoltWriter;
import org.pdtoolkit.tools.snapshot.SnapshotFile.DigestCheck;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.ExportFile;
import org.pdtoolkit.tools.storage.OfflineException;
import org.pdtoolkit.tools.storage.Progress;
import org.pdtoolkit.tools.storage.ProgressCommand;
import org.pdtoolkit.units.PdRelease;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code snapshot convert}, which writes a snapshot of pd-node in etcd's format. */
@Command(
        name = "convert",
        description = {
            "Converts a snapshot of pd-node to etcd's format, for 'etcdutl snapshot restore'."
                    + " pd-server or etcd then starts with the same keys, revisions, leases, users"
                    + " and roles.",
            "No margin is added to ids and timestamps, so save the snapshot after clients can no"
                    + " longer reach the cluster."
        },
        footer = "Example: pd-node snapshot convert backup.db --to etcd --output etcd.db")
final class SnapshotConvertCommand extends ProgressCommand {
    private static final String ETCD = "etcd";

    @Parameters(paramLabel = "FILE", description = "Snapshot of pd-node; - for standard input.")
    private Path file;

    @Option(
            names = "--to",
            paramLabel = "FORMAT",
            required = true,
            description = "Output format. Must be etcd.")
    private String format;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "OUT",
            required = true,
            description = "Output file. It is created or replaced only when it is complete.")
    private Path output;

    @Option(
            names = "--pd-version",
            paramLabel = "VERSION",
            description =
                    "Version of the pd-server that will read the data, such as v8.5.3."
                            + " Default: the release from which the cluster has moved, or"
                            + " else that of its stores.")
    private String version;

    @Option(
            names = "--plaintext",
            description = "Write the file even if the snapshot is from an encrypted member.")
    private boolean plaintext;

    @Override
    protected int call(Progress progress) throws IOException {
        if (!format.equals(ETCD)) {
            throw usageError("invalid --to '" + format + "': expected " + ETCD);
        }
        Optional<PdRelease> target = Optional.ofNullable(version).flatMap(PdRelease::forMove);
        if (version != null && target.isEmpty()) {
            throw usageError(
                    "invalid --pd-version '"
                            + version
                            + "': expected a full version of one of "
                            + PdRelease.supportedSeries());
        }
        try (SnapshotFile snapshot =
                SnapshotFile.open(file, streams().in(), DigestCheck.OPTIONAL_FOR_BBOLT)) {
            return convert(snapshot, target, progress);
        }
    }

    private int convert(SnapshotFile snapshot, Optional<PdRelease> target, Progress progress)
            throws IOException {
        if (snapshot.bbolt()) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    file + ": already in etcd's format. Give it to 'etcdutl snapshot restore'");
        }
        if (snapshot.fromEncrypted() && !plaintext) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    "the snapshot is from an encrypted member, and etcd's format is not"
                            + " encrypted; nothing was written. Pass --plaintext to"
                            + " convert it anyway");
        }
        if (Files.exists(output) && Files.exists(file) && Files.isSameFile(file, output)) {
            throw usageError("--output must not be the input file; choose another path");
        }
        // A set, because the writer reads the snapshot twice.
        Set<String> warnings = new LinkedHashSet<>();
        try (ExportFile out = ExportFile.create(output)) {
            MessageDigest digest = ContentFormat.sha256();
            BoltWriter.write(
                    new DigestOutputStream(out.stream(), digest),
                    database -> {
                        KvSink translated =
                                new TranslatingSink(
                                        new ToPdServer(target, warnings::add),
                                        new EtcdEncoder(database));
                        snapshot.read(ContentSink.all(new ContentToKv(translated), progress));
                    });
            out.stream().write(digest.digest());
            out.publish();
        }
        warnings.forEach(warning -> streams().err().println("warning: " + warning));
        streams().out().println("converted " + file + " to " + output + " in etcd's format");
        streams()
                .out()
                .println(
                        "next: run 'etcdutl snapshot restore' on it for each member, each into a"
                                + " new data directory");
        return ExitCode.OK.number();
    }
}
