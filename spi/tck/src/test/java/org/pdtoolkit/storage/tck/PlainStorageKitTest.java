package org.pdtoolkit.storage.tck;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.plain.PlainStorageProvider;

/** Runs the kit on the example file backend, as a backend author would. */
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
