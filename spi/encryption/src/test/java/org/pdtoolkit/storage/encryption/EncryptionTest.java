package org.pdtoolkit.storage.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.storage.encryption.EncryptedProvider.key;

import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/** Tests what the kit cannot know: secrecy, keys, and the binding of records to their places. */
class EncryptionTest {
    private static final Bytes SECRET = Bytes.utf8("marked-secret");
    private static final Bytes KEY = Bytes.utf8("k");
    private static final AppliedState APPLIED = new AppliedState(1, 1, Bytes.EMPTY);
    private static final Encryption FIRST = Encryption.with(key('a'));
    private static final Encryption SECOND = Encryption.with(key('b'));

    @TempDir private Path folder;
    private StorageProvider backend = EncryptedProvider.backend("file");

    private Storage open(Encryption encryption, Path directory) {
        return encryption.open(backend, directory, Map.of());
    }

    private Path fill(Encryption encryption, Path directory) throws IOException {
        try (Storage storage = open(encryption, directory)) {
            storage.log().initialize(KEY);
            storage.log().append(new HardState(1, 0, 1), List.of(new LogRecord(1, 1, 0, SECRET)));
            storage.ordered()
                    .replace(
                            List.of(new Batch.Write(Space.HISTORY, KEY, SECRET)).iterator(),
                            APPLIED);
            storage.ordered().commit(new Batch().put(Space.META, KEY, SECRET), APPLIED);
            storage.regions().write(List.of(new RegionStore.Write(1, SECRET)));
            try (SnapshotStore.Writer writer = storage.snapshots().create(1, 1)) {
                writer.stream().write(SECRET.toArray());
                writer.publish();
            }
        }
        return directory;
    }

    private void assertReadable(Encryption encryption, Path directory) {
        try (Storage storage = open(encryption, directory);
                OrderedStore.View view = storage.ordered().view()) {
            assertEquals(SECRET, view.get(Space.META, KEY));
        }
    }

    private static Map<Path, String> contents(Path directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    private static long filesWithSecret(Path directory) throws IOException {
        return contents(directory).values().stream()
                .filter(text -> text.contains(SECRET.toUtf8()))
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void noFileShowsARecord(String name) throws IOException {
        backend = EncryptedProvider.backend(name);
        assertTrue(filesWithSecret(fill(Encryption.OFF, folder.resolve("plain"))) >= 4);
        assertEquals(0, filesWithSecret(fill(FIRST, folder.resolve("encrypted"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void aMismatchIsRefusedAndChangesNothing(String name) throws IOException {
        backend = EncryptedProvider.backend(name);
        Path encrypted = fill(FIRST, folder.resolve("encrypted"));
        Path plain = fill(Encryption.OFF, folder.resolve("plain"));
        Path third = Files.writeString(folder.resolve("third"), "c".repeat(64));
        Map<Path, String> before = contents(folder);

        assertRefused(Encryption.OFF, encrypted, "encryption is not configured");
        assertRefused(SECOND, encrypted, "wrong master key");
        assertRefused(
                new Encryption(SECOND.key(), Optional.of(third)), encrypted, "wrong master key");
        assertRefused(
                new Encryption(SECOND.key(), Optional.of(folder.resolve("absent"))),
                encrypted,
                "no such file");
        assertRefused(FIRST, plain, "storage convert");

        assertEquals(before, contents(folder));
    }

    private void assertRefused(Encryption encryption, Path directory, String words) {
        for (Executable open :
                List.<Executable>of(
                        () -> open(encryption, directory),
                        () -> encryption.openUnchanged(backend, directory, Map.of()))) {
            String message = assertThrows(StorageException.Incompatible.class, open).getMessage();
            assertTrue(message.contains(words), message);
        }
    }

    @Test
    void eitherMarkKeepsTheDirectoryFromOpeningAsPlainOrNew() throws IOException {
        Path data = fill(FIRST, folder.resolve("data"));
        assertTrue(Files.readString(data.resolve("FORMAT")).contains("file--needs-encryption"));
        Files.delete(data.resolve("FORMAT"));
        assertRefused(Encryption.OFF, data, "is encrypted");
        assertReadable(FIRST, data);

        Files.delete(data.resolve(Encryption.KEY_FILE));
        assertRefused(Encryption.OFF, data, "is encrypted");
        assertThrows(StorageException.Corrupt.class, () -> open(FIRST, data));
    }

    @Test
    void aChangeOfTheMasterKeySurvivesAPowerLossAtEveryStep() throws IOException {
        SimulatedDisk filled = new SimulatedDisk();
        fill(FIRST, filled.path("/data"));
        Encryption changing =
                new Encryption(
                        SECOND.key(),
                        Optional.of(
                                Files.writeString(folder.resolve("old"), "A".repeat(64) + "\r\n")));
        int step = 0;
        SimulatedDisk disk;
        do {
            disk = filled.afterKill();
            disk.losePowerAt(++step);
            try {
                open(changing, disk.path("/data")).close();
            } catch (RuntimeException | SimulatedDisk.PowerLoss e) {
                assertTrue(disk.lostPower(), e::toString);
            }
            for (Survivors survivors : Survivors.values()) {
                SimulatedDisk left = disk.afterPowerLoss(survivors, step);
                assertReadable(changing, left.path("/data"));
                Path later = left.afterPowerLoss(Survivors.NONE, 0).path("/data");
                assertReadable(SECOND, later);
                assertRefused(FIRST, later, "wrong master key");
            }
        } while (disk.lostPower());
        assertTrue(step > 4, "steps: " + step);
    }

    @Test
    void aChangeOfTheMasterKeyRewritesOnlyTheKeyFile() throws IOException {
        Path data = fill(FIRST, folder.resolve("data"));
        Path old = Files.writeString(folder.resolve("old"), "a".repeat(64));
        assertReadable(FIRST, data);
        Map<Path, String> before = contents(data);

        assertReadable(new Encryption(SECOND.key(), Optional.of(old)), data);

        Map<Path, String> after = contents(data);
        after.entrySet().removeAll(before.entrySet());
        assertEquals(Set.of(data.resolve(Encryption.KEY_FILE)), after.keySet());
        Files.delete(old);
        assertReadable(new Encryption(SECOND.key(), Optional.of(old)), data);
    }

    @Test
    void aRecordThatIsMovedWithValidChecksumsIsRefused() throws IOException {
        Path data = fill(FIRST, folder.resolve("data"));
        Bytes other = Bytes.utf8("other");
        try (Storage raw = backend.open(data, Map.of());
                OrderedStore.View view = raw.ordered().view()) {
            Bytes value = view.get(Space.META, KEY);
            raw.ordered()
                    .commit(
                            new Batch()
                                    .put(Space.META, other, value)
                                    .put(Space.HISTORY, KEY, value),
                            APPLIED);
            raw.log()
                    .append(
                            new HardState(1, 0, 1),
                            List.of(
                                    new LogRecord(
                                            1, 2, 0, raw.log().read(1, 2, 0).getFirst().data())));
            List<RegionStore.Write> moved = new ArrayList<>();
            raw.regions().load((id, record) -> moved.add(new RegionStore.Write(2, record)));
            raw.regions().write(moved);
            try (InputStream in = raw.snapshots().read(raw.snapshots().latest().orElseThrow());
                    SnapshotStore.Writer writer = raw.snapshots().create(2, 1)) {
                in.transferTo(writer.stream());
                writer.publish();
            }
        }
        try (Storage storage = open(FIRST, data);
                OrderedStore.View view = storage.ordered().view();
                InputStream snapshot =
                        storage.snapshots().read(storage.snapshots().latest().orElseThrow())) {
            assertThrows(StorageException.Corrupt.class, () -> view.get(Space.META, other));
            assertThrows(
                    StorageException.Corrupt.class,
                    () -> view.scan(Space.HISTORY, null, null).next());
            assertThrows(StorageException.Corrupt.class, () -> storage.log().read(2, 3, 0));
            assertThrows(StorageException.Corrupt.class, snapshot::read);
            RegionStore.Loaded loaded = storage.regions().load((id, value) -> assertEquals(1, id));
            assertEquals(1, loaded.regions());
            assertTrue(loaded.damage().isPresent());
        }
    }

    @Test
    void aKeyEncryptsOnlyItsShareOfRecords() {
        byte[] secret = DataKey.newSecret();
        DataKey writer = new DataKey(secret, 10);
        DataKey reader = new DataKey(secret);
        Map<Integer, Integer> uses = new TreeMap<>();
        for (int i = 0; i < 50; i++) {
            Bytes record = writer.encrypt(SECRET, new byte[0]);
            assertEquals(SECRET.size() + RecordCipher.OVERHEAD_BYTES, record.size());
            assertEquals(SECRET, reader.decrypt(record, new byte[0]));
            uses.merge(record.asByteBuffer().getInt(1), 1, Integer::sum);
        }
        assertEquals(List.of(10, 10, 10, 10, 10), List.copyOf(uses.values()));
    }

    @Test
    void theSizeOfAStreamGivesThatOfItsContent() {
        AesGcmHkdfStreaming streams = new DataKey(DataKey.newSecret()).streams();
        for (int bytes = 0; bytes < 70_000; bytes++) {
            assertEquals(bytes, DataKey.contentBytes(streams.expectedCiphertextSize(bytes)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 63, 65, 128})
    void aMalformedMasterKeyIsNotQuoted(int digits) throws IOException {
        Path file = Files.writeString(folder.resolve("key"), "e".repeat(digits));
        String message =
                assertThrows(StorageException.Incompatible.class, () -> MasterKey.read(file))
                        .getMessage();
        assertTrue(message.contains("64 hexadecimal digits") && !message.contains("eeee"), message);
    }

    @Test
    void aScratchFileReadsAtAnyPosition() throws IOException {
        byte[] content = new byte[100_000];
        new Random(1).nextBytes(content);
        try (SeekableByteChannel copy = ScratchFile.copyOf(new ByteArrayInputStream(content))) {
            assertEquals(content.length, copy.size());
            for (int at : new int[] {90_000, 0, 16_300, 49_100}) {
                ByteBuffer piece = ByteBuffer.allocate(1_000);
                copy.position(at).read(piece);
                assertEquals(ByteBuffer.wrap(content, at, 1_000), piece.flip());
            }
        }
    }
}
