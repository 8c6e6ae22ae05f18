package org.pdtoolkit.ctl.shell;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.ctl.PdServer;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.command.CommandRunner;
import org.pdtoolkit.ctl.render.Console;

/** Runs the shell on a virtual terminal, against a scripted PD. */
@Timeout(600)
abstract class ShellFixture {
    /** A generous timeout for busy machines. No test here measures time. */
    static final long PATIENCE_SECONDS = 120;

    static final String CTRL_C = "\u0003";
    static final String CTRL_D = "\u0004";

    final PdServer pd = PdServer.abbreviated();
    final ByteArrayOutputStream out = new ByteArrayOutputStream();
    final ByteArrayOutputStream err = new ByteArrayOutputStream();
    final ByteArrayOutputStream screen = new ByteArrayOutputStream();
    Terminal terminal;
    volatile Runnable onTerminalUse = () -> {};
    volatile Runnable onConfigRead = () -> {};
    String terminalType = "ansi";
    String pager = "";
    Map<String, String> aliases = Map.of();
    Duration budget = Duration.ofSeconds(PATIENCE_SECONDS);

    @TempDir Path home;

    @AfterEach
    void stop() {
        pd.close();
    }

    Console console() {
        Console.Tty tty = new Console.Tty(true, true, true, 80);
        Map<String, String> env =
                pager.isEmpty()
                        ? Map.of("HOME", "" + home, "XDG_STATE_HOME", "" + home, "TERM", "dumb")
                        : Map.of("XDG_STATE_HOME", home.toString(), "PAGER", pager);
        Map<String, String> watched =
                new AbstractMap<>() {
                    @Override
                    public String get(Object name) {
                        if (name.equals("XDG_CONFIG_HOME")) {
                            onConfigRead.run();
                        }
                        return env.get(name);
                    }

                    @Override
                    public Set<Entry<String, String>> entrySet() {
                        return env.entrySet();
                    }
                };
        return new Console(InputStream.nullInputStream(), out, err, watched, tty);
    }

    Session session(String pdUrl) {
        Connection connection =
                new Connection(
                        Endpoint.parseList(pdUrl),
                        "",
                        "",
                        "",
                        Duration.ofSeconds(2 * PATIENCE_SECONDS));
        Session session = new Session(new CommandRunner(), console(), Settings.of(connection));
        session.setAliases(aliases);
        return session;
    }

    /** Types the keys and waits for the shell to exit. */
    ExitCode type(String pdUrl, String keys) throws Exception {
        PipedInputStream input = new PipedInputStream(1 << 16);
        try (OutputStream keyboard = new PipedOutputStream(input)) {
            keyboard.write(keys.getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            return run(session(pdUrl), input).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }
    }

    CompletableFuture<ExitCode> run(Session session, InputStream input) throws IOException {
        terminal =
                new DumbTerminal("test", terminalType, input, screen, StandardCharsets.UTF_8) {
                    @Override
                    public String getType() {
                        onTerminalUse.run();
                        return super.getType();
                    }
                };
        terminal.setSize(Size.of(80, 24));
        Attributes keys = terminal.getAttributes();
        keys.setControlChar(Attributes.ControlChar.VINTR, 3);
        keys.setControlChar(Attributes.ControlChar.VEOF, 4);
        keys.setLocalFlag(Attributes.LocalFlag.ISIG, true);
        terminal.setAttributes(keys);
        Path history = HistoryFile.prepare(session.console());
        ClusterCache cluster = new ClusterCache(session.settings().connection(), budget);
        Shell shell = new Shell(session, terminal, cluster, history);
        return CompletableFuture.supplyAsync(shell::loop);
    }

    String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    String screen() {
        return screen.toString(StandardCharsets.UTF_8);
    }

    /** Waits for text to appear on the screen. Polls, because there is no change notification. */
    void awaitScreen(String text) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!screen().contains(text)) {
            assertTrue(System.nanoTime() - end < 0, screen());
            Thread.onSpinWait();
        }
    }
}
