package org.pdtoolkit.schedule.region;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;

/**
 * All regions of the cluster, by key, by id and by store. Regions never overlap.
 *
 * <p>A report goes through {@link #newerThan}, {@link #complete}, {@link #isNews} and {@link #put},
 * in this order.
 *
 * <p>Thread: the owner of the cluster; other threads read {@link #snapshot()}.
 */
public final class RegionIndex extends Regions {
    private final Map<Long, StoreRegions> byStore = new HashMap<>();
    private long sizeMib;
    private int reported;
    private boolean bucketsChanged;

    /**
     * What {@link #newerThan} found to overlap a report, for the {@link #put} that follows. The
     * keys are null when it may have changed since.
     */
    private KeySpan overlapKeys;

    private List<Region> overlaps = List.of();

    /**
     * The known region that makes {@code candidate} out of date: one that overlaps it with a higher
     * version, or the same region with a higher version, conf_ver or term. Null when there is none.
     * Equal epochs are fine: the leader moved, or the load changed.
     *
     * <p>A region that was made anew by unsafe recovery has version and conf_ver 1 and is never out
     * of date. One of all keys is not taken for such: it may be the first of the cluster, which has
     * since been split.
     */
    public Region newerThan(Region candidate) {
        Epoch epoch = candidate.epoch();
        boolean wholeRange = candidate.startKey().isEmpty() && candidate.endKey().isEmpty();
        if (epoch.version() == 1 && epoch.confVer() == 1 && !wholeRange) {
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
     * The report with the size and keys that are known, if its leader has not measured them yet: it
     * then says 0, and at least 1 MiB of a region that it found to be empty. The known buckets are
     * kept while buckets are enabled and the region's key range stays the same.
     */
    public Region complete(Region report) {
        return withKnownSize(bucketsEnabled ? withKnownBuckets(report) : report);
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
        if (report.flow().sizeMib() != 0) {
            return report;
        }
        Region known = get(report.id());
        RegionFlow flow =
                known == null
                        ? report.flow().withSize(1, report.flow().keys())
                        : report.flow().withSize(known.flow().sizeMib(), known.flow().keys());
        return report.toBuilder().flow(flow).build();
    }

    /**
     * Whether a report is worth a {@link #put}. It is not if at most its term, the keys read and
     * written, or the time that a peer has been down are other than before; the known region then
     * stays as it is, with its term.
     *
     * @param flowUnit bytes read and written are compared as multiples of this
     */
    public boolean isNews(Region report, long flowUnit) {
        Region known = get(report.id());
        return known == null
                || reported(known) != reported(report)
                || !known.sameButForLoad(report)
                || known.details().buckets().size() != report.details().buckets().size()
                || !known.flow().similar(report.flow(), flowUnit);
    }

    /**
     * Takes a region in, in place of the one with its id and of all that it overlaps.
     *
     * @return those that had to go, without the one of the same id
     */
    public List<Region> put(Region region) {
        region.takenIn(leadership);
        Region known = get(region.id());
        if (known != null && known.sameKeys(region)) {
            overlapKeys = null;
            region.shareWith(known);
            byId.put(region);
            if (known.samePeers(region)) {
                recount(known, region);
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
        overlapKeys = null;
        if (known != null) {
            forget(known);
            overlapped = overlapped.stream().filter(other -> other != known).toList();
        }
        overlapped.forEach(this::forget);
        Region previous = previous(region);
        Region next = next(region);
        region.shareKeys(
                previous == null ? null : previous.endKey(), next == null ? null : next.startKey());
        Place place = new Place(region.startKey(), region.id());
        byId.put(region);
        byStart.put(place);
        enterStores(region, place);
        return overlapped;
    }

    /** See {@link RegionReads#bucketsEnabled()}. */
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
     * Returns whether buckets have changed since the last call. That happens without a region
     * heartbeat, so the caller has to publish a new {@link #snapshot()}.
     */
    public boolean takeBucketChanges() {
        boolean changed = bucketsChanged;
        bucketsChanged = false;
        return changed;
    }

    private List<Region> overlaps(Region region) {
        KeySpan keys = region.span();
        if (!keys.equals(overlapKeys)) {
            overlaps = scan(keys, 0);
            overlapKeys = keys;
        }
        return overlaps;
    }

    /** Returns what was removed; null when there was nothing. */
    public Region remove(long id) {
        Region region = get(id);
        if (region != null) {
            overlapKeys = null;
            forget(region);
        }
        return region;
    }

    private void forget(Region region) {
        leaveStores(region);
        byStart.remove(region.startKey());
        byId.remove(region.id());
    }

    private void enterStores(Region region, Place place) {
        count(region, 1);
        for (Peer peer : region.peers()) {
            byStore.computeIfAbsent(peer.storeId(), id -> new StoreRegions(this))
                    .add(place, region, peer);
        }
    }

    private void leaveStores(Region region) {
        count(region, -1);
        for (Peer peer : region.peers()) {
            byStore.get(peer.storeId()).remove(region, peer);
        }
    }

    /** The peers are the same; only what they bring may have changed. */
    private void recount(Region known, Region region) {
        count(known, -1);
        count(region, 1);
        for (Peer peer : region.peers()) {
            StoreRegions store = byStore.get(peer.storeId());
            store.count(known, peer, -1);
            store.count(region, peer, 1);
        }
    }

    private void count(Region region, int sign) {
        sizeMib += sign * region.flow().sizeMib();
        reported += reported(region) ? sign : 0;
    }

    /** What a store holds; nothing for an unknown one. */
    public StoreRegions on(long storeId) {
        return byStore.getOrDefault(storeId, StoreRegions.NONE);
    }

    /**
     * Some regions in the order of {@link #each}, which is how they lie in memory: to go over all
     * of them is several times as quick as by their keys.
     *
     * @param after the last region of the part before; null: from the beginning
     */
    public List<Region> part(Region after, int limit) {
        return byId.part(after, limit);
    }

    /** Sum of the approximate sizes of all regions, each counted once. */
    public long sizeMib() {
        return sizeMib;
    }

    /**
     * A leadership begins: what was reported in an earlier one is only something known by now.
     * Takes no longer for many regions than for few.
     */
    public void forgetReports() {
        leadership++;
        reported = 0;
        byStore.values().forEach(StoreRegions::forgetReports);
    }

    /** How many regions were reported since this leadership began. */
    public int reported() {
        return reported;
    }

    /**
     * The regions as they are now, for any thread and for good. Takes constant time; hand it over
     * in a way that makes it visible, such as a volatile field.
     */
    public RegionReads snapshot() {
        Regions snapshot = new Regions(byId.copy(), byStart.copy(), leadership);
        snapshot.bucketsEnabled = bucketsEnabled;
        return snapshot;
    }
}
