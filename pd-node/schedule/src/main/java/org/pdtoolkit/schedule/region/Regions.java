package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;

/**
 * The regions by id and by key. Implements the queries of {@link RegionIndex} and its snapshots.
 */
class Regions implements RegionReader {
    /** The number of regions that a scan looks up together. */
    private static final int LOOKUP_BATCH = 128;

    // Only the construction of an index in bulk replaces these two.
    IdMap byId;
    KeyTree byStart;

    /** Incremented each time this member becomes PD leader. */
    int leadership;

    boolean bucketsEnabled;

    /** The number of regions that start where the previous one ends. */
    int joints;

    /** See {@link #keyBytes()}. */
    long keyBytes;

    /** See {@link #highestId()}. */
    long highestId;

    Regions() {
        this(new IdMap(), new KeyTree(), 1);
    }

    Regions(IdMap byId, KeyTree byStart, int leadership) {
        this.byId = byId;
        this.byStart = byStart;
        this.leadership = leadership;
    }

    @Override
    public boolean bucketsEnabled() {
        return bucketsEnabled;
    }

    @Override
    public Region get(long id) {
        return byId.get(id);
    }

    /**
     * Returns the region at the given position of {@code places}, a key-ordered index of some or
     * all of these regions.
     */
    final Region get(KeyTree places, int position) {
        return byId.get(places.get(position).id());
    }

    @Override
    public Region at(Bytes key) {
        RegionStart place = byStart.atOrBelow(key);
        Region region = place == null ? null : byId.get(place.id());
        return region != null && region.contains(key) ? region : null;
    }

    @Override
    public Region next(Region region) {
        Region next = region.endKey().isEmpty() ? null : at(region.endKey());
        return next != null && next.startKey().equals(region.endKey()) ? next : null;
    }

    @Override
    public Region previous(Region region) {
        int position = byStart.ceiling(region.startKey()) - 1;
        Region previous = position < 0 ? null : get(byStart, position);
        return previous != null && previous.endKey().equals(region.startKey()) ? previous : null;
    }

    /**
     * Returns the position of the first region that contains the span's start key or starts after
     * it.
     */
    final int first(KeyTree places, KeySpan span) {
        int floor = places.floor(span.start());
        return floor >= 0 && get(places, floor).contains(span.start()) ? floor : floor + 1;
    }

    /** Returns the position after the last region that starts before the span's end key. */
    static int end(KeyTree places, KeySpan span) {
        return span.end().isEmpty() ? places.size() : places.ceiling(span.end());
    }

    @Override
    public List<Region> scan(KeySpan span, int limit) {
        int from = first(byStart, span);
        int until = end(byStart, span);
        if (limit > 0 && limit < until - from) {
            until = from + limit;
        }
        List<Region> found = new ArrayList<>(Math.max(0, until - from));
        for (int start = from; start < until; start += LOOKUP_BATCH) {
            byId.getAll(byStart.ids(start, Math.min(LOOKUP_BATCH, until - start)), found);
        }
        return found;
    }

    @Override
    public int count(KeySpan span) {
        return Math.max(0, end(byStart, span) - first(byStart, span));
    }

    /** Returns the region with the highest keys, or null if there is none. */
    final Region last() {
        RegionStart place = byStart.last();
        return place == null ? null : byId.get(place.id());
    }

    @Override
    public boolean coversAllKeys() {
        return joints == size() - 1
                && byStart.get(0).start().isEmpty()
                && last().endKey().isEmpty();
    }

    @Override
    public List<KeySpan> holes() {
        if (coversAllKeys()) {
            return List.of();
        }
        List<KeySpan> holes = new ArrayList<>();
        Bytes reached = Bytes.EMPTY;
        for (Iterator<Region> all = iterator(KeySpan.ALL); all.hasNext(); ) {
            Region region = all.next();
            if (!region.startKey().equals(reached)) {
                holes.add(new KeySpan(reached, region.startKey()));
            }
            reached = region.endKey();
        }
        if (!reached.isEmpty() || size() == 0) {
            holes.add(new KeySpan(reached, Bytes.EMPTY));
        }
        return holes;
    }

    @Override
    public Iterator<Region> iterator(KeySpan span) {
        int until = end(byStart, span);
        return new Iterator<>() {
            private int position = first(byStart, span);
            private Iterator<Region> batch = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                return batch.hasNext() || position < until;
            }

            @Override
            public Region next() {
                if (!batch.hasNext() && position < until) {
                    int count = Math.min(LOOKUP_BATCH, until - position);
                    List<Region> found = new ArrayList<>(count);
                    byId.getAll(byStart.ids(position, count), found);
                    position += count;
                    batch = found.iterator();
                }
                return batch.next();
            }
        };
    }

    @Override
    public boolean reported(Region region) {
        return region.reportedIn(leadership);
    }

    @Override
    public int size() {
        return byId.size();
    }

    @Override
    public long keyBytes() {
        return keyBytes;
    }

    @Override
    public long highestId() {
        return highestId;
    }

    @Override
    public void each(RegionTraits traits, int wanted, Consumer<Region> action) {
        byId.each(traits, wanted, action);
    }

    @Override
    public void each(Consumer<Region> action) {
        for (List<Region> page = byId.page(null, LOOKUP_BATCH);
                !page.isEmpty();
                page = byId.page(page.getLast(), LOOKUP_BATCH)) {
            Prefetch.peers(page);
            page.forEach(action);
        }
    }
}
