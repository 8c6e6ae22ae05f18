package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Fuse;

/**
 * The first 48 bytes of every log, state and snapshot file, big endian.
 *
 * <pre>
 *  0        8          12     16        24      32               40      44       48
 *  +--------+----------+------+---------+-------+----------------+-------+--------+
 *  | kind   | version  | zero | number  | salt  | first sequence | chain | crc32c |
 *  | 8 text | u32      | u32  | u64     | u64   | u64            | u32   | u32    |
 *  +--------+----------+------+---------+-------+----------------+-------+--------+
 * </pre>
 *
 * <p>The CRC covers bytes 0..43. The header is synced before the file is renamed to its final name,
 * so a crash never tears it.
 *
 * @param kind the file type
 * @param number segment number, generation or snapshot index; must match the file name
 * @param salt a random value included in every frame checksum, so that bytes from another file or
 *     inside a stored value are never mistaken for a frame
 * @param firstSequence sequence number of the first frame; in a snapshot, the term
 * @param chain checksum of the last frame of the previous file, or 0 if there is none
 */
record FileHeader(Kind kind, long number, long salt, long firstSequence, int chain) {
    static final int BYTES = 48;
    static final int VERSION = 1;

    /** The file type, identified by the magic number in the first eight bytes. */
    enum Kind {
        LOG(0x5044_544b_4c4f_470aL), // "PDTKLOG\n"
        STATE(0x5044_544b_5354_410aL), // "PDTKSTA\n"
        SNAPSHOT(0x5044_544b_534e_500aL); // "PDTKSNP\n"

        private final long magic;

        Kind(long magic) {
            this.magic = magic;
        }
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        out.putLong(kind.magic).putInt(VERSION).putInt(0);
        out.putLong(number).putLong(salt).putLong(firstSequence).putInt(chain);
        return out.putInt(crc(out)).flip();
    }

    /**
     * Returns the header's CRC, which starts the chain of checksums that links the frames of this
     * file.
     */
    int chainStart() {
        return encode().getInt(BYTES - 4);
    }

    private static int crc(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        crc.update(header.duplicate().position(0).limit(BYTES - 4));
        return (int) crc.getValue();
    }

    /** Reads and validates the header. {@code number} is the number in the file name. */
    static FileHeader read(FileSystemOps.Handle handle, Path file, Kind kind, long number)
            throws IOException {
        ByteBuffer in = ByteBuffer.allocate(BYTES);
        int n = handle.read(in, 0);
        if (n < BYTES) {
            throw Fuse.corrupt(file, 0, n + " bytes", "a header of " + BYTES + " bytes");
        }
        if (in.getLong(0) != kind.magic) {
            throw Fuse.corrupt(file, 0, hex(in.getLong(0)), "magic number " + hex(kind.magic));
        }
        int crc = in.getInt(BYTES - 4);
        if (crc != crc(in)) {
            throw Fuse.corrupt(file, 44, "header checksum " + hex(crc), hex(crc(in)));
        }
        int version = in.getInt(8);
        if (version != VERSION) {
            throw new StorageException.Incompatible(
                    file
                            + ": written in format version "
                            + Integer.toUnsignedString(version)
                            + ", but this program reads only version "
                            + VERSION
                            + ". Use the release that wrote the file");
        }
        if (in.getLong(16) != number) {
            throw Fuse.corrupt(
                    file, 16, "number " + in.getLong(16), "the number in the file name, " + number);
        }
        return new FileHeader(kind, number, in.getLong(24), in.getLong(32), in.getInt(40));
    }

    static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }

    static String hex(int value) {
        return "0x" + Integer.toHexString(value);
    }
}
