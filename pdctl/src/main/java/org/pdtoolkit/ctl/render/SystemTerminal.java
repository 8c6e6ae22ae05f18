package org.pdtoolkit.ctl.render;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jline.nativ.JLineNativeLoader;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/** Opens the terminal of the standard streams. JLine allows only one at a time. */
public final class SystemTerminal {
    private SystemTerminal() {}

    /**
     * Opens the terminal. Closing it restores its mode.
     *
     * @param signals whether the terminal receives signals such as SIGINT, instead of the JVM
     */
    public static Terminal open(boolean signals) throws IOException {
        // Silence JLine's logging, which is of no use at the prompt.
        Logger.getLogger("org.jline").setLevel(Level.OFF);
        // Stop JLine from asking the terminal whether it supports grapheme clusters. A remote
        // terminal may reply after the user has started typing, and the reply would appear in the
        // input line.
        Terminal terminal =
                TerminalBuilder.builder()
                        // The FFM provider generates hundreds of classes at each start. It remains
                        // for a machine that cannot load the native library.
                        .providers("jni,ffm,exec")
                        .system(true)
                        .dumb(true)
                        .nativeSignals(signals)
                        .graphemeCluster(false)
                        .build();
        // JLine deletes the library that it has unpacked only on a normal exit.
        if (JLineNativeLoader.getNativeLibrarySourceUrl() != null) {
            Files.deleteIfExists(Path.of(JLineNativeLoader.getNativeLibraryPath()));
            Files.deleteIfExists(Path.of(JLineNativeLoader.getNativeLibraryPath() + ".lck"));
        }
        return terminal;
    }

    /** Returns whether a terminal lacks control sequences. */
    public static boolean isDumb(Terminal terminal) {
        return terminal.getType().startsWith(Terminal.TYPE_DUMB);
    }

    /**
     * Returns a view of the terminal that has the console's size if it reports none itself, as a
     * serial console does. JLine would fit the prompt into 0 columns. Setting the size instead
     * would change it for other programs too.
     */
    public static Terminal withSize(Terminal terminal, Console console) {
        if (isDumb(terminal)) {
            return terminal;
        }
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(terminal, arguments);
                        return result instanceof Size size
                                ? filled(size, console.screen())
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                };
        return (Terminal)
                Proxy.newProxyInstance(
                        Terminal.class.getClassLoader(), new Class<?>[] {Terminal.class}, handler);
    }

    private static Size filled(Size size, Screen screen) {
        return Size.of(
                size.getColumns() > 0 ? size.getColumns() : screen.width(),
                size.getRows() > 0 ? size.getRows() : screen.rows() + 1);
    }
}
