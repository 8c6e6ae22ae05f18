package org.pdtoolkit.schedule.region;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;

class KeyOrderTest {
    private static final byte[] DIGITS = {0, (byte) 0xff, 1, (byte) 0x80, 0x7f};

    /** Each key extends a part of an earlier one. With one digit, keys differ only in length. */
    @ParameterizedTest
    @CsvSource({"0, 1, 1", "1, 1, 1", "3000, 1, 400", "3000, 2, 3", "3000, 2, 200", "20000, 5, 9"})
    void sortsLikeAComparisonSort(int count, int digits, int suffixMax) {
        SplittableRandom random = new SplittableRandom(count + suffixMax);
        Bytes[] keys = new Bytes[count];
        for (int i = 0; i < count; i++) {
            byte[] earlier = i == 0 ? new byte[0] : keys[random.nextInt(i)].toArray();
            int kept = random.nextBoolean() ? earlier.length : random.nextInt(earlier.length + 1);
            byte[] key = Arrays.copyOf(earlier, kept + random.nextInt(suffixMax + 1));
            for (int at = kept; at < key.length; at++) {
                key[at] = DIGITS[random.nextInt(digits)];
            }
            keys[i] = Bytes.wrap(key);
        }

        int[] order =
                KeyOrder.ofRegions(
                        Arrays.stream(keys)
                                .map(key ->
                                        Region.builder(1)
                                                .span(new KeySpan(key, Bytes.EMPTY))
                                                .build())
                                .toArray(Region[]::new));

        assertEquals(count, Arrays.stream(order).distinct().count());
        assertEquals(
                Arrays.stream(keys).sorted().toList(),
                Arrays.stream(order).mapToObj(index -> keys[index]).toList());
    }
}
