package org.pdtoolkit.ctl.shell;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.jline.utils.Signals;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.ConfigFile;
import org.pdtoolkit.ctl.cli.ContextMatcher;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.command.NamesCommand;
import org.pdtoolkit.ctl.model.Reconnector;
import org.pdtoolkit.ctl.render.SystemTerminal;

/**
 * The interactive shell. Reads and runs commands until Ctrl-D or {@code exit}. Ctrl-C discards the
 * line or cancels the command, but does not exit.
 */
public final class Shell {
    private static final Duration NAMES_TIMEOUT = Duration.ofMillis(500);

    private final Session session;
    private final Terminal terminal;
    private volatile ClusterCache cluster;
    private Reconnector reconnector;
    private final LineReader reader;
    private volatile boolean reading;
    private volatile String newestPrompt = "";

    Shell(Session session, Terminal terminal, ClusterCache cluster, Path history) {
        this.session = session;
        this.terminal = terminal;
        this.cluster = cluster;
        this.reconnector = new Reconnector(cluster.connection(), session.console()::note);
        LineReaderBuilder builder =
                LineReaderBuilder.builder()
                        .appName("pdctl")
                        .terminal(SystemTerminal.withSize(terminal, session.console()))
                        .parser(new ShellParser())
                        .completer(
                                new ShellCompleter(
                                        session.aliases(),
                                        this::names,
                                        session.console().env("HOME")))
                        .highlighter(
                                new ShellHighlighter(
                                        session.console().paint().on(), session.aliases()))
                        .variable(LineReader.HISTORY_SIZE, HistoryFile.LINES_MAX)
                        .variable(LineReader.SECONDARY_PROMPT_PATTERN, "> ")
                        // Disable history expansion, because TiKV keys may contain '!'.
                        .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                        .option(LineReader.Option.CASE_INSENSITIVE, true)
                        .option(LineReader.Option.HISTORY_IGNORE_SPACE, true);
        if (history != null) {
            builder.history(new HistoryFile(history));
        }
        // Complete like bash: list the candidates, insert only their common prefix, and do not
        // correct typos.
        builder.option(LineReader.Option.AUTO_MENU, false)
                .option(LineReader.Option.COMPLETE_MATCHER_TYPO, false);
        this.reader = builder.build();
        Suspension.bind(reader);
        reader.getWidgets().put(LineReader.CALLBACK_INIT, this::updatePrompt);
        cluster.onLateRefresh(this::showNewPrompt);
    }

    /** Runs the shell on the process's terminal. */
    public static ExitCode run(Session session) {

        ClusterCache cluster = new ClusterCache(session.settings().connection());
        // Fetch the members while the terminal is being set up.
        cluster.prefetch();
        try (Terminal terminal = SystemTerminal.open(true)) {
            Shell shell =
                    new Shell(session, terminal, cluster, HistoryFile.prepare(session.console()));
            if (terminal instanceof DumbTerminal) {
                // Install a SIGINT handler. JLine installs none for a dumb terminal, so Ctrl-C
                // would otherwise exit the process.
                Signals.register("INT", shell::interruptDumb);
            }
            return shell.loop();
        } catch (IOException e) {
            throw CtlException.failed(
                    "cannot open the terminal", "pass a command as arguments instead", e);
        }
    }

    ExitCode loop() {
        session.setInteractive();
        session.setRouter(this::route);
        session.console().setPrompter(this::ask);
        session.console().setTerminal(terminal);
        session.console().setPager(new Pager(session.console())::show);
        terminal.handle(Terminal.Signal.INT, signal -> cancelCommand());
        terminal.handle(Terminal.Signal.WINCH, signal -> session.console().refreshSize());
        while (!session.ended()) {
            String text;
            try {
                text = readLine();
            } catch (UserInterruptException e) {
                continue;
            } catch (EndOfFileException e) {
                break;
            }
            // Read the terminal size again, because the window may have been resized while the line
            // was typed.
            session.console().refreshSize();
            run(ShellWords.lines(text));
            followCluster(text.isBlank());
        }
        return ExitCode.OK;
    }

    private Connection route(Connection wanted) {
        reconnector.learn(cluster.last().members());
        return reconnector.route(wanted);
    }

    /**
     * Points the prompt at the session's cluster, and at the member that responded last.
     *
     * @param probe whether to check that member, because no command has done so
     */
    private void followCluster(boolean probe) {
        Connection given = session.settings().connection();
        if (!given.equals(reconnector.given())) {
            reconnector = new Reconnector(given, session.console()::note);
        } else if (probe) {
            try {
                route(given);
            } catch (CtlException e) {
                // The user has pressed Ctrl-C.
            }
        }
        if (cluster.connection().equals(reconnector.current())) {
            cluster.expire();
        } else {
            cluster = new ClusterCache(reconnector.current());
            cluster.onLateRefresh(this::showNewPrompt);
        }
    }

    /**
     * Reads a line, and resets the terminal if the shell is killed meanwhile. The hook cannot test
     * a flag instead: JLine's own hook closes the terminal, which may end the read first.
     */
    private String readLine() {
        Thread hook = new Thread(this::resetTerminal, "pdctl-leave");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException e) {
            throw new EndOfFileException(e);
        }
        try {
            reading = true;
            cluster.awaitRefresh();
            buildPrompt();
            return Suspension.readLine(reader, newestPrompt);
        } finally {
            reading = false;
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                // The JVM is shutting down, and the hook is running.
            }
        }
    }

    /** Turns off application cursor keys and bracketed paste. */
    private void resetTerminal() {
        if (!SystemTerminal.isDumb(terminal)) {
            session.console().writeStyled("\033[?1l\033>\033[?2004l\n");
        }
    }

    /**
     * Handles Ctrl-C on a dumb terminal. At the prompt, the tty driver has already discarded the
     * typed line, so this method only prints a new prompt. It does not interrupt the line reader,
     * because the next line may arrive before the signal, and an interrupt could lose the start of
     * that line.
     */
    private void interruptDumb() {
        boolean quoteOpen = reader.getBuffer().toString().contains("\n");
        if (reading && !quoteOpen) {
            terminal.writer().print("\n" + prompt(cluster.last()));
            terminal.flush();
        } else {
            terminal.raise(Terminal.Signal.INT);
        }
    }

    /** Cancels the running command and starts a new line after the echoed ^C. */
    private void cancelCommand() {
        terminal.writer().println();
        terminal.flush();
        session.cancel();
    }

    private String prompt(ClusterCache.Snapshot look) {
        Settings shown = session.settings().at(cluster.connection(), session.settings().context());
        if (shown.connection().isOffline()) {
            // Matching a context may resolve host names.
            return Prompt.of(shown, look, session.console().paint());
        }
        try {
            shown =
                    new ContextMatcher(ConfigFile.read(session.console()))
                            .marked(shown, look.members());
        } catch (CtlException e) {
            // The file was edited meanwhile. The next command that needs it reports the mistake.
        }
        return Prompt.of(shown, look, session.console().paint());
    }

    /** Runs one line, or several pasted lines up to the first failure. */
    private void run(List<String> lines) {
        for (int i = 0; i < lines.size() && !session.ended(); i++) {
            String line = lines.get(i);
            if (lines.size() > 1 && !line.isBlank()) {
                session.console().note("> " + line);
            }
            ExitCode exit = Redirection.run(session, ShellWords.withoutFinalSemicolon(line));
            List<String> rest = lines.subList(i + 1, lines.size());
            long left = rest.stream().filter(l -> !l.isBlank()).count();
            if (exit != ExitCode.OK && left > 0) {
                session.console().note("note: " + left + " remaining pasted line(s) skipped");
                return;
            }
        }
    }

    /** Prompts for input during a command. The reply is not added to the history. */
    private String ask(String question) {
        reader.setVariable(LineReader.DISABLE_HISTORY, true);
        try {
            return Suspension.readLine(reader, question).strip();
        } catch (UserInterruptException | EndOfFileException e) {
            return "";
        } finally {
            reader.setVariable(LineReader.DISABLE_HISTORY, false);
        }
    }

    /**
     * Builds the prompt from the last refresh. This reads files and may resolve host names, so it
     * must not hold JLine's lock, which would stop the typing.
     */
    private synchronized void buildPrompt() {
        newestPrompt = prompt(cluster.last());
    }

    /**
     * Gives a command line the newest prompt, and leaves a command's question as it is. It runs as
     * a widget, under JLine's lock, so no older prompt can replace it.
     */
    private boolean updatePrompt() {
        if (reading && reader instanceof LineReaderImpl live) {
            live.setPrompt(newestPrompt);
        }
        return true;
    }

    /** Redraws the prompt of the line that is being edited, if the terminal can move its cursor. */
    private void showNewPrompt() {
        if (SystemTerminal.isDumb(terminal)) {
            return;
        }
        buildPrompt();
        try {
            reader.callWidget(LineReader.CALLBACK_INIT);
            reader.callWidget(LineReader.REDISPLAY);
        } catch (IllegalStateException e) {
            // No line is being edited. The next one gets a fresh prompt.
        }
    }

    /** Returns completion candidates from the cluster, or none if PD does not respond quickly. */
    private List<String> names(CompletionSource live) {
        if (live == CompletionSource.MEMBERS) {
            cluster.awaitRefresh();
            Members members = cluster.last().members();
            return members == null ? List.of() : members.names();
        }
        Connection quick = cluster.connection().withTimeout(NAMES_TIMEOUT);
        try {
            return NamesCommand.read(
                    live, session.console(), new PdClient(quick), session.settings().context());
        } catch (CtlException e) {
            return List.of();
        }
    }
}
