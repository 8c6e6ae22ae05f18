package org.pdtoolkit.ctl;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pdtoolkit.ctl.render.Console;

/**
 * Creates the {@link Console} for the standard streams of this process. Uses Linux's /proc, because
 * the JDK only reports whether input and output are both terminals, and cannot detect a closed
 * stream.
 */
final class ProcessStreams {
    private ProcessStreams() {}

    static Console console() {
        Console.Tty tty =
                new Console.Tty(
                        isTerminal(0),
                        isTerminal(1),
                        isTerminal(2),
                        size("pdctl.columns", "COLUMNS"),
                        size("pdctl.rows", "LINES"),
                        !Boolean.getBoolean("pdctl.ascii"));
        // Treat a closed standard input as empty. The JVM reuses the free descriptor 0 for one of
        // its own files, and pdctl must not run that file as a script.
        InputStream in =
                isOwnFile(target(0))
                        ? InputStream.nullInputStream()
                        : new FileInputStream(FileDescriptor.in);
        // Avoid System.out, which encodes by locale and swallows I/O errors.
        Console console =
                new Console(
                        in,
                        new BufferedOutputStream(output(target(1)), 8192),
                        new BufferedOutputStream(new FileOutputStream(FileDescriptor.err), 1024),
                        System.getenv(),
                        tty);

        console.setOwnsProcess();
        return console;
    }

    /**
     * Opens standard output. If standard output is a pipe, a write error always means a broken pipe
     * (EPIPE). The operating system localizes that error message, so the returned stream replaces
     * it with the fixed text {@link Console#BROKEN_PIPE}.
     */
    private static OutputStream output(String target) {
        FileOutputStream out = new FileOutputStream(FileDescriptor.out);
        if (!target.startsWith("pipe:") && !target.startsWith("socket:")) {
            return out;
        }
        return new FilterOutputStream(out) {
            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                try {
                    out.write(bytes, from, count);
                } catch (IOException e) {
                    throw new IOException(Console.BROKEN_PIPE, e);
                }
            }
        };
    }

    /**
     * Returns whether the descriptor is a terminal. The launcher can override the detection: {@code
     * -Dpdctl.tty=12} marks descriptors 1 and 2 as terminals.
     */
    private static boolean isTerminal(int descriptor) {
        String told = System.getProperty("pdctl.tty");
        if (told != null) {
            return told.indexOf('0' + descriptor) >= 0;
        }
        String target = target(descriptor);
        if (target.isEmpty()) {
            return System.console() != null;
        }
        return target.startsWith("/dev/pts/")
                || target.startsWith("/dev/tty")
                || target.equals("/dev/console");
    }

    /**
     * Returns the file that the descriptor refers to, or an empty string if /proc is unavailable.
     */
    private static String target(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
        } catch (IOException | UnsupportedOperationException e) {
            return "";
        }
    }

    private static boolean isOwnFile(String target) {
        return target.endsWith(".jar")
                || target.endsWith(".jsa")
                || target.endsWith("/lib/modules");
    }

    /**
     * Returns a terminal dimension from a system property or environment variable, or 0 if unset.
     * Querying the terminal would load JLine.
     */
    private static int size(String property, String variable) {
        String text = System.getProperty(property, System.getenv(variable));
        try {
            return text == null ? 0 : Math.max(0, Integer.parseInt(text));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
