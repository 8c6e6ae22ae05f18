package org.pdtoolkit.schedule.hot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.hot.HotBuckets.Bucket;
import org.pdtoolkit.schedule.hot.HotBuckets.Load;

class HotBucketsTest {
    private long now = 1;
    private final HotBuckets buckets = new HotBuckets(() -> now);

    /**
     * Reports the buckets of a region {@code times} times.
     *
     * @param borders the bucket boundaries, one letter per key; {@code .} for an unbounded end
     * @param loads one letter per bucket: {@code h} for hot or {@code c} for cold
     */
    private void report(long regionId, String borders, String loads, int times) {
        List<Bytes> keys = new ArrayList<>();
        borders.chars()
                .forEach(c -> keys.add(Bytes.utf8(c == '.' ? "" : String.valueOf((char) c))));
        List<Load> amounts = new ArrayList<>();
        loads.chars()
                .forEach(c -> amounts.add(new Load(Loads.NONE, written(c == 'h' ? 20_000 : 10))));
        for (int i = 0; i < times; i++) {
            buckets.reported(regionId, keys, amounts, 10_000);
        }
    }

    private static Loads written(long bytes) {
        return new Loads(bytes, 0, 0, 0);
    }

    /** Formats the hot buckets. {@code 7[a,c)3} is a bucket of region 7 with hot degree 3. */
    private String hot() {
        return buckets.all(1).values().stream()
                .flatMap(List::stream)
                .map(HotBucketsTest::text)
                .collect(Collectors.joining(" "));
    }

    private static String text(Bucket bucket) {
        return String.format(
                "%d[%s,%s)%d",
                bucket.regionId(),
                bucket.span().start().toUtf8(),
                bucket.span().end().toUtf8(),
                bucket.degree());
    }

    @Test
    void hotPartsGetADegreeAndLoseItAgain() {
        report(7, "aceg", "hch", 3);
        assertEquals("7[a,c)3 7[e,g)3", hot());
        assertEquals(2_000, buckets.all(3).get(7L).get(0).rates().of(Traffic.WRITE).bytes());
        report(7, "aceg", "chh", 2);
        assertEquals("7[a,c)1 7[c,e)2 7[e,g)5", hot());
        report(7, "aceg", "cch", 40);
        assertEquals("7[e,g)20", hot());
    }

    @Test
    void aSplitRegionKeepsItsHotParts() {
        report(7, "ae.", "hh", 4);
        report(8, "ac", "h", 1);
        assertEquals("7[c,e)4 7[e,)4 8[a,c)5", hot());
        report(7, "ceg.", "hhh", 1);
        assertEquals("7[c,e)5 7[e,g)5 7[g,)5 8[a,c)5", hot());
        String inside =
                buckets.of(Fixture.region(7, "c", "", "{1*}"), 5).stream()
                        .map(HotBucketsTest::text)
                        .collect(Collectors.joining(" "));
        assertEquals("7[c,e)5 7[e,g)5 7[g,)5", inside);
    }

    @Test
    void theMiddleLiesInsideTheRegion() {
        report(7, "acegi", "chcc", 1);
        assertEquals(Bytes.utf8("e"), buckets.middle(Fixture.region(7, "a", "i", "{1*}")));
        assertNull(buckets.middle(Fixture.region(7, "a", "e", "{1*}")));
        assertNull(buckets.middle(Fixture.region(9, "x", "", "{1*}")));
    }

    @Test
    void unreportedBucketsExpire() {
        assertFalse(buckets.inUse());
        report(7, "ac", "h", 1);
        assertTrue(buckets.inUse());
        now += 180_000;
        buckets.removeExpired();
        assertEquals("", hot());
        assertFalse(buckets.inUse());
    }

    @Test
    void rejectsWrongNumberOfBoundaries() {
        assertThrows(IllegalArgumentException.class, () -> report(7, "ac", "hh", 1));
        assertThrows(IllegalArgumentException.class, () -> report(7, "a", "", 1));
        assertEquals("", hot());
    }
}
