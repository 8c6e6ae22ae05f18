package org.pdtoolkit.storage.tck;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.plain.PlainStorageProvider;

/** The kit on a backend with files: what a backend's author writes. */
@Tag("slow")
class PlainStorageKitTest extends StorageKit {
    private final StorageProvider provider = new PlainStorageProvider();

    @Override
    public StorageProvider provider() {
        return provider;
    }

    @Override
    public Map<String, String> smallOptions() {
        return Map.of();
    }
}
