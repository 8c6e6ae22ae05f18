package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.start.StopMarker;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code storage export}, which writes a data directory as a backend-independent stream.
 */
@Command(
        name = "export",
        description =
                "Exports a data directory as one checksummed, backend-independent"
                        + " stream. The export contains all keys and values, so protect it"
                        + " accordingly.",
        footer = {
            "Examples:",
            "  pd-node storage export /var/lib/pd-node/pd1 --output pd1.export",
            "  pd-node storage export /var/lib/pd-node/pd1 --output - | gzip > pd1.gz"
        })
final class ExportCommand extends ProgressCommand {
    private static final String STANDARD_OUTPUT = "-";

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

    @Override
    public Integer call() throws IOException {
        Progress progress = progress();
        try (SourceDirectory source = SourceDirectory.open(directory)) {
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
            requireOutside();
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

    private void requireOutside() throws IOException {
        Path file = Path.of(output).toAbsolutePath().normalize();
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
