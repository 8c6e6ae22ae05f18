package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;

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
    private static final int TSO_LOGICAL_BITS = 18;
    private static final int NAME_CHARS_MAX = 256;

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

    /** Parses a table in the JSON of TiDB's status port. */
    static TableInfo parse(String database, Object json) {
        List<Index> indexes = new ArrayList<>();
        for (Object index : Json.list(json, "index_info")) {
            boolean clustered = is(index, "is_primary") && is(json, "is_common_handle");
            if (!clustered && Json.field(index, "vector_index") == null) {
                indexes.add(
                        new Index(
                                JsonNumbers.unsigned(index, "id"),
                                name(index, "idx_name"),
                                is(index, "is_global")));
            }
        }
        // Partitions that a DDL job is adding or dropping have keys too.
        Map<Long, Partition> partitions = new LinkedHashMap<>();
        for (String list : List.of("definitions", "adding_definitions", "dropping_definitions")) {
            for (Object one : Json.list(Json.field(json, "partition"), list)) {
                long id = JsonNumbers.unsigned(one, "id");
                partitions.putIfAbsent(id, new Partition(id, name(one, "name"), policy(one)));
            }
        }
        Object tiflash = Json.field(json, "tiflash_replica");
        return new TableInfo(
                JsonNumbers.unsigned(json, "id"),
                database,
                name(json, "name"),
                List.copyOf(indexes),
                List.copyOf(partitions.values()),
                policy(json),
                JsonNumbers.unsigned(tiflash, "Count"),
                is(tiflash, "Available"),
                Json.field(json, "view") != null || Json.field(json, "sequence") != null,
                JsonNumbers.unsigned(json, "update_timestamp") >>> TSO_LOGICAL_BITS,
                is(json, "listed_only") ? null : KeyLayout.parse(json));
    }

    /** Returns the JSON that {@link #parse} reads. */
    Map<String, Object> json() {
        Map<String, Object> json = json(id, "name", name, policy);
        List<Map<String, Object>> indexList = new ArrayList<>();
        for (Index index : indexes) {
            Map<String, Object> one = json(index.id(), "idx_name", index.name(), "");
            one.put("is_global", index.global());
            indexList.add(one);
        }
        if (isDefined()) {
            layout.addTo(json, indexList);
        } else {
            json.put("listed_only", true);
        }
        json.put("update_timestamp", changedMillis << TSO_LOGICAL_BITS);
        json.put("index_info", indexList);
        json.put(
                "partition",
                Map.of(
                        "definitions",
                        partitions.stream()
                                .map(one -> json(one.id(), "name", one.name(), one.policy()))
                                .toList()));
        json.put(
                "tiflash_replica",
                new TreeMap<>(Map.of("Count", tiflashReplicas, "Available", tiflashAvailable)));
        return json;
    }

    private static Map<String, Object> json(long id, String field, String name, String policy) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id);
        json.put(field, Map.of("O", name));
        if (!policy.isEmpty()) {
            json.put("policy_ref_info", Map.of("name", Map.of("O", policy)));
        }
        return json;
    }

    /** Returns a name in its original case. MySQL's names have at most 64 characters. */
    static String name(Object json, String field) {
        String name = Json.text(Json.field(json, field), "O");
        return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX));
    }

    private static String policy(Object json) {
        return name(Json.field(json, "policy_ref_info"), "name");
    }

    static boolean is(Object json, String field) {
        return Boolean.TRUE.equals(Json.field(json, field));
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
