package org.pdtoolkit.tests.sim;

import java.util.List;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.StorageException;

/** A member's region store, on a volume that can fill up while the Raft log still has room. */
final class RegionFile implements RegionStore {
    private final World world;
    private final RegionStore inner;
    boolean full;

    RegionFile(World world, RegionStore inner) {
        this.world = world;
        this.inner = inner;
    }

    @Override
    public Loaded load(Visitor visitor) {
        return inner.load(visitor);
    }

    @Override
    public void write(List<Write> writes) {
        if (full) {
            world.count("region file.write to a full disk");
            inner.write(writes.subList(0, world.random.nextInt(writes.size())));
            throw new StorageException.Full("No space left on device", null);
        }
        inner.write(writes);
    }

    @Override
    public void sync() {
        inner.sync();
    }

    @Override
    public Usage usage() {
        return inner.usage();
    }

    /** Returns whether an I/O error has stopped the store until the next restart. */
    boolean hasFailed() {
        try {
            inner.sync();
            return false;
        } catch (StorageException.Failed e) {
            return true;
        }
    }
}
