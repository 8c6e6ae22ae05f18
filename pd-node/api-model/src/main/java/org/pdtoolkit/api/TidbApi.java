package org.pdtoolkit.api;

import java.util.List;
import java.util.Map;

/**
 * The status port of a TiDB server. pd-node serves none of these routes.
 *
 * <p>A debug bundle stores tables as {@link Table} too, with only the fields that a table needs.
 */
public final class TidbApi {
    public static final Route<Status> STATUS = Route.of("GET", "/status").returning(Status.class);
    public static final Route<List<Database>> DATABASES =
            Route.of("GET", "/schema").listing(Database.class);

    /** With the parameter {@code table_ids}. An older TiDB ignores it, and lists its databases. */
    public static final Route<Map<String, Table>> DEFINITIONS = DATABASES.mapping(Table.class);

    public static final Route<List<Listed>> TABLES =
            Route.of("GET", "/schema/{database}?id_name_only=true").listing(Listed.class);
    public static final Route<Listed> BY_NAME =
            Route.of("GET", "/schema/{database}/{table}").returning(Listed.class);
    public static final Route<Located> BY_ID =
            Route.of("GET", "/db-table/{id}").returning(Located.class);

    private TidbApi() {}

    /** The version is empty if another program responds at the address. */
    public record Status(@Omitted String version) {}

    /** A name in its original case. MySQL's names have at most 64 characters. */
    public record Name(@Named("O") String text) {
        private static final int CHARS_MAX = 256;

        public Name {
            text = text.substring(0, Math.min(text.length(), CHARS_MAX));
        }
    }

    /** A database. */
    public record Database(long id, Name dbName) {}

    /** A table without its definition. */
    public record Listed(long id, Name name) {}

    /** A table and its database. */
    public record Located(Database dbInfo, Table tableInfo) {}

    /**
     * The definition of a table.
     *
     * @param database only in a bundle
     * @param dbName only if an older TiDB has returned a database instead, which has no {@code
     *     name}
     * @param isCommonHandle whether the primary key is clustered, and not a single integer
     * @param pkIsHandle whether the primary key is the integer row id
     * @param listedOnly only in a bundle, for a table whose definition could not be read
     * @param updateTimestamp the TSO timestamp of the last DDL statement
     */
    public record Table(
            @Omitted String database,
            long id,
            @Nullable Name name,
            @Nullable Name dbName,
            @Nullable Policy policyRefInfo,
            @Omitted boolean isCommonHandle,
            @Omitted boolean pkIsHandle,
            @Omitted List<Column> cols,
            @Omitted boolean listedOnly,
            @Added long updateTimestamp,
            @Omitted List<Index> indexInfo,
            @Nullable Partitions partition,
            @Nullable TiflashReplica tiflashReplica,
            @Nullable Present view,
            @Nullable Present sequence) {
        public Table {
            if (name == null && dbName == null) {
                throw InvalidJsonException.missing("name");
            }
        }
    }

    /** An object of which only the presence matters. */
    public record Present() {}

    /** A placement policy. */
    public record Policy(Name name) {}

    /** An index. In a bundle, a clustered primary key has neither an id nor a name. */
    public record Index(
            @Omitted long id,
            @Nullable Name idxName,
            @Omitted boolean isPrimary,
            @Omitted boolean isGlobal,
            @Omitted List<IndexColumn> idxCols,
            @Nullable Present vectorIndex) {}

    /**
     * A column of an index.
     *
     * @param offset its position in {@link Table#cols}
     * @param length the number of characters that the index keeps; not positive for all
     */
    public record IndexColumn(long offset, long length) {}

    /** A column of a table. */
    public record Column(Name name, ColumnType type) {}

    /** MySQL's type code and flags, and the declared sizes, which are negative if unspecified. */
    public record ColumnType(
            @Named("Tp") int code,
            @Named("Flag") long flags,
            @Named("Flen") long length,
            @Named("Decimal") long scale,
            @Named("Collate") String collation,
            @Named("Elems") List<String> elements) {}

    /** The partitions of a table, and those that a DDL job is adding or dropping. */
    public record Partitions(
            List<Partition> definitions,
            @Omitted List<Partition> addingDefinitions,
            @Omitted List<Partition> droppingDefinitions) {}

    /** A partition, which has a table id of its own. */
    public record Partition(long id, Name name, @Nullable Policy policyRefInfo) {}

    /** The number of a table's TiFlash replicas, and whether they are ready. */
    public record TiflashReplica(
            @Named("Count") long count, @Named("Available") boolean available) {}
}
