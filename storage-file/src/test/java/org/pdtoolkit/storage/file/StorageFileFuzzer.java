package org.pdtoolkit.storage.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.Picture;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/**
 * Replaces one file of a data directory. The storage must report the damage, or else be readable
 * and hold the same data when it is opened again.
 *
 * <p>An input is one byte that selects the file, and then the file's content. The test repairs the
 * checksums unless that byte is negative.
 */
@Tag("long")
class StorageFileFuzzer {
    private static final String HOME = "/data";
    private static final Map<String, String> OPTIONS = Map.of("segment-bytes", "1024");
    private static final Map<String, byte[]> FILES = sample();
    private static final List<String> NAMES =
            FILES.keySet().stream()
                    .filter(name -> name.matches(".*\\.(log|state|snap|regions)"))
                    .toList();

    private static Storage open(SimulatedDisk disk) {
        return new FileStorageProvider().open(disk.path(HOME), OPTIONS);
    }

    private static Map<String, byte[]> sample() {
        SimulatedDisk disk = new SimulatedDisk();
        Map<String, byte[]> files = new TreeMap<>();
        try {
            try (Storage storage = open(disk)) {
                fill(storage);
            }
            for (Path file : disk.files().keySet()) {
                files.put(file.toString(), Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return files;
    }

    private static void fill(Storage storage) throws IOException {
        Bytes value = Bytes.utf8("value");
        storage.log().initialize(value);
        storage.regions().load((id, region) -> {});
        for (long i = 1; i <= 10; i++) {
            storage.log()
                    .append(new HardState(1, 1, i - 1), List.of(new LogRecord(1, i, 0, value)));
            Batch batch =
                    new Batch()
                            .put(Space.HISTORY, Bytes.ofLong(i), value)
                            .delete(Space.HISTORY, Bytes.ofLong(i - 2));
            storage.ordered().commit(batch, new AppliedState(i, 1, value));
            storage.regions()
                    .write(List.of(new RegionStore.Write(i % 4, i % 3 == 0 ? null : value)));
        }
        storage.log().append(new HardState(2, 1, 9), List.of(new LogRecord(2, 10, 0, value)));
        storage.log().compact(2);
        try (SnapshotStore.Writer writer = storage.snapshots().create(3, 1)) {
            writer.stream().write(value.toArray());
            writer.publish();
        }
    }

    static Stream<byte[]> seeds() {
        return IntStream.range(0, NAMES.size())
                .mapToObj(i ->
                        Bytes.wrap(new byte[] {(byte) i})
                                .concat(Bytes.wrap(FILES.get(NAMES.get(i))))
                                .toArray());
    }

    /** Shows that the test computes the checksums as the storage does. */
    @BeforeAll
    static void sealingKeepsValidFiles() {
        for (String name : NAMES) {
            byte[] sealed = FILES.get(name).clone();
            seal(name, ByteBuffer.wrap(sealed));
            assertArrayEquals(FILES.get(name), sealed, name);
        }
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws IOException {
        if (input.length == 0) {
            return;
        }
        String name = NAMES.get((input[0] & Byte.MAX_VALUE) % NAMES.size());
        byte[] content = Arrays.copyOfRange(input, 1, input.length);
        if (input[0] >= 0) {
            seal(name, ByteBuffer.wrap(content));
        }
        SimulatedDisk disk = new SimulatedDisk();
        for (Map.Entry<String, byte[]> file : FILES.entrySet()) {
            Path path = disk.path(file.getKey());
            Files.createDirectories(path.getParent());
            Files.write(path, file.getKey().equals(name) ? content : file.getValue());
        }
        List<Object> first;
        try {
            first = read(disk);
        } catch (StorageException.Corrupt | StorageException.Incompatible reported) {
            return;
        }
        assertEquals(first, read(disk));
    }

    private static List<Object> read(SimulatedDisk disk) {
        try (Storage storage = open(disk)) {
            Map<Long, Bytes> regions = new TreeMap<>();
            storage.regions().load(regions::put);
            return List.of(Picture.of(storage), regions);
        }
    }

    private static void seal(String name, ByteBuffer file) {
        if (name.endsWith(".regions")) {
            sealRegions(file);
        } else if (file.limit() >= FileHeader.BYTES) {
            int crc = crc(file.slice(0, FileHeader.BYTES - Integer.BYTES));
            file.putInt(FileHeader.BYTES - Integer.BYTES, crc);
            if (name.endsWith(".snap")) {
                sealBlocks(file, crc);
            } else {
                sealFrames(file, crc);
            }
        }
    }

    private static void sealFrames(ByteBuffer file, int headerCrc) {
        int chain = headerCrc;
        int at = FileHeader.BYTES;
        while (file.limit() - at >= Frame.OVERHEAD && file.getInt(at) != 0) {
            int room = file.limit() - at - Frame.OVERHEAD;
            int length = Math.min(file.getInt(at + 4) & Integer.MAX_VALUE, room) & -8;
            ByteBuffer frame = file.slice(at, Frame.OVERHEAD + length).limit(Frame.HEADER + length);
            chain =
                    Frame.seal(
                            frame,
                            file.getLong(24),
                            at,
                            frame.getLong(8),
                            frame.getLong(16),
                            chain);
            at += Frame.OVERHEAD + length;
        }
    }

    private static void sealBlocks(ByteBuffer file, int headerCrc) {
        int chain = headerCrc;
        int at = FileHeader.BYTES;
        while (file.limit() - at >= SnapshotFormat.BLOCK_HEADER) {
            int length = file.getInt(at) == 0 ? Long.BYTES : file.getInt(at);
            int from = at + SnapshotFormat.BLOCK_HEADER;
            if (length < 0 || length > file.limit() - from) {
                return;
            }
            ByteBuffer field = file.slice(at, file.getInt(at) == 0 ? 0 : Integer.BYTES);
            chain =
                    crc(
                            ByteBuffer.allocate(Integer.BYTES).putInt(0, chain),
                            field,
                            file.slice(from, length));
            file.putInt(at + Integer.BYTES, chain);
            at = from + length;
        }
    }

    /** Follows the layout in {@code RegionRecord}, for file number 1. */
    private static void sealRegions(ByteBuffer file) {
        for (int at = 0; at + 20 <= file.limit(); at += 16) {
            int length = Math.max(0, file.getInt(at + 8));
            if (file.get(at) == 'P' && length <= file.limit() - at - 20) {
                long place = (1L << 32 | at) * 0x9E3779B97F4A7C15L;
                file.putInt(at + 4, crc(file.slice(at + 8, 12 + length)) ^ (int) (place >>> 32));
            }
        }
    }

    private static int crc(ByteBuffer... parts) {
        CRC32C crc = new CRC32C();
        Arrays.stream(parts).forEach(crc::update);
        return (int) crc.getValue();
    }
}
