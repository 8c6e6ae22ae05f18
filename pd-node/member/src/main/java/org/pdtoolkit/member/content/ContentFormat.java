package org.pdtoolkit.member.content;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The export format: the content of a storage, independent of the backend. Equal content gives
 * equal bytes. Big endian.
 *
 * <pre>
 *  0            8             12
 *  +------------+-------------+---------+---------+----
 *  | "PDEXPORT" | version (4) | block … | block … | …
 *  +------------+-------------+---------+---------+----
 *
 *  block
 *  0          1            5           5+n
 *  +----------+------------+-----------+------------+
 *  | type (1) | length (4) | payload n | crc32c (4) |   of type, length and payload
 *  +----------+------------+-----------+------------+
 * </pre>
 *
 * <p>The version is 2 if there are regions and 1 otherwise, so that older programs can still read
 * an export without regions. Version 3 has the blocks of version 1, and marks the snapshot of an
 * encrypted member, of which the tools keep no plain copy unless they are asked to. Blocks appear
 * in the order below. {@code bytes} is a length (4) followed by that many bytes.
 *
 * <ul>
 *   <li>1 log, once: whether there is metadata (1), metadata (bytes, empty if not), term (8), vote
 *       (8), commit (8), base index (8), base term (8).
 *   <li>2 entries, any number: index (8), term (8), kind (1), data (bytes), repeated to the end of
 *       the block; consecutive across blocks, starting after the base index.
 *   <li>3 state, once: applied index (8), term (8), membership configuration (bytes).
 *   <li>4 pairs, any number: space (1), key (bytes), value (bytes), repeated; ascending across
 *       blocks.
 *   <li>5 snapshot, at most once: index (8), term (8).
 *   <li>6 snapshot content, any number: the next bytes of the snapshot.
 *   <li>8 regions, in version 2 only, at least one: id (8), value (bytes), repeated; ids ascending
 *       across blocks, unsigned.
 *   <li>7 end, once, last: SHA-256 (32) of everything before this block. This is the content
 *       digest.
 * </ul>
 *
 * A block ends when its payload reaches 64 KiB, or with the last record of its type. A record never
 * spans blocks.
 */
public final class ContentFormat {
    public static final byte[] MAGIC = {'P', 'D', 'E', 'X', 'P', 'O', 'R', 'T'};
    public static final int VERSION = 1;
    public static final int VERSION_WITH_REGIONS = 2;
    public static final int VERSION_FROM_ENCRYPTED = 3;
    public static final int BLOCK_BYTES = 64 << 10;

    public static final int LOG = 1;
    public static final int ENTRIES = 2;
    public static final int STATE = 3;
    public static final int PAIRS = 4;
    public static final int SNAPSHOT = 5;
    public static final int SNAPSHOT_CONTENT = 6;
    public static final int END = 7;
    public static final int REGIONS = 8;

    private ContentFormat() {}

    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JDK does not provide SHA-256", e);
        }
    }
}
