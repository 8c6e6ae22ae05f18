package org.pdtoolkit.server.observe;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.Configurator;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.pdapi.grpc.diagnostics.RecentLog;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.wire.Redaction;

/**
 * Configures Log4j from the node's configuration, without searching for Log4j configuration files.
 *
 * <p>All code logs through the Log4j API. Netty detects Log4j by itself, and gRPC's
 * java.util.logging output is forwarded. Entries are written synchronously by the logging thread.
 * All methods are thread-safe.
 */
public final class Logging {
    /** The newest entries of this process. Stays empty if there is a log file. */
    public static final RecentLog RECENT = new RecentLog();

    private static final List<String> LEVELS =
            List.of("trace", "debug", "info", "warn", "error", "fatal");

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
    }

    static void start(LogSettings settings) {
        if (settings.file() != null) {
            checkWritable(settings.file().toAbsolutePath());
        }
        LogConfiguration configuration = new LogConfiguration(settings, RECENT::add);
        // Pass the configuration when the context is created. Getting the context first would start
        // it with any configuration file that Log4j finds.
        LoggerContext context =
                Configurator.initialize(Logging.class.getClassLoader(), configuration);
        if (context.getConfiguration() != configuration) {
            context.setConfiguration(configuration);
        }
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

    /** Flushes and closes the log. Later entries are lost. */
    public static void stop() {
        LogManager.shutdown(false, true);
    }

    /**
     * Fails early if the file is not writable. Log4j would only print a warning and continue
     * without a log.
     */
    private static void checkWritable(Path file) {
        try {
            FileAccess.requireWritableFile(file);
            if (!Files.isDirectory(file.getParent())) {
                Files.createDirectories(file.getParent());
            }
            Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                    .close();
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
            // Nothing to do: Logging.stop closes Log4j.
        }
    }
}
