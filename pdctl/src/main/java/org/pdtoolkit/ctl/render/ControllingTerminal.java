package org.pdtoolkit.ctl.render;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import org.pdtoolkit.ctl.client.ProcessExit;

/** Prompts on the process's controlling terminal, even if the standard streams are redirected. */
public final class ControllingTerminal {
    private static final File DEVICE = new File("/dev/tty");

    private ControllingTerminal() {}

    /**
     * Prints the question and reads a line.
     *
     * @param echo false to hide what the user types
     * @return the line, or {@code null} if the process has no controlling terminal
     */
    public static String ask(String question, boolean echo) {
        if (!DEVICE.exists()) {
            return null;
        }
        try (RandomAccessFile terminal = new RandomAccessFile(DEVICE, "rw")) {
            return echo ? readLine(terminal, question) : readHidden(terminal, question);
        } catch (IOException e) {
            return null;
        }
    }

    private static String readHidden(RandomAccessFile terminal, String question)
            throws IOException {
        Runnable restore = () -> setEcho(true);
        ProcessExit.addCleanUp(restore);
        try {
            return setEcho(false) ? readLine(terminal, question) : null;
        } finally {
            setEcho(true);
            ProcessExit.removeCleanUp(restore);
            terminal.write('\n');
        }
    }

    private static boolean setEcho(boolean on) {
        try {
            ProcessBuilder stty = new ProcessBuilder("stty", on ? "echo" : "-echo");
            return stty.redirectInput(DEVICE).start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static String readLine(RandomAccessFile terminal, String question) throws IOException {
        terminal.write(SafeText.lines(question).getBytes(StandardCharsets.UTF_8));
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int b = terminal.read(); b >= 0 && b != '\n'; b = terminal.read()) {
            line.write(b);
        }
        return line.toString(StandardCharsets.UTF_8);
    }
}
