package org.pdtoolkit.server.pd.keyspace;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/** Where keyspaces are stored. They are read from the records; nothing is scheduled by them. */
public final class KeyspaceRecords implements RecordReader {
    /** Prefix of ids, in decimal, by name. */
    static final String IDS = "keyspaces/id/";

    /** u64: the last id that was given out. */
    static final String LAST_ID = "keyspaces/alloc_id";

    private static final int ID_DIGITS = 8;
    private static final long MILLIS_PER_SECOND = 1_000;

    private final LongSupplier wallMillis;

    /**
     * @param wallMillis unix time
     */
    public KeyspaceRecords(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    static long lastId(Records records) {
        Bytes last = records.get(LAST_ID);
        return last == null ? 0 : last.toLong();
    }

    static String meta(long id) {
        String digits = Long.toString(id);
        return KeyspaceDirectory.METAS
                + "0".repeat(Math.max(0, ID_DIGITS - digits.length()))
                + digits;
    }

    /** All that is stored of one keyspace, its label rule included. */
    static Map<String, Bytes> stored(KeyspaceMeta keyspace, KeyspaceBounds.Kind kind) {
        long id = keyspace.getId();
        return Map.of(
                meta(id),
                Bytes.wrap(keyspace.toByteArray()),
                IDS + keyspace.getName(),
                Bytes.utf8(Long.toString(id)),
                KeyspaceBounds.rulePath(id),
                KeyspaceBounds.rule(id, kind));
    }

    /** The keyspace of those who name none. */
    @Override
    public Map<String, Bytes> missing(Records records) {
        if (records.get(meta(KeyspaceRules.DEFAULT_ID)) != null) {
            return Map.of();
        }
        KeyspaceBounds.Kind kind = KeyspaceSettings.of(records).kind();
        return stored(
                KeyspaceRules.created(
                        KeyspaceRules.DEFAULT_ID,
                        KeyspaceRules.DEFAULT_NAME,
                        KeyspaceState.ENABLED,
                        Map.of(KeyspaceDirectory.BOUND_TYPE, kind.text()),
                        wallMillis.getAsLong() / MILLIS_PER_SECOND),
                kind);
    }

    @Override
    public List<String> paths() {
        return List.of(KeyspaceDirectory.METAS, IDS, LAST_ID, MetaServiceGroups.STATUSES);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        // KeyspaceDirectory decodes them when it is asked
    }
}
