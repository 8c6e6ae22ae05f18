package org.pdtoolkit.tests.support;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The keys of a seeded, unbounded sequence of regions in key order. Each key is computed on demand,
 * so the sequence takes no heap.
 *
 * @param shortest the size of the shortest key
 * @param longest the size of the longest key
 * @param prefix the size of the prefix that all keys have in common
 * @param gaps the share of the regions that end before the next one starts
 */
public record RegionKeys(long seed, int shortest, int longest, int prefix, double gaps) {
    private static final int[][] SIZES = {
        {4_096, 4_096}, {12, 60}, {12, 4_096}, {90, 200}, {200, 2_000}
    };

    /** Returns the keys of a seed. Consecutive seeds take the ranges of sizes in turn. */
    public static RegionKeys of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int[] sizes = SIZES[Math.floorMod(seed, SIZES.length)];
        int prefix = random.nextBoolean() ? sizes[0] - Long.BYTES : 1;
        double gaps = new double[] {0, 0, 0.3, 1}[random.nextInt(4)];
        return new RegionKeys(seed, sizes[0], sizes[1], prefix, gaps);
    }

    /** Returns other keys, with which each region overlaps the same region with these keys. */
    public RegionKeys shifted() {
        return new RegionKeys(~seed, shortest, longest, prefix, gaps);
    }

    public byte[] start(int region) {
        return key(2 * region);
    }

    public byte[] end(int region) {
        boolean gap = new SplittableRandom(seed - region).nextDouble() < gaps;
        return key(2 * region + (gap ? 1 : 2));
    }

    /** Returns about how many bytes of keys a region has that it does not share. */
    public double meanBytes() {
        return (shortest + longest) / 2.0 * (1 + gaps);
    }

    private byte[] key(int number) {
        SplittableRandom random = new SplittableRandom(seed << Integer.SIZE ^ number);
        byte[] key = new byte[random.nextInt(shortest, longest + 1)];
        random.nextBytes(key);
        Arrays.fill(key, 0, prefix, (byte) 't');
        ByteBuffer.wrap(key).putInt(prefix, number);
        return key;
    }
}
