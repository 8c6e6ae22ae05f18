package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;

/**
 * One run of {@link RegionSource#addAll}. Nearly all regions are independent: they share no key and
 * no id with another new region, and are either unknown or cached with the same keys. Their order
 * does not matter, so the index is built bottom-up from them and the cached regions. The others are
 * then added one by one, in their original order.
 */
final class BulkLoad {
    /** The snapshot, for applying the source's rule. Never changed. */
    private final RegionIndex cached;

    private final Region[] added;
    private final RegionSource source;
    private final RegionSource.Listener listener;

    /** The indexes in {@link #added} of the regions that are not independent. */
    private final BitSet conflicts = new BitSet();

    private int[] byKey;
    private Set<Long> repeatedIds;

    BulkLoad(
            Regions snapshot,
            List<Region> regions,
            RegionSource source,
            RegionSource.Listener listener) {
        cached = RegionIndex.readOnly(snapshot);
        added = regions.toArray(new Region[0]);
        this.source = source;
        this.listener = listener;
    }

    RegionIndex run(Parallel parallel) {
        parallel.runAll(List.of(() -> byKey = KeyOrder.ofRegions(added), this::findRepeatedIds));
        RegionIndex index = RegionIndex.of(merge(admitIndependent()), cached, parallel);
        conflicts.stream().forEach(at -> source.add(index, added[at], listener));
        return index;
    }

    private void findRepeatedIds() {
        long[] ids = new long[added.length];
        Arrays.setAll(ids, at -> added[at].id());
        Arrays.sort(ids);
        repeatedIds = new HashSet<>();
        for (int at = 1; at < ids.length; at++) {
            if (ids[at] == ids[at - 1]) {
                repeatedIds.add(ids[at]);
            }
        }
    }

    /** Returns the independent regions that the source admits, in key order. */
    private List<Region> admitIndependent() {
        List<Region> admitted = new ArrayList<>(added.length);
        // Of the regions so far, the one that ends last.
        Region furthest = null;
        for (int position = 0; position < byKey.length; position++) {
            Region region = added[byKey[position]];
            boolean overlaps =
                    (furthest != null && endsAfter(furthest, region.startKey()))
                            || (position + 1 < byKey.length
                                    && endsAfter(region, added[byKey[position + 1]].startKey()));
            if (!overlaps
                    || furthest == null
                    || region.endKey().isEmpty()
                    || !endsAfter(furthest, region.endKey())) {
                furthest = region;
            }
            if (overlaps || isRepeated(region) || !admit(region, admitted)) {
                conflicts.set(byKey[position]);
            }
        }
        return admitted;
    }

    private static boolean endsAfter(Region region, Bytes key) {
        Bytes end = region.endKey();
        return end.isEmpty() || (end != key && end.compareTo(key) > 0);
    }

    private boolean isRepeated(Region region) {
        return !repeatedIds.isEmpty() && repeatedIds.contains(region.id());
    }

    /** Applies the source's rule, or returns false if the region conflicts with cached ones. */
    private boolean admit(Region region, List<Region> admitted) {
        Region before = cached.get(region.id());
        if (before == null ? !cached.overlaps(region).isEmpty() : !before.sameKeys(region)) {
            return false;
        }
        Region result = source.admit(cached, region, before);
        if (result != null) {
            result.stampLeadership(cached.leadership);
            if (before != null) {
                result.shareWith(before);
            }
            admitted.add(result);
            listener.onCached(result, before, List.of());
        }
        return true;
    }

    /** Returns the admitted regions and the cached ones that they do not replace, in key order. */
    private Region[] merge(List<Region> admitted) {
        List<Region> all = new ArrayList<>(cached.size() + admitted.size());
        int next = 0;
        for (Iterator<Region> known = cached.iterator(KeySpan.ALL); known.hasNext(); ) {
            Region region = known.next();
            while (next < admitted.size()
                    && admitted.get(next).id() != region.id()
                    && admitted.get(next).startKey().compareTo(region.startKey()) < 0) {
                all.add(admitted.get(next++));
            }
            boolean replaced = next < admitted.size() && admitted.get(next).id() == region.id();
            all.add(replaced ? admitted.get(next++) : region);
        }
        all.addAll(admitted.subList(next, admitted.size()));
        return all.toArray(new Region[0]);
    }
}
