package org.pdtoolkit.server.observe;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import org.apache.logging.log4j.core.appender.rolling.DefaultRolloverStrategy;
import org.apache.logging.log4j.core.appender.rolling.RollingFileManager;
import org.apache.logging.log4j.core.appender.rolling.RolloverDescription;
import org.apache.logging.log4j.core.appender.rolling.RolloverDescriptionImpl;
import org.apache.logging.log4j.core.appender.rolling.action.AbstractAction;
import org.apache.logging.log4j.core.appender.rolling.action.Action;
import org.apache.logging.log4j.core.appender.rolling.action.DeleteAction;
import org.apache.logging.log4j.core.appender.rolling.action.IfFileName;
import org.apache.logging.log4j.core.appender.rolling.action.IfLastModified;
import org.apache.logging.log4j.core.appender.rolling.action.PathCondition;
import org.apache.logging.log4j.core.config.Configuration;

/**
 * Rotates the log file to {@code FILE.N}, and renames or deletes no file with another name.
 *
 * <p>With {@code max-backups}, the newest rotated file is number 1. Otherwise the numbers grow.
 */
final class LogRotation extends DefaultRolloverStrategy {
    /** The suffix of a rotated file. A longer number is a date in the name of a user's copy. */
    private static final String SUFFIX = "\\.([1-9][0-9]{0,6})";

    /** Log4j's index for numbers without a limit. */
    private static final int UNLIMITED = Integer.MIN_VALUE;

    private final Path file;
    private final Path directory;
    private final Pattern rotated;

    LogRotation(LogSettings settings, Configuration configuration) {
        super(
                settings.maxBackups() == 0 ? UNLIMITED : 1,
                settings.maxBackups() == 0 ? UNLIMITED : settings.maxBackups(),
                false,
                Deflater.DEFAULT_COMPRESSION,
                configuration.getStrSubstitutor(),
                settings.maxDays() > 0 ? deleteOld(settings, configuration) : null,
                true,
                null);
        file = settings.file().toAbsolutePath();
        directory = file.getParent();
        rotated = Pattern.compile(rotatedNames(settings));
    }

    private static String rotatedNames(LogSettings settings) {
        return Pattern.quote(settings.file().getFileName().toString()) + SUFFIX;
    }

    private static Action[] deleteOld(LogSettings settings, Configuration configuration) {
        PathCondition[] old = {
            IfFileName.createNameCondition(null, rotatedNames(settings)),
            IfLastModified.newBuilder().setAge(Duration.ofDays(settings.maxDays())).build()
        };
        String directory = settings.file().toAbsolutePath().getParent().toString();
        return new Action[] {
            DeleteAction.createDeleteAction(
                    directory, false, 1, false, null, old, null, configuration)
        };
    }

    /** Creates the next file right after the renaming, because Log4j would follow the umask. */
    @Override
    public RolloverDescription rollover(RollingFileManager manager) {
        RolloverDescription plan = super.rollover(manager);
        if (plan == null) {
            return null;
        }
        Action rename =
                new AbstractAction() {
                    @Override
                    public boolean execute() throws IOException {
                        boolean renamed = plan.getSynchronous().execute();
                        LogFile.create(file);
                        return renamed;
                    }
                };
        return new RolloverDescriptionImpl(
                plan.getActiveFileName(), plan.getAppend(), rename, plan.getAsynchronous());
    }

    @Override
    protected SortedMap<Integer, Path> getEligibleFiles(
            String currentFile, String path, String pattern, boolean ascending) {
        NavigableMap<Integer, Path> files = new TreeMap<>();
        String[] names = directory.toFile().list();
        for (String name : names == null ? new String[0] : names) {
            Matcher number = rotated.matcher(name);
            if (number.matches()) {
                files.put(Integer.valueOf(number.group(1)), directory.resolve(name));
            }
        }
        return ascending ? files : files.descendingMap();
    }
}
