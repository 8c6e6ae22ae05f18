package org.pdtoolkit.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.server.settings.FileSettings;

/**
 * Runs one member after another in the same JVM, for {@code MemberHost}. It is in the server's
 * package because {@link PdNode} is not public.
 *
 * <p>A line on standard input starts a member with the line's tab-separated arguments, and the next
 * line stops it. Each is confirmed by a line on standard output. The log goes to standard error.
 * Any failure ends the process.
 */
public final class MemberHostMain {
    private static final BufferedReader INPUT =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));

    private static boolean logging;

    private MemberHostMain() {}

    public static void main(String[] unused) {
        try {
            for (String line = INPUT.readLine(); line != null; line = INPUT.readLine()) {
                runMember(line.split("\t", -1));
            }
            Runtime.getRuntime().halt(0);
        } catch (Throwable e) {
            fail(e);
        }
    }

    private static void runMember(String[] arguments) throws IOException {
        LoadResult loaded = FileSettings.load(arguments, Map.of());
        if (loaded instanceof LoadResult.Exit exit) {
            throw new IllegalArgumentException(exit.stderrText());
        }
        NodeConfig config = ((LoadResult.Start) loaded).config();
        if (!logging) {
            Logging.start(config);
            logging = true;
        }
        // The previous member may have changed the level.
        Logging.setLevel(config.logLevel());
        AtomicReference<AutoCloseable> running = new AtomicReference<>();
        ConfigReloader reloader = new ConfigReloader(arguments, Map.of(), config, running::get);
        try (PdNode node =
                PdNode.start(
                        config,
                        context -> NodeWiring.of(context, reloader),
                        MemberHostMain::fail)) {
            running.set(node);
            System.out.println("started");
            INPUT.readLine();
        }
        System.out.println("stopped");
    }

    private static void fail(Throwable cause) {
        cause.printStackTrace();
        Logging.stop("");
        Runtime.getRuntime().halt(1);
    }
}
