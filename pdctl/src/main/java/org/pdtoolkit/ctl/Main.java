package org.pdtoolkit.ctl;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.pdtoolkit.ctl.cli.Script;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ProcessExit;
import org.pdtoolkit.ctl.command.CommandRunner;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.shell.Shell;

/** The entry point of pdctl. Runs a single command, a script or the interactive shell. */
public final class Main {
    private static boolean shellRan;

    private Main() {}

    /** Runs pdctl and exits the JVM with the resulting {@link ExitCode}. */
    public static void main(String[] args) {
        ProcessExit.install();
        int exit = run(args, ProcessStreams.console());
        if (shellRan) {
            // Exit through System.exit so that the shutdown hooks run, because JLine has temporary
            // files to delete.
            System.exit(exit);
        }
        // Halt directly, since all output is already flushed. System.exit would be slower, because
        // it searches every jar for a logger before it exits.
        ProcessExit.halt(exit);
    }

    /**
     * Runs pdctl in this JVM with the given streams, which are treated as non-terminals.
     *
     * @return the exit code
     */
    public static int run(
            String[] args,
            InputStream in,
            OutputStream out,
            OutputStream err,
            Map<String, String> env) {
        return run(args, new Console(in, out, err, env, Console.Tty.NONE));
    }

    static int run(String[] args, Console console) {
        return CommandRunner.start(console, args, Main::withoutCommand).number();
    }

    private static ExitCode withoutCommand(Session session, CommandRunner.Start start) {
        Console.Tty tty = session.console().tty();
        if (start.file() != null) {
            return Script.file(session, start.file(), start.continueOnError());
        }
        if (tty.in() && tty.out()) {
            shellRan = true;
            return Shell.run(session);
        }
        if (start.interactive()) {
            throw CtlException.usage(
                    "the interactive shell needs a terminal, but standard input or"
                            + " output is redirected",
                    "omit -i to run commands from standard input, or pass a command as arguments");
        }
        try {
            return new Script(session, start.continueOnError()).run(session.console().in(), "");
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read commands from standard input",
                    "pass a command as arguments",
                    e);
        }
    }
}
