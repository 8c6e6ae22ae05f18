package org.pdtoolkit.tools.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The layout of a bbolt file, version 2. Numbers are little-endian, as on x86-64 and ARM64.
 *
 * <pre>
 *  page            id (8), type (2), element count (2), overflow pages (4), then the content
 *  meta page       magic (4), version (4), page size (4), flags (4), root bucket (16),
 *                  freelist page (8), page count (8), transaction id (8), FNV-1a checksum (8)
 *  branch element  key offset (4), key size (4), child page (8)
 *  leaf element    flags (4), key offset (4), key size (4), value size (4)
 *  bucket          root page (8), sequence (8); if the root page is 0, a leaf page follows inline
 * </pre>
 *
 * <p>Pages 0 and 1 are meta pages; the one with the higher transaction id is current. A branch or
 * leaf page holds its elements and then their keys and values, without gaps. A key offset counts
 * from the start of its element. The root bucket maps names to buckets. Only meta pages have a
 * checksum.
 *
 * <p>Source: bbolt's {@code page.go}, {@code node.go}, {@code bucket.go} and {@code db.go}.
 */
public final class BoltFormat {
    /** The number of leading bytes that {@link #matches} needs. */
    public static final int SIGNATURE_BYTES = 20;

    static final int MAGIC = 0xed0cdaed;
    static final int VERSION = 2;

    static final int HEADER_BYTES = 16;
    static final int ELEMENT_BYTES = 16;
    static final int BUCKET_BYTES = 16;
    static final int KEY_BYTES_MAX = 32_768;

    static final short BRANCH = 0x01;
    static final short LEAF = 0x02;
    static final short META = 0x04;
    static final short FREELIST = 0x10;

    /** The flag of a leaf element whose value is a bucket. */
    static final int BUCKET_FLAG = 0x01;

    /** The offset of the checksum in a meta page. */
    static final int CHECKSUM_OFFSET = HEADER_BYTES + 56;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private BoltFormat() {}

    /** Returns whether a file that begins with these bytes has bbolt's magic number. */
    public static boolean matches(byte[] head) {
        return head.length >= SIGNATURE_BYTES
                && ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt(HEADER_BYTES)
                        == MAGIC;
    }

    static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Computes the checksum of a meta page. */
    static long checksum(ByteBuffer page) {
        long hash = FNV_OFFSET;
        for (int i = HEADER_BYTES; i < CHECKSUM_OFFSET; i++) {
            hash = (hash ^ Byte.toUnsignedInt(page.get(i))) * FNV_PRIME;
        }
        return hash;
    }
}
