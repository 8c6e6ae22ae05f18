package org.pdtoolkit.ctl.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pdtoolkit.ctl.client.BomText;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;

/** Runs a script line by line as input arrives, without waiting for the end of the input. */
public final class Script {
    // Limits the line length so that a binary file passed by mistake cannot exhaust memory.
    private static final int LINE_CHARS_MAX = 1 << 20;

    private final Session session;
    private final boolean continueOnError;
    private boolean afterCarriageReturn;
    private int failed;
    private int succeeded;
    private ExitCode firstFailure = ExitCode.OK;

    public Script(Session session, boolean continueOnError) {
        this.session = session;
        this.continueOnError = continueOnError;
    }

    /** Runs a script file. */
    public static ExitCode file(Session session, String file, boolean continueOnError) {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return new Script(session, continueOnError).run(in, file + ":");
        } catch (IOException | java.nio.file.InvalidPathException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read the script " + file,
                    "check that the file exists and is readable",
                    e);
        }
    }

    /**
     * Runs the commands read from a stream.
     *
     * @param name the text that error messages put before a line number to identify the script;
     *     empty for standard input
     */
    public ExitCode run(InputStream in, String name) throws IOException {
        BufferedReader lines = BomText.reader(in);
        int number = 0;
        for (String line = next(lines); line != null; line = next(lines)) {
            number++;
            session.setLocation(name.isEmpty() ? "line " + number : name + number);
            ExitCode exit = session.run(line);
            if (exit == ExitCode.OK) {
                succeeded++;
            } else {
                failed++;
                firstFailure = firstFailure == ExitCode.OK ? exit : firstFailure;
            }
            boolean fatal = exit == ExitCode.BROKEN_PIPE || exit == ExitCode.INTERRUPTED;
            if (session.ended() || fatal || exit != ExitCode.OK && !continueOnError) {
                break;
            }
        }
        return continueOnError && failed > 0 && succeeded > 0 ? ExitCode.PARTIAL : firstFailure;
    }

    /** Reads a line that ends in LF, CR LF or CR, or returns null at the end of the input. */
    private String next(BufferedReader lines) throws IOException {
        StringBuilder line = new StringBuilder();
        int c = lines.read();
        if (c == '\n' && afterCarriageReturn) {
            c = lines.read();
        }
        if (c < 0) {
            return null;
        }
        while (c >= 0 && c != '\n' && c != '\r') {
            line.append((char) c);
            if (line.length() > LINE_CHARS_MAX) {
                throw CtlException.usage(
                        "a line of the script is longer than a million characters",
                        "check that the script is a text file");
            }
            c = lines.read();
        }
        afterCarriageReturn = c == '\r';
        return line.toString();
    }
}
