package org.pdtoolkit.placement.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.ClusterListener;
import org.pdtoolkit.placement.OwnerExecutor;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.region.RegionSource;

/**
 * A member's region index, its published snapshot, and the stored or synced regions that wait to be
 * added. Many regions are added by building a new index on another thread, so that an election
 * never waits for that. The index is replaced only while this member does not schedule.
 *
 * <p>A sync uses a bounded share of the heap for that speed. Beyond it, regions are added one by
 * one as they arrive, which needs no second index.
 *
 * <p>Use only on the "regions" thread, except {@link #published}.
 */
final class RegionCache {
    /** Fewer synced regions are added one by one. */
    static final int BULK_MIN = 2_000;

    /** Adding one region costs about as much as rebuilding the index for this many. */
    private static final int PUT_COST = 16;

    /**
     * A full sync is collected until it has this many regions, or a third as many as the index. A
     * larger share would save rebuilds, but needs more heap for the regions' second versions.
     */
    static final int COLLECTED_MIN = 100_000;

    private static final int COLLECTED_SHARE = 3;

    /** The heap for a second version of a region and of its entries in the index, without keys. */
    private static final int COPY_BYTES = 200;

    /** A second index may take this fraction of the heap. */
    private static final int REBUILD_HEAP_SHARE = 8;

    /** The waiting regions may take this fraction of the heap, and so may those of a build. */
    private static final int WAITING_HEAP_SHARE = 32;

    /**
     * Regions that wait to be added.
     *
     * @param bytes their part of {@link #waitingBytes}
     * @param then runs once they are added; null if more regions of a full sync follow
     */
    private record Batch(RegionSource source, List<Region> regions, long bytes, Runnable then) {}

    private final OwnerExecutor owner;
    private final IndexBuilders builders;
    private final ClusterListener listener;
    private final Deque<Batch> waiting = new ArrayDeque<>();

    /** The senders that may continue once fewer regions wait. */
    private final List<CompletableFuture<Void>> held = new ArrayList<>();

    private final long heapBytes;
    private long waitingRegions;

    /** The heap that the waiting regions take at most, which is if they share no key. */
    private long waitingBytes;

    /** The batches from which a new index is being built, or null. */
    private List<Batch> building;

    private RegionIndex index = new RegionIndex();
    private volatile RegionReader published = index.snapshot();

    RegionCache(
            OwnerExecutor owner, IndexBuilders builders, ClusterListener listener, long heapBytes) {
        this.heapBytes = heapBytes;
        this.owner = owner;
        this.builders = builders;
        this.listener = listener;
    }

    RegionIndex index() {
        return index;
    }

    /** Returns the snapshot that other threads read. Thread-safe. */
    RegionReader published() {
        return published;
    }

    /** Publishes a new snapshot. Call this after any change of the {@link #index}. */
    void publish() {
        published = index.snapshot();
    }

    void replace(RegionIndex other) {
        index = other;
        publish();
    }

    /** Adds the regions from this member's disk, and then runs {@code then}. */
    void addStored(List<Region> regions, Runnable then) {
        enqueue(new Batch(RegionSource.STORED, regions, 0, then));
    }

    /**
     * Adds regions from the leader.
     *
     * @param then runs once they are added; null if more regions of a full sync follow
     * @param room is completed when the sender may continue
     */
    void addSynced(List<Region> regions, Runnable then, CompletableFuture<Void> room) {
        long bytes = 0;
        for (int i = 0; i < regions.size(); i++) {
            bytes += COPY_BYTES + regions.get(i).keyBytes();
            index.share(regions.get(i), i == 0 ? null : regions.get(i - 1));
        }
        held.add(room);
        enqueue(new Batch(RegionSource.SYNCED, regions, bytes, then));
    }

    /** Forgets the synced regions that are not added yet, because this member now leads. */
    void dropSynced() {
        waiting.removeIf(batch -> batch.source() == RegionSource.SYNCED);
        waitingRegions = waiting.stream().mapToLong(batch -> batch.regions().size()).sum();
        waitingBytes = 0;
        if (building != null && building.get(0).source() == RegionSource.SYNCED) {
            building = null;
        }
        advance();
    }

    private void enqueue(Batch batch) {
        waiting.add(batch);
        waitingRegions += batch.regions().size();
        waitingBytes += batch.bytes();
        advance();
    }

    private boolean hasRoom() {
        return waitingRegions < Math.max(COLLECTED_MIN, index.size() / COLLECTED_SHARE)
                && waitingBytes < heapBytes / WAITING_HEAP_SHARE;
    }

    private boolean mayRebuild() {
        return (long) index.size() * COPY_BYTES <= heapBytes / REBUILD_HEAP_SHARE;
    }

    private void advance() {
        while (building == null
                && !waiting.isEmpty()
                && (waiting.getLast().then() != null || !hasRoom() || !mayRebuild())) {
            List<Batch> batches = new ArrayList<>();
            RegionSource source = waiting.getFirst().source();
            long count = 0;
            while (!waiting.isEmpty() && waiting.getFirst().source() == source) {
                count += waiting.getFirst().regions().size();
                waitingBytes -= waiting.getFirst().bytes();
                batches.add(waiting.remove());
            }
            waitingRegions -= count;
            long few = source == RegionSource.STORED ? 1 : BULK_MIN;
            if (count < Math.max(few, index.size() / PUT_COST) || !mayRebuild()) {
                addOneByOne(batches);
            } else {
                build(batches);
            }
        }
        if (hasRoom()) {
            List<CompletableFuture<Void>> released = List.copyOf(held);
            held.clear();
            released.forEach(room -> room.complete(null));
        }
    }

    private void addOneByOne(List<Batch> batches) {
        Outcome outcome = new Outcome(batches.get(0).source());
        for (Batch batch : batches) {
            batch.regions().forEach(region -> batch.source().add(index, region, outcome));
        }
        publish();
        outcome.report(batches);
    }

    private void build(List<Batch> batches) {
        building = batches;
        RegionReader base = published;
        builders.execute(() -> {
            Outcome outcome = new Outcome(batches.get(0).source());
            RegionIndex built = null;
            try {
                List<Region> all = new ArrayList<>();
                batches.forEach(batch -> all.addAll(batch.regions()));
                built = outcome.source.addAll(base, all, outcome, builders);
            } finally {
                RegionIndex result = built;
                owner.execute(() -> onBuilt(batches, base, result, outcome));
            }
        });
    }

    /** Takes over a new index. {@code built} is null if the builder has thrown an exception. */
    private void onBuilt(
            List<Batch> batches, RegionReader base, RegionIndex built, Outcome outcome) {
        if (building != batches) {
            return;
        }
        building = null;
        if (built == null) {
            addOneByOne(batches);
        } else if (published != base) {
            // An administrator has removed regions from the cache meanwhile.
            build(batches);
        } else {
            replace(built);
            outcome.report(batches);
        }
        advance();
    }

    /** Collects the notifications for the listener until the regions are published. */
    private final class Outcome implements RegionSource.Listener {
        private final RegionSource source;
        private final List<RegionChange> synced = new ArrayList<>();
        private final List<Region> removed = new ArrayList<>();

        Outcome(RegionSource source) {
            this.source = source;
        }

        @Override
        public void onCached(Region region, Region before, List<Region> displaced) {
            if (source == RegionSource.STORED) {
                removed.addAll(displaced);
                return;
            }
            RegionChange change = new RegionChange(region, before, displaced, null);
            if (change.metadataChanged()) {
                synced.add(change);
            }
        }

        @Override
        public void onObsolete(Region region) {
            if (source == RegionSource.STORED) {
                removed.add(region);
            }
        }

        void report(List<Batch> batches) {
            removed.forEach(listener::onRegionRemoved);
            synced.forEach(listener::onRegionSynced);
            for (Batch batch : batches) {
                if (batch.then() != null) {
                    if (source == RegionSource.SYNCED) {
                        // The history of changes keeps these regions, and the index has copies.
                        batch.regions().forEach(region -> index.share(region, null));
                    }
                    batch.then().run();
                }
            }
        }
    }
}
