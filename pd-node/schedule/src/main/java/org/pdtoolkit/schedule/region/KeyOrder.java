package org.pdtoolkit.schedule.region;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.pdtoolkit.bytes.Bytes;

/**
 * Sorts keys. A comparison sort of millions would miss the CPU cache at nearly every comparison.
 * This one copies the four bytes after the common prefix into an array of numbers, sorts that, and
 * repeats the step for each group of keys that are equal so far.
 */
public final class KeyOrder {
    /** The keys to sort, by index. They need not be objects. */
    public interface Keys {
        int count();

        int size(int key);

        /** Returns eight bytes from an offset on, big-endian, with zeros after the key's end. */
        long word(int key, int offset);
    }

    private final Keys keys;

    /** Each element has the digit of the current step above the index of a key. */
    private final long[] order;

    /** The groups that are left to sort. Their keys are equal, with padding, before an offset. */
    private final Deque<Group> groups = new ArrayDeque<>();

    private final long[] words;

    private record Group(int from, int until, int offset) {}

    private KeyOrder(Keys keys) {
        this.keys = keys;
        order = new long[keys.count()];
        words = new long[keys.count()];
        Arrays.setAll(order, index -> index);
    }

    /** Returns the indexes of the keys in ascending order of their unsigned bytes. */
    public static int[] of(Keys keys) {
        KeyOrder sorter = new KeyOrder(keys);
        sorter.groups.push(new Group(0, keys.count(), 0));
        while (!sorter.groups.isEmpty()) {
            sorter.sort(sorter.groups.pop());
        }
        int[] indexes = new int[keys.count()];
        Arrays.setAll(indexes, at -> (int) sorter.order[at]);
        return indexes;
    }

    private void sort(Group group) {
        long differences = 0;
        int longest = 0;
        for (int at = group.from(); at < group.until(); at++) {
            words[at] = keys.word((int) order[at], group.offset());
            differences |= words[at] ^ words[group.from()];
            longest = Math.max(longest, keys.size((int) order[at]));
        }
        if (longest <= group.offset()) {
            // These keys differ only in their number of trailing zeros.
            sortByDigit(group, at -> keys.size((int) order[at]));
        } else if (differences == 0) {
            groups.push(new Group(group.from(), group.until(), group.offset() + Long.BYTES));
        } else {
            int equal = Math.min(Long.numberOfLeadingZeros(differences) / Byte.SIZE, Integer.BYTES);
            int shift = Integer.SIZE - equal * Byte.SIZE;
            sortByDigit(group, at -> (int) (words[at] >>> shift) ^ Integer.MIN_VALUE);
            split(group, group.offset() + equal + Integer.BYTES);
        }
    }

    private void sortByDigit(Group group, IntUnaryOperator digit) {
        for (int at = group.from(); at < group.until(); at++) {
            order[at] = (long) digit.applyAsInt(at) << Integer.SIZE | (int) order[at];
        }
        Arrays.sort(order, group.from(), group.until());
    }

    private void split(Group group, int offset) {
        for (int first = group.from(); first < group.until(); ) {
            int end = first + 1;
            while (end < group.until()
                    && order[end] >> Integer.SIZE == order[first] >> Integer.SIZE) {
                end++;
            }
            if (end - first > 1) {
                groups.push(new Group(first, end, offset));
            }
            first = end;
        }
    }

    /** Returns the indexes of regions in ascending order of their start keys. */
    static int[] ofRegions(Region[] regions) {
        int sorted = 1;
        while (sorted < regions.length
                && regions[sorted - 1].startKey().compareTo(regions[sorted].startKey()) <= 0) {
            sorted++;
        }
        if (sorted >= regions.length) {
            return IntStream.range(0, regions.length).toArray();
        }
        return of(
                new Keys() {
                    @Override
                    public int count() {
                        return regions.length;
                    }

                    @Override
                    public int size(int key) {
                        return regions[key].startKey().size();
                    }

                    @Override
                    public long word(int key, int offset) {
                        return wordOf(regions[key].startKey(), offset);
                    }
                });
    }

    /** Implements {@link Keys#word} for a key that is an object. */
    public static long wordOf(Bytes key, int offset) {
        long word = 0;
        for (int i = offset; i < offset + Long.BYTES; i++) {
            word = word << Byte.SIZE | (i < key.size() ? Byte.toUnsignedInt(key.at(i)) : 0);
        }
        return word;
    }
}
