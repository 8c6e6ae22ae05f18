package org.pdtoolkit.tools.bbolt;

import static org.pdtoolkit.tools.bbolt.BoltFormat.ELEMENT_BYTES;
import static org.pdtoolkit.tools.bbolt.BoltFormat.HEADER_BYTES;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * Writes a bbolt file as a stream, building each B+ tree from its leaves upwards. Holds one page
 * per tree level in memory. Not thread-safe.
 */
public final class BoltWriter {
    private static final int PAGE_BYTES = 4_096;
    private static final long FREELIST_PAGE = 2;

    /** bbolt panics when it rebalances below a branch with fewer children. */
    private static final int CHILDREN_MIN = 2;

    private final OutputStream out;
    private final SortedMap<Bytes, Tree> buckets = new TreeMap<>();
    private long pages = FREELIST_PAGE + 1;

    /** Supplies the buckets of a file. */
    public interface Content {
        void addTo(BoltWriter writer) throws IOException;
    }

    private record Meta(long root, long pages) {}

    /** A leaf element with a value, or a branch element with a child page. */
    private record Element(Bytes key, Bytes value, long child) {
        int size() {
            return ELEMENT_BYTES + key.size() + value.size();
        }
    }

    private BoltWriter(OutputStream out) {
        this.out = out;
    }

    /**
     * Writes a file. Calls {@code content} twice, because the meta pages come first and depend on
     * the size of the rest.
     */
    public static void write(OutputStream out, Content content) throws IOException {
        Meta meta = new BoltWriter(OutputStream.nullOutputStream()).writeTrees(content);
        out.write(metaPage(0, meta));
        out.write(metaPage(1, meta));
        out.write(newPage(FREELIST_PAGE, BoltFormat.FREELIST, 0, 1).array());
        if (!new BoltWriter(out).writeTrees(content).equals(meta)) {
            throw new IOException("the input changed while it was being read");
        }
    }

    /** Creates a bucket, and returns the sink for its entries. */
    public EntrySink bucket(Bytes name) {
        Tree tree = new Tree(0);
        if (buckets.put(name, tree) != null) {
            throw new IllegalArgumentException("bucket " + name + " already exists");
        }
        return tree;
    }

    private Meta writeTrees(Content content) throws IOException {
        content.addTo(this);
        Tree root = new Tree(BoltFormat.BUCKET_FLAG);
        for (Map.Entry<Bytes, Tree> bucket : buckets.entrySet()) {
            ByteBuffer header = BoltFormat.allocate(BoltFormat.BUCKET_BYTES);
            header.putLong(bucket.getValue().finish());
            root.entry(bucket.getKey(), Bytes.wrap(header.array()));
        }
        long rootPage = root.finish();
        return new Meta(rootPage, pages);
    }

    private static byte[] metaPage(int id, Meta meta) {
        ByteBuffer page = newPage(id, BoltFormat.META, 0, 1);
        page.putInt(BoltFormat.MAGIC).putInt(BoltFormat.VERSION).putInt(PAGE_BYTES).putInt(0);
        page.putLong(meta.root()).putLong(0).putLong(FREELIST_PAGE).putLong(meta.pages());
        // bbolt writes transaction n to meta page n % 2.
        page.putLong(id);
        return page.putLong(BoltFormat.checksum(page)).array();
    }

    private static ByteBuffer newPage(long id, short type, int count, int span) {
        ByteBuffer page = BoltFormat.allocate(Math.multiplyExact(span, PAGE_BYTES));
        return page.putLong(id).putShort(type).putShort((short) count).putInt(span - 1);
    }

    /** The elements of one tree level that are not yet in a page. */
    private static final class Level {
        private final List<Element> elements = new ArrayList<>();
        private int bytes = HEADER_BYTES;
    }

    private final class Tree implements EntrySink {
        private final int flags;

        /** The levels from the leaves upwards. */
        private final List<Level> levels = new ArrayList<>(List.of(new Level()));

        private Bytes previous = Bytes.EMPTY;

        Tree(int flags) {
            this.flags = flags;
        }

        @Override
        public void entry(Bytes key, Bytes value) throws IOException {
            if (key.compareTo(previous) <= 0 || key.size() > BoltFormat.KEY_BYTES_MAX) {
                throw new IOException(
                        "bbolt keys must ascend and have 1 to 32768 bytes, but one of "
                                + key.size()
                                + " bytes does not");
            }
            previous = key;
            add(0, new Element(key, value, 0));
        }

        private void add(int height, Element element) throws IOException {
            if (height == levels.size()) {
                levels.add(new Level());
            }
            Level level = levels.get(height);
            // A branch level holds back one element, so that its last page also has two children.
            int count = level.elements.size() - (height == 0 ? 0 : CHILDREN_MIN - 1);
            if (level.bytes + element.size() > PAGE_BYTES
                    && count >= (height == 0 ? 1 : CHILDREN_MIN)) {
                add(height + 1, flush(height, count));
            }
            level.elements.add(element);
            level.bytes += element.size();
        }

        /** Writes the remaining pages and returns the root page. */
        long finish() throws IOException {
            for (int height = 0; ; height++) {
                Element page = flush(height, levels.get(height).elements.size());
                if (height == levels.size() - 1) {
                    return page.child();
                }
                add(height + 1, page);
            }
        }

        /** Writes the first elements of a level as a page, and returns its branch element. */
        private Element flush(int height, int count) throws IOException {
            Level level = levels.get(height);
            List<Element> elements = level.elements.subList(0, count);
            int bytes = elements.stream().mapToInt(Element::size).sum();
            int span = (HEADER_BYTES + bytes + PAGE_BYTES - 1) / PAGE_BYTES;
            short type = height == 0 ? BoltFormat.LEAF : BoltFormat.BRANCH;
            ByteBuffer page = newPage(pages, type, count, span);
            int offset = count * ELEMENT_BYTES;
            for (Element element : elements) {
                if (height == 0) {
                    page.putInt(flags).putInt(offset).putInt(element.key().size());
                    page.putInt(element.value().size());
                } else {
                    page.putInt(offset).putInt(element.key().size()).putLong(element.child());
                }
                offset += element.key().size() + element.value().size() - ELEMENT_BYTES;
            }
            for (Element element : elements) {
                element.key().copyTo(page);
                element.value().copyTo(page);
            }
            out.write(page.array());
            Bytes first = count == 0 ? Bytes.EMPTY : elements.get(0).key();
            Element written = new Element(first, Bytes.EMPTY, pages);
            pages += span;
            level.bytes -= bytes;
            elements.clear();
            return written;
        }
    }
}
