package org.pdtoolkit.storage.encryption;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.StorageKit;

@Tag("long")
class EncryptedH2KitTest extends StorageKit {
    private final StorageProvider provider = new EncryptedProvider.OfH2();

    @Override
    public StorageProvider provider() {
        return provider;
    }

    @Override
    public Map<String, String> smallOptions() {
        return Map.of("journal-bytes", "8192", "compact-bytes", "8192", "cache-bytes", "1048576");
    }
}
