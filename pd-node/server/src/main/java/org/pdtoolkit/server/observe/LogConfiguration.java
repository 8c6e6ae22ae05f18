package org.pdtoolkit.server.observe;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.appender.RollingFileAppender;
import org.apache.logging.log4j.core.appender.rolling.SizeBasedTriggeringPolicy;
import org.apache.logging.log4j.core.config.AbstractConfiguration;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.layout.AbstractStringLayout;
import org.apache.logging.log4j.core.lookup.StrMatcher;
import org.apache.logging.log4j.core.lookup.StrSubstitutor;

/**
 * A Log4j configuration built from the node's settings. Log4j's own configuration files are never
 * read.
 */
final class LogConfiguration extends AbstractConfiguration {
    /**
     * The name prefix of the loggers that use the configured level. Libraries log at WARN, or at
     * INFO if the configured level is DEBUG or TRACE.
     */
    static final String OWN_LOGGERS = "org.pdtoolkit";

    private final LogSettings settings;
    private final Consumer<byte[]> recent;
    private final OutputStream standardError;
    private final List<LogQueue> queues = new CopyOnWriteArrayList<>();

    LogConfiguration(LogSettings settings, Consumer<byte[]> recent, OutputStream standardError) {
        super(null, ConfigurationSource.NULL_SOURCE);
        this.settings = settings;
        this.recent = recent;
        this.standardError = standardError;
        // Disable Log4j's shutdown hook: the node calls Logging.stop itself, after its last log
        // entry.
        isShutdownHookEnabled = false;
        setName("pd-node");
        // Without this property, which no layout uses, Log4j would look up the host's name in DNS.
        this.<Map<String, String>>getComponent(CONTEXT_PROPERTIES).put("hostName", "unused");
    }

    @Override
    protected void doConfigure() {
        LineLayout layout =
                new LineLayout(settings.json(), settings.forJournal() && settings.file() == null);
        LogQueue console = new LogQueue("stderr", layout, this::writeToStandardError, this);
        queues.add(console);
        if (settings.file() == null) {
            attach(memory());
            attach(console);
        } else {
            Appender file = new LogFile(settings.file().toAbsolutePath(), this::file);
            addAppender(file);
            LogQueue queue = new LogQueue("log-file", layout, file::append, this);
            queues.add(queue);
            attach(queue);
        }
        addLogger(OWN_LOGGERS, new LoggerConfig(OWN_LOGGERS, settings.level(), true));
        getRootLogger().setLevel(libraryLevel(settings.level()));
    }

    /** Returns a substitutor that finds no variable, so that a path stays as it was written. */
    @Override
    public StrSubstitutor getStrSubstitutor() {
        return new StrSubstitutor().setVariablePrefixMatcher(StrMatcher.noneMatcher());
    }

    /** Returns the queue of standard error, and then that of the log file if there is one. */
    List<LogQueue> queues() {
        return queues;
    }

    private void attach(Appender appender) {
        appender.start();
        addAppender(appender);
        getRootLogger().addAppender(appender, null, null);
    }

    private Appender memory() {
        return new AbstractAppender("memory", null, new LineLayout(false, false), true, null) {
            @Override
            public void append(LogEvent event) {
                recent.accept(getLayout().toByteArray(event));
            }
        };
    }

    static Level libraryLevel(Level own) {
        return own.isLessSpecificThan(Level.DEBUG) ? Level.INFO : Level.WARN;
    }

    private void writeToStandardError(LogEvent line) throws IOException {
        standardError.write(
                line.getMessage().getFormattedMessage().getBytes(StandardCharsets.UTF_8));
    }

    private Appender file() {
        Path file = settings.file().toAbsolutePath();
        return RollingFileAppender.newBuilder()
                .setName("file")
                .setFileName(file.toString())
                .setFilePattern(file.toString().replace("%", "%%") + ".%i")
                .setPolicy(
                        SizeBasedTriggeringPolicy.createPolicy(Long.toString(settings.maxBytes())))
                .setStrategy(new LogRotation(settings, this))
                .setLayout(
                        new AbstractStringLayout(StandardCharsets.UTF_8) {
                            @Override
                            public String toSerializable(LogEvent line) {
                                return line.getMessage().getFormattedMessage();
                            }
                        })
                .setIgnoreExceptions(false)
                .setConfiguration(this)
                .build();
    }
}
