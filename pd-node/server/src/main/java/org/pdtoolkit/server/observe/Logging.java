package org.pdtoolkit.server.observe;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.MarkerManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.status.StatusLogger;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.work.LogHealth;
import org.pdtoolkit.pdapi.grpc.diagnostics.RecentLog;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.wire.Redaction;

/**
 * Configures Log4j from the node's configuration, without searching for Log4j configuration files.
 *
 * <p>All code logs through the Log4j API. Netty detects Log4j by itself, and gRPC's
 * java.util.logging output is forwarded. So is {@code System.err}. No caller waits for a write,
 * because each destination has a {@link LogQueue}. All methods are thread-safe.
 */
public final class Logging {
    /** The newest entries of this process. Stays empty if there is a log file. */
    public static final RecentLog RECENT = new RecentLog();

    /** Marks the lines about the exit, for which a full queue keeps room. */
    public static final Marker EXIT = MarkerManager.getMarker("EXIT");

    /** How long an exit writes all queued lines, before it skips to the newest. */
    private static final long EXIT_BACKLOG_MILLIS = 1_000;

    private static final long EXIT_MILLIS = 3_000;

    private static final OutputStream STANDARD_ERROR = new FileOutputStream(FileDescriptor.err);

    private static final List<String> LEVELS =
            List.of("trace", "debug", "info", "warn", "error", "fatal");

    private static volatile List<LogQueue> queues = List.of();

    private Logging() {}

    /**
     * Starts logging. Must be called once, before anything logs.
     *
     * @throws LogFileException if the log file cannot be written
     */
    public static void start(NodeConfig config) {
        Redaction.use(
                switch (config.redactInfoLog()) {
                    case "true" -> Redaction.ON;
                    case "marker" -> Redaction.MARKER;
                    default -> Redaction.OFF;
                });
        start(
                new LogSettings(
                        Level.valueOf(config.logLevel()),
                        config.logFormat().equals("json"),
                        System.getenv("JOURNAL_STREAM") != null,
                        config.logFile().orElse(null),
                        config.logFileMaxBytes(),
                        config.logFileMaxDays(),
                        config.logFileMaxBackups()));
        PrintStream queued = new PrintStream(queues.get(0).stream(), true, StandardCharsets.UTF_8);
        // Log4j goes first: it closes its previous stream unless that is still System.err.
        StatusLogger.getLogger().getFallbackListener().setStream(queued);
        System.setErr(queued);
    }

    static void start(LogSettings settings) {
        start(settings, STANDARD_ERROR);
    }

    static void start(LogSettings settings, OutputStream standardError) {
        if (settings.file() != null) {
            checkWritable(settings.file().toAbsolutePath());
        }
        LogConfiguration configuration = new LogConfiguration(settings, RECENT::add, standardError);
        // Pass the configuration when the context is created. Getting the context first would start
        // it with any configuration file that Log4j finds.
        LoggerContext context =
                Configurator.initialize(Logging.class.getClassLoader(), configuration);
        if (context.getConfiguration() != configuration) {
            context.setConfiguration(configuration);
        }
        queues = configuration.queues();
        forwardJavaLogging();
    }

    /**
     * Changes the level of the node's own entries, with immediate effect.
     *
     * @param level trace, debug, info, warn, error or fatal
     * @throws IllegalArgumentException for any other level
     */
    public static void setLevel(String level) {
        String word = level.toLowerCase(Locale.ROOT);
        if (!LEVELS.contains(word)) {
            throw new IllegalArgumentException(
                    "log level " + level + " is illegal, expected one of " + LEVELS);
        }
        Level own = Level.valueOf(word);
        LoggerContext context = LoggerContext.getContext(false);
        Configuration configuration = context.getConfiguration();
        configuration.getLoggerConfig(LogConfiguration.OWN_LOGGERS).setLevel(own);
        configuration.getRootLogger().setLevel(LogConfiguration.libraryLevel(own));
        context.updateLoggers();
    }

    /** Returns the level of the node's own entries, in lower case. */
    public static String level() {
        return LoggerContext.getContext(false)
                .getConfiguration()
                .getLoggerConfig(LogConfiguration.OWN_LOGGERS)
                .getLevel()
                .name()
                .toLowerCase(Locale.ROOT);
    }

    /** Returns the dropped lines and the duration of the current write. */
    public static LogHealth health() {
        return queues.stream().map(LogQueue::health).reduce(LogHealth.GOOD, LogHealth::plus);
    }

    /**
     * Writes the queued lines before the process exits. Returns after three seconds at most, even
     * if the log is blocked. May be called before {@link #start}.
     *
     * @param lastText written to standard error after the queued lines; may be empty
     */
    public static void stop(String lastText) {
        long skipFrom = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(EXIT_BACKLOG_MILLIS);
        queues.forEach(queue -> queue.skipBacklogFrom(skipFrom));
        Thread writer = new Thread(() -> writeLast(lastText), "log-exit");
        writer.setDaemon(true);
        Thread.interrupted(); // An interrupt may be the reason for the exit.
        try {
            try {
                writer.start();
                writer.join(EXIT_MILLIS);
            } catch (OutOfMemoryError noThread) {
                // Leave the text to the queue's thread, which is already running.
                System.err.print(lastText);
                TimeUnit.MILLISECONDS.sleep(EXIT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void writeLast(String text) {
        try {
            if (!queues.isEmpty()) {
                queues.get(0).flush();
            }
            new PrintStream(STANDARD_ERROR, true, StandardCharsets.UTF_8).print(text);
            flush();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits, without a time limit, until the lines queued so far are written or dropped. */
    static void flush() throws InterruptedException {
        for (LogQueue queue : queues) {
            queue.flush();
        }
    }

    /**
     * Fails early if the file is not writable. Log4j would only print a warning and continue
     * without a log.
     */
    private static void checkWritable(Path file) {
        try {
            FileAccess.requireWritableFile(file);
            LogFile.create(file);
        } catch (IOException e) {
            throw new LogFileException(file, e);
        }
    }

    private static void forwardJavaLogging() {
        java.util.logging.Logger root = java.util.logging.Logger.getLogger("");
        for (Handler handler : root.getHandlers()) {
            root.removeHandler(handler);
        }
        root.addHandler(new ForwardingHandler());
    }

    /** Forwards java.util.logging records to Log4j, which filters them by its own levels. */
    private static final class ForwardingHandler extends Handler {
        private final java.util.logging.Formatter formatter =
                new java.util.logging.SimpleFormatter();

        @Override
        public void publish(LogRecord entry) {
            String name = entry.getLoggerName() == null ? "java" : entry.getLoggerName();
            LogManager.getLogger(name)
                    .log(
                            level(entry.getLevel().intValue()),
                            formatter.formatMessage(entry),
                            entry.getThrown());
        }

        private static Level level(int value) {
            if (value >= java.util.logging.Level.SEVERE.intValue()) {
                return Level.ERROR;
            }
            if (value >= java.util.logging.Level.WARNING.intValue()) {
                return Level.WARN;
            }
            return value >= java.util.logging.Level.INFO.intValue() ? Level.INFO : Level.DEBUG;
        }

        @Override
        public void flush() {
            // Nothing to do: Log4j flushes after every entry.
        }

        @Override
        public void close() {
            // Nothing to do: the handler holds no resource.
        }
    }
}
