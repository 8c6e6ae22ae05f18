package org.pdtoolkit.storage;

import java.util.List;
import java.util.Optional;

/**
 * A region store that discards all writes. After a restart, the node relearns the regions from
 * heartbeats.
 *
 * <p>Thread-safe.
 */
final class NoRegions implements RegionStore {
    @Override
    public Loaded load(Visitor visitor) {
        return new Loaded(0, Optional.empty());
    }

    @Override
    public void write(List<Write> writes) {
        // Discard the writes. This is safe because the region store is only a cache.
    }

    @Override
    public void sync() {
        // Nothing is stored, so there is nothing to sync.
    }

    @Override
    public Usage usage() {
        return new Usage(0, 0, 0);
    }
}
