package org.pdtoolkit.tools.storage;

import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.support.FileAccess;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code storage import}, which builds a data directory from an export. */
@Command(
        name = "import",
        description =
                "Builds a new data directory from an export. A member can start on it only"
                        + " after its content has been verified against the digest and read back."
                        + " If the command is interrupted, run it again.",
        footer = {
            "Example: pd-node storage import pd1.export --data-dir /var/lib/pd-node/new"
                    + " --to file"
        })
final class ImportCommand extends ProgressCommand {
    private static final String STANDARD_INPUT = "-";
    private static final int BUFFER_BYTES = 1 << 16;

    @Parameters(
            paramLabel = "FILE",
            description = "File written by 'pd-node storage export', or - for standard input.")
    private String file;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            required = true,
            description = "Data directory to create. Absent, or empty except for lost+found.")
    private Path directory;

    @Option(
            names = "--to",
            paramLabel = "BACKEND",
            required = true,
            description = "Backend of the new data directory: file or h2.")
    private String backend;

    @Mixin private BackendOptions options;

    @Mixin private TargetKey key;

    @Override
    protected int call(Progress progress) throws IOException {
        if (file.equals(STANDARD_INPUT)) {
            if (key.readsStandardInput()) {
                throw usageError("standard input cannot supply both the export and the key");
            }
            return build("standard input", streams().in(), progress);
        }
        Path path = Path.of(file);
        FileAccess.requireReadable(path);
        if (!Files.exists(path) || Files.isDirectory(path)) {
            throw usageError(file + ": no such file");
        }
        // Unlike Files.newInputStream, FileInputStream can also read from a pipe.
        try (InputStream in = new FileInputStream(path.toFile())) {
            return build(file, in, progress);
        }
    }

    private int build(String name, InputStream in, Progress progress) throws IOException {
        InputStream buffered = new BufferedInputStream(in, BUFFER_BYTES);
        StorageChoice choice =
                new StorageChoice(backend, options.values(), key.read(this).orElse(Encryption.OFF));
        try (NewDirectory target = NewDirectory.begin(directory, choice)) {
            String digest =
                    target.build(sink ->
                            ContentDecoder.decode(name, buffered, ContentSink.all(sink, progress)));
            streams()
                    .out()
                    .println(directory + ": imported: " + progress.counts() + ", digest " + digest);
        }
        streams().out().println(String.format(NEXT_STEP, directory, backend));
        return ExitCode.OK.number();
    }
}
