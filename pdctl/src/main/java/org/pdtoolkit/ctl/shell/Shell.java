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
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.impl.DumbTerminal;
import org.jline.utils.Signals;
import org.pdtoolkit.ctl.cli.Live;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.Words;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.command.NamesCommand;

/**
 * Reads lines from a person and runs them until Ctrl-D or {@code exit}. Ctrl-C drops the line or
 * breaks off the command, never the shell.
 */
public final class Shell {
    private static final int HISTORY_LINES_MAX = 10_000;

    private static final Duration NAMES_TIMEOUT = Duration.ofMillis(500);

    private final Session session;
    private final Terminal terminal;
    private volatile ClusterCache cluster;
    private final LineReader reader;
    private volatile boolean reading;

    Shell(Session session, Terminal terminal, ClusterCache cluster, Path history) {
        this.session = session;
        this.terminal = terminal;
        this.cluster = cluster;
        LineReaderBuilder builder =
                LineReaderBuilder.builder()
                        .appName("pdctl")
                        .terminal(terminal)
                        .parser(new ShellParser())
                        .completer(
                                new ShellCompleter(
                                        session.aliases(),
                                        this::names,
                                        session.console().env("HOME")))
                        .highlighter(
                                new ShellHighlighter(
                                        session.console().paint().on(), session.aliases()))
                        .variable(LineReader.HISTORY_SIZE, HISTORY_LINES_MAX)
                        .variable(LineReader.HISTORY_FILE_SIZE, HISTORY_LINES_MAX)
                        .variable(LineReader.SECONDARY_PROMPT_PATTERN, "> ")
                        // Keys of TiKV contain '!'; nothing may be replaced behind one's back.
                        .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                        .option(LineReader.Option.CASE_INSENSITIVE, true)
                        .option(LineReader.Option.HISTORY_IGNORE_SPACE, true);
        if (history != null) {
            builder.variable(LineReader.HISTORY_FILE, history);
        }
        // As in bash: list what is possible, insert only what is certain, and guess nothing.
        builder.option(LineReader.Option.AUTO_MENU, false)
                .option(LineReader.Option.COMPLETE_MATCHER_TYPO, false);
        this.reader = builder.build();
        cluster.onLateAnswer(this::showNewPrompt);
    }

    /** Runs the shell on the terminal of the process. */
    public static ExitCode run(Session session) {
        // The library logs through java.util.logging; a person at the prompt gains nothing by it.
        java.util.logging.Logger.getLogger("org.jline").setLevel(java.util.logging.Level.OFF);
        ClusterCache cluster = new ClusterCache(session.settings().connection());
        // PD answers while the terminal is being set up.
        cluster.prefetch();
        try (Terminal terminal = terminal()) {
            Shell shell =
                    new Shell(session, terminal, cluster, HistoryFile.prepare(session.console()));
            Runtime.getRuntime().addShutdownHook(new Thread(shell::leaveLine, "pdctl-leave"));
            if (terminal instanceof DumbTerminal) {
                // It does not hear of Ctrl-C by itself, and the process would end.
                Signals.register("INT", shell::interruptDumb);
            }
            return shell.loop();
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.FAILED, "cannot use the terminal", "give a command instead", e);
        }
    }

    private static Terminal terminal() throws IOException {
        // Asked what it can do, a terminal that is far away answers when the person types already,
        // and the answer would stand in the line.
        return TerminalBuilder.builder().system(true).dumb(true).graphemeCluster(false).build();
    }

    ExitCode loop() {
        session.setInteractive();
        session.console().askThrough(this::ask);
        session.console().measureThrough(this::measure);
        session.console().pageThrough(new Pager(session.console())::show);
        terminal.handle(Terminal.Signal.INT, signal -> breakOff());
        terminal.handle(Terminal.Signal.WINCH, signal -> measure());
        while (!session.ended()) {
            String text;
            try {
                reading = true;
                text = reader.readLine(prompt(cluster.look()));
            } catch (UserInterruptException e) {
                continue;
            } catch (EndOfFileException e) {
                break;
            } finally {
                reading = false;
            }
            // The window may have changed while the line was typed.
            measure();
            run(Words.lines(text));
            if (cluster.connection().equals(session.settings().connection())) {
                cluster.expire();
            } else {
                cluster = new ClusterCache(session.settings().connection());
                cluster.onLateAnswer(this::showNewPrompt);
            }
        }
        return ExitCode.OK;
    }

    /**
     * A shell that is killed while a line is typed leaves the terminal to others: without this the
     * arrows would send them other codes, and what they paste would have marks around it.
     */
    private void leaveLine() {
        if (reading && !terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
            session.console().painted("\033[?1l\033>\033[?2004l\n");
        }
    }

    /**
     * The system edits the line of a dumb terminal and has dropped it already. Interrupting the
     * reader as well would drop the start of the next line, if that arrives before the signal.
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

    /** What comes next starts behind the ^C that the terminal shows, on a line of its own. */
    private void breakOff() {
        terminal.writer().println();
        terminal.flush();
        session.cancel();
    }

    private void measure() {
        session.console().resize(terminal.getSize().getColumns(), terminal.getSize().getRows());
    }

    private String prompt(ClusterCache.Look look) {
        return Prompt.of(session.settings(), look, session.console().paint());
    }

    /** Several lines come at once when they are pasted; they end at the first that fails. */
    private void run(List<String> lines) {
        for (int i = 0; i < lines.size() && !session.ended(); i++) {
            String line = lines.get(i);
            if (lines.size() > 1 && !line.isBlank()) {
                session.console().note("> " + line);
            }
            ExitCode exit = session.run(line);
            List<String> rest = lines.subList(i + 1, lines.size());
            long left = rest.stream().filter(l -> !l.isBlank()).count();
            if (exit != ExitCode.OK && left > 0) {
                session.console().note("note: " + left + " more of the pasted lines did not run");
                return;
            }
        }
    }

    /** The answer to a question in the middle of a command; it does not get into the history. */
    private String ask(String question) {
        reader.setVariable(LineReader.DISABLE_HISTORY, true);
        try {
            return reader.readLine(question).strip();
        } catch (UserInterruptException | EndOfFileException e) {
            return "";
        } finally {
            reader.setVariable(LineReader.DISABLE_HISTORY, false);
        }
    }

    /** Replaces the prompt of the line that is being typed. */
    private void showNewPrompt() {
        if (reader instanceof LineReaderImpl live) {
            live.setPrompt(prompt(cluster.last()));
            try {
                live.callWidget(LineReader.REDISPLAY);
            } catch (IllegalStateException e) {
                // The line was finished meanwhile; the next one asks anew.
            }
        }
    }

    /** For completion: what does not come at once is not worth waiting for. */
    private List<String> names(Live live) {
        if (live == Live.MEMBERS) {
            Members members = cluster.look().members();
            return members == null ? List.of() : members.names();
        }
        Connection quick = session.settings().connection().within(NAMES_TIMEOUT);
        try {
            return NamesCommand.read(live, session.console(), new PdClient(quick));
        } catch (CtlException e) {
            return List.of();
        }
    }
}
