package org.pdtoolkit.ctl.render;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ProcessExit;

/**
 * The terminal's alternate screen, with keys that arrive without Enter. Closing it, or a signal
 * that ends the JVM, restores the terminal.
 *
 * <p>The terminal mode is set with {@code stty}. JLine's timed reads would leave a thread blocked
 * on standard input, which takes the first key of whatever reads next.
 */
public final class FullScreen implements AutoCloseable {
    private static final String ENTER = "\033[?1049h\033[?25l";
    private static final String LEAVE = "\033[?25h\033[?1049l";

    private final Console console;
    private final Keyboard keyboard;
    private final Runnable hook = this::restore;

    /** The terminal mode to restore; empty if keys cannot be read. */
    private final String savedMode;

    private boolean drawn;
    private boolean restored;

    public FullScreen(Console console) {
        this.console = console;
        keyboard = new Keyboard(console.in());
        savedMode = console.tty().in() && console.canRedraw() ? stty("-g") : "";
        ProcessExit.addCleanUp(hook);
        start();
    }

    private synchronized void start() {
        if (hasKeys() && !restored) {
            // Disable Ctrl-Z, because a stopped JVM cannot restore the terminal.
            stty("-icanon", "-echo", "min", "1", "time", "0", "susp", "undef");
        }
    }

    public boolean hasKeys() {
        return !savedMode.isEmpty();
    }

    /** Returns the next key without waiting for one; see {@link Keyboard}. */
    public int key() {
        try {
            return hasKeys() ? keyboard.next() : Keyboard.NONE;
        } catch (IOException e) {
            // The terminal has hung up. The next draw fails and ends the command.
            return Keyboard.NONE;
        }
    }

    /** Replaces the screen's content; see {@link Console#redraw}. */
    public synchronized void draw(String text) {
        if (restored) {
            return;
        }
        boolean first = !drawn;
        drawn = true;
        if (first && console.canRedraw()) {
            console.write(ENTER);
        }
        console.redraw(text, first);
    }

    @Override
    public void close() {
        restore();
        ProcessExit.removeCleanUp(hook);
    }

    private synchronized void restore() {
        if (restored) {
            return;
        }
        restored = true;
        if (hasKeys()) {
            stty(savedMode);
        }
        try {
            if (drawn && console.canRedraw()) {
                console.write(LEAVE);
            }
        } catch (CtlException e) {
            // The terminal is gone, so there is nothing to restore.
        }
    }

    /** Runs stty on standard input. Returns its output, or an empty string if it fails. */
    private static String stty(String... arguments) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        try {
            Process stty =
                    new ProcessBuilder(command)
                            .redirectInput(ProcessBuilder.Redirect.INHERIT)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            byte[] output = stty.getInputStream().readAllBytes();
            return stty.waitFor() == 0 ? new String(output, StandardCharsets.US_ASCII).strip() : "";
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
