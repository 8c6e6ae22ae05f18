package org.pdtoolkit.storage.tck;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;

/**
 * Runs the kit on a backend that predates the region store and does not override {@code regions()}.
 */
class OldBackendKitTest extends StorageKit {
    private final StorageProvider provider = new OldProvider(new MemoryStorageProvider());

    private record OldStorage(Storage inner, LogStore log, OrderedStore ordered)
            implements Storage {
        @Override
        public SnapshotStore snapshots() {
            return inner.snapshots();
        }

        @Override
        public void close() {
            inner.close();
        }
    }

    private record OldProvider(StorageProvider inner) implements StorageProvider {
        @Override
        public String name() {
            return "old";
        }

        @Override
        public int apiVersion() {
            return API_VERSION;
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of();
        }

        @Override
        public List<StorageOption> options() {
            return inner.options();
        }

        @Override
        public Storage open(Path directory, Map<String, String> options) {
            Storage storage = inner.open(directory, options);
            return new OldStorage(storage, storage.log(), storage.ordered());
        }
    }

    @Override
    public StorageProvider provider() {
        return provider;
    }

    @Override
    public Map<String, String> smallOptions() {
        return Map.of();
    }
}
