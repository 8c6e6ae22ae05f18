package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.auth.AuthState;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.tools.bbolt.BoltWriter;
import org.pdtoolkit.tools.snapshot.SnapshotFile.DigestCheck;
import org.pdtoolkit.tools.storage.OfflineException;
import org.pdtoolkit.tools.storage.Tool;

/** Converts generated stores to etcd's format and restores them. */
class EtcdFormatTest {
    private static final Bytes KEY = Bytes.utf8("k");

    @TempDir Path directory;
    private Snapshots snapshots;

    @BeforeEach
    void setUp() {
        snapshots = new Snapshots(directory);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aRoundTripKeepsEveryRecord(long seed) throws IOException {
        Path original = snapshots.save(Snapshots.generate(seed));
        Path converted = snapshots.convert(original);
        Path restored = snapshots.saveDirectory(snapshots.restore(converted));

        Snapshots.Data before = Snapshots.decode(original);
        Snapshots.Data after = Snapshots.decode(restored);
        assertEquals(before.changes, after.changes);
        assertEquals(before.subs, after.subs);
        assertEquals(before.meta.encode(), after.meta.encode());
        assertEquals(3, after.meta.leases().size());
        assertEquals(3, after.meta.auth().roleMap().get("r").size());
        assertEquals(seed % 2 == 0, after.meta.auth().enabled());
        assertEquals(seed % 3 == 0, after.meta.compactRevision() < 0);
        assertEquals(1, after.meta.alarms().size());
        assertArrayEquals(
                Files.readAllBytes(converted), Files.readAllBytes(snapshots.convert(restored)));
    }

    @Test
    void anEmptyStoreMakesTheRoundTrip() throws IOException {
        Path restored = snapshots.restore(snapshots.convert(snapshots.save(List.of())));
        Snapshots.load(restored, machine -> assertEquals(1, machine.revision()));
    }

    @Test
    void theRevisionSurvivesTheCompactionOfItsRecord() throws IOException {
        Path file = etcdFile(9, put(4, 1));
        Path restored = snapshots.restore(file);
        Path again = snapshots.restore(snapshots.convert(snapshots.saveDirectory(restored)));
        for (Path data : List.of(restored, again)) {
            Snapshots.load(
                    data,
                    machine -> {
                        assertEquals(9, machine.revision());
                        assertEquals(9, machine.compactRevision());
                        assertEquals(1, machine.keys());
                    });
        }
        Snapshots.load(
                snapshots.restore(file, "--bump-revision=100", "--mark-compacted"),
                machine -> assertEquals(109, machine.compactRevision()));
    }

    @Test
    void aGapAfterTheCompactRevisionIsRefused() throws IOException {
        assertEquals(2, Snapshots.decode(etcdFile(5, put(3, 1), put(6, 2))).changes.size());
        Path file = etcdFile(5, put(3, 1), put(7, 2));
        String message =
                assertThrows(OfflineException.class, () -> Snapshots.decode(file)).getMessage();
        assertTrue(message.contains("revision 7/0 follows a gap"), message);
    }

    @Test
    void aCopyOfTheDatabaseNeedsSkipHashCheck() throws IOException {
        byte[] saved = Files.readAllBytes(etcdFile(-1, put(2, 1)));
        // etcd grows its file ahead of the pages in use.
        byte[] content = Arrays.copyOf(saved, saved.length - 32);
        Path copy = snapshots.write(Arrays.copyOf(content, content.length + 65_536));

        Tool.Result status = Tool.snapshot("status", copy);
        assertEquals(0, status.code(), status.err());
        assertTrue(status.err().startsWith("warning: the file has no digest"), status.err());
        assertEquals(3, Tool.snapshotOn(content, "status", "-").code());
        Tool.Result refused = Snapshots.tryRestore(copy, directory.resolve("data"));
        assertEquals(3, refused.code());
        assertTrue(refused.err().contains("--skip-hash-check"), refused.err());
        Snapshots.load(
                snapshots.restore(copy, "--skip-hash-check"),
                machine -> assertEquals(1, machine.keys()));

        Path cut = snapshots.write(Arrays.copyOf(content, content.length - 4_096));
        assertTrue(Tool.snapshot("status", cut).err().contains("the file is truncated: it has "));
    }

    @Test
    void keysAreCountedInPartsWhenTheyDoNotFitInMemory() throws IOException {
        Path file = snapshots.convert(snapshots.save(Snapshots.generate(1)));
        try (SnapshotFile snapshot =
                SnapshotFile.open(
                        Path.of("-"),
                        new ByteArrayInputStream(Files.readAllBytes(file)),
                        DigestCheck.REQUIRED)) {
            long inParts = SnapshotSummary.of(snapshot, 500).keys();
            assertTrue(inParts > 10);
            assertEquals(SnapshotSummary.of(snapshot, Long.MAX_VALUE).keys(), inParts);
            Snapshots.load(
                    snapshots.restore(file), machine -> assertEquals(machine.keys(), inParts));
        }
    }

    @Test
    void convertRefusesBadInputAndKeepsTheOutput() throws IOException {
        Path ours = snapshots.save(List.of(Snapshots.put(KEY, KEY)));
        byte[] saved = Files.readAllBytes(ours);
        Path out = Files.writeString(directory.resolve("out.db"), "earlier");
        assertRefused(2, "expected etcd", ours, "h2", out);
        assertRefused(2, "must not be the input", ours, "etcd", ours);
        assertRefused(2, "already in etcd's format", snapshots.convert(ours), "etcd", out);
        byte[] content = Arrays.copyOf(saved, saved.length - 32);
        assertRefused(3, "truncated", snapshots.write(content), "etcd", out);
        content[40] ^= 1;
        assertRefused(3, "checksum", snapshots.write(Snapshots.withDigest(content)), "etcd", out);
        assertEquals("earlier", Files.readString(out));
        assertArrayEquals(saved, Files.readAllBytes(ours));
        String[] names = directory.toFile().list();
        assertFalse(Arrays.stream(names).anyMatch(name -> name.startsWith("out.db.")));
    }

    private static void assertRefused(int code, String cause, Path file, String to, Path out) {
        Tool.Result result = Tool.snapshot("convert", file, "--to", to, "--output", out);
        assertEquals(code, result.code(), result.err());
        assertTrue(result.err().contains(cause), result.err());
    }

    private static KeyValue put(long revision, long version) {
        return new KeyValue(KEY, KEY, 2, revision, version, 0);
    }

    private Path etcdFile(long compactRevision, KeyValue... changes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StoredMeta meta =
                new StoredMeta(compactRevision, new TreeMap<>(), AuthState.INITIAL, List.of());
        BoltWriter.write(
                out,
                database -> {
                    EtcdEncoder encoder = new EtcdEncoder(database);
                    for (KeyValue change : changes) {
                        encoder.change(change, 0);
                    }
                    encoder.end(meta);
                });
        return snapshots.write(Snapshots.withDigest(out.toByteArray()));
    }
}
