package org.pdtoolkit.storage.file;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;

/**
 * Checks that a frame with valid checksums but an invalid length field is reported as corruption.
 */
class MalformedFrameTest {
    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(ints = {-1, 1_000, Integer.MAX_VALUE})
    void aWrongLengthOfTheMetadataIsReported(int length) throws IOException {
        try (Storage storage = open()) {
            storage.log().initialize(Bytes.utf8("metadata"));
        }
        Path segment;
        try (Stream<Path> files = Files.walk(directory)) {
            segment =
                    files.filter(file -> file.toString().endsWith(LogSegments.SUFFIX))
                            .findFirst()
                            .orElseThrow();
        }
        ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(segment));
        long salt = file.getLong(24);
        ByteBuffer frame = file.position(FileHeader.BYTES).slice();
        Frame.Header header = Frame.header(frame, 0, salt, FileHeader.BYTES);
        frame.limit(Frame.HEADER + header.length());
        frame.putInt(Frame.HEADER + LogBody.STATE_BYTES - Integer.BYTES, length);
        Frame.seal(
                frame, salt, FileHeader.BYTES, header.sequence(), header.durable(), header.chain());
        Files.write(segment, file.array());

        assertThrows(StorageException.Corrupt.class, this::open);
    }

    private Storage open() {
        return new FileStorageProvider().open(directory, Map.of());
    }
}
