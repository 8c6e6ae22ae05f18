package org.pdtoolkit.ctl.shell;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.pdtoolkit.ctl.render.Console;

/** Shows long output in the user's pager. */
record Pager(Console console) {
    private static final String USUAL = "less";

    // The sh script that starts the pager; sh splits the pager command into words. The script exits
    // with 127 if the pager is not installed.
    private static final String RUN = "command -v ${0%% *} >/dev/null || exit 127; exec $0";
    private static final int NOT_FOUND = 127;

    /** Shows the text and waits for the pager to exit. Returns false if no pager is available. */
    boolean show(String text) {
        String own = console.env("PDCTL_PAGER");
        String command = own.isEmpty() ? console.env("PAGER") : own;
        command = command.isEmpty() ? USUAL : command;
        if (command.equals("cat") || console.env("TERM").equals("dumb")) {
            return false;
        }
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", RUN, command)
                        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                        .redirectError(ProcessBuilder.Redirect.INHERIT);
        // Make less pass colours through, and exit if the text fits on one screen.
        builder.environment().putIfAbsent("LESS", "FRX");
        try {
            Process process = builder.start();
            try (OutputStream to = process.getOutputStream()) {
                to.write(text.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // The user quit the pager before the end of the text.
            }
            return process.waitFor() != NOT_FOUND;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
