package org.pdtoolkit.cluster.region;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionValidator;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.RegionStore.Write;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.units.RegionHeap;

/**
 * Persists region metadata on the local disk, so that a restarted member can serve region lookups
 * before the stores have sent heartbeats. The data is only a cache, so a slow or broken disk never
 * blocks a caller. Writes that fail on a full disk are retried every second.
 *
 * <p>Thread-safe. All I/O runs on the dedicated "region-disk" thread.
 */
public final class RegionPersister {
    private static final Logger LOG = LogManager.getLogger(RegionPersister.class);
    private static final long FLUSH_INTERVAL_MILLIS = 1_000;
    private static final int WRITE_BATCH = 4_096;
    private static final int WRITE_BATCH_BYTES = 1 << 20;
    private static final int HEAP_CHECK_EVERY = 1_000;

    /** The records are decoded in this many steps, each of which frees their heap for the next. */
    private static final int DECODE_STEPS = 4;

    /** Fewer regions are not worth another thread. */
    private static final int SLICE_MIN = 20_000;

    private final RegionStore store;
    private final Thread thread = new Thread(this::run, "region-disk");
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    /**
     * The latest pending write per region id; an empty value deletes the region. Guarded by this.
     */
    private Map<Long, Optional<Region>> waiting = new LinkedHashMap<>();

    /** Whether {@link #stop} has been called. Guarded by this. */
    private boolean stopping;

    /** Written only by the "region-disk" thread. */
    private volatile int readCount;

    private final AtomicBoolean heapWarned = new AtomicBoolean();

    /**
     * Region changes that were taken from {@link #waiting} but are not written yet. Accessed only
     * by the "region-disk" thread.
     */
    private Map<Long, Optional<Region>> unwritten = new LinkedHashMap<>();

    /**
     * Whether the last write failed because the disk was full. Accessed only by the "region-disk"
     * thread.
     */
    private boolean full;

    /** Receives the loaded regions. Set before the I/O thread starts. */
    private Consumer<List<Region>> found = regions -> {};

    public RegionPersister(RegionStore store) {
        this.store = store;
        thread.setDaemon(true);
    }

    /** Returns a future that completes when loading has finished or failed. */
    public CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Returns about how many regions have been read from disk so far. */
    public int readCount() {
        return readCount;
    }

    /**
     * Starts the I/O thread, which loads the stored regions and then writes changes.
     *
     * @param regions receives all loaded regions at once; their key ranges may overlap
     */
    public void start(Consumer<List<Region>> regions) {
        found = regions;
        thread.start();
    }

    /**
     * Queues the disk writes for a change of a region's metadata. Ignores changes that affect only
     * the leader or statistics.
     */
    public void onChange(RegionChange change) {
        if (change.metadataChanged()) {
            change.displaced().forEach(this::delete);
            put(change.region());
        }
    }

    public synchronized void put(Region region) {
        if (!stopping) {
            waiting.put(region.id(), Optional.of(region));
        }
    }

    public synchronized void delete(Region region) {
        if (!stopping) {
            waiting.put(region.id(), Optional.empty());
        }
    }

    /** Flushes the pending writes and stops the I/O thread, waiting at most {@code millis}. */
    public void stop(long millis) {
        synchronized (this) {
            stopping = true;
            notifyAll();
        }
        try {
            thread.join(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            boolean usable = load(found);
            while (usable) {
                boolean last = pause();
                usable = flush() && !last;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Loads the stored regions on the calling thread. A caller that has its own I/O thread uses
     * this method and {@link #flush} instead of {@link #start}.
     *
     * @return false if a storage error has ended persistence
     */
    public boolean load(Consumer<List<Region>> regions) {
        try {
            return guarded(() -> read(regions));
        } finally {
            loaded.complete(null);
        }
    }

    /**
     * Writes and syncs the pending changes on the calling thread.
     *
     * @return false if a storage error has ended persistence
     */
    public boolean flush() {
        return guarded(this::write);
    }

    private boolean guarded(Runnable io) {
        try {
            io.run();
            return true;
        } catch (StorageException e) {

            LOG.warn(
                    "stopped persisting regions after a storage error: {}; after a"
                            + " restart, the region cache is rebuilt from heartbeats",
                    e.getMessage());
            synchronized (this) {
                stopping = true;
                waiting.clear();
            }
            return false;
        }
    }

    private void read(Consumer<List<Region>> consumer) {
        EncodedRegions records = new EncodedRegions();
        RegionCodec fields = new RegionCodec();
        RegionStore.Loaded result =
                store.load((id, value) -> {
                    add(id, value, records, fields);
                    if (records.count() % HEAP_CHECK_EVERY == 0) {
                        readCount = records.count();
                        checkHeap(new RegionHeap(records.count(), records.keyBytes()));
                    }
                });
        readCount = records.count();
        consumer.accept(decodeInKeyOrder(records));
        result.damage()
                .ifPresent(damage ->
                        LOG.warn(
                                "skipped damaged data in the region files: {};"
                                        + " the missing regions are restored from"
                                        + " heartbeats",
                                damage));
        if (result.regions() > 0) {
            LOG.info("loaded regions from disk: count={}", result.regions());
        }
    }

    private void add(long id, Bytes value, EncodedRegions records, RegionCodec fields) {
        if (value.size() <= EncodedRegions.VALUE_BYTES_MAX) {
            records.add(id, value);
            return;
        }
        Region region = decode(id, value.toArray(), null, fields);
        if (region != null) {
            records.add(region);
        }
    }

    private List<Region> decodeInKeyOrder(EncodedRegions records) {
        int[] order = records.sort();
        Region[] regions = new Region[order.length];
        int step = 1 + order.length / DECODE_STEPS;
        for (int first = 0; first < order.length; first += step) {
            int count = Math.min(step, order.length - first);
            int slices = Math.min(IndexThreads.INSTANCE.threads(), 1 + count / SLICE_MIN);
            List<Runnable> tasks = new ArrayList<>();
            for (int slice = 0; slice < slices; slice++) {
                int from = first + (int) ((long) count * slice / slices);
                int until = first + (int) ((long) count * (slice + 1) / slices);
                Region previous = from == 0 ? null : regions[from - 1];
                tasks.add(() -> decodeSlice(records, order, from, until, previous, regions));
            }
            IndexThreads.INSTANCE.runAll(tasks);
            records.release(order, first, first + count);
        }
        List<Region> all = Arrays.asList(regions);
        return all.contains(null) ? all.stream().filter(Objects::nonNull).toList() : all;
    }

    private void decodeSlice(
            EncodedRegions records,
            int[] order,
            int from,
            int until,
            Region before,
            Region[] into) {
        RegionCodec fields = new RegionCodec();
        Region previous = before;
        for (int at = from; at < until; at++) {
            int record = order[at];
            Region region = records.region(record);
            if (region == null) {
                Bytes reached = previous == null ? null : previous.endKey();
                region = decode(records.id(record), records.value(record), reached, fields);
            }
            into[at] = region;
            previous = region;
        }
    }

    /** Logs a warning, once, if the heap is too small for these regions. */
    public void checkHeap(RegionHeap needed) {
        long heap = Runtime.getRuntime().maxMemory();
        if (needed.outgrows(heap) && !heapWarned.getAndSet(true)) {
            LOG.warn(
                    "heap is too small: there are {}, and {} MiB hold about {};"
                            + " set PD_NODE_HEAP={}",
                    needed.describe(),
                    heap >> 20,
                    needed.capacity(heap),
                    needed.advised());
        }
    }

    /**
     * Decodes a stored region. If the region is invalid, returns null and queues its deletion,
     * unless a newer write for it is pending.
     */
    private Region decode(long id, byte[] value, Bytes reached, RegionCodec fields) {
        String problem;
        try {
            Region region = fields.decode(value, reached);
            problem = RegionValidator.problem(region);
            if (problem == null) {
                return region;
            }
        } catch (IOException e) {
            problem = e.getMessage();
        }
        LOG.warn(
                "dropped invalid region {} from the region files: {}",
                Long.toUnsignedString(id),
                problem);
        synchronized (this) {
            waiting.putIfAbsent(id, Optional.empty());
        }
        return null;
    }

    /**
     * Waits for changes to accumulate. Returns true if the thread must stop after the next write.
     */
    private synchronized boolean pause() throws InterruptedException {
        if (!stopping) {
            wait(FLUSH_INTERVAL_MILLIS);
        }
        return stopping;
    }

    private void write() {
        Map<Long, Optional<Region>> mine;
        synchronized (this) {
            mine = waiting;
            waiting = new LinkedHashMap<>();
        }
        if (unwritten.isEmpty()) {
            unwritten = mine;
        } else {
            unwritten.putAll(mine);
        }
        if (unwritten.isEmpty()) {
            return;
        }
        try {
            while (!unwritten.isEmpty()) {
                writeBatch();
            }
            if (full) {
                LOG.info(
                        "disk space is available again; all pending region metadata has"
                                + " been written");
            }
            full = false;
        } catch (StorageException.Full e) {
            if (!full) {
                LOG.warn(
                        "cannot write {} region metadata changes to disk, retrying every"
                                + " second: {}",
                        unwritten.size(),
                        e.getMessage());
            }
            full = true;
        }
        store.sync();
    }

    /**
     * Writes one batch. Batching keeps a retry on a full disk cheap, however many changes are
     * pending, and bounds the heap for their encoded form.
     */
    private void writeBatch() {
        List<Write> writes = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<Long, Optional<Region>> change : unwritten.entrySet()) {
            Bytes value = change.getValue().map(RegionPersister::encoded).orElse(null);
            writes.add(new Write(change.getKey(), value));
            bytes += value == null ? 0 : value.size();
            if (writes.size() == WRITE_BATCH || bytes >= WRITE_BATCH_BYTES) {
                break;
            }
        }
        store.write(writes);
        writes.forEach(written -> unwritten.remove(written.id()));
    }

    private static Bytes encoded(Region region) {
        return Bytes.wrap(RegionCodec.encode(region));
    }
}
