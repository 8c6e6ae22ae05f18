package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.auth.AuthState;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;

/** Tests {@code storage export --format h2} with unusual data, paths and failures. */
class SqlExportTest {
    @TempDir private Path folder;

    private final List<Pair> history = new ArrayList<>();
    private List<Pair> meta = List.of();

    private void put(Bytes key, Bytes value) {
        long revision = history.size() + 2;
        history.add(StoredHistory.record(new KeyValue(key, value, 2, revision, 1, 0), 0));
    }

    private void put(String key, String value) {
        put(Bytes.utf8(key), Bytes.utf8(value));
    }

    private void delete(String key) {
        KeyValue tombstone =
                new KeyValue(Bytes.utf8(key), Bytes.EMPTY, 0, history.size() + 2, 0, 0);
        history.add(StoredHistory.record(tombstone, 0));
    }

    private Path data(Consumer<Storage> more) {
        Path data = folder.resolve("data");
        Tool.make(
                "file",
                data,
                storage -> {
                    Batch batch = new Batch();
                    history.forEach(pair -> batch.put(Space.HISTORY, pair.key(), pair.value()));
                    meta.forEach(pair -> batch.put(Space.META, pair.key(), pair.value()));
                    storage.ordered().commit(batch, new AppliedState(1, 1, Bytes.EMPTY));
                    more.accept(storage);
                });
        return data;
    }

    private Tool.Result export(Path data, Object output) {
        // These directories have no Raft log.
        return Tool.run("export", data, "--allow-damaged", "--format", "h2", "--output", output);
    }

    private List<String> rows(String query) throws SQLException {
        String url = "jdbc:h2:" + folder.resolve("out") + ";ACCESS_MODE_DATA=r";
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url, "sa", "");
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            while (result.next()) {
                StringJoiner row = new StringJoiner(" ");
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(result.getString(i));
                }
                rows.add(row.toString());
            }
        }
        return rows;
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void keysHoldsTheLastRevisionOfEachLiveKey() throws SQLException {
        put("gone", "1");
        put("back", "1");
        // More revisions than one transaction takes.
        for (int i = 0; i < 4_500; i++) {
            put("hot", "v" + i);
        }
        delete("gone");
        delete("back");
        put("back", "");
        put("'); DROP TABLE keys; --", "größe");
        put("\\xff", "text");
        put(Bytes.wrap(new byte[] {-1}), Bytes.wrap(new byte[] {0, -1}));
        history.add(StoredHistory.mark(9_000));
        assertEquals(0, export(data(storage -> {}), folder.resolve("out")).code());

        assertEquals(
                List.of(
                        "'); DROP TABLE keys; -- größe null",
                        "\\x5cxff text null",
                        "\\xff null 00ff",
                        "back  null",
                        "hot v4499 null"),
                rows("SELECT key_text, value_text, RAWTOHEX(value_bytes) FROM keys ORDER BY 1"));
        assertEquals(
                List.of("FALSE 4506", "TRUE 2"),
                rows("SELECT deleted, COUNT(*) FROM revisions GROUP BY deleted ORDER BY 1"));
        assertEquals(List.of("9000"), rows("SELECT revision FROM export_info"));
    }

    @Test
    void aKeyJoinsItsLease() throws SQLException {
        history.add(
                StoredHistory.record(new KeyValue(Bytes.utf8("k"), Bytes.EMPTY, 2, 2, 1, 255), 0));
        meta =
                new StoredMeta(2, new TreeMap<>(Map.of(255L, 60L)), AuthState.INITIAL, List.of())
                        .encode();
        assertEquals(0, export(data(storage -> {}), folder.resolve("out")).code());

        assertEquals(
                List.of("k ff 60"),
                rows(
                        "SELECT key_text, id_hex, ttl_seconds FROM keys"
                                + " JOIN leases ON lease_id = id"));
        assertEquals(List.of("2"), rows("SELECT compact_revision FROM export_info"));
    }

    private static RegionStore.Write region(long id, Bytes start) {
        Region region =
                Region.newBuilder()
                        .setId(id)
                        .setStartKey(ByteString.copyFrom(start.toArray()))
                        .addPeers(Peer.newBuilder().setId(id).setStoreId(-1))
                        .build();
        return new RegionStore.Write(id, Bytes.wrap(region.toByteArray()));
    }

    private static Bytes id(String tag, long id) {
        return Bytes.utf8(tag).concat(Bytes.ofLong(id ^ Long.MIN_VALUE));
    }

    @Test
    void regionsHaveReadableKeysAndUnsignedIds() throws SQLException {
        Bytes table = id("t", 45);
        List<RegionStore.Write> regions =
                List.of(
                        region(1, EncodedKey.encode(table.concat(id("_r", 100)))),
                        region(2, EncodedKey.encode(table.concat(id("_i", 2)).concat(id("", 0)))),
                        region(3, EncodedKey.encode(Bytes.utf8("x\0\1\1").concat(table))),
                        new RegionStore.Write(4, Bytes.wrap(new byte[] {-1})),
                        region(-1, Bytes.utf8("raw")));
        Tool.Result result =
                export(data(storage -> storage.regions().write(regions)), folder.resolve("out"));

        assertTrue(result.err().contains("were skipped: 1"), result.err());
        assertEquals(
                List.of(
                        "1 t45_r100 null 45",
                        "2 t45_i2_\\x80\\x00\\x00\\x00\\x00\\x00\\x00\\x00 null 45",
                        "3 x257_t45 257 45",
                        "18446744073709551615 raw null null"),
                rows("SELECT id, start_key, keyspace_id, table_id FROM regions ORDER BY id"));
        assertEquals(
                List.of("18446744073709551615 Voter 4"),
                rows("SELECT store_id, role, COUNT(*) FROM peers GROUP BY store_id, role"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a;INIT=DROP ALL OBJECTS", "back\\slash", "mem:~ %20?ü"})
    void aPathIsNeverReadAsAUrl(String name) throws IOException, SQLException {
        put("key", "value");
        Path directory = Files.createDirectory(folder.resolve(name));
        Tool.Result result = export(data(storage -> {}), directory.resolve(name + ".mv.db"));

        assertEquals(0, result.code(), result.err());
        assertEquals(List.of(name + ".mv.db"), names(directory));
        assertEquals(Stream.of(name, "data").sorted().toList(), names(folder));
        Path file = Files.move(directory.resolve(name + ".mv.db"), folder.resolve("out.mv.db"));
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(List.of("key"), rows("SELECT key_text FROM keys"));
    }

    @Test
    void anUnusableOutputIsRefused() throws IOException {
        Path data = data(storage -> {});
        Path existing = Files.writeString(folder.resolve("old.mv.db"), "mine");
        Path link = Files.createSymbolicLink(folder.resolve("link"), data.resolve("log"));
        for (Object output :
                List.of(
                        "-",
                        folder,
                        existing,
                        folder.resolve("old"),
                        data.resolve("out"),
                        link.resolve("../out"))) {
            assertEquals(2, export(data, output).code(), output.toString());
        }
        assertEquals("mine", Files.readString(existing));
        assertEquals(List.of("data", "link", "old.mv.db"), names(folder));
    }

    @Test
    void aFailedExportLeavesNoFile() throws IOException {
        put("key", "value");
        history.add(new Pair(StoredHistory.mark(9).key(), Bytes.utf8("junk")));

        assertEquals(3, export(data(storage -> {}), folder.resolve("out")).code());
        assertEquals(List.of("data"), names(folder));
    }

    @Test
    void warnsThatTheFileHoldsSecrets() {
        put("/tidb/cdc/sink", "mysql://root:secret@db");
        Tool.Result result = export(data(storage -> {}), folder.resolve("out"));
        assertEquals(0, result.code(), result.err());
        assertTrue(result.err().matches("(?s).*warning: .*secrets.*"), result.err());
    }
}
