package org.pdtoolkit.ctl.cli;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.units.BomText;

/** Runs a script command by command as input arrives, without waiting for the end of the input. */
public final class Script {
    // Limits the length so that a binary file passed by mistake cannot exhaust memory.
    private static final int COMMAND_CHARS_MAX = 1 << 20;

    private final Session session;
    private final boolean continueOnError;
    private boolean afterCarriageReturn;
    private int lineNumber = 1;
    private int failed;
    private int succeeded;
    private ExitCode firstFailure = ExitCode.OK;

    public Script(Session session, boolean continueOnError) {
        this.session = session;
        this.continueOnError = continueOnError;
    }

    /** Runs a script file. */
    public static ExitCode file(Session session, String file, boolean continueOnError) {
        // Files.newInputStream is avoided, because its available() fails on a pipe.
        try (InputStream in = new FileInputStream(file)) {
            return new Script(session, continueOnError).run(in, file + ":");
        } catch (IOException e) {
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
        String prefix = name.isEmpty() ? "line " : name;
        for (String command = next(lines, prefix); command != null; command = next(lines, prefix)) {
            ExitCode exit = session.run(command);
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

    /**
     * Reads the next command and sets the session's location to its first line. A quoted or escaped
     * newline continues the command. Returns null at the end of the input.
     */
    private String next(BufferedReader lines, String prefix) throws IOException {
        while (true) {
            session.setLocation(prefix + lineNumber);
            ShellWords scanner = new ShellWords();
            StringBuilder command = new StringBuilder();
            int c = read(lines);
            while (c >= 0 && !scanner.accept((char) c)) {
                command.append((char) c);
                if (command.length() > COMMAND_CHARS_MAX) {
                    throw CtlException.usage(
                            "a line of the script is longer than a million characters",
                            "check that the script is a text file, and that its quotes are closed");
                }
                c = read(lines);
            }
            if (!scanner.isEmpty()) {
                return command.toString();
            }
            if (c < 0) {
                return null;
            }
        }
    }

    /** Reads a character, with LF for each of LF, CR LF and CR, or -1 at the end of the input. */
    private int read(BufferedReader lines) throws IOException {
        int c = lines.read();
        if (c == '\n' && afterCarriageReturn) {
            c = lines.read();
        }
        afterCarriageReturn = c == '\r';
        if (c == '\r' || c == '\n') {
            lineNumber++;
            return '\n';
        }
        return c;
    }
}
