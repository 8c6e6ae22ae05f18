package org.pdtoolkit.ctl.render;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOError;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.IOUtils;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.exec.ExecPty;
import org.jline.terminal.impl.exec.ExecTerminalProvider;
import org.pdtoolkit.ctl.client.ProcessExit;

/** Uses the process's controlling terminal, even if the standard streams are redirected. */
public final class ControllingTerminal {
    private static final File DEVICE = new File("/dev/tty");

    private ControllingTerminal() {}

    /** Opens the device. Only JLine's provider "exec" can do that. */
    private static Terminal open() throws IOException {
        Charset utf8 = StandardCharsets.UTF_8;
        return new ExecTerminalProvider()
                .sysTerminal(
                        "pdctl",
                        "ansi",
                        false,
                        utf8,
                        utf8,
                        utf8,
                        false,
                        Terminal.SignalHandler.SIG_DFL,
                        false);
    }

    /** Gives the console the terminal's size, unless that is unknown. */
    static void measure(Console console) throws IOException {
        // A Terminal would restore the mode at exit, which stops a job in the background.
        Size size = new ExecPty(new ExecTerminalProvider(), null, DEVICE.getPath()) {}.getSize();
        console.resize(size.getColumns(), size.getRows());
    }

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
        } catch (IOException | IOError e) {
            return null;
        }
    }

    private static String readHidden(RandomAccessFile device, String question) throws IOException {
        Terminal terminal = open();
        Runnable restore = () -> IOUtils.closeQuietly(terminal);
        ProcessExit.addCleanUp(restore);
        try (terminal) {
            terminal.echo(false);
            return readLine(device, question);
        } finally {
            ProcessExit.removeCleanUp(restore);
            device.write('\n');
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
