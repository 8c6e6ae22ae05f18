package org.pdtoolkit.tools.sql;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * A new H2 database, which is built in a private temporary directory and gets its name only when it
 * is complete. Only the owner can read the file, because it contains all keys and values.
 */
public final class DatabaseFile implements AutoCloseable {
    /** H2 opens only files with this suffix. */
    public static final String SUFFIX = ".mv.db";

    private static final String NAME = "incomplete";

    /** Bounds the heap, reuses free space at once, and leaves the cleanup to this class. */
    private static final String SETTINGS =
            ";CACHE_SIZE=8192;WRITE_DELAY=0;RETENTION_TIME=0"
                    + ";TRACE_LEVEL_FILE=0;DB_CLOSE_ON_EXIT=FALSE";

    private final Path target;
    private final List<Path> directories = new CopyOnWriteArrayList<>();
    private final Thread onSignal = new Thread(this::deleteQuietly, "export-cleanup");
    private Connection connection;

    /** Creates nothing until {@link #open} is called. */
    DatabaseFile(Path target) {
        this.target = target.toAbsolutePath();
    }

    /**
     * Returns whether a JDBC URL can hold the path. H2 takes what follows a semicolon for settings,
     * and a backslash for a slash, and has no way to escape either.
     */
    public static boolean fitsInUrl(Path path) {
        return path.toString().chars().noneMatch(c -> c == ';' || c == '\\');
    }

    Connection open() throws IOException, SQLException {
        Runtime.getRuntime().addShutdownHook(onSignal);
        Path parent = target.getParent().toRealPath();
        directories.add(Files.createTempDirectory(parent, "pd-export.tmp."));
        if (!fitsInUrl(parent)) {
            directories.add(Files.createTempDirectory("pd-export.tmp.").toRealPath());
        }
        if (!fitsInUrl(workDirectory())) {
            throw new IOException(
                    "H2 cannot work in "
                            + workDirectory()
                            + ": choose an output directory without ';' and '\\' in its path");
        }
        connection = connect(SETTINGS);
        connection.setAutoCommit(false);
        return connection;
    }

    private Path workDirectory() {
        return directories.getLast();
    }

    private Connection connect(String settings) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:h2:file:" + workDirectory().resolve(NAME) + settings, "", "");
    }

    /**
     * Closes and syncs the database, and renames it. Never replaces a file.
     *
     * @param check a query that must return a row from the closed file, because H2 does not report
     *     every failed write of a shutdown
     */
    void publish(String check) throws IOException, SQLException {
        connection.commit();
        try (Statement statement = connection.createStatement()) {
            statement.execute("CHECKPOINT SYNC");
            statement.execute("SHUTDOWN COMPACT");
        }
        connection.close();
        try (Connection reopened = connect(";ACCESS_MODE_DATA=r;IFEXISTS=TRUE" + SETTINGS);
                Statement statement = reopened.createStatement()) {
            if (!statement.executeQuery(check).next()) {
                throw new SQLException("the database lacks its last row; is the disk full?");
            }
        }
        Path staged = directories.get(0).resolve(NAME + SUFFIX);
        Files.move(workDirectory().resolve(NAME + SUFFIX), staged);
        Files.setPosixFilePermissions(staged, PosixFilePermissions.fromString("rw-------"));
        try (FileChannel channel = FileChannel.open(staged, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(staged, target);
        DurableFiles.syncDirectory(target.getParent());
    }

    /** Deletes all temporary files. */
    @Override
    public void close() throws IOException {
        if (connection != null) {
            try (Connection open = connection;
                    Statement statement = open.createStatement()) {
                statement.execute("SHUTDOWN IMMEDIATELY");
            } catch (SQLException closed) {
                // The database is already published, or has failed and closed itself.
            }
        }
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException exiting) {
            // The hook is running, and deletes the same files.
        }
        delete();
    }

    private void delete() throws IOException {
        for (Path directory : directories) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.deleteIfExists(file);
                }
            } catch (NoSuchFileException deleted) {
                continue;
            }
            Files.deleteIfExists(directory);
        }
    }

    private void deleteQuietly() {
        try {
            delete();
        } catch (IOException e) {
            // The process is exiting, and the directory's name shows that it is temporary.
        }
    }
}
