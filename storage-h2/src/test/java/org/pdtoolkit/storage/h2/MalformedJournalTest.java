package org.pdtoolkit.storage.h2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/** Checks that a journal with valid checksums but invalid fields is reported as corruption. */
class MalformedJournalTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @ParameterizedTest
    @CsvSource({
        "1, 1, 0, 23901, 0",
        "1, 1, 0, -1, 0",
        "1, 1, 0, 0, 4097",
        "1, 1, 0, 4000, 0",
        "1, 1000000, 0, 0, 0",
        "1, 1, -1, 0, 0",
        "-1, 0, 0, 0, 0",
        "9223372036854775807, 0, 0, 0, 0"
    })
    void aBatchWithAnInvalidFieldIsReported(
            long length, int count, long number, short head, short tail) throws IOException {
        open().close();
        long salt = ByteBuffer.wrap(Files.readAllBytes(disk.path("/file"))).getLong(12);
        Path path = disk.path("/file" + BlockFile.JOURNAL);
        FileChannel channel =
                FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try (Journal journal =
                new Journal(path, channel, salt, 8_192, JournalScan.scan(path, channel, salt))) {
            journal.startRound(ByteBuffer.allocate(12));
            ByteBuffer batch = ByteBuffer.allocate(24).putLong(length).putInt(count);
            journal.append(batch.putLong(number).putShort(head).putShort(tail).flip());
        }
        assertThrows(StorageException.Corrupt.class, this::open);
    }

    @Test
    void aFileThatTheJournalLeavesEmptyCanBeRead() throws IOException {
        try (BlockFile file = open()) {
            assertEquals(0, file.read(0, 0).remaining());
        }
    }

    private BlockFile open() throws IOException {
        return BlockFile.open(disk.path("/file"), 8_192, FileChannel::open);
    }
}
