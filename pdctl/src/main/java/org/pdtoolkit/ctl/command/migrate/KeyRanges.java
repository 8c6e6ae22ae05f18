package org.pdtoolkit.ctl.command.migrate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.text.Words;

/** Key ranges in key order that neither overlap nor touch. Keys are in upper-case hex. */
final class KeyRanges {
    /** The end of the key space. It sorts after all hex strings. */
    static final String END = "~";

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int SHOWN_MAX = 3;

    private record Range(String start, String end) {
        @Override
        public String toString() {
            return "[\"" + start + "\", \"" + end.replace(END, "") + "\")";
        }
    }

    private final List<Range> ranges = new ArrayList<>();

    static KeyRanges all() {
        return new KeyRanges().add("", END);
    }

    /** Parses the result of {@link #bounds}. */
    static KeyRanges of(List<?> bounds) {
        KeyRanges ranges = new KeyRanges();
        for (int i = 0; i + 1 < bounds.size(); i += 2) {
            ranges.add(String.valueOf(bounds.get(i)), endKey(String.valueOf(bounds.get(i + 1))));
        }
        return ranges;
    }

    static String hex(byte[] key) {
        return HEX.formatHex(key);
    }

    static byte[] bytes(String key) {
        return HEX.parseHex(key.replace(END, ""));
    }

    /** Converts PD's end key, which is empty for the last region. */
    static String endKey(String hex) {
        return hex.isEmpty() ? END : hex;
    }

    /** Appends a range that starts at or after the last end. Ignores an empty or inverted range. */
    KeyRanges add(String start, String end) {
        if (start.compareTo(end) < 0) {
            boolean touches = !isEmpty() && end().equals(start);
            ranges.add(new Range(touches ? ranges.removeLast().start() : start, end));
        }
        return this;
    }

    /** Returns the keys that are in these ranges but not in the others. */
    KeyRanges without(KeyRanges others) {
        KeyRanges rest = new KeyRanges();
        int next = 0;
        for (Range range : ranges) {
            String from = range.start();
            for (; next < others.ranges.size(); next++) {
                Range other = others.ranges.get(next);
                rest.add(from, min(other.start(), range.end()));
                from = max(from, other.end());
                if (other.end().compareTo(range.end()) > 0) {
                    break;
                }
            }
            rest.add(from, range.end());
        }
        return rest;
    }

    /** Returns whether any key from {@code start} up to {@code end} is in these ranges. */
    boolean overlaps(String start, String end) {
        int found =
                Collections.binarySearch(
                        ranges, new Range(start, start), Comparator.comparing(Range::end));
        int next = found >= 0 ? found + 1 : -found - 1;
        return next < ranges.size() && ranges.get(next).start().compareTo(end) < 0;
    }

    private static String min(String first, String second) {
        return first.compareTo(second) <= 0 ? first : second;
    }

    static String max(String first, String second) {
        return first.compareTo(second) >= 0 ? first : second;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    String start() {
        return ranges.get(0).start();
    }

    String end() {
        return ranges.getLast().end();
    }

    /** Returns the start and end keys in turn, with PD's empty key for the end of the key space. */
    List<String> bounds() {
        List<String> bounds = new ArrayList<>();
        ranges.forEach(
                range -> bounds.addAll(List.of(range.start(), range.end().replace(END, ""))));
        return bounds;
    }

    /** Counts the ranges and names the first few. */
    @Override
    public String toString() {
        return Words.count(ranges.size(), "key range")
                + ": "
                + ranges.stream()
                        .limit(SHOWN_MAX)
                        .map(Range::toString)
                        .collect(Collectors.joining(", "))
                + (ranges.size() > SHOWN_MAX ? ", ..." : "");
    }
}
