package org.pdtoolkit.cluster.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

class RegionSyncBufferTest {
    private final RegionSyncBuffer history = new RegionSyncBuffer();

    /** Each change is a region whose id is its index plus one. */
    private void add(int count) {
        for (int i = 0; i < count; i++) {
            history.add(Region.builder(history.next() + 1).build());
        }
    }

    private List<Long> indexes(long from, int limit) {
        return history.since(from, limit).stream().map(region -> region.id() - 1).toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 5", "19998, 5", "7, 20000", "7, 20001", "123456789012, 45000"})
    void keepsTheNewestChangesSinceARestart(long start, int count) {
        add(RegionSyncBuffer.KEPT_MAX + 3);
        history.restart(start);
        add(count);

        long next = start + count;
        long first = Math.max(start, next - RegionSyncBuffer.KEPT_MAX);
        assertEquals(next, history.next());
        assertEquals(
                LongStream.range(first, next).boxed().toList(), indexes(first, Integer.MAX_VALUE));
        assertEquals(LongStream.range(first, next).limit(2).boxed().toList(), indexes(first, 2));
        assertEquals(List.of(), indexes(next, 1));
        assertNull(history.since(first - 1, 1));
        assertNull(history.since(next + 1, 1));
    }

    @Test
    void keepsFewerChangesWithLongKeysButAlwaysTheLast() {
        RegionSyncBuffer small = new RegionSyncBuffer(1_000);
        for (int round = 0; round < 2; round++) {
            small.restart(0);
            for (int i = 0; i < 25; i++) {
                small.add(withKeyOf(100));
            }
            assertEquals(10, small.since(15, 100).size());
            assertNull(small.since(14, 1));
        }

        small.add(withKeyOf(2_000));

        assertEquals(1, small.since(25, 100).size());
        assertNull(small.since(24, 1));
    }

    private static Region withKeyOf(int bytes) {
        return Region.builder(1)
                .span(new KeySpan(Bytes.wrap(new byte[bytes]), Bytes.EMPTY))
                .build();
    }
}
