package org.pdtoolkit.storage.encryption;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.StorageKit;

@Tag("slow")
class EncryptedFileKitTest extends StorageKit {
    private final StorageProvider provider = new EncryptedProvider.OfFile();

    @Override
    public StorageProvider provider() {
        return provider;
    }

    @Override
    public Map<String, String> smallOptions() {
        return Map.of("segment-bytes", "4096", "log-cache-bytes", "1000", "rewrite-bytes", "4096");
    }
}
