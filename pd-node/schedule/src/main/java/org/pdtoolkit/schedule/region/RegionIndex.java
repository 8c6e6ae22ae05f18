package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;

/**
 * The region cache, indexed by key, by id and by store. Regions never overlap.
 *
 * <p>A heartbeat goes through {@link #newerThan}, {@link #complete}, {@link #needsUpdate}, and
 * {@link #updateFlow} or {@link #put}, in this order. Other regions come through {@link
 * RegionSource}.
 *
 * <p>Not thread-safe; use only on the "regions" thread. Other threads read {@link #snapshot()}.
 */
public final class RegionIndex extends Regions {
    private static final int SIZE_SAMPLE = 4_096;

    /** Each task that builds the indexes of some stores reads all regions, so more gain little. */
    private static final int STORE_TASKS_MAX = 4;

    private final Map<Long, StoreRegions> byStore = new HashMap<>();
    private long sizeMib;
    private int reported;
    private Object traitsInputs;
    private int traitsVersion;
    private boolean bucketsChanged;

    /**
     * The key range for which {@link #newerThan} last looked up the overlapping regions, so that
     * the following {@link #put} can reuse the result. Null if that result may be stale.
     */
    private KeySpan overlapKeys;

    private List<Region> overlaps = List.of();

    /** Creates an empty index. */
    public RegionIndex() {}

    /** Returns an index without stores on the trees of a snapshot. It must not be changed. */
    static RegionIndex readOnly(Regions snapshot) {
        RegionIndex index = continuing(snapshot);
        index.byId = snapshot.byId;
        index.byStart = snapshot.byStart;
        index.joints = snapshot.joints;
        index.keyBytes = snapshot.keyBytes;
        return index;
    }

    /** Returns an empty index with all state of another that does not follow from its regions. */
    private static RegionIndex continuing(Regions other) {
        RegionIndex index = new RegionIndex();
        index.leadership = other.leadership;
        index.bucketsEnabled = other.bucketsEnabled;
        index.highestId = other.highestId;
        return index;
    }

    /**
     * Builds an index bottom-up.
     *
     * @param sorted regions in key order that do not overlap and have distinct ids
     * @param replaced the index that the new one continues
     */
    static RegionIndex of(Region[] sorted, Regions replaced, Parallel parallel) {
        RegionIndex index = continuing(replaced);
        RegionStart[] places = index.buildKeyTree(sorted);
        List<Runnable> tasks = new ArrayList<>();
        tasks.add(() -> index.byId = IdMap.of(sorted));
        int shares = Math.max(1, Math.min(parallel.threads() - 1, STORE_TASKS_MAX));
        List<Map<Long, StoreRegions.Builder>> stores = new ArrayList<>();
        for (int i = 0; i < shares; i++) {
            int share = i;
            Map<Long, StoreRegions.Builder> some = new HashMap<>();
            stores.add(some);
            LongPredicate wanted = id -> Math.floorMod(Long.hashCode(id), shares) == share;
            tasks.add(() -> index.collect(sorted, places, wanted, some));
        }
        parallel.runAll(tasks);
        stores.forEach(some -> some.forEach((id, store) -> index.byStore.put(id, store.build())));
        return index;
    }

    private RegionStart[] buildKeyTree(Region[] sorted) {
        RegionStart[] places = new RegionStart[sorted.length];
        KeyTree.Builder tree = new KeyTree.Builder();
        for (int i = 0; i < sorted.length; i++) {
            Region region = sorted[i];
            Bytes next = i + 1 < sorted.length ? sorted[i + 1].startKey() : null;
            // Readers of a published region may see either instance of the key.
            region.shareKeys(null, next);
            countKeys(region, false, region.endKey() == next, 1);
            places[i] = new RegionStart(region.startKey(), region.id());
            tree.append(places[i]);
            count(region, 1);
            raiseHighestId(region);
        }
        byStart = tree.build();
        return places;
    }

    private void collect(
            Region[] sorted,
            RegionStart[] places,
            LongPredicate wantedStore,
            Map<Long, StoreRegions.Builder> stores) {
        Function<Long, StoreRegions.Builder> create = id -> new StoreRegions.Builder(this);
        for (int i = 0; i < sorted.length; i++) {
            Region region = sorted[i];
            RegionFlow flow = region.flow();
            for (int peer = 0; peer < region.peerCount(); peer++) {
                if (wantedStore.test(region.storeId(peer))) {
                    stores.computeIfAbsent(region.storeId(peer), create)
                            .append(places[i], region, flow, peer);
                }
            }
        }
    }

    /**
     * Returns the cached region that makes {@code candidate} stale, or null if there is none. That
     * is an overlapping region with a higher version, or the same region with a higher version,
     * conf_ver or Raft term. An equal epoch is not stale: the leader or the load may have changed.
     *
     * <p>A region whose version and conf_ver are both 1 is assumed to be recreated by unsafe
     * recovery and is never stale. The exception is the cluster's first region, reported before its
     * first split.
     */
    public Region newerThan(Region candidate) {
        Epoch epoch = candidate.epoch();
        if (epoch.version() == 1 && epoch.confVer() == 1 && !mayBeFirstRegion(candidate)) {
            return null;
        }
        Region known = get(candidate.id());
        if (known == null || !known.sameKeys(candidate)) {
            for (Region other : overlaps(candidate)) {
                if (Long.compareUnsigned(other.epoch().version(), epoch.version()) > 0) {
                    return other;
                }
            }
        }
        if (known == null) {
            return null;
        }
        boolean oldTerm =
                candidate.term() != 0 && Long.compareUnsigned(candidate.term(), known.term()) < 0;
        return oldTerm || epoch.behind(known.epoch()) ? known : null;
    }

    /**
     * Returns whether the region covers all keys and is not younger than all cached regions. A
     * region that unsafe recovery creates has a larger id than those that it replaces.
     */
    private boolean mayBeFirstRegion(Region region) {
        return region.startKey().isEmpty()
                && region.endKey().isEmpty()
                && scan(KeySpan.ALL, 0).stream()
                        .anyMatch(other -> Long.compareUnsigned(other.id(), region.id()) >= 0);
    }

    /**
     * Fills in missing fields of a heartbeat from the cached region. A size of 0 means that the
     * leader has not measured the region yet (an empty region reports at least 1 MiB), so the
     * cached size and key count are kept. The cached buckets are kept while buckets are enabled and
     * the key range is unchanged.
     */
    public Region complete(Region report) {
        return withKnownSize(bucketsEnabled ? withKnownBuckets(report) : report);
    }

    /** Like {@link #complete}, for a region of the sync. An unknown size stays 0, as in PD. */
    Region completeSynced(Region synced) {
        return synced.sizeMib() == 0 && get(synced.id()) == null ? synced : complete(synced);
    }

    private Region withKnownBuckets(Region report) {
        Region known = get(report.id());
        if (known == null || !known.sameKeys(report)) {
            return report;
        }
        RegionDetails details = report.details().inheriting(known.details());
        return details == report.details() ? report : report.toBuilder().details(details).build();
    }

    private Region withKnownSize(Region report) {
        if (report.sizeMib() != 0) {
            return report;
        }
        Region known = get(report.id());
        RegionFlow flow =
                known == null
                        ? report.flow().withSize(1, report.keys())
                        : report.flow().withSize(known.sizeMib(), known.keys());
        return report.withFlow(flow);
    }

    /**
     * Returns whether a heartbeat requires a {@link #put}. Returns false if only the Raft term, the
     * number of keys read and written, or the down time of a peer changed; the cached region then
     * keeps its old term.
     *
     * @param flowUnit the unit to which read and written bytes are rounded before they are compared
     */
    public boolean needsUpdate(Region report, long flowUnit) {
        Region known = get(report.id());
        return known == null
                || reported(known) != reported(report)
                || !known.sameButForLoad(report)
                || known.details().buckets().size() != report.details().buckets().size()
                || !known.flow().similar(report.flow(), flowUnit);
    }

    /**
     * Overwrites the size and load of a cached region, if a heartbeat changes nothing else. Unlike
     * {@link #put}, this keeps no new object.
     *
     * @return a copy of the region from before, or null if the heartbeat needs a {@link #put}
     */
    public Region updateFlow(Region report) {
        if (!report.reported() || !report.healthy() || !isRoutine(report)) {
            return null;
        }
        Region known = get(report.id());
        if (!known.details().equals(report.details())
                || !Objects.equals(known.leader(), report.leader())) {
            return null;
        }
        Region before = known.frozen();
        known.overwriteFlow(report.flow());
        replaceOnStores(before, known);
        return before;
    }

    /**
     * Adds a region, replacing the region with the same id and all overlapping regions.
     *
     * @return the removed regions, except the one with the same id
     */
    public List<Region> put(Region region) {
        region.stampLeadership(leadership);
        Region known = get(region.id());
        if (known != null && known.sameKeys(region)) {
            forgetOverlaps();
            region.shareWith(known);
            region.mark = known.mark;
            keyBytes += region.keyBytes() - known.keyBytes();
            byId.put(region);
            if (known.samePeers(region)) {
                replaceOnStores(known, region);
            } else {
                leaveStores(known);
                enterStores(region, byStart.atOrBelow(region.startKey()));
            }
            return List.of();
        }
        if (known != null) {
            region.shareWith(known);
        }
        List<Region> overlapped = overlaps(region);
        forgetOverlaps();
        if (known != null) {
            forget(known);
            overlapped = overlapped.stream().filter(other -> other != known).toList();
        }
        overlapped.forEach(this::forget);
        boolean appended = isBeyondLast(region);
        Region previous = appended ? last() : previous(region);
        previous =
                previous != null && previous.endKey().equals(region.startKey()) ? previous : null;
        Region next = appended ? null : next(region);
        countKeys(region, previous != null, next != null, 1);
        region.shareKeys(
                previous == null ? null : previous.endKey(), next == null ? null : next.startKey());
        RegionStart place = new RegionStart(region.startKey(), region.id());
        byId.put(region);
        byStart.put(place);
        enterStores(region, place);
        return overlapped;
    }

    /**
     * Sets whether region buckets are enabled in the stores' configuration. Clients get buckets
     * only if they are.
     */
    public void enableBuckets(boolean enabled) {
        bucketsChanged |= enabled != bucketsEnabled;
        bucketsEnabled = enabled;
    }

    /**
     * Replaces the buckets of a cached region.
     *
     * @param keys boundaries of the buckets, including the first and the last one
     */
    public void putBuckets(Region known, long version, List<Bytes> keys) {
        put(known.toBuilder().details(known.details().withBuckets(version, keys)).build());
        bucketsChanged = true;
    }

    /**
     * Returns whether any region's buckets have changed since the last call. If so, the caller must
     * publish a new {@link #snapshot()}, because buckets change without a region heartbeat.
     */
    public boolean takeBucketChanges() {
        boolean changed = bucketsChanged;
        bucketsChanged = false;
        return changed;
    }

    /** Returns whether the region follows all cached ones. */
    private boolean isBeyondLast(Region region) {
        Region last = last();
        return last == null
                || (!last.endKey().isEmpty() && last.endKey().compareTo(region.startKey()) <= 0);
    }

    /** The list must go too, because it would keep replaced regions in the heap. */
    private void forgetOverlaps() {
        overlapKeys = null;
        overlaps = List.of();
    }

    List<Region> overlaps(Region region) {
        if (size() == 0) {
            return List.of();
        }
        KeySpan keys = region.span();
        if (!keys.equals(overlapKeys)) {
            overlaps = isBeyondLast(region) ? List.of() : scan(keys, 0);
            overlapKeys = keys;
        }
        return overlaps;
    }

    /**
     * Lets a region that waits to be added reuse the keys and peers of the cached one, and the end
     * key of its predecessor. This is much cheaper while the region is new than during the build.
     *
     * @param previous the region that arrived before it, or null
     */
    public void share(Region waiting, Region previous) {
        if (previous != null) {
            waiting.shareKeys(previous.endKey(), null);
        }
        Region known = get(waiting.id());
        if (known != null) {
            waiting.shareWith(known);
        }
    }

    /**
     * Stores a hash with a cached region, for a cache of checks that needs no table of its own. It
     * stays until the region's keys change or this member becomes leader again.
     */
    public void mark(Region region, long hash) {
        region.mark = hash + leadership;
    }

    /** Returns whether {@code hash} is the region's last {@link #mark}. */
    public boolean isMarked(Region region, long hash) {
        return region.mark == hash + leadership;
    }

    /** Removes a region and returns it, or returns null if it was not cached. */
    public Region remove(long id) {
        Region region = get(id);
        if (region != null) {
            forgetOverlaps();
            forget(region);
        }
        return region;
    }

    private void forget(Region region) {
        countKeys(region, previous(region) != null, next(region) != null, -1);
        leaveStores(region);
        byStart.remove(region.startKey());
        byId.remove(region.id());
    }

    /** Adds or subtracts a region's keys, each of which it may share with a counted neighbor. */
    private void countKeys(Region region, boolean sharesStart, boolean sharesEnd, int sign) {
        joints += sign * ((sharesStart ? 1 : 0) + (sharesEnd ? 1 : 0));
        long shared = sharesStart ? region.startKey().size() : 0;
        shared += sharesEnd ? region.endKey().size() : 0;
        keyBytes += sign * (region.keyBytes() - shared);
    }

    private void enterStores(Region region, RegionStart place) {
        count(region, 1);
        raiseHighestId(region);
        for (int peer = 0; peer < region.peerCount(); peer++) {
            byStore.computeIfAbsent(region.storeId(peer), id -> new StoreRegions(this))
                    .add(place, region, peer);
        }
    }

    private void leaveStores(Region region) {
        count(region, -1);
        for (int peer = 0; peer < region.peerCount(); peer++) {
            byStore.get(region.storeId(peer)).remove(region, peer);
        }
    }

    /** Updates the totals and the peers' categories for a region whose peers are unchanged. */
    private void replaceOnStores(Region known, Region region) {
        count(known, -1);
        count(region, 1);
        for (int peer = 0; peer < region.peerCount(); peer++) {
            byStore.get(region.storeId(peer)).replace(known, region, peer);
        }
    }

    private void count(Region region, int sign) {
        sizeMib += sign * region.sizeMib();
        reported += reported(region) ? sign : 0;
    }

    private void raiseHighestId(Region region) {
        raiseHighestId(region.id());
        for (int peer = 0; peer < region.peerCount(); peer++) {
            raiseHighestId(region.peerId(peer));
        }
    }

    private void raiseHighestId(long id) {
        highestId = Long.compareUnsigned(id, highestId) > 0 ? id : highestId;
    }

    /** Returns a number that changes when the inputs of a {@link RegionTraits} or the leader do. */
    public int traitsVersion(Object inputs) {
        traitsVersion += inputs.equals(traitsInputs) ? 0 : 1;
        traitsInputs = inputs;
        return traitsVersion;
    }

    /** Returns the ids of the stores that hold a peer of a cached region. */
    public Stream<Long> storeIds() {
        return byStore.keySet().stream().filter(id -> byStore.get(id).count() > 0);
    }

    /**
     * Sets a store's region count and size without the regions themselves. For a forecast, whose
     * index stays empty: store filters and scores read only these totals.
     */
    public void assumeTotals(long storeId, int count, long mib) {
        byStore.computeIfAbsent(storeId, id -> new StoreRegions(this)).assume(count, mib);
    }

    /** Returns the regions on a store. The result is empty for an unknown store. */
    public StoreRegions onStore(long storeId) {
        return byStore.getOrDefault(storeId, StoreRegions.NONE);
    }

    /**
     * Returns the next page of regions in the order of {@link #each}. This order follows the memory
     * layout, so a full scan is several times faster than in key order.
     *
     * @param after the last region of the previous page; null for the first page
     */
    public List<Region> page(Region after, int limit) {
        List<Region> page = byId.page(after, limit);
        Prefetch.peersAndKeys(page);
        return page;
    }

    /** Returns the total approximate size of all regions, counting each region once. */
    public long sizeMib() {
        return sizeMib;
    }

    /** Returns the size of the regions that overlap a span; of many, an estimate from a sample. */
    public long estimatedSizeMib(KeySpan span) {
        int from = first(byStart, span);
        int count = count(span);
        int sampled = Math.min(count, SIZE_SAMPLE);
        long sum = 0;
        for (int i = 0; i < sampled; i++) {
            sum += get(byStart, from + (int) ((long) i * count / sampled)).sizeMib();
        }
        return sampled == count ? sum : Math.round((double) sum * count / sampled);
    }

    /**
     * Marks all cached regions as not yet having sent a heartbeat. Call this when this member
     * becomes PD leader. The cost does not depend on the number of regions.
     */
    public void startLeadership() {
        leadership++;
        traitsInputs = null;
        reported = 0;
        byStore.values().forEach(StoreRegions::resetReported);
    }

    /**
     * Returns the number of regions that have sent a heartbeat since this member became PD leader.
     */
    public int reported() {
        return reported;
    }

    /**
     * Returns a snapshot in constant time, in which only the regions' size and load can change. Any
     * thread may read it if it is published safely, for example through a volatile field.
     */
    public RegionReader snapshot() {
        Regions snapshot = new Regions(byId.copy(), byStart.copy(), leadership);
        snapshot.bucketsEnabled = bucketsEnabled;
        snapshot.joints = joints;
        snapshot.keyBytes = keyBytes;
        snapshot.highestId = highestId;
        return snapshot;
    }
}
