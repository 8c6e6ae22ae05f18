package org.pdtoolkit.tools.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Creates the tables, and inserts rows in transactions of bounded size. Table and column names are
 * stable, because people keep their queries. Not thread-safe.
 */
final class Tables {
    private static final int COMMIT_ROWS = 2_000;
    private static final int COMMIT_BYTES = 1 << 20;

    /** The columns that {@code keys} and {@code revisions} share, after {@code key_text}. */
    private static final String PAIR =
            "value_text VARCHAR, value_bytes VARBINARY, size_bytes BIGINT, create_revision BIGINT,"
                    + " version BIGINT, lease_id BIGINT";

    /** A table and its columns. Unsigned 64-bit numbers are NUMERIC(20). */
    enum Table {
        REVISIONS(
                "id BIGINT PRIMARY KEY, revision BIGINT, sub_revision INT, key_text VARCHAR,"
                        + " deleted BOOLEAN, "
                        + PAIR),
        KEYS("key_text VARCHAR NOT NULL, mod_revision BIGINT, " + PAIR),
        LEASES("id BIGINT PRIMARY KEY, id_hex VARCHAR, ttl_seconds BIGINT"),
        MEMBERS(
                "id NUMERIC(20) PRIMARY KEY, id_hex VARCHAR, name VARCHAR, learner BOOLEAN,"
                        + " peer_urls VARCHAR, client_urls VARCHAR"),
        LOG_ENTRIES(
                "log_index NUMERIC(20) PRIMARY KEY, term NUMERIC(20), kind VARCHAR,"
                        + " first_key VARCHAR, size_bytes BIGINT"),
        STORES(
                "id NUMERIC(20), address VARCHAR, status_address VARCHAR, state VARCHAR,"
                        + " node_state VARCHAR, version VARCHAR, labels VARCHAR"),
        REGIONS(
                "id NUMERIC(20) PRIMARY KEY, start_key VARCHAR, end_key VARCHAR,"
                        + " start_hex VARCHAR, end_hex VARCHAR, keyspace_id BIGINT,"
                        + " table_id BIGINT, version NUMERIC(20), conf_ver NUMERIC(20)"),
        PEERS(
                "id NUMERIC(20), region_id NUMERIC(20), store_id NUMERIC(20), role VARCHAR,"
                        + " witness BOOLEAN"),
        EXPORT_INFO(
                "applied_index NUMERIC(20), commit_index NUMERIC(20), revision BIGINT,"
                        + " compact_revision BIGINT");

        private final String columns;

        Table(String columns) {
            this.columns = columns;
        }
    }

    private final Connection connection;
    private final Map<Table, PreparedStatement> inserts = new EnumMap<>(Table.class);

    private int pendingRows;
    private long pendingBytes;

    Tables(Connection connection) throws SQLException {
        this.connection = connection;
        for (Table table : Table.values()) {
            execute("CREATE TABLE " + table + " (" + table.columns + ")");
            List<String> marks = Collections.nCopies(table.columns.split(",", -1).length, "?");
            inserts.put(
                    table,
                    connection.prepareStatement(
                            "INSERT INTO " + table + " VALUES (" + String.join(",", marks) + ")"));
        }
        // H2's shell connects without a user name, and its console and most other tools as sa.
        execute("CREATE USER sa PASSWORD '' ADMIN");
        execute("CREATE INDEX peers_by_region ON peers (region_id)");
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    void insert(Table table, Object... values) throws SQLException {
        PreparedStatement insert = inserts.get(table);
        for (int i = 0; i < values.length; i++) {
            insert.setObject(i + 1, values[i]);
            if (values[i] instanceof String text) {
                pendingBytes += text.length();
            } else if (values[i] instanceof byte[] bytes) {
                pendingBytes += bytes.length;
            }
        }
        insert.executeUpdate();
        if (++pendingRows >= COMMIT_ROWS || pendingBytes >= COMMIT_BYTES) {
            connection.commit();
            pendingRows = 0;
            pendingBytes = 0;
        }
    }
}
