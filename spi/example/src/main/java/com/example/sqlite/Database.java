package com.example.sqlite;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Fuse;
import org.sqlite.NativeLibraryNotFoundException;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;

/**
 * A connection to a SQLite file in WAL mode. Translates SQLite's errors into those of the SPI.
 *
 * <p>Thread-safe.
 */
final class Database implements AutoCloseable {
    private static final int BUSY_TIMEOUT_MILLIS = 30_000;

    /** The values of the backend's options. */
    record Settings(long pageBytes, long walPages) {}

    /** Converts the current row of a result. */
    interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    private final Path file;
    private final Fuse fuse;
    private final Connection connection;

    Database(Path file, Fuse fuse) {
        this.file = file;
        this.fuse = fuse;
        SQLiteConfig config = new SQLiteConfig();
        config.setBusyTimeout(BUSY_TIMEOUT_MILLIS);
        config.setGetGeneratedKeys(false);
        try {
            // A URI, because the driver gives characters such as '?' in a path a special meaning.
            connection = config.createConnection("jdbc:sqlite:file:" + file.toUri().getRawPath());
        } catch (SQLException e) {
            throw translate(e);
        }
    }

    /**
     * Prepares the connection that writes to the file.
     *
     * @param shared whether other connections will read the file
     */
    void prepareWriter(Settings settings, boolean shared, String... tables) {
        execute("PRAGMA page_size = " + settings.pageBytes());
        execute("PRAGMA locking_mode = " + (shared ? "NORMAL" : "EXCLUSIVE"));
        execute("PRAGMA journal_mode = WAL");
        execute("PRAGMA wal_autocheckpoint = " + settings.walPages());
        execute("PRAGMA journal_size_limit = " + settings.pageBytes() * settings.walPages());
        // Durable, because a killed process may have left commits that are only in the page cache.
        transaction(
                true,
                () -> {
                    execute("CREATE TABLE IF NOT EXISTS syncs (id INTEGER PRIMARY KEY, count)");
                    execute("INSERT OR IGNORE INTO syncs VALUES (1, 0)");
                    for (String table : tables) {
                        execute("CREATE TABLE IF NOT EXISTS " + table);
                    }
                });
    }

    /**
     * Runs {@code work} atomically.
     *
     * @param durable whether to wait until this and all earlier transactions are on stable storage
     */
    synchronized void transaction(boolean durable, Runnable work) {
        execute("PRAGMA synchronous = " + (durable ? "FULL" : "NORMAL"));
        execute("BEGIN IMMEDIATE");
        boolean committed = false;
        try {
            work.run();
            if (durable) {
                // SQLite calls fsync only for a transaction that changes a page.
                execute("UPDATE syncs SET count = count + 1");
            }
            execute("COMMIT");
            committed = true;
        } finally {
            if (!committed) {
                rollBack();
            }
        }
    }

    private void rollBack() {
        try (Statement statement = connection.createStatement()) {
            statement.execute("ROLLBACK");
        } catch (SQLException e) {
            // After some errors, SQLite has already rolled back. If not, the next BEGIN fails.
        }
    }

    /** Rewrites the file without its free pages, in one step (STO-07). */
    synchronized void vacuum() {
        execute("VACUUM");
        truncateFiles();
    }

    /** Truncates the file and its WAL, unless a reader needs their contents. */
    synchronized void truncateFiles() {
        execute("PRAGMA wal_checkpoint(PASSIVE)");
        // The first commit after a complete checkpoint shortens the WAL to journal_size_limit.
        transaction(true, () -> {});
    }

    /** Runs a statement. Each parameter is a number or {@link Bytes}. */
    synchronized void execute(String sql, Object... parameters) {
        fuse.check();
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            statement.execute();
        } catch (SQLException e) {
            throw translate(e);
        }
    }

    /** Runs a query and returns all its rows. */
    <T> List<T> query(RowMapper<T> mapper, String sql, Object... parameters) {
        return queryUpTo(0, row -> 0, mapper, sql, parameters);
    }

    /** Runs a query, and stops after the row that brings the total size above {@code bytesMax}. */
    synchronized <T> List<T> queryUpTo(
            long bytesMax,
            ToLongFunction<T> size,
            RowMapper<T> mapper,
            String sql,
            Object... parameters) {
        fuse.check();
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            List<T> rows = new ArrayList<>();
            try (ResultSet result = statement.executeQuery()) {
                long bytes = 0;
                while ((rows.isEmpty() || bytes <= bytesMax) && result.next()) {
                    T row = mapper.map(result);
                    rows.add(row);
                    bytes += size.applyAsLong(row);
                }
            }
            return rows;
        } catch (SQLException e) {
            throw translate(e);
        }
    }

    private static void bind(PreparedStatement statement, Object... parameters)
            throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            Object value = parameters[i];
            statement.setObject(i + 1, value instanceof Bytes bytes ? bytes.toArray() : value);
        }
    }

    /** Returns a column of type BLOB. */
    static Bytes bytes(ResultSet row, int column) throws SQLException {
        byte[] value = row.getBytes(column);
        return value == null ? Bytes.EMPTY : Bytes.wrap(value);
    }

    private StorageException translate(SQLException e) {
        int code = e.getErrorCode() & 0xff;
        IOException cause = new IOException(e.getMessage(), e);
        if (code == SQLiteErrorCode.SQLITE_FULL.code) {
            return Fuse.full(file, cause);
        }
        if (code == SQLiteErrorCode.SQLITE_CORRUPT.code
                || code == SQLiteErrorCode.SQLITE_NOTADB.code) {
            return new StorageException.Corrupt(
                    file + ": " + e.getMessage() + ". Run 'pd-node storage repair'");
        }
        if (e.getCause() instanceof NativeLibraryNotFoundException) {
            return new StorageException.Incompatible(
                    "cannot load SQLite's native library. The driver extracts it to a temporary"
                            + " directory, which must be writable and not mounted noexec. Choose"
                            + " one with JAVA_TOOL_OPTIONS=-Dorg.sqlite.tmpdir=DIR");
        }
        // All later calls fail too (STO-02).
        return fuse.fail("a SQLite call", file, cause);
    }

    @Override
    public synchronized void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw translate(e);
        }
    }
}
