package org.pdtoolkit.ctl.tidb;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.api.TidbApi;

/**
 * A TiDB table.
 *
 * @param database empty if TiDB did not say
 * @param name empty if only the id is known
 * @param indexes the indexes with keys of their own, so not a clustered primary key
 * @param policy the name of the placement policy; empty for none
 * @param view whether this is a view or a sequence, which has no keys
 * @param changedMillis the time of the last DDL statement on the table; 0 if unknown
 * @param layout {@code null} if TiDB has only listed the table
 */
public record TableInfo(
        long id,
        String database,
        String name,
        List<Index> indexes,
        List<Partition> partitions,
        String policy,
        long tiflashReplicas,
        boolean tiflashAvailable,
        boolean view,
        long changedMillis,
        KeyLayout layout) {
    static final int TSO_LOGICAL_BITS = 18;

    /** An index. The keys of a global one have the id of the table, not those of its partitions. */
    public record Index(long id, String name, boolean global) {
        private static final Pattern RESERVED = Pattern.compile("(?i)rows?|index(es)?|\\d+");

        /**
         * Returns the name, in backticks if it could be mistaken for another part of a key's name.
         */
        public String label() {
            return RESERVED.matcher(name).matches() ? "`" + name + "`" : SqlName.quote(name);
        }
    }

    /** A partition, which has a table id of its own. */
    public record Partition(long id, String name, String policy) {}

    /** Returns a table whose indexes and partitions are not known. */
    static TableInfo named(long id, String database, String name) {
        return new TableInfo(
                id, database, name, List.of(), List.of(), "", 0, false, false, 0, null);
    }

    /** Returns a table that TiDB cannot name. */
    public static TableInfo unnamed(long id) {
        return named(id, "", "");
    }

    /** Converts a definition from TiDB's status port or from a bundle. */
    static TableInfo of(String database, TidbApi.Table table) {
        List<Index> indexes =
                table.indexInfo().stream()
                        .filter(one -> !(one.isPrimary() && table.isCommonHandle()))
                        .filter(one -> one.vectorIndex() == null && one.idxName() != null)
                        .map(one -> new Index(one.id(), one.idxName().text(), one.isGlobal()))
                        .toList();
        // Partitions that a DDL job is adding or dropping have keys too.
        Map<Long, Partition> partitions = new LinkedHashMap<>();
        Stream.ofNullable(table.partition())
                .flatMap(all ->
                        Stream.of(
                                all.definitions(),
                                all.addingDefinitions(),
                                all.droppingDefinitions()))
                .flatMap(List::stream)
                .map(one -> new Partition(one.id(), one.name().text(), policy(one.policyRefInfo())))
                .forEach(one -> partitions.putIfAbsent(one.id, one));
        TidbApi.TiflashReplica tiflash = table.tiflashReplica();
        return new TableInfo(
                table.id(),
                database,
                table.name() == null ? "" : table.name().text(),
                indexes,
                List.copyOf(partitions.values()),
                policy(table.policyRefInfo()),
                tiflash == null ? 0 : tiflash.count(),
                tiflash != null && tiflash.available(),
                table.view() != null || table.sequence() != null,
                table.updateTimestamp() >>> TSO_LOGICAL_BITS,
                table.listedOnly() ? null : KeyLayout.of(table));
    }

    private static String policy(TidbApi.Policy policy) {
        return policy == null ? "" : policy.name().text();
    }

    TableInfo in(String other) {
        return new TableInfo(
                id,
                other,
                name,
                indexes,
                partitions,
                policy,
                tiflashReplicas,
                tiflashAvailable,
                view,
                changedMillis,
                layout);
    }

    /** Returns whether the indexes and partitions are known. */
    public boolean isDefined() {
        return layout != null;
    }

    /**
     * Returns the table reduced to the partition with this id, or the whole table for its own id.
     */
    public TableInfo only(long physicalId) {
        return physicalId == id
                ? this
                : new TableInfo(
                        id,
                        database,
                        name,
                        indexes.stream().filter(index -> !index.global()).toList(),
                        partitions.stream().filter(one -> one.id() == physicalId).toList(),
                        policy,
                        tiflashReplicas,
                        tiflashAvailable,
                        view,
                        changedMillis,
                        layout);
    }

    /** Returns the ids under which an index has keys, or for {@code null} the rows. */
    public List<Long> idsOf(Index index) {
        return partitions.isEmpty() || (index != null && index.global())
                ? List.of(id)
                : partitions.stream().map(Partition::id).toList();
    }

    /** Returns {@code shop.orders}, or {@code t45} if only the id is known. */
    public String label() {
        return name.isEmpty() ? "t" + id : SqlName.quote(database) + "." + SqlName.quote(name);
    }

    /** Like {@link #label()}, but {@code shop.orders(p3)} for the id of a partition. */
    public String label(long physicalId) {
        for (Partition partition : partitions) {
            if (partition.id() == physicalId) {
                return label() + "(" + SqlName.quote(partition.name()) + ")";
            }
        }
        return label();
    }

    /** Returns the table's own id and those of its partitions. */
    public List<Long> ids() {
        return Stream.concat(Stream.of(id), partitions.stream().map(Partition::id)).toList();
    }

    /** Returns the ids under which the table has keys, ascending. */
    public List<Long> physicalIds() {
        boolean own = partitions.isEmpty() || indexes.stream().anyMatch(Index::global);
        return ids().stream().skip(own ? 0 : 1).sorted().toList();
    }

    /** Returns whether the table belongs to TiDB itself. */
    public boolean isSystem() {
        return database.equalsIgnoreCase("mysql") || database.equalsIgnoreCase("sys");
    }
}
