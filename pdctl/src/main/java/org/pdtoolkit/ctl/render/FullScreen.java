package org.pdtoolkit.ctl.render;

import java.io.IOError;
import java.io.IOException;
import java.util.EnumSet;
import org.apache.commons.io.IOUtils;
import org.jline.reader.EndOfFileException;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.ControlChar;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Terminal;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ProcessExit;

/**
 * The terminal's alternate screen, with keys that arrive without Enter. Closing it, or a signal
 * that ends the JVM, restores the terminal.
 */
public final class FullScreen implements AutoCloseable {
    private static final String ENTER = "\033[?1049h\033[?25l";
    private static final String LEAVE = "\033[?25h\033[?1049l";

    private final Console console;

    private final Runnable hook = this::restore;

    /** The terminal that this screen has opened; {@code null} in the shell, which has its own. */
    private Terminal opened;

    /** The terminal mode to restore; {@code null} if keys cannot be read. */
    private Attributes savedMode;

    private Terminal terminal;
    private Keyboard keyboard;

    private boolean drawn;
    private boolean restored;

    public FullScreen(Console console) {
        this.console = console;
        ProcessExit.addCleanUp(hook);
        if (console.hasKeyboard() && console.canRedraw()) {
            readKeys();
        }
    }

    private synchronized void readKeys() {
        if (restored) {
            return;
        }
        try {
            if (console.terminal() == null) {
                opened = SystemTerminal.open(false);
                console.setTerminal(opened);
            }
        } catch (IOException e) {
            return;
        }
        terminal = console.terminal();
        savedMode = terminal.getAttributes();
        // Unlike JLine's raw mode, this one keeps Ctrl-C a signal.
        Attributes mode = new Attributes(savedMode);
        mode.setLocalFlags(EnumSet.of(LocalFlag.ICANON, LocalFlag.ECHO), false);
        mode.setControlChar(ControlChar.VMIN, 1);
        mode.setControlChar(ControlChar.VTIME, 0);
        // Disable Ctrl-Z, because a stopped JVM cannot restore the terminal.
        mode.setControlChar(ControlChar.VSUSP, 0);
        terminal.setAttributes(mode);
        keyboard = new Keyboard(terminal.reader());
    }

    public boolean hasKeys() {
        return keyboard != null;
    }

    /** Returns the next key without waiting for one; see {@link Keyboard}. */
    public int key() {
        try {
            return hasKeys() ? keyboard.next() : Keyboard.NONE;
        } catch (EndOfFileException | IOError e) {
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
        try {
            if (hasKeys()) {
                terminal.setAttributes(savedMode);
            }
        } catch (IllegalStateException | IOError e) {
            // The terminal has hung up, or JLine's shutdown hook has already restored it.
        }
        if (opened != null) {
            console.setTerminal(null);
            IOUtils.closeQuietly(opened);
        }
        try {
            if (drawn && console.canRedraw()) {
                console.write(LEAVE);
            }
        } catch (CtlException e) {
            // The terminal is gone, so there is nothing to restore.
        }
    }
}
