package org.pdtoolkit.ctl.shell;

import java.io.IOException;
import org.jline.reader.LineReader;
import org.jline.reader.Widget;
import org.jline.terminal.Attributes;

/** Suspends the shell on Ctrl-Z while a line is edited, when the terminal sends no signals. */
final class Suspension {
    // Signals the whole process group, as the terminal would, so that a wrapper script stops too.
    private static final String STOP = "trap '' TSTP; kill -s TSTP 0";

    /** Ends the line reader, which then restores the terminal. Its message is the typed text. */
    private static final class Requested extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Requested(String typed) {
            super(typed);
        }
    }

    private Suspension() {}

    /** Binds the terminal's suspend character, if it has one. */
    static void bind(LineReader reader) {
        int key = reader.getTerminal().getAttributes().getControlChar(Attributes.ControlChar.VSUSP);
        Widget suspend =
                () -> {
                    throw new Requested(reader.getBuffer().toString());
                };
        if (key > 0) {
            reader.getKeyMaps()
                    .values()
                    .forEach(keys -> keys.bind(suspend, Character.toString(key)));
        }
    }

    /** Reads a line. After a suspension, shows the prompt and the typed text again. */
    static String readLine(LineReader reader, String prompt) {
        String typed = null;
        while (true) {
            try {
                return reader.readLine(prompt, null, typed);
            } catch (Requested e) {
                typed = e.getMessage();
                stop();
            }
        }
    }

    private static void stop() {
        try {
            new ProcessBuilder("sh", "-c", STOP).start().onExit().join();
        } catch (IOException e) {
            // Java cannot send the signal without sh, so the shell keeps running.
        }
    }
}
