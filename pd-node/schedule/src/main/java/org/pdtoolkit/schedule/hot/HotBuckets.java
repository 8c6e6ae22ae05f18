package org.pdtoolkit.schedule.hot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * Caches the hot buckets of regions. Stores that divide regions into buckets report the load of
 * each bucket, which allows a region to be split where its load is halved.
 *
 * <p>Only hot buckets are cached. A new bucket inherits the hot degree of the buckets that it
 * overlaps, so the statistics survive region splits and merges.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class HotBuckets {
    private static final int DEGREE_MAX = 20;

    /** The maximum number of cached buckets. */
    private static final int KEPT_MAX = 100_000;

    /** A bucket expires after this time without a report. Stores report every ten seconds. */
    private static final long EXPIRY_MILLIS = 180_000;

    private static final long PERIOD_MILLIS = 10_000;

    /** The read and write load of a bucket. All values are whole numbers. */
    public record Load(Loads reads, Loads writes) {
        private Load perSecond(long millis) {
            double factor = 1_000.0 / millis;
            return new Load(
                    reads.times(factor).each(Math::floor), writes.times(factor).each(Math::floor));
        }

        /** Returns whether the byte or key rate is hot. Queries are ignored, as in PD. */
        private boolean hot() {
            return above(reads, Traffic.READ.minHotRates())
                    || above(writes, Traffic.WRITE.minHotRates());
        }

        private static boolean above(Loads rates, Loads least) {
            return rates.bytes() > least.bytes() || rates.keys() > least.keys();
        }

        public Loads of(Traffic traffic) {
            return traffic == Traffic.READ ? reads : writes;
        }
    }

    /**
     * A hot bucket of a region.
     *
     * @param degree the hot degree: the number of hot reports minus the number of cold reports
     * @param rates the load per second
     */
    public record Bucket(long regionId, KeySpan span, int degree, Load rates) {}

    /**
     * A cached bucket.
     *
     * @param middle the middle bucket boundary of the region, or null if the region has only one
     *     bucket
     */
    private record CachedBucket(Bucket bucket, Bytes middle, long at) {
        KeySpan span() {
            return bucket.span();
        }

        CachedBucket cut(Bytes start, Bytes end) {
            KeySpan rest = new KeySpan(start, end);
            return new CachedBucket(
                    new Bucket(bucket.regionId(), rest, bucket.degree(), bucket.rates()),
                    middle,
                    at);
        }
    }

    private final LongSupplier now;

    /** The buckets, keyed by start key. They do not overlap. */
    private final TreeMap<Bytes, CachedBucket> buckets = new TreeMap<>();

    private long reportedAt = Long.MIN_VALUE;

    HotBuckets(LongSupplier now) {
        this.now = now;
    }

    /**
     * Processes a bucket report from a region's leader.
     *
     * @param borders the bucket boundaries in ascending order, one more than the number of buckets
     * @param amounts the load of each bucket since the previous report
     * @param millis the time since the previous report, or 0 for the default period
     */
    public void reported(long regionId, List<Bytes> borders, List<Load> amounts, long millis) {
        if (amounts.isEmpty() || borders.size() != amounts.size() + 1) {
            throw new IllegalArgumentException(
                    borders.size()
                            + " bucket keys do not match "
                            + amounts.size()
                            + " buckets: expected at least one bucket, and one more key than"
                            + " buckets");
        }
        reportedAt = now.getAsLong();
        KeySpan region = new KeySpan(borders.get(0), borders.getLast());
        List<CachedBucket> before = overlapping(region);
        before.forEach(known -> buckets.remove(known.span().start()));
        for (CachedBucket known : before) {
            keepOutside(known, region);
        }
        Bytes middle = amounts.size() == 1 ? null : borders.get(1 + (amounts.size() - 1) / 2);
        for (int i = 0; i < amounts.size(); i++) {
            KeySpan span = new KeySpan(borders.get(i), borders.get(i + 1));
            Load rates = amounts.get(i).perSecond(millis <= 0 ? PERIOD_MILLIS : millis);
            int degree = 0;
            for (CachedBucket known : before) {
                degree = Math.max(degree, known.span().overlaps(span) ? known.bucket.degree() : 0);
            }
            degree = rates.hot() ? Math.min(degree + 1, DEGREE_MAX) : degree - 1;
            if (degree > 0 && buckets.size() < KEPT_MAX) {
                Bucket bucket = new Bucket(regionId, span, degree, rates);
                buckets.put(span.start(), new CachedBucket(bucket, middle, reportedAt));
            }
        }
    }

    /**
     * Trims a cached bucket that overlaps a newly reported region: only the parts of the bucket
     * outside the region's key range stay in the cache.
     */
    private void keepOutside(CachedBucket known, KeySpan region) {
        Bytes start = known.span().start();
        Bytes end = known.span().end();
        if (start.compareTo(region.start()) < 0) {
            buckets.put(start, known.cut(start, region.start()));
        }
        if (!region.end().isEmpty() && (end.isEmpty() || end.compareTo(region.end()) > 0)) {
            buckets.put(region.end(), known.cut(region.end(), end));
        }
    }

    private List<CachedBucket> overlapping(KeySpan span) {
        Bytes first = buckets.floorKey(span.start());
        List<CachedBucket> found = new ArrayList<>();
        for (CachedBucket known : buckets.tailMap(first == null ? span.start() : first).values()) {
            if (!span.end().isEmpty() && known.span().start().compareTo(span.end()) >= 0) {
                break;
            }
            if (known.span().overlaps(span)) {
                found.add(known);
            }
        }
        return found;
    }

    /** Returns whether any store has reported buckets recently. */
    public boolean inUse() {
        return reportedAt != Long.MIN_VALUE && now.getAsLong() - reportedAt < EXPIRY_MILLIS;
    }

    /**
     * Returns the hot buckets grouped by region id, each list in key order.
     *
     * @param degreeMin the minimum hot degree
     */
    public Map<Long, List<Bucket>> all(long degreeMin) {
        Map<Long, List<Bucket>> all = new TreeMap<>(Long::compareUnsigned);
        for (CachedBucket known : buckets.values()) {
            if (known.bucket.degree() >= degreeMin) {
                all.computeIfAbsent(known.bucket.regionId(), id -> new ArrayList<>())
                        .add(known.bucket);
            }
        }
        return all;
    }

    /** Visits all hot buckets. */
    public void forEach(Consumer<Bucket> visitor) {
        buckets.values().forEach(known -> visitor.accept(known.bucket));
    }

    /** Returns the hot buckets of one region, in key order. */
    public List<Bucket> of(Region region, long degreeMin) {
        return overlapping(region.span()).stream()
                .map(CachedBucket::bucket)
                .filter(bucket -> bucket.degree() >= degreeMin)
                .toList();
    }

    /** Returns a key in the middle of the region's data, or null if none is known. */
    public Bytes middle(Region region) {
        for (CachedBucket known : overlapping(region.span())) {
            if (known.middle != null
                    && region.contains(known.middle)
                    && !known.middle.equals(region.startKey())) {
                return known.middle;
            }
        }
        return null;
    }

    /** Removes expired buckets. */
    void removeExpired() {
        long time = now.getAsLong();
        buckets.values().removeIf(known -> time - known.at() >= EXPIRY_MILLIS);
    }
}
