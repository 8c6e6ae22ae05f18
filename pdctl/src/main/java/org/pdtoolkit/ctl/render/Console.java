package org.pdtoolkit.ctl.render;

import java.io.ByteArrayOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;

/**
 * The standard streams, the environment and the terminal properties. Results go to standard output,
 * everything else to standard error.
 *
 * <p>Not thread-safe; use only on the thread that runs commands.
 */
public final class Console {
    /** The exception message for a write to a closed pipe. */
    public static final String BROKEN_PIPE = "Broken pipe";

    /**
     * Which streams are terminals, and the terminal's properties.
     *
     * @param columns the screen width; 0 if unknown
     * @param rows the screen height; 0 if unknown
     * @param unicode whether the terminal can display non-ASCII characters
     */
    public record Tty(
            boolean in, boolean out, boolean err, int columns, int rows, boolean unicode) {
        /** The value to use when none of the standard streams is a terminal. */
        public static final Tty NONE = new Tty(false, false, false, 0);

        public Tty(boolean in, boolean out, boolean err, int columns) {
            this(in, out, err, columns, 0, true);
        }
    }

    /** The exception message for a write to a child process that has exited. */
    private static final String PROGRAM_ENDED = "Stream closed";

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);
    private static final List<String> HEADS = List.of("pdctl:", "hint:", "note:", "warning:");

    private final InputStream in;
    private OutputStream out;
    private OutputStream err;
    private final Map<String, String> env;
    private volatile Tty tty;
    private Terminal terminal;
    private boolean capturing;
    private volatile boolean redirected;
    private volatile boolean prompting;
    private boolean ownsProcess;
    private Predicate<String> pager = text -> false;
    private Prompter asking = this::typedLine;

    /** Prompts the user for input. */
    public interface Prompter {
        /**
         * Prints the question and waits for a line.
         *
         * @return the line without its terminator; empty if there is no input
         */
        String ask(String question);
    }

    public Console(
            InputStream in, OutputStream out, OutputStream err, Map<String, String> env, Tty tty) {
        this.in = in;
        this.out = out;
        this.err = err;
        this.env = env;
        this.tty = tty;
    }

    public InputStream in() {
        return in;
    }

    public Tty tty() {
        return tty;
    }

    /** Records a new terminal size. A dimension of 0 is unknown, and keeps its last value. */
    public void resize(int columns, int rows) {
        if (!redirected) {
            tty =
                    new Tty(
                            tty.in(),
                            tty.out(),
                            tty.err(),
                            columns > 0 ? columns : tty.columns(),
                            rows > 0 ? rows : tty.rows(),
                            tty.unicode());
        }
    }

    /** Sets the terminal that the shell or a {@link FullScreen} has open, or {@code null}. */
    public void setTerminal(Terminal open) {
        terminal = open;
    }

    Terminal terminal() {
        return terminal;
    }

    /** Returns whether keys come from this process's terminal. */
    boolean hasKeyboard() {
        return ownsProcess && tty.in();
    }

    /** Refreshes the terminal size. Long-running commands call this before each redraw. */
    public void refreshSize() {
        try {
            if (terminal != null) {
                Size size = terminal.getSize();
                resize(size.getColumns(), size.getRows());
            } else if (ownsProcess && tty.out()) {
                ControllingTerminal.measure(this);
            }
        } catch (IOException | IOError | IllegalStateException e) {
            // There is no terminal, or a signal has closed it. Keep the last size.
        }
    }

    /** Returns the screen area available for output. */
    public Screen screen() {
        return Screen.of(tty);
    }

    /** Returns the colour support of standard output. */
    public Colors paint() {
        return capturing ? Colors.NONE : Colors.of(env, tty.out(), tty.unicode());
    }

    /**
     * Runs an action and returns its output and error text instead of printing it. If the action
     * prompts the user, it gets an empty reply.
     */
    public String captured(Runnable action) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        OutputStream shownOut = out;
        OutputStream shownErr = err;
        out = text;
        err = text;
        capturing = true;
        try {
            action.run();
        } finally {
            out = shownOut;
            err = shownErr;
            capturing = false;
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    /** Runs an action with standard output going to a stream that is not a terminal. */
    public <T> T redirected(OutputStream target, Supplier<T> action) {
        OutputStream shownOut = out;
        Tty shown = tty;
        out = target;
        redirected = true;
        // A pipe or a file has no width, so tables are not wrapped.
        tty = new Tty(shown.in(), false, shown.err(), 0, 0, shown.unicode());
        try {
            return action.get();
        } finally {
            out = shownOut;
            tty = shown;
            redirected = false;
        }
    }

    /** Returns an environment variable, or an empty string if it is not set. */
    public String env(String name) {
        return env.getOrDefault(name, "");
    }

    /**
     * Writes data to standard output, escaping control characters on a terminal.
     *
     * @throws CtlException with {@link ExitCode#BROKEN_PIPE} if the pipe is closed
     */
    public void data(String text) {
        writeStyled(tty.out() ? shown(text) : text);
    }

    private String shown(String text) {
        String safe = SafeText.lines(text);
        return tty.unicode() ? safe : SafeText.ascii(safe);
    }

    /**
     * Writes text with its colour codes intact. Any untrusted part must already have passed through
     * {@link SafeText}.
     */
    public void writeStyled(String text) {
        boolean high = tty.out() && tty.rows() > 0 && text.lines().count() >= tty.rows();
        if (capturing || !high || !pager.test(text)) {
            write(text);
        }
    }

    /**
     * Sets the pager for output that is taller than the screen. The pager returns false if it
     * cannot run.
     */
    public void setPager(Predicate<String> other) {
        pager = other;
    }

    void write(String text) {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes bytes unchanged. Untrusted bytes must not be written to a terminal. */
    public void write(byte[] bytes) {
        try {
            out.write(bytes);
            out.flush();
        } catch (IOException e) {
            String why = String.valueOf(e.getMessage());
            if (why.contains(BROKEN_PIPE) || why.equals(PROGRAM_ENDED)) {
                throw new CtlException(ExitCode.BROKEN_PIPE, "the output was closed", "", e);
            }
            boolean closed = why.contains("Bad file descriptor");
            throw CtlException.failed(
                    "cannot write the output: " + (closed ? "standard output is closed" : why),
                    closed ? "do not start pdctl with '>&-'" : "check whether the disk is full",
                    e);
        }
    }

    /**
     * Redraws the screen with the given text, which must be sanitized as for {@link #writeStyled}.
     * Lines are overwritten in place to avoid flicker, and long lines are clipped.
     */
    public void redraw(String text, boolean first) {
        if (!canRedraw()) {
            write(text + "\n");
            return;
        }
        StringBuilder lines = new StringBuilder();
        for (String whole : text.lines().toList()) {
            String line = SafeText.fitted(whole, tty.columns());
            // After a full line the cursor is on its last character, which erasing would remove.
            int width = SafeText.width(line.replaceAll("\033\\[[\\d;]*m", ""));
            lines.append(line)
                    .append(tty.columns() > 0 && width >= tty.columns() ? "\n" : "\033[K\n");
        }
        write((first ? "\033[H\033[2J" : "\033[H") + "\033[?7l" + lines + "\033[J\033[?7h");
    }

    /** Returns whether standard output is a terminal that can move its cursor. */
    public boolean canRedraw() {
        return tty.out() && !env("TERM").equals("dumb") && !env("TERM").isEmpty();
    }

    /** Returns whether a prompt is possible: standard input and standard error are terminals. */
    public boolean canAsk() {
        return tty.in() && tty.err();
    }

    /** Prompts the user and returns the reply, or an empty string while output is captured. */
    public String ask(String question) {
        return capturing ? "" : asking.ask(question);
    }

    /** Declares that the streams are those of this process, which enables {@link #askTerminal}. */
    public void setOwnsProcess() {
        ownsProcess = true;
    }

    /** Prompts with {@link ControllingTerminal#ask}. Returns {@code null} if that is impossible. */
    public String askTerminal(String question, boolean echo) {
        prompting = true;
        try {
            return ownsProcess && !capturing ? ControllingTerminal.ask(question, echo) : null;
        } finally {
            prompting = false;
        }
    }

    /** Sets the {@link Prompter} that {@link #ask} uses. */
    public void setPrompter(Prompter other) {
        asking = other;
    }

    private String typedLine(String question) {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            err.write(SafeText.lines(question).getBytes(StandardCharsets.UTF_8));
            err.flush();
            for (int b = in.read(); b >= 0 && b != '\n'; b = in.read()) {
                line.write(b);
            }
        } catch (IOException e) {
            // Treat an I/O error as an empty reply, which counts as "no".
        }
        return line.toString(StandardCharsets.UTF_8).strip();
    }

    /**
     * Runs work that may take long, and on a terminal says every two seconds that it continues.
     *
     * @param what such as "reading the regions"
     */
    public <T> T withProgress(String what, Supplier<T> work) {
        if (!tty.err() || capturing || !ownsProcess) {
            return work.get();
        }
        return Ticker.during(
                PROGRESS_INTERVAL,
                elapsed -> {
                    if (!prompting) {
                        note("note: still " + what + " (" + elapsed.toSeconds() + "s)");
                    }
                },
                work);
    }

    /** Writes a line to standard error, keeping it out of the data on standard output. */
    public void note(String text) {
        String safe = (tty.err() ? shown(text) : SafeText.lines(text)) + "\n";
        Colors paint = capturing ? Colors.NONE : Colors.of(env, tty.err(), tty.unicode());
        for (String head : paint.on() ? HEADS : List.<String>of()) {
            // Colour a prefix such as "pdctl:" only where it starts a line.
            Colors.Style style = head.equals("pdctl:") ? Colors.Style.BAD : Colors.Style.WARNING;
            safe = ("\n" + safe).replace("\n" + head, "\n" + paint.as(style, head)).substring(1);
        }
        try {
            err.write(safe.getBytes(StandardCharsets.UTF_8));
            err.flush();
        } catch (IOException e) {
            // Standard error is closed, so only the exit code can report a failure.
        }
    }
}
