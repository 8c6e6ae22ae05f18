package org.pdtoolkit.ctl.command.debug;

import java.util.concurrent.TimeUnit;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.SafeText;

/** Prints each step of the collection, and every few seconds how far it is. Thread-safe. */
final class Progress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Console console;
    private long lastNanos;

    Progress(Console console) {
        this.console = console;
    }

    synchronized void step(String text) {
        console.note(SafeText.oneLine(text));
        lastNanos = System.nanoTime();
    }

    synchronized void update(String text) {
        if (System.nanoTime() - lastNanos >= INTERVAL_NANOS) {
            step("  " + text);
        }
    }
}
