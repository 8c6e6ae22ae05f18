package org.pdtoolkit.server.observe;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.appender.ConsoleAppender;
import org.apache.logging.log4j.core.appender.RollingFileAppender;
import org.apache.logging.log4j.core.appender.rolling.DefaultRolloverStrategy;
import org.apache.logging.log4j.core.appender.rolling.SizeBasedTriggeringPolicy;
import org.apache.logging.log4j.core.appender.rolling.action.Action;
import org.apache.logging.log4j.core.appender.rolling.action.DeleteAction;
import org.apache.logging.log4j.core.appender.rolling.action.IfFileName;
import org.apache.logging.log4j.core.appender.rolling.action.IfLastModified;
import org.apache.logging.log4j.core.appender.rolling.action.PathCondition;
import org.apache.logging.log4j.core.config.AbstractConfiguration;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.LoggerConfig;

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

    LogConfiguration(LogSettings settings, Consumer<byte[]> recent) {
        super(null, ConfigurationSource.NULL_SOURCE);
        this.settings = settings;
        this.recent = recent;
        // Disable Log4j's shutdown hook: the node calls Logging.stop itself, after its last log
        // entry.
        isShutdownHookEnabled = false;
        setName("pd-node");
    }

    @Override
    protected void doConfigure() {
        LineLayout layout =
                new LineLayout(settings.json(), settings.forJournal() && settings.file() == null);
        if (settings.file() == null) {
            // Memory comes first, because a write to standard error can block.
            attach(memory());
        }
        attach(settings.file() == null ? console(layout) : file(layout));
        addLogger(OWN_LOGGERS, new LoggerConfig(OWN_LOGGERS, settings.level(), true));
        getRootLogger().setLevel(libraryLevel(settings.level()));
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

    private Appender console(LineLayout layout) {
        return ConsoleAppender.newBuilder()
                .setName("stderr")
                .setTarget(ConsoleAppender.Target.SYSTEM_ERR)
                .setLayout(layout)
                .setConfiguration(this)
                .build();
    }

    private Appender file(LineLayout layout) {
        Path file = settings.file().toAbsolutePath();
        DefaultRolloverStrategy.Builder strategy =
                DefaultRolloverStrategy.newBuilder().setConfig(this);
        if (settings.maxBackups() == 0) {
            strategy.setFileIndex("nomax");
        } else {
            // The newest rotated file is number 1; files beyond the maximum are deleted.
            strategy.setFileIndex("min").setMax(Integer.toString(settings.maxBackups()));
        }
        if (settings.maxDays() > 0) {
            strategy.setCustomActions(new Action[] {deleteOlder(file)});
        }
        return RollingFileAppender.newBuilder()
                .setName("file")
                .setFileName(file.toString())
                .setFilePattern(file + ".%i")
                .setPolicy(
                        SizeBasedTriggeringPolicy.createPolicy(Long.toString(settings.maxBytes())))
                .setStrategy(strategy.build())
                .setLayout(layout)
                .setConfiguration(this)
                .build();
    }

    private Action deleteOlder(Path file) {
        PathCondition[] old = {
            IfFileName.createNameCondition(file.getFileName() + ".*", null),
            IfLastModified.newBuilder().setAge(Duration.ofDays(settings.maxDays())).build()
        };
        return DeleteAction.createDeleteAction(
                file.getParent().toString(), false, 1, false, null, old, null, this);
    }
}
