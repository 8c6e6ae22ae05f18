package org.pdtoolkit.tools.sql;

import static org.pdtoolkit.tools.sql.Columns.unsigned;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.member.StoredGroup;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.region.TableKey;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.tools.sql.Tables.Table;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;

/**
 * Decodes a storage's content into the tables of a new H2 database. The heap must hold the keys,
 * but not the values. Call {@link #open}, stream the content to this sink, and then call {@link
 * #publish}. Not thread-safe.
 */
public final class SqlExport implements ContentSink, AutoCloseable {
    private static final String KEYS_IN_RANGE =
            "SELECT value_text, value_bytes FROM keys WHERE key_text >= ? AND key_text < ?";

    private final Path target;
    private final DatabaseFile file;
    private Connection connection;
    private Tables tables;

    /** The positions in the history of the records that hold the current value of a key. */
    private final BitSet live = new BitSet();

    private int position;
    private long revisionId;
    private long commitIndex;
    private long appliedIndex;
    private long revision = StoredHistory.FIRST_REVISION;
    private long clusterId;
    private long undecodable;

    /**
     * @param target the name of the new file, which ends in {@link DatabaseFile#SUFFIX}
     */
    public SqlExport(Path target) {
        this.target = target;
        this.file = new DatabaseFile(target);
    }

    /**
     * Creates the tables.
     *
     * @param view the state that will be streamed
     */
    public void open(OrderedStore.View view) throws IOException {
        findLiveRecords(view);
        try {
            connection = file.open();
            tables = new Tables(connection);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private void findLiveRecords(OrderedStore.View view) {
        Map<Bytes, Integer> latest = new HashMap<>();
        Iterator<OrderedStore.Pair> records = view.scan(Space.HISTORY, null, null);
        for (int at = 0; records.hasNext(); at++) {
            KeyValue change = StoredHistory.change(records.next());
            if (change.version() == 0) {
                latest.remove(change.key());
            } else {
                latest.put(change.key(), at);
            }
        }
        latest.values().forEach(live::set);
    }

    /** Names the root cause, because H2 wraps an I/O error in several of its own. */
    private IOException failure(SQLException e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return new IOException(target + ": cannot write the database: " + reason, e);
    }

    private void insert(Table table, Object... values) throws IOException {
        try {
            tables.insert(table, values);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    @Override
    public void log(LogHead head) {
        commitIndex = head.hard().commit();
    }

    @Override
    public void entry(LogRecord entry) throws IOException {
        LogSummary summary = LogSummary.of(entry);
        insert(
                Table.LOG_ENTRIES,
                unsigned(entry.index()),
                unsigned(entry.term()),
                summary.kind(),
                summary.firstKey() == null ? null : Columns.key(summary.firstKey()),
                entry.data().size());
    }

    @Override
    public void state(AppliedState applied) {
        appliedIndex = applied.index();
    }

    @Override
    public void pair(Space space, OrderedStore.Pair pair) throws IOException {
        if (space != Space.HISTORY) {
            return;
        }
        boolean current = live.get(position++);
        KeyValue change = StoredHistory.changeWithValue(pair);
        revision = change.modRevision();
        if (change.key().isEmpty()) {
            // This record only marks its revision as used.
            return;
        }
        Bytes value = change.value();
        if (change.key().equals(KeyPath.CLUSTER_ID)) {
            clusterId = value.size() == Long.BYTES ? value.toLong() : 0;
        }
        boolean deleted = change.version() == 0;
        String text = deleted ? null : Columns.text(value);
        String key = Columns.key(change.key());
        byte[] binary = deleted || text != null ? null : value.toArray();
        long size = (long) change.key().size() + value.size();
        Long created = deleted ? null : change.createRevision();
        Long version = deleted ? null : change.version();
        Long lease = change.lease() == 0 ? null : change.lease();
        insert(
                Table.REVISIONS,
                ++revisionId,
                revision,
                StoredHistory.sub(pair),
                key,
                deleted,
                text,
                binary,
                size,
                created,
                version,
                lease);
        if (current) {
            insert(Table.KEYS, key, revision, text, binary, size, created, version, lease);
        }
    }

    @Override
    public void snapshot(long index, long term) {
        // Ignored: a Raft snapshot is another copy of the state.
    }

    @Override
    public void snapshotBytes(byte[] piece, int length) {
        // Ignored: a Raft snapshot is another copy of the state.
    }

    @Override
    public void region(long id, Bytes value) throws IOException {
        Region region;
        try {
            region = Region.parseFrom(value.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            undecodable++;
            return;
        }
        Bytes start = Bytes.wrap(region.getStartKey().toByteArray());
        Bytes end = Bytes.wrap(region.getEndKey().toByteArray());
        TableKey table = TableKey.of(start);
        insert(
                Table.REGIONS,
                unsigned(id),
                Columns.boundary(start),
                Columns.boundary(end),
                start.toHex().toUpperCase(Locale.ROOT),
                end.toHex().toUpperCase(Locale.ROOT),
                table == null ? null : Columns.keyspace(table),
                table == null ? null : table.table(),
                unsigned(region.getRegionEpoch().getVersion()),
                unsigned(region.getRegionEpoch().getConfVer()));
        for (Peer peer : region.getPeersList()) {
            insert(
                    Table.PEERS,
                    unsigned(peer.getId()),
                    unsigned(id),
                    unsigned(peer.getStoreId()),
                    peer.getRole().name(),
                    peer.getIsWitness());
        }
    }

    @Override
    public void end() {
        // Nothing to do: publish() adds the tables that are not streamed.
    }

    /**
     * Adds the remaining tables, and gives the file its name.
     *
     * @param view the state that was streamed
     * @return notes about what the tables lack
     */
    public List<String> publish(OrderedStore.View view) throws IOException {
        List<String> notes = new ArrayList<>();
        try {
            addMembers(view, notes);
            addLeases(view);
            addStores();
            long compacted = StoredHistory.compactRevision(view);
            insert(
                    Table.EXPORT_INFO,
                    unsigned(appliedIndex),
                    unsigned(commitIndex),
                    revision,
                    compacted == StoredHistory.NEVER_COMPACTED ? null : compacted);
            file.publish("SELECT 1 FROM " + Table.EXPORT_INFO);
        } catch (SQLException e) {
            throw failure(e);
        }
        if (undecodable > 0) {
            notes.add(
                    "store or region records that cannot be decoded were skipped: " + undecodable);
        }
        if (Long.compareUnsigned(appliedIndex, commitIndex) < 0) {
            notes.add(
                    "the tables lack the effects of the committed log entries "
                            + Long.toUnsignedString(appliedIndex + 1)
                            + " to "
                            + Long.toUnsignedString(commitIndex)
                            + ", which the member applies at its next start");
        }
        return notes;
    }

    private void addMembers(OrderedStore.View view, List<String> notes) throws IOException {
        List<Member> members = List.of();
        try {
            members = StoredGroup.members(view);
        } catch (IllegalArgumentException e) {
            notes.add("the table members is empty: " + e.getMessage());
        }
        for (Member member : members) {
            insert(
                    Table.MEMBERS,
                    unsigned(member.id()),
                    Long.toHexString(member.id()),
                    member.name(),
                    member.learner(),
                    String.join(",", member.peerUrls()),
                    String.join(",", member.clientUrls()));
        }
    }

    private void addLeases(OrderedStore.View view) throws IOException {
        try {
            StoredMeta.forEachLease(
                    view,
                    (id, ttl) -> {
                        try {
                            insert(Table.LEASES, id, Long.toHexString(id), ttl);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void addStores() throws IOException, SQLException {
        Bytes prefix = new KeyPath(clusterId).of(KeyPath.STORES);
        try (PreparedStatement query = connection.prepareStatement(KEYS_IN_RANGE)) {
            query.setString(1, prefix.toUtf8());
            query.setString(2, prefix.prefixEnd().toUtf8());
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    String text = rows.getString(1);
                    addStore(text == null ? rows.getBytes(2) : Bytes.utf8(text).toArray());
                }
            }
        }
    }

    private void addStore(byte[] record) throws IOException {
        Store store;
        try {
            store = Store.parseFrom(record);
        } catch (InvalidProtocolBufferException e) {
            undecodable++;
            return;
        }
        insert(
                Table.STORES,
                unsigned(store.getId()),
                store.getAddress(),
                store.getStatusAddress(),
                store.getState().name(),
                store.getNodeState().name(),
                store.getVersion(),
                store.getLabelsList().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(",")));
    }

    /** Deletes the database unless {@link #publish} has succeeded. */
    @Override
    public void close() throws IOException {
        file.close();
    }
}
