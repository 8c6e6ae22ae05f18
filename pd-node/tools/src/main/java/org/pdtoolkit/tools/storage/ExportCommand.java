package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.tools.sql.DatabaseFile;
import org.pdtoolkit.tools.sql.SqlExport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code storage export}, which writes a data directory as a backend-independent stream,
 * or as an H2 database for SQL queries.
 */
@Command(
        name = "export",
        description =
                "Exports a data directory as one checksummed, backend-independent"
                        + " stream, or as an H2 database for SQL queries. The export contains all"
                        + " keys and values, so protect it"
                        + " accordingly.",
        footer = {
            "Examples:",
            "  pd-node storage export /var/lib/pd-node/pd1 --output pd1.export",
            "  pd-node storage export /var/lib/pd-node/pd1 --output - | gzip > pd1.gz",
            "  pd-node storage export /var/lib/pd-node/pd1 --format h2 --output pd1.mv.db"
        })
final class ExportCommand extends ProgressCommand {
    private static final String STANDARD_OUTPUT = "-";

    /** The values of {@code --format}. */
    enum Format {
        stream,
        h2
    }

    @Parameters(paramLabel = "DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            required = true,
            description =
                    "Output file, or - for standard output. The file is created or"
                            + " replaced only when the export is complete.")
    private String output;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            defaultValue = "stream",
            description =
                    "stream, which import reads, or h2: a database with tables for keys,"
                            + " revisions, leases, members, log entries, stores, regions and"
                            + " peers. A database cannot be imported, and never replaces a file."
                            + " Its name gets the suffix .mv.db if FILE lacks it. Default: stream.")
    private Format format;

    @Mixin private DamageOption damage;

    @Mixin private SourceKey key;

    @Option(
            names = "--plaintext",
            description = "Export an encrypted directory, although an export is not encrypted.")
    private boolean plaintext;

    @Override
    protected int call(Progress progress) throws IOException {
        if (format == Format.h2) {
            exportDatabase(progress);
            return ExitCode.OK.number();
        }
        try (SourceDirectory source = open()) {
            if (Files.exists(StopMarker.REMOVED.in(directory))) {
                streams()
                        .err()
                        .println(
                                "warning: this member was removed or superseded, and"
                                        + " the export "
                                        + "does not record that; start an imported copy only "
                                        + "after all other members have stopped");
            }
            if (output.equals(STANDARD_OUTPUT)) {
                PrintStream out = streams().out();
                ContentEncoder encoder = new ContentEncoder(new CheckedOutput(out));
                reportRegionDamage(
                        ContentSource.read(source.storage(), ContentSink.all(encoder, progress)));
                printResult(streams().err(), progress, encoder);
                return ExitCode.OK.number();
            }
            requireOutside(Path.of(output));
            try (ExportFile file = ExportFile.create(Path.of(output))) {
                ContentEncoder encoder = new ContentEncoder(file.stream());
                reportRegionDamage(
                        ContentSource.read(source.storage(), ContentSink.all(encoder, progress)));
                file.publish();
                printResult(streams().out(), progress, encoder);
            }
        }
        return ExitCode.OK.number();
    }

    private SourceDirectory open() throws IOException {
        if (!plaintext && Encryption.keySource(directory).isPresent()) {
            throw usageError(
                    directory
                            + " is encrypted, and an export is not; nothing was"
                            + " written. Pass --plaintext to export it anyway, or"
                            + " make an encrypted copy with 'pd-node storage convert'");
        }
        return damage.open(directory, key);
    }

    private void exportDatabase(Progress progress) throws IOException {
        Path file = databasePath();
        try (SourceDirectory source = open();
                SqlExport database = new SqlExport(file)) {
            requireOutside(file.toAbsolutePath().getParent().toRealPath().resolve("file"));
            try (OrderedStore.View view = source.storage().ordered().view()) {
                database.open(view);
                reportRegionDamage(
                        ContentSource.read(source.storage(), ContentSink.all(database, progress)));
                progress.step("compacting the database");
                database.publish(view).forEach(note -> streams().err().println("note: " + note));
            }
        }
        streams().out().println(directory + ": exported to " + file + ": " + progress.counts());
        streams()
                .err()
                .println(
                        "warning: the file holds all keys and values, including any secrets of"
                                + " clients; protect it like the data directory");
        if (!DatabaseFile.fitsInUrl(file.toRealPath())) {
            streams()
                    .err()
                    .println("note: to open the file, move it to a path without ';' and '\\'");
        }
    }

    private Path databasePath() {
        if (output.equals(STANDARD_OUTPUT)) {
            throw usageError("--format h2 cannot write to standard output; give a file name");
        }
        if (output.isEmpty() || output.endsWith("/") || Files.isDirectory(Path.of(output))) {
            throw usageError("'" + output + "' is a directory; give the name of the output file");
        }
        Path file =
                Path.of(
                        output.endsWith(DatabaseFile.SUFFIX)
                                ? output
                                : output + DatabaseFile.SUFFIX);
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new OfflineException(
                    ExitCode.USAGE, file + ": already exists; delete it or choose another name");
        }
        return file;
    }

    private void requireOutside(Path outputFile) throws IOException {
        Path file = outputFile.toAbsolutePath().normalize();
        Path parent = file.getParent();
        Path real = parent.toFile().exists() ? parent.toRealPath() : parent;
        if (real.startsWith(directory.toRealPath())) {
            throw usageError(
                    "the output file must not be inside " + directory + "; choose another path");
        }
    }

    private void printResult(PrintStream target, Progress progress, ContentEncoder encoder) {
        target.println(
                directory + ": exported: " + progress.counts() + ", digest " + encoder.sha256());
    }

    /**
     * Turns the write errors that {@code PrintStream} swallows into exceptions, so that a closed
     * pipe fails the export.
     */
    private static final class CheckedOutput extends OutputStream {
        private final PrintStream out;

        CheckedOutput(PrintStream out) {
            this.out = out;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
            check();
        }

        @Override
        public void flush() throws IOException {
            check();
        }

        private void check() throws IOException {
            if (out.checkError()) {
                throw new IOException(
                        "cannot write to standard output: the pipe is closed or the disk is full");
            }
        }
    }
}
