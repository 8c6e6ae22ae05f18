package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.FileAccess;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The base class of an offline tool. Parses the command line, runs the subcommand, and maps
 * exceptions to messages and exit codes.
 */
public abstract class ToolCommand implements Runnable {
    private static final int WIDTH = 80;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help and exit.")
    private boolean help;

    @CommandLine.Spec private CommandSpec spec;

    private final Streams streams;
    private final List<Class<?>> subcommands;

    /**
     * The standard streams. Data and results go to {@code out}; progress, notes and errors go to
     * {@code err}.
     */
    public record Streams(InputStream in, PrintStream out, PrintStream err) {}

    public ToolCommand(Streams streams, List<Class<?>> subcommands) {
        this.streams = streams;
        this.subcommands = subcommands;
    }

    /**
     * Runs a subcommand, and returns its exit code. Building picocli's models of all subcommands
     * takes longer than most of them run, so only the one that the arguments name is built.
     */
    protected int execute(String[] args) {
        for (Class<?> subcommand : subcommands) {
            if (args.length > 0 && args[0].equals(subcommand.getAnnotation(Command.class).name())) {
                return commandLine(List.of(subcommand)).execute(args);
            }
        }
        return commandLine().execute(args);
    }

    /** Returns the whole picocli model, which also generates the man page. */
    public CommandLine commandLine() {
        return commandLine(subcommands);
    }

    private CommandLine commandLine(List<Class<?>> included) {
        CommandLine line = new CommandLine(this);
        included.forEach(line::addSubcommand);
        line.setUsageHelpWidth(WIDTH);
        line.setOut(new PrintWriter(streams.out(), true));
        line.setErr(new PrintWriter(streams.err(), true));
        line.setExpandAtFiles(false);
        line.setParameterExceptionHandler(ToolCommand::onBadArguments);
        line.setExecutionExceptionHandler(ToolCommand::onFailure);
        return line;
    }

    Streams streams() {
        return streams;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand");
    }

    private static int onBadArguments(ParameterException e, String[] args) {
        CommandLine line = e.getCommandLine();
        String name = line.getCommandSpec().qualifiedName();
        line.getErr().println(name + ": " + e.getMessage());
        line.getErr().println("'" + name + " --help' shows the usage.");
        return ExitCode.USAGE.number();
    }

    private static int onFailure(Exception e, CommandLine line, CommandLine.ParseResult parsed) {
        line.getErr().println(line.getCommandSpec().qualifiedName() + ": " + message(e));
        return code(e).number();
    }

    private static String message(Exception e) {
        Optional<String> mistake = FileAccess.explain(e);
        if (mistake.isPresent()) {
            return mistake.get();
        }
        if (e instanceof FileSystemException file) {
            String reason =
                    file.getReason() == null ? e.getClass().getSimpleName() : file.getReason();
            return file.getFile() + ": " + reason;
        }
        boolean known =
                e instanceof OfflineException
                        || e instanceof StorageException
                        || e instanceof IOException;
        return known ? e.getMessage() : "internal error, please report it: " + e;
    }

    private static ExitCode code(Exception e) {
        if (e instanceof OfflineException offline) {
            return offline.code();
        }
        if (e instanceof StorageException.Corrupt) {
            return ExitCode.DAMAGED;
        }
        if (e instanceof StorageException.Locked) {
            return ExitCode.IN_USE;
        }
        return ExitCode.FAILED;
    }
}
