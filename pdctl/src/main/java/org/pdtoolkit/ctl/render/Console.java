package org.pdtoolkit.ctl.render;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;

/**
 * The three streams of the process, its environment, and which streams are terminals. Data goes to
 * standard output, everything else to standard error.
 *
 * <p>Thread: the one that runs commands.
 */
public final class Console {
    /** What the failure of an output says whose reader went away. */
    public static final String BROKEN_PIPE = "Broken pipe";

    /**
     * Which streams are terminals.
     *
     * @param columns width of the screen; 0 when unknown
     * @param rows its height; 0 when unknown
     * @param unicode whether it shows more letters than ASCII
     */
    public record Tty(
            boolean in, boolean out, boolean err, int columns, int rows, boolean unicode) {
        /** Pipes and files everywhere. */
        public static final Tty NONE = new Tty(false, false, false, 0);

        public Tty(boolean in, boolean out, boolean err, int columns) {
            this(in, out, err, columns, 0, true);
        }
    }

    private static final List<String> HEADS = List.of("pdctl:", "hint:", "note:");

    private final InputStream in;
    private OutputStream out;
    private OutputStream err;
    private final Map<String, String> env;
    private volatile Tty tty;
    private Runnable measuring = () -> {};
    private boolean capturing;
    private Predicate<String> pager = text -> false;
    private Asking asking = this::typedLine;

    /** How a person is asked. */
    public interface Asking {
        /**
         * Shows the question and waits.
         *
         * @return the line of the answer, without its end; empty when there was none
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

    /** The window was resized. */
    public void resize(int columns, int rows) {
        tty = new Tty(tty.in(), tty.out(), tty.err(), columns, rows, tty.unicode());
    }

    /** What finds out how large the window is now. */
    public void measureThrough(Runnable action) {
        measuring = action;
    }

    /** For what stays on the screen while the window may change. */
    public void measure() {
        measuring.run();
    }

    /** The room for a picture. */
    public Screen screen() {
        return Screen.of(tty);
    }

    /** The colours of standard output. */
    public Paint paint() {
        return capturing ? Paint.NONE : Paint.of(env, tty.out(), tty.unicode());
    }

    /**
     * What an action writes to both streams, instead of showing it; nobody answers its questions.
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

    /** A variable of the environment; empty when it is not set. */
    public String env(String name) {
        return env.getOrDefault(name, "");
    }

    /**
     * Writes data to standard output.
     *
     * @throws CtlException {@link ExitCode#BROKEN_PIPE} when the reader went away
     */
    public void data(String text) {
        painted(tty.out() ? shown(text) : text);
    }

    private String shown(String text) {
        String safe = SafeText.lines(text);
        return tty.unicode() ? safe : SafeText.ascii(safe);
    }

    /**
     * Writes what this package has drawn: its colours stay, and no text of others may be in it that
     * did not go through {@link SafeText}.
     */
    public void painted(String text) {
        boolean high = tty.rows() > 0 && text.lines().count() >= tty.rows();
        if (capturing || !high || !pager.test(text)) {
            write(text);
        }
    }

    /** What shows texts that are higher than the screen; it answers false when it cannot. */
    public void pageThrough(Predicate<String> other) {
        pager = other;
    }

    private void write(String text) {
        try {
            out.write(text.getBytes(StandardCharsets.UTF_8));
            out.flush();
        } catch (IOException e) {
            String why = String.valueOf(e.getMessage());
            if (why.contains(BROKEN_PIPE)) {
                throw new CtlException(ExitCode.BROKEN_PIPE, "the output was closed", "", e);
            }
            boolean closed = why.contains("Bad file descriptor");
            throw new CtlException(
                    ExitCode.FAILED,
                    "cannot write the output: " + (closed ? "it is closed" : why),
                    closed ? "do not start pdctl with '>&-'" : "is the disk full?",
                    e);
        }
    }

    /**
     * Shows a page in place of the one before it, drawn as {@link #painted} wants it. Each line is
     * written over the old one, which does not flicker; lines that are too long end at the edge.
     */
    public void page(String text, boolean first) {
        if (!tty.out() || env("TERM").equals("dumb") || env("TERM").isEmpty()) {
            write(text + "\n");
            return;
        }
        String lines = text.replace("\n", "\033[K\n");
        write((first ? "\033[H\033[2J" : "\033[H") + "\033[?7l" + lines + "\033[J\033[?7h");
    }

    /** Whether a person sees a question and can answer it. */
    public boolean canAsk() {
        return tty.in() && tty.err();
    }

    /** The answer of the person; empty where the question would not be seen. */
    public String ask(String question) {
        return capturing ? "" : asking.ask(question);
    }

    /** From now on somebody else reads what the person types. */
    public void askThrough(Asking other) {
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
            // Nobody can answer; no answer is a no.
        }
        return line.toString(StandardCharsets.UTF_8).strip();
    }

    /** Writes a remark to standard error; it never spoils the data. */
    public void note(String text) {
        String safe = (tty.err() ? shown(text) : SafeText.lines(text)) + "\n";
        Paint paint = capturing ? Paint.NONE : Paint.of(env, tty.err(), tty.unicode());
        for (String head : paint.on() ? HEADS : List.<String>of()) {
            // Only what this program writes in front of a line gets a colour.
            Paint.Style style = head.equals("pdctl:") ? Paint.Style.BAD : Paint.Style.WARNING;
            safe = ("\n" + safe).replace("\n" + head, "\n" + paint.as(style, head)).substring(1);
        }
        try {
            err.write(safe.getBytes(StandardCharsets.UTF_8));
            err.flush();
        } catch (IOException e) {
            // With standard error gone there is nobody left to tell; the exit code still speaks.
        }
    }
}
