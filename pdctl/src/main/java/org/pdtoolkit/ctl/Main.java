package org.pdtoolkit.ctl;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.pdtoolkit.ctl.cli.Script;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.command.CommandRunner;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.shell.Shell;

/** The process: whether it runs one command, a script or the shell. */
public final class Main {
    private static boolean shellRan;

    private Main() {}

    /** Runs and exits with the number of an {@link ExitCode}. */
    public static void main(String[] args) {
        Console console = ProcessStreams.console();
        if (console.tty().err()) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> endLine(console), "pdctl-break"));
        }
        int exit = run(args, console);
        if (shellRan) {
            // Its library has files to remove.
            System.exit(exit);
        }
        // All is written. An orderly exit would first look for somebody who logs it, in every jar.
        Runtime.getRuntime().halt(exit);
    }

    /**
     * After Ctrl-C, for an orderly end leaves this out: a JVM does not die of the signal, and so
     * the prompt of the shell would follow on the ^C of the terminal.
     */
    private static void endLine(Console console) {
        if (!shellRan) {
            console.note("");
        }
    }

    /**
     * Runs as the process does, with streams that are no terminals.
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
                    "the shell needs a terminal, but its input or output is none",
                    "drop -i to run the lines of the input, or give a command");
        }
        try {
            return new Script(session, start.continueOnError()).run(session.console().in(), "");
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read the commands from standard input",
                    "give a command on the command line",
                    e);
        }
    }
}
