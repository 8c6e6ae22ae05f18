package org.pdtoolkit.storage.h2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/**
 * Replaces the journal of a block file, with repaired checksums. The file must report the damage,
 * or else hold the same blocks after a checkpoint.
 */
@Tag("long")
class JournalFuzzer {
    private static final String FILE = "/state.h2";
    private static final int BLOCKS_READ_MAX = 16;
    private static byte[] blocks;
    private static byte[] journal;

    private static BlockFile open(SimulatedDisk disk) throws IOException {
        return BlockFile.open(disk.path(FILE), 8_192, FileChannel::open);
    }

    static Stream<byte[]> seeds() {
        return Stream.of(journal);
    }

    @BeforeAll
    static void createSample() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        try (BlockFile file = open(disk)) {
            for (int i = 0; i < 3; i++) {
                file.write(
                        (long) i * BlockFile.BLOCK,
                        ByteBuffer.allocate(BlockFile.BLOCK).put(0, (byte) 7));
                file.force();
                if (i == 0) {
                    file.checkpoint();
                }
            }
        }
        blocks = Files.readAllBytes(disk.path(FILE));
        journal = Files.readAllBytes(disk.path(FILE + BlockFile.JOURNAL));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws IOException {
        ByteBuffer sealed = ByteBuffer.wrap(input.clone());
        long salt = ByteBuffer.wrap(blocks).getLong(12);
        boolean intact = true;
        for (int at = 0; at + Journal.SECTOR <= input.length; at += Journal.SECTOR) {
            // A sector with an odd last byte keeps its checksum.
            int index = sealed.getInt(at + 4);
            if (index >= 0
                    && index < sealed.getInt(at + 8)
                    && input[at + Journal.SECTOR - 1] % 2 == 0) {
                sealed.putInt(at, Journal.crc(salt, at / Journal.SECTOR, input, at));
            } else {
                intact &=
                        sealed.slice(at, Journal.SECTOR)
                                .equals(ByteBuffer.allocate(Journal.SECTOR));
            }
        }
        SimulatedDisk disk = new SimulatedDisk();
        Files.write(disk.path(FILE), blocks);
        Files.write(disk.path(FILE + BlockFile.JOURNAL), sealed.array());
        ByteBuffer first;
        try (BlockFile file = open(disk)) {
            first = read(file);
            if (file.length() > first.limit()) {
                return; // The simulated disk has no sparse files.
            }
            file.checkpoint();
        } catch (StorageException.Corrupt reported) {
            return;
        }
        try (BlockFile file = open(disk)) {
            assertEquals(first, read(file));
        } catch (StorageException.Corrupt reported) {
            // The checkpoint moves the end of the journal, which may expose a damaged sector.
            assertFalse(intact, reported::toString);
        }
    }

    private static ByteBuffer read(BlockFile file) throws IOException {
        return file.read(0, (int) Math.min(file.length(), BLOCKS_READ_MAX * BlockFile.BLOCK));
    }
}
