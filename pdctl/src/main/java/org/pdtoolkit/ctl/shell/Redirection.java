package org.pdtoolkit.ctl.shell;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;

/**
 * Runs a line of the shell that may end in {@code | PROGRAM}, {@code > FILE} or {@code >> FILE}.
 * Only the typed line is searched for them, and not an alias or the output of a command.
 */
final class Redirection {
    private Redirection() {}

    static ExitCode run(Session session, String line) {
        int at = ShellWords.operator(line);
        if (at < 0) {
            return session.run(line);
        }
        String command = line.substring(0, at);
        boolean append = line.startsWith(">>", at);
        String target = line.substring(at + (append ? 2 : 1));
        try {
            if (command.isBlank() || target.isBlank() || target.startsWith("|")) {
                throw misuse(
                        "'"
                                + line.charAt(at)
                                + "' needs a command before it and a target after it");
            }
            if (line.charAt(at) == '|') {
                return pipe(session, command, target);
            }
            String[] words = ShellWords.split(target);
            if (words.length != 1
                    || ShellWords.operator(target) >= 0
                    || target.startsWith("&")
                    || command.matches("(?s).*\\s\\d")) {
                throw misuse("only the output can be written, and to one file");
            }
            return write(
                    session, command, UserFiles.expandHome(session.console(), words[0]), append);
        } catch (CtlException e) {
            return session.report(e);
        }
    }

    private static CtlException misuse(String problem) {
        return CtlException.usage(problem, "'help shell' has examples; quote a literal | or >");
    }

    private static ExitCode pipe(Session session, String command, String program) {
        try {
            Process process =
                    new ProcessBuilder("sh", "-c", program)
                            .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
            ExitCode exit = ExitCode.OK;
            try (OutputStream input = process.getOutputStream()) {
                exit = session.console().redirected(input, () -> session.run(command));
            } catch (IOException e) {
                // The program has stopped reading, as head does.
            }
            process.onExit().join();
            return exit == ExitCode.BROKEN_PIPE ? ExitCode.OK : exit;
        } catch (IOException e) {
            throw CtlException.failed("cannot start sh: " + e.getMessage(), "check PATH", e);
        }
    }

    /** A command that fails without any output leaves an existing file as it is. */
    private static ExitCode write(Session session, String command, String file, boolean append) {
        try (FileOutputStream stream = new FileOutputStream(file, true)) {
            Replacing output = new Replacing(stream, !append && new File(file).isFile());
            ExitCode exit = session.console().redirected(output, () -> session.run(command));
            if (exit == ExitCode.OK) {
                output.truncateOnce();
            }
            return exit;
        } catch (IOException e) {
            throw CtlException.failed(
                    "cannot write " + e.getMessage(),
                    "check that the directory exists and is writable",
                    e);
        }
    }

    /** Empties a file before the first write to it. */
    private static final class Replacing extends OutputStream {
        private final FileOutputStream file;
        private boolean due;

        Replacing(FileOutputStream file, boolean due) {
            this.file = file;
            this.due = due;
        }

        void truncateOnce() throws IOException {
            if (due) {
                due = false;
                file.getChannel().truncate(0);
            }
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            truncateOnce();
            file.write(bytes, from, length);
        }
    }
}
