package org.pdtoolkit.storage.tck;

import java.util.concurrent.atomic.AtomicBoolean;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;

/**
 * An in-memory storage whose contents survive closing and reopening.
 *
 * <p>The threading rules of {@link Storage} apply.
 */
public final class MemoryStorage implements Storage {
    private final AtomicBoolean open = new AtomicBoolean();
    private final MemoryLogStore log = new MemoryLogStore(this::check);
    private final MemoryOrderedStore ordered = new MemoryOrderedStore(this::check);
    private final MemorySnapshotStore snapshots = new MemorySnapshotStore(this::check);
    private final MemoryRegionStore regions = new MemoryRegionStore(this::check);

    MemoryStorage() {}

    /** Marks the storage as open. Returns {@code false} if it was already open. */
    boolean open() {
        return open.compareAndSet(false, true);
    }

    private void check() {
        if (!open.get()) {
            throw new IllegalStateException("storage is closed");
        }
    }

    @Override
    public LogStore log() {
        return log;
    }

    @Override
    public SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public OrderedStore ordered() {
        return ordered;
    }

    @Override
    public RegionStore regions() {
        return regions;
    }

    @Override
    public void close() {
        if (open.get()) {
            ordered.sync();
            open.set(false);
            snapshots.discardUnfinished();
        }
    }
}
