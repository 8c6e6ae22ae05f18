package org.pdtoolkit.ctl.bundle;

import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.pdtoolkit.api.RegionLine;

/**
 * The regions of a bundle, each as one line of compact JSON. Holds one file of about 2 MiB in
 * memory at a time, and finds a key by binary search.
 *
 * <p>End keys ascend. Start keys may not, if regions merged during the collection. Thread-safe.
 */
final class RegionFiles {
    private static final int FILE_BYTES_MAX = 16 << 20;

    private final Archive archive;
    private final List<String> files;

    /** The end key of the last region of each file; {@code null} until the file was read. */
    private final String[] lastEndKeys;

    private int cachedIndex = -1;
    private List<String> cachedLines;

    RegionFiles(Archive archive, List<String> files) {
        this.archive = archive;
        this.files = files;
        this.lastEndKeys = new String[files.size()];
    }

    /** Returns the matching regions in key order, from the first one that ends after a hex key. */
    Iterable<String> from(String key, Predicate<String> wanted) {
        int file = key.isEmpty() ? 0 : search(files.size(), i -> endsAfter(lastEndKey(i), key));
        List<String> lines = file == files.size() ? List.of() : lines(file);
        int line = search(lines.size(), i -> endsAfter(RegionLine.endKey(lines.get(i)), key));
        return () -> new Cursor(file, line, wanted);
    }

    Iterable<String> all() {
        return from("", region -> true);
    }

    private static boolean endsAfter(String endKey, String key) {
        return endKey.isEmpty() || endKey.compareToIgnoreCase(key) > 0;
    }

    /** Returns the first index that satisfies a monotonic test, or {@code size}. */
    private static int search(int size, IntPredicate test) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private synchronized String lastEndKey(int index) {
        if (lastEndKeys[index] == null) {
            List<String> lines = lines(index);
            lastEndKeys[index] = RegionLine.endKey(lines.getLast());
        }
        return lastEndKeys[index];
    }

    private synchronized List<String> lines(int index) {
        if (index != cachedIndex) {
            String file = files.get(index);
            if (!archive.has(file)) {
                throw archive.damaged(file + " is missing");
            }
            String text = new String(archive.read(file, FILE_BYTES_MAX), StandardCharsets.UTF_8);
            List<String> lines = text.lines().toList();
            if (lines.isEmpty() || !lines.stream().allMatch(RegionLine::isRegion)) {
                throw archive.damaged(file + " does not hold one region per line");
            }
            cachedLines = lines;
            cachedIndex = index;
        }
        return cachedLines;
    }

    private final class Cursor implements Iterator<String> {
        private final Predicate<String> wanted;
        private int file;
        private int line;
        private String next;

        Cursor(int file, int line, Predicate<String> wanted) {
            this.file = file;
            this.line = line;
            this.wanted = wanted;
        }

        @Override
        public boolean hasNext() {
            while (next == null && file < files.size()) {
                List<String> lines = lines(file);
                while (next == null && line < lines.size()) {
                    String region = lines.get(line++);
                    next = wanted.test(region) ? region : null;
                }
                if (line == lines.size()) {
                    file++;
                    line = 0;
                }
            }
            return next != null;
        }

        @Override
        public String next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            String region = next;
            next = null;
            return region;
        }
    }
}
