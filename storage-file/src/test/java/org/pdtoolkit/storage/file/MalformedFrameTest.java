package org.pdtoolkit.storage.file;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;

/** Checks that a frame with valid checksums but an invalid field is reported as corruption. */
class MalformedFrameTest {
    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(ints = {-1, 1_000, Integer.MAX_VALUE})
    void aWrongLengthOfTheMetadataIsReported(int length) throws IOException {
        assertCorrupt(
                frame -> frame.putInt(Frame.HEADER + LogBody.STATE_BYTES - Integer.BYTES, length));
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "72057594037927936, 0", "-5, -5", "0, -2", "0, 9223372036854775807"})
    void impossibleBoundsOfTheLogAreCorruption(long base, long last) throws IOException {
        assertCorrupt(
                frame -> frame.putLong(Frame.HEADER + 32, base).putLong(Frame.HEADER + 48, last));
    }

    /** Changes the state frame of a new log, and repairs its checksum. */
    private void assertCorrupt(Consumer<ByteBuffer> change) throws IOException {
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
        change.accept(frame);
        Frame.seal(
                frame, salt, FileHeader.BYTES, header.sequence(), header.durable(), header.chain());
        Files.write(segment, file.array());

        assertThrows(StorageException.Corrupt.class, this::open);
    }

    private Storage open() {
        return new FileStorageProvider().open(directory, Map.of());
    }
}
