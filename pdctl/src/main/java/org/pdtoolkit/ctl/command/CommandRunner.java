package org.pdtoolkit.ctl.command;

import java.util.List;
import org.pdtoolkit.ctl.cli.ConfigFile;
import org.pdtoolkit.ctl.cli.EnvironmentOverrides;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ParsedCommand;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.model.Reconnector;
import org.pdtoolkit.ctl.model.UnregisteredStores;
import org.pdtoolkit.ctl.render.Console;

/** Parses and runs a command line, and turns every failure into a message and an exit code. */
public final class CommandRunner implements Session.Runner {
    /** The commands that do not wait for the shell to find a member that responds. */
    private static final List<String> LOCAL =
            List.of("help", "exit", "timing", "output", "connect", "context", "source", "watch");

    /**
     * The startup options from the process's command line.
     *
     * @param file the script to run, or {@code null}
     * @param command true if the command line contains a command to run, and not only flags
     */
    public record Start(
            Settings settings,
            boolean command,
            String file,
            boolean continueOnError,
            boolean interactive) {}

    /** Runs the process's command line. Never throws. */
    public static ExitCode start(Console console, String[] words, Starter starter) {
        Session session = new Session(new CommandRunner(), console, Settings.BUILT_IN);
        try {
            ConfigFile config = ConfigFile.read(console);
            session =
                    new Session(
                            new CommandRunner(), console, GlobalOptions.defaults(console, config));
            session.setAliases(config.aliases());
            ParsedCommand line = parse(Aliases.expanded(words, session.aliases()));
            if (!line.path().contains("context")) {
                EnvironmentOverrides.report(console, config, line);
            }
            Start start =
                    new Start(
                            GlobalOptions.resolve(line, session),
                            line.action() != null,
                            line.last("--file"),
                            line.has("--continue-on-error"),
                            line.has("--interact"));
            session.warnOfExposedSecrets(start.settings().connection());
            if (!start.command()) {
                if (line.has(GlobalOptions.COLUMNS)) {
                    throw CtlException.usage(
                            "--columns needs a command",
                            "in a script or the shell, add it to each line that prints a list");
                }
                session.use(start.settings());
                ExitCode exit = starter.run(session, start);
                if (!session.used() && !session.interactive() && start.file() == null) {
                    session.setLocation("");
                    rejectLostCommand(line, words);
                }
                return exit;
            }
            if (start.file() != null) {
                throw CtlException.usage(
                        "-f cannot be combined with a command",
                        "omit -f, or move the command into the file");
            }
            runAction(session, start.settings(), line);
            return ExitCode.OK;
        } catch (CtlException e) {
            return ErrorReport.print(session, words, e);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            return ErrorReport.print(session, words, internalError(e));
        }
    }

    /** Fails a call such as {@code pdctl -u $UNSET health}, which has otherwise done nothing. */
    private static void rejectLostCommand(ParsedCommand line, String[] words) {
        String last = words.length < 2 ? "" : words[words.length - 1];
        if (CommandTree.TOP_LEVEL_NAMES.contains(last) && !last.equals(line.last("--output"))) {
            throw CtlException.usage(
                    "no command was given: '"
                            + last
                            + "' is the value of "
                            + words[words.length - 2],
                    "if the value comes from a shell variable, check that the variable is set");
        }
    }

    /** Runs the shell or a script when the command line names no command. */
    public interface Starter {
        ExitCode run(Session session, Start start);
    }

    /** Splits one line of the shell or a script into words and runs it. */
    @Override
    public ExitCode run(Session session, String line) {
        try {
            String[] words = Aliases.withoutProgram(ShellWords.split(line), session.aliases());
            return words.length == 0 ? ExitCode.OK : run(session, words);
        } catch (CtlException e) {
            return report(session, e);
        }
    }

    @Override
    public ExitCode report(Session session, CtlException failure) {
        return ErrorReport.print(session, new String[0], failure);
    }

    /** Runs a command that is already split into words. */
    @Override
    public ExitCode run(Session session, String[] words) {
        try {
            execute(session, words);
            return ExitCode.OK;
        } catch (CtlException e) {
            return ErrorReport.print(session, words, e);
        }
    }

    @Override
    public void execute(Session session, String[] typed) {
        String[] words = Aliases.expanded(typed, session.aliases());
        try {
            ParsedCommand line = parseAndRun(session, words);
            String path = String.join(" ", line.path());
            if (!line.has(GlobalOptions.HELP)
                    && (path.equals("connect") || path.equals("context use"))) {
                session.switched(true);
            }
        } catch (CtlException e) {
            if (SessionCommands.changesCluster(words)) {
                session.switched(false);
            }
            throw e;
        }
    }

    private static ParsedCommand parseAndRun(Session session, String[] words) {
        try {
            ParsedCommand line = parse(words);
            for (String name : new String[] {"--file", "--interact", "--continue-on-error"}) {
                if (line.has(name)) {
                    throw CtlException.usage(
                            name + " is only valid on the command line that starts pdctl",
                            "remove the flag from this line");
                }
            }
            if (line.action() == null) {
                throw CtlException.usage(
                        "the line has flags but no command",
                        "'connect' and 'output' change this session; 'help' lists the commands");
            }
            SessionCommands.requireCluster(session, line);
            Settings settings = GlobalOptions.resolve(line, session);
            session.warnOfExposedSecrets(settings.connection());
            boolean own =
                    line.has("--pd") || line.path().stream().limit(1).anyMatch(LOCAL::contains);
            runAction(session, own ? settings : session.route(settings), line);
            return line;
        } catch (CtlException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            throw internalError(e);
        }
    }

    private static void runAction(Session session, Settings settings, ParsedCommand line) {
        if (settings.connection().isOffline()) {
            OfflineCommands.require(line);
        }
        Invocation call =
                new Invocation(session, settings, line, ListColumns.printedBy(line, settings));
        try {
            call.run();
        } catch (CtlException e) {
            int empty = call.arguments().indexOf("");
            if (empty >= 0 && e.isMissingRoute()) {
                throw e.reworded(
                        e.exit(),
                        "argument %d of '%s' is empty"
                                .formatted(empty + 1, String.join(" ", line.path())),
                        "give a value; if it comes from a shell variable, check that the"
                                + " variable is set");
            }
            throw UnregisteredStores.clarify(call::failFastClient, withoutQuorum(call, e));
        }
    }

    /** A member without a leader reports any cluster as not bootstrapped, and asks for a TiKV. */
    private static CtlException withoutQuorum(Invocation call, CtlException failure) {
        if (!failure.is(Reason.NOT_BOOTSTRAPPED)
                || !Reconnector.isCutOff(call.settings().connection())) {
            return failure;
        }
        return new CtlException(
                ExitCode.NO_LEADER,
                "the member cannot serve this request, because it has no leader",
                "a majority of members must be up; check 'pdctl health'",
                failure);
    }

    private static ParsedCommand parse(String[] typed) {
        String[] words = Guesses.resolve(typed);
        ParsedCommand line = PlainParser.parse(words);
        return line == null ? FullParser.parse(words) : line;
    }

    private static CtlException internalError(Throwable e) {
        if (e instanceof OutOfMemoryError) {
            return CtlException.failed(
                    "the result does not fit in pdctl's memory",
                    "'region scan' lists regions page by page; or allow more memory with"
                            + " _JAVA_OPTIONS=-XX:MaxRAMPercentage=80",
                    e);
        }
        return CtlException.failed(
                "internal error in pdctl: " + e,
                "this is a bug; rerun the command with --debug and report the output",
                e);
    }
}
