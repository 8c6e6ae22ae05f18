package org.pdtoolkit.schedule.heat;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreReadStats.PeerReads;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Takes samples of the load from snapshots of the region cache. Not thread-safe.
 *
 * <p>A region heartbeat carries the bytes that the leader wrote and read since its previous one.
 * Reads from followers appear only in store heartbeats, which list each store's most-read peers.
 *
 * <p>TiKV sends a region heartbeat within a minute of each write. A region that hibernates or loses
 * its quorum stops sending them, and its last load stays in the cache. The cache has no time for
 * it, so the sampler tracks how long each load has been unchanged, with 8 bytes per active region.
 */
public final class HeatSampler {
    /** Keys are cut to this length: ten groups of the memcomparable encoding. */
    public static final int KEY_BYTES_MAX = 90;

    private static final int PAGE_REGIONS = 4_096;

    /** TiKV's default heartbeat interval of an active region. */
    private static final long ACTIVE_SECONDS = 60;

    /** The same for a hibernated region, which can still serve reads. */
    private static final long HIBERNATED_SECONDS = 360;

    private static final long AGE_MASK = 0xfff;

    /** Sorted. Each element is a hash of an active region's load, plus its age in seconds. */
    private long[] ages = new long[0];

    /** Returns the last heartbeat of each connected store, by id. Call on the "regions" thread. */
    public static Map<Long, StoreStats> connected(Collection<Store> stores, long now) {
        Map<Long, StoreStats> stats = new HashMap<>();
        for (Store store : stores) {
            if (!store.silent(now)) {
                stats.put(store.id(), store.stats());
            }
        }
        return stats;
    }

    /**
     * Returns the current load as the sample of a period. The load is unknown where the cache has
     * no region, where a region has not reported to this PD leader, and where its leader's store is
     * disconnected.
     *
     * @param stores the result of {@link #connected}
     */
    public HeatSample sample(
            RegionReader regions, Map<Long, StoreStats> stores, long since, long until) {
        Map<Long, Long> peerReads = peerReads(stores.values());
        long elapsedSeconds = (until - since + 999) / 1_000;
        LongStream.Builder newAges = LongStream.builder();
        HeatSample.Builder sample = new HeatSample.Builder();
        Bytes reached = Bytes.EMPTY;
        List<Region> page;
        do {
            page = regions.scan(new KeySpan(reached, Bytes.EMPTY), PAGE_REGIONS);
            for (Region region : page) {
                if (!region.startKey().equals(reached)) {
                    sample.add(cut(reached), 1, 0, 0, false);
                }
                reached = region.endKey();
                boolean known =
                        regions.reported(region)
                                && region.leader() != null
                                && stores.containsKey(region.leader().storeId());
                RegionFlow flow =
                        known ? currentFlow(region, elapsedSeconds, newAges) : RegionFlow.NONE;
                long seconds = flow.intervalSeconds();
                sample.add(
                        cut(region.startKey()),
                        1,
                        rate(flow.writtenBytes(), seconds),
                        Math.max(
                                rate(flow.readBytes(), seconds),
                                peerReads.getOrDefault(region.id(), 0L)),
                        known);
            }
        } while (!page.isEmpty() && !reached.isEmpty());
        if (page.isEmpty()) {
            sample.add(cut(reached), 1, 0, 0, false);
        }
        ages = newAges.build().sorted().toArray();
        return sample.build(since, until);
    }

    /** Returns the region's flow, or none if an active region would have replaced it by now. */
    private RegionFlow currentFlow(Region region, long elapsedSeconds, LongStream.Builder newAges) {
        RegionFlow flow = region.flow();
        if (flow.writtenBytes() == 0 && flow.readBytes() == 0) {
            return flow;
        }
        long hash = mix(mix(mix(region.id()) + flow.writtenBytes()) + flow.readBytes());
        hash = mix(hash + flow.hashCode()) & ~AGE_MASK;
        int found = Arrays.binarySearch(ages, hash);
        int index = found < 0 ? -found - 1 : found;
        boolean seen = index < ages.length && (ages[index] & ~AGE_MASK) == hash;
        long age = seen ? Math.min(AGE_MASK, (ages[index] & AGE_MASK) + elapsedSeconds) : 0;
        newAges.add(hash | age);
        long interval =
                Math.max(ACTIVE_SECONDS, Math.min(HIBERNATED_SECONDS, flow.intervalSeconds()));
        return age <= interval * 3 / 2 ? flow : RegionFlow.NONE;
    }

    private static long mix(long value) {
        long product = value * 0x9e3779b97f4a7c15L;
        return product ^ (product >>> 29);
    }

    /** Returns the read rate of each region that a store lists, summed over its peers. */
    private static Map<Long, Long> peerReads(Collection<StoreStats> stores) {
        Map<Long, Long> rates = new HashMap<>();
        for (StoreStats stats : stores) {
            for (PeerReads peer : stats.reads().hottest()) {
                rates.merge(
                        peer.regionId(), rate(peer.bytes(), stats.intervalSeconds()), Long::sum);
            }
        }
        return rates;
    }

    /** Intervals have whole seconds, so two heartbeats in quick succession can give 0. */
    private static long rate(long bytes, long seconds) {
        return Math.max(0, bytes) / Math.max(1, seconds);
    }

    private static Bytes cut(Bytes key) {
        if (key.size() <= KEY_BYTES_MAX) {
            return key;
        }
        byte[] prefix = new byte[KEY_BYTES_MAX];
        key.asByteBuffer().get(prefix);
        return Bytes.wrap(prefix);
    }
}
