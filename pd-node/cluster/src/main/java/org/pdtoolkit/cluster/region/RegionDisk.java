package org.pdtoolkit.cluster.region;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

/**
 * Keeps the regions' keys and peers on disk, so that a restarted member can tell clients where keys
 * are before the stores have reported. What it loses costs time and nothing else; so a slow or
 * broken disk holds up nobody. Changes that a full disk refuses are retried every second.
 *
 * <p>Thread: any; the disk is read and written on a thread of its own, "region-disk".
 */
public final class RegionDisk {
    private static final Logger LOG = LogManager.getLogger(RegionDisk.class);
    private static final long PAUSE_MILLIS = 1_000;
    private static final int LOADED_AT_ONCE = 100_000;
    private static final int WRITTEN_AT_ONCE = 4_096;
    private static final int HEAP_CHECK_EVERY = 10_000;

    /** Some 550 bytes live in the heap; the collector needs half as much again. */
    private static final long REGION_BYTES = 850;

    private final RegionStore store;
    private final Thread thread = new Thread(this::run, "region-disk");
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    /** What is to be written, the last of each region; empty deletes. Guarded by this. */
    private Map<Long, Optional<Region>> waiting = new LinkedHashMap<>();

    /** Guarded by this. */
    private boolean stopping;

    /** Read so far; of the thread, as is the next one. */
    private long loadedCount;

    private boolean heapWarned;

    /** Changes taken from {@link #waiting} that are not written yet. Of the thread. */
    private Map<Long, Optional<Region>> unwritten = new LinkedHashMap<>();

    /** Whether the last write found the disk full. Of the thread. */
    private boolean full;

    /** Gets the regions found on disk; set before the thread starts. */
    private Consumer<List<Region>> found = regions -> {};

    public RegionDisk(RegionStore store) {
        this.store = store;
        thread.setDaemon(true);
    }

    /** Done when everything on disk was handed in, or cannot be. */
    public CompletableFuture<Void> loaded() {
        return loaded;
    }

    /**
     * Begins to read, then to write.
     *
     * @param regions gets those found on disk, a part at a time; some may overlap
     */
    public void start(Consumer<List<Region>> regions) {
        found = regions;
        thread.start();
    }

    /** Writes down what changed of a region's keys and peers. */
    public void follow(RegionChange change) {
        if (change.ofMetadata()) {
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

    /** Writes what waits, and ends. Waits for a bounded time. */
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
            load();
            loaded.complete(null);
            boolean last = false;
            while (!last) {
                last = pause();
                write();
            }
        } catch (StorageException e) {
            LOG.warn(
                    "regions are not kept on disk any more: {}; after a restart the stores report"
                            + " them anew",
                    e.getMessage());
            synchronized (this) {
                stopping = true;
                waiting.clear();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            loaded.complete(null);
        }
    }

    private void load() {
        List<Region> some = new ArrayList<>();
        RegionFields fields = new RegionFields();
        RegionStore.Loaded result =
                store.load(
                        (id, value) -> {
                            Region region = decode(id, value, fields);
                            if (region == null) {
                                return;
                            }
                            some.add(region);
                            if (++loadedCount % HEAP_CHECK_EVERY == 0) {
                                watchHeap(loadedCount);
                            }
                            if (some.size() == LOADED_AT_ONCE) {
                                handIn(some);
                            }
                        });
        handIn(some);
        result.damage()
                .ifPresent(
                        damage ->
                                LOG.warn(
                                        "some regions on disk were damaged: {}; the stores report"
                                                + " them anew",
                                        damage));
        if (result.regions() > 0) {
            LOG.info("regions read from disk count={}", result.regions());
        }
    }

    /**
     * In the order of their keys: the index then finds most of its path in the processor's cache.
     */
    private void handIn(List<Region> some) {
        some.sort(Comparator.comparing(Region::startKey));
        found.accept(List.copyOf(some));
        some.clear();
    }

    private void watchHeap(long count) {
        long heapMib = Runtime.getRuntime().maxMemory() >> 20;
        if (!heapWarned && heapMibFor(count) > heapMib) {
            heapWarned = true;
            LOG.warn(
                    "{} regions need a heap of {} MiB, and this node has {}; set"
                            + " PD_NODE_JAVA_OPTS='-Xmx{}m -XX:+UseG1GC'",
                    count,
                    heapMibFor(count),
                    heapMib,
                    heapMibFor(2 * count));
        }
    }

    /** With room for what reports leave behind, and for the rest of the node. */
    static long heapMibFor(long regions) {
        return 256 + (regions * REGION_BYTES >> 20);
    }

    /** Returns null for an invalid region, and deletes it unless a newer change waits. */
    private Region decode(long id, Bytes value, RegionFields fields) {
        String problem;
        try {
            Region region = fields.decode(value);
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

    /** Lets changes gather. True when there is no next time. */
    private synchronized boolean pause() throws InterruptedException {
        if (!stopping) {
            wait(PAUSE_MILLIS);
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
                LOG.info("the disk has room again; all region metadata is written");
            }
            full = false;
        } catch (StorageException.Full e) {
            if (!full) {
                LOG.warn(
                        "cannot write {} changes of region metadata, retrying every second: {}",
                        unwritten.size(),
                        e.getMessage());
            }
            full = true;
        }
        store.sync();
        watchHeap(store.usage().regions());
    }

    /** In batches, so that a retry on a full disk costs little however many changes wait. */
    private void writeBatch() {
        List<Write> writes = new ArrayList<>();
        for (Map.Entry<Long, Optional<Region>> change : unwritten.entrySet()) {
            writes.add(
                    new Write(
                            change.getKey(),
                            change.getValue().map(RegionDisk::encoded).orElse(null)));
            if (writes.size() == WRITTEN_AT_ONCE) {
                break;
            }
        }
        store.write(writes);
        writes.forEach(written -> unwritten.remove(written.id()));
    }

    private static Bytes encoded(Region region) {
        return Bytes.wrap(RegionFields.encode(region));
    }
}
