package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.pdtoolkit.tools.storage.Tool.block;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.tools.storage.ContentDecoder;
import org.pdtoolkit.tools.storage.OfflineException;

/**
 * Changes the blocks of a snapshot in pd-node's format, which exports share. The reader must report
 * the damage or decode the keys. An input is a list of blocks: type (1), length (2) and payload.
 * The test adds the checksums and the digest. The high bit of the first type selects the format
 * version.
 */
@Tag("long")
class SnapshotContentFuzzer {
    private static final int HEAD_BYTES = ContentFormat.MAGIC.length + Integer.BYTES;

    @TempDir private static Path directory;

    static Stream<byte[]> seeds() throws IOException {
        List<Command> commands =
                Snapshots.generate(1).stream()
                        .filter(command ->
                                !(command instanceof Command.Write) || command.encode().size() < 40)
                        .toList();
        ByteBuffer in =
                ByteBuffer.wrap(Files.readAllBytes(new Snapshots(directory).save(commands)));
        ByteBuffer seed = ByteBuffer.allocate(in.limit());
        in.position(HEAD_BYTES);
        for (byte type = in.get(); type != ContentFormat.END; type = in.get()) {
            byte[] payload = new byte[in.getInt()];
            in.get(payload).getInt();
            seed.put(type).putChar((char) payload.length).put(payload);
        }
        return Stream.of(Arrays.copyOf(seed.array(), seed.position()));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(
                ByteBuffer.allocate(HEAD_BYTES)
                        .put(ContentFormat.MAGIC)
                        .putInt(
                                input.length > 0 && input[0] < 0
                                        ? ContentFormat.VERSION_WITH_REGIONS
                                        : ContentFormat.VERSION)
                        .array());
        ByteBuffer in = ByteBuffer.wrap(input);
        while (in.remaining() > Character.BYTES) {
            byte type = (byte) (in.get() & Byte.MAX_VALUE);
            byte[] payload = new byte[Math.min(in.getChar(), in.remaining())];
            in.get(payload);
            out.writeBytes(block(type, payload));
        }
        out.writeBytes(
                block((byte) ContentFormat.END, ContentFormat.sha256().digest(out.toByteArray())));
        try {
            decode(out.toByteArray(), new ContentEncoder());
            decode(out.toByteArray(), new ContentToKv(new Snapshots.Data()));
        } catch (OfflineException | StorageException.Corrupt reported) {
            assertNotNull(reported.getMessage());
        }
    }

    private static void decode(byte[] content, ContentSink sink) throws IOException {
        ContentDecoder.decodeSnapshot("snapshot", new ByteArrayInputStream(content), sink);
    }
}
