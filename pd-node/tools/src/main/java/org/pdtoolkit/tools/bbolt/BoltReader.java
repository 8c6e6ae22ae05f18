package org.pdtoolkit.tools.bbolt;

import static org.pdtoolkit.tools.bbolt.BoltFormat.BUCKET_BYTES;
import static org.pdtoolkit.tools.bbolt.BoltFormat.ELEMENT_BYTES;
import static org.pdtoolkit.tools.bbolt.BoltFormat.HEADER_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SeekableByteChannel;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * Reads the buckets of a bbolt file, and validates every page that it visits. Holds one page per
 * tree level and one value in memory. Not thread-safe.
 */
public final class BoltReader {
    private static final int PAGE_BYTES_MIN = 512;
    private static final int PAGE_BYTES_MAX = 1 << 20;

    /** A branch has at least two children, so no valid tree is deeper. */
    private static final int DEPTH_MAX = 32;

    /** Far more buckets than etcd has. Bounds the memory for a damaged root bucket. */
    private static final int BUCKETS_MAX = 1_024;

    private final SeekableByteChannel file;
    private final long bytes;
    private final Meta meta;

    /** The bucket header by name, followed by the page of an inline bucket. */
    private final SortedMap<Bytes, Bytes> buckets = new TreeMap<>();

    private record Meta(int pageBytes, long root, long pages, long transaction) {}

    /**
     * Reads the meta pages and the list of buckets.
     *
     * @param file the file, which the caller closes
     * @param bytes the size of the file without a trailing digest
     * @throws BoltFormatException if the file is truncated or damaged
     */
    public BoltReader(SeekableByteChannel file, long bytes) throws IOException {
        this.file = file;
        this.bytes = bytes;
        // bbolt would fall back to the other meta page, and so silently to older data.
        Meta first = readMeta(0, 0);
        Meta second = readMeta(1, first.pageBytes());
        meta = Long.compareUnsigned(second.transaction(), first.transaction()) > 0 ? second : first;
        if (Long.compareUnsigned(meta.pages(), bytes / meta.pageBytes()) > 0) {
            throw new BoltFormatException(
                    "the file is truncated: it has "
                            + bytes / meta.pageBytes()
                            + " of "
                            + Long.toUnsignedString(meta.pages())
                            + " pages");
        }
        if (meta.pages() > Integer.MAX_VALUE) {
            throw new BoltFormatException("the file has too many pages: " + meta.pages());
        }
        new Scan("the list of buckets", BoltFormat.BUCKET_FLAG, this::addBucket)
                .tree(meta.root(), null, 0);
    }

    private void addBucket(Bytes name, Bytes header) throws BoltFormatException {
        if (header.size() < BUCKET_BYTES || header.size() > meta.pageBytes()) {
            throw new BoltFormatException(
                    "the header of bucket " + name + " has " + header.size() + " bytes");
        }
        if (buckets.size() == BUCKETS_MAX) {
            throw new BoltFormatException("the file has more than " + BUCKETS_MAX + " buckets");
        }
        buckets.put(name, header);
    }

    private Meta readMeta(int id, long position) throws IOException {
        ByteBuffer page = read(position, BoltFormat.CHECKSUM_OFFSET + Long.BYTES);
        if (page.getLong(BoltFormat.CHECKSUM_OFFSET) != BoltFormat.checksum(page)) {
            throw new BoltFormatException("the checksum of meta page " + id + " is wrong");
        }
        int version = page.getInt(HEADER_BYTES + 4);
        int pageBytes = page.getInt(HEADER_BYTES + 8);
        if (version != BoltFormat.VERSION
                || pageBytes < PAGE_BYTES_MIN
                || pageBytes > PAGE_BYTES_MAX) {
            throw new BoltFormatException(
                    "unsupported format version " + version + " or page size " + pageBytes);
        }
        return new Meta(
                pageBytes,
                page.getLong(HEADER_BYTES + 16),
                page.getLong(HEADER_BYTES + 40),
                page.getLong(HEADER_BYTES + 48));
    }

    /** Returns the names of the buckets in ascending order. */
    public List<Bytes> buckets() {
        return List.copyOf(buckets.keySet());
    }

    /**
     * Streams the entries of a bucket to the sink.
     *
     * @throws BoltFormatException if the bucket is missing or damaged
     */
    public void scan(Bytes bucket, EntrySink sink) throws IOException {
        Bytes header = buckets.get(bucket);
        if (header == null) {
            throw new BoltFormatException("bucket " + bucket + " is missing");
        }
        Scan scan = new Scan("bucket " + bucket, 0, sink);
        ByteBuffer fields = header.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
        long root = fields.getLong(0);
        if (root != 0 && header.size() == BUCKET_BYTES) {
            scan.tree(root, null, 0);
        } else if (root == 0 && header.size() >= BUCKET_BYTES + HEADER_BYTES) {
            int size = header.size() - BUCKET_BYTES;
            ByteBuffer inline = fields.slice(BUCKET_BYTES, size).order(ByteOrder.LITTLE_ENDIAN);
            scan.page(new Page(0, inline, size), null, 0);
        } else {
            throw new BoltFormatException("the header of bucket " + bucket + " is invalid");
        }
    }

    private ByteBuffer read(long position, int length) throws IOException {
        ByteBuffer buffer = BoltFormat.allocate(length);
        while (buffer.position() < length) {
            // The JDK copies through a direct buffer of the size requested, so read in pieces.
            buffer.limit((int) Math.min(length, (long) buffer.position() + PAGE_BYTES_MAX));
            if (position + length > bytes
                    || file.position(position + buffer.position()).read(buffer) < 0) {
                throw new BoltFormatException(
                        "the file is truncated: it ends before byte " + (position + length));
            }
        }
        return buffer.flip();
    }

    /**
     * A branch or leaf page.
     *
     * @param id the page id, or 0 for the page of an inline bucket
     * @param head the content without the overflow pages
     * @param size the size with the overflow pages
     */
    private record Page(long id, ByteBuffer head, long size) {}

    /** One traversal of a tree, in key order. */
    private final class Scan {
        private final String subject;
        private final int flags;
        private final EntrySink sink;
        private final BitSet visited = new BitSet();
        private Bytes previous = Bytes.EMPTY;

        /** Creates a traversal that expects {@code flags} in every leaf element. */
        Scan(String subject, int flags, EntrySink sink) {
            this.subject = subject;
            this.flags = flags;
            this.sink = sink;
        }

        /**
         * Visits a subtree.
         *
         * @param firstKey the key under which the parent lists the page, or null for the root
         */
        void tree(long id, Bytes firstKey, int depth) throws IOException {
            require(id >= 2 && id < meta.pages(), id, "is outside the file");
            require(!visited.get((int) id) && depth < DEPTH_MAX, id, "is part of a cycle");
            visited.set((int) id);
            ByteBuffer head = read(id * meta.pageBytes(), meta.pageBytes());
            require(head.getLong(0) == id, id, "has the id of another page");
            long pages = 1 + Integer.toUnsignedLong(head.getInt(12));
            require(pages <= meta.pages() - id, id, "overflows the file");
            page(new Page(id, head, pages * meta.pageBytes()), firstKey, depth);
        }

        void page(Page page, Bytes firstKey, int depth) throws IOException {
            long id = page.id();
            short type = page.head().getShort(8);
            boolean leaf = type == BoltFormat.LEAF;
            require(leaf || (type == BoltFormat.BRANCH && id != 0), id, "has an invalid type");
            int count = Short.toUnsignedInt(page.head().getShort(10));
            require(count > 0 || (leaf && firstKey == null), id, "is empty");
            ByteBuffer elements = part(page, HEADER_BYTES, (long) count * ELEMENT_BYTES);
            long next = HEADER_BYTES + (long) count * ELEMENT_BYTES;
            for (int at = 0; at < count * ELEMENT_BYTES; at += ELEMENT_BYTES) {
                int offset = elements.getInt(at + (leaf ? 4 : 0));
                int keyBytes = elements.getInt(at + (leaf ? 8 : 4));
                require(
                        (long) HEADER_BYTES + at + offset == next
                                && keyBytes <= BoltFormat.KEY_BYTES_MAX,
                        id,
                        "has an element with a wrong offset or size");
                Bytes key = bytes(part(page, next, keyBytes));
                next += keyBytes;
                require(
                        key.compareTo(previous) > 0
                                && (at > 0 || firstKey == null || key.compareTo(firstKey) >= 0),
                        id,
                        "has a key that is out of order");
                if (leaf) {
                    require(elements.getInt(at) == flags, id, "has an element with wrong flags");
                    Bytes value = bytes(part(page, next, elements.getInt(at + 12)));
                    next += value.size();
                    previous = key;
                    sink.entry(key, value);
                } else {
                    tree(elements.getLong(at + 8), key, depth + 1);
                }
            }
            requireEnd(page, next);
        }

        /**
         * Checks that the content ends at {@code end}, which detects a lowered element count or
         * value size. bbolt fills the rest of a page with zeros.
         */
        private void requireEnd(Page page, long end) throws IOException {
            ByteBuffer rest = part(page, end, Math.min(page.size() - end, meta.pageBytes()));
            while (rest.hasRemaining()) {
                require(rest.get() == 0, page.id(), "has data after its last element");
            }
        }

        private ByteBuffer part(Page page, long offset, long length) throws IOException {
            require(
                    length >= 0 && offset + length <= page.size(),
                    page.id(),
                    "has an element that ends outside the page");
            if (offset + length <= page.head().limit()) {
                return page.head().slice((int) offset, (int) length).order(ByteOrder.LITTLE_ENDIAN);
            }
            if (length > Runtime.getRuntime().maxMemory() / 8) {
                throw new IOException(
                        subject
                                + " has a value of "
                                + length
                                + " bytes, which needs a heap of eight times that size: set"
                                + " PD_NODE_HEAP");
            }
            return read(page.id() * meta.pageBytes() + offset, (int) length);
        }

        private void require(boolean valid, long id, String problem) throws BoltFormatException {
            if (!valid) {
                String page = id == 0 ? "the inline page" : "page " + Long.toUnsignedString(id);
                throw new BoltFormatException(page + " of " + subject + " " + problem);
            }
        }
    }

    private static Bytes bytes(ByteBuffer buffer) {
        byte[] copy = new byte[buffer.remaining()];
        buffer.get(copy);
        return Bytes.wrap(copy);
    }
}
