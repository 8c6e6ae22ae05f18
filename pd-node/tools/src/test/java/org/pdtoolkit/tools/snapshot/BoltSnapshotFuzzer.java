package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.tools.bbolt.BoltChecksums;
import org.pdtoolkit.tools.bbolt.BoltWriter;
import org.pdtoolkit.tools.storage.OfflineException;

/**
 * Changes a snapshot in etcd's format. The reader must report the damage, or else return data that
 * survives a conversion to that format.
 *
 * <p>The file is mostly padding, so an input is a list of changes: a position among the used bytes
 * (2), and a new value (1). The test repairs the checksums of the meta pages.
 */
@Tag("long")
class BoltSnapshotFuzzer {
    private static final int PAGE_BYTES = 4_096;
    private static final int CHANGE_BYTES = 3;

    /** The distance to a byte that is not zero within which a zero may be part of a field. */
    private static final int FIELD_BYTES = 16;

    @TempDir private static Path directory;
    private static byte[] original;
    private static int[] used;

    static Stream<byte[]> seeds() {
        return Stream.of(new byte[0], new byte[] {1, 0, 1}, new byte[10 * CHANGE_BYTES]);
    }

    @BeforeAll
    static void createSample() throws IOException {
        Snapshots snapshots = new Snapshots(directory);
        List<Command> commands =
                Snapshots.generate(1).stream()
                        .filter(command -> command.encode().size() < 150)
                        .toList();
        original = encode(Snapshots.decode(snapshots.save(commands)));
        used =
                IntStream.range(0, original.length)
                        .filter(at ->
                                IntStream.range(Math.max(0, at - FIELD_BYTES), at + 1)
                                        .anyMatch(near -> original[near] != 0))
                        .toArray();
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws IOException {
        byte[] file = original.clone();
        ByteBuffer changes = ByteBuffer.wrap(input);
        while (changes.remaining() >= CHANGE_BYTES) {
            file[used[changes.getChar() % used.length]] = changes.get();
        }
        for (int page = 0; page < 2; page++) {
            BoltChecksums.seal(ByteBuffer.wrap(file).slice(page * PAGE_BYTES, PAGE_BYTES));
        }
        Snapshots.Data data;
        try {
            data = decode(file);
        } catch (OfflineException reported) {
            return;
        }
        Snapshots.Data again = decode(encode(data));
        assertEquals(data.changes, again.changes);
        assertEquals(data.meta.encode(), again.meta.encode());
    }

    private static Snapshots.Data decode(byte[] file) throws IOException {
        return Snapshots.decode(Files.write(directory.resolve("db"), file));
    }

    private static byte[] encode(Snapshots.Data data) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BoltWriter.write(
                out,
                database -> {
                    EtcdEncoder encoder = new EtcdEncoder(database);
                    for (int i = 0; i < data.changes.size(); i++) {
                        encoder.change(data.changes.get(i), data.subs.get(i));
                    }
                    encoder.end(data.meta);
                });
        return out.toByteArray();
    }
}
