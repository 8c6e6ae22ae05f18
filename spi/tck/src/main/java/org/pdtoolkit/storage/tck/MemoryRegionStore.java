package org.pdtoolkit.storage.tck;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.RegionStore;

/** The in-memory region store of {@link MemoryStorage}. */
final class MemoryRegionStore implements RegionStore {
    private final Runnable check;
    private final TreeMap<Long, Bytes> regions = new TreeMap<>(Long::compareUnsigned);

    MemoryRegionStore(Runnable check) {
        this.check = check;
    }

    @Override
    public synchronized Loaded load(Visitor visitor) {
        check.run();
        regions.forEach(visitor::region);
        return new Loaded(regions.size(), Optional.empty());
    }

    @Override
    public synchronized void write(List<Write> writes) {
        check.run();
        for (Write write : writes) {
            if (write.value() == null) {
                regions.remove(write.id());
            } else {
                regions.put(write.id(), write.value());
            }
        }
    }

    @Override
    public void sync() {
        check.run();
    }

    @Override
    public synchronized Usage usage() {
        check.run();
        long bytes = 0;
        for (Map.Entry<Long, Bytes> region : regions.entrySet()) {
            bytes += Long.BYTES + region.getValue().size();
        }
        return new Usage(regions.size(), bytes, bytes);
    }
}
