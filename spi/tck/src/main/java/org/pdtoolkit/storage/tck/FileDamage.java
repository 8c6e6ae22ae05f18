package org.pdtoolkit.storage.tck;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** What a clean-up job, an incomplete copy or a bad disk does to a file. */
public enum FileDamage {
    DELETED,
    /** Truncated to no bytes. */
    EMPTIED,
    /** Truncated to half of its content, not counting preallocated zeros. */
    HALVED,
    /** Truncated by the last bytes of its content. */
    SHORTENED,
    FLIPPED_AT_START,
    FLIPPED_IN_MIDDLE,
    FLIPPED_AT_END;

    /** Damages the file. Truncation and bit flips keep its inode. */
    public void apply(Path file) throws IOException {
        if (this == DELETED) {
            Files.delete(file);
            return;
        }
        byte[] content = Files.readAllBytes(file);
        int used = content.length;
        while (used > 0 && content[used - 1] == 0) {
            used--;
        }
        if (used == 0) {
            return;
        }
        int at =
                switch (this) {
                    case DELETED, EMPTIED, FLIPPED_AT_START -> 0;
                    case HALVED, FLIPPED_IN_MIDDLE -> used / 2;
                    case SHORTENED -> Math.max(0, used - 9);
                    case FLIPPED_AT_END -> used - 1;
                };
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (isFlip()) {
                channel.write(ByteBuffer.wrap(new byte[] {(byte) (content[at] ^ 4)}), at);
            } else {
                channel.truncate(at);
            }
        }
    }

    public boolean isFlip() {
        return this == FLIPPED_AT_START || this == FLIPPED_IN_MIDDLE || this == FLIPPED_AT_END;
    }
}
