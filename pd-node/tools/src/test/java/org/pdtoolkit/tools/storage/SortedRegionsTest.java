package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.tck.MemoryStorageProvider;

/** Checks that regions are read in id order for any memory budget. */
class SortedRegionsTest {
    private static final List<Long> IDS = List.of(0L, 1L, 2L, 3_000L, Long.MAX_VALUE, -5L, -1L);

    private static Storage storage() {
        Storage storage = new MemoryStorageProvider().open(Path.of("x"), Map.of());
        for (long id : new long[] {-1, 3_000, 1, Long.MAX_VALUE, 0, -5, 2}) {
            storage.regions().write(List.of(new RegionStore.Write(id, Bytes.ofLong(id))));
        }
        return storage;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 100, 150, 1_000_000})
    void theOrderIsThatOfUnsignedNumbers(long heapBytes) throws IOException {
        List<Long> seen = new ArrayList<>();
        try (Storage storage = storage()) {
            SortedRegions regions = new SortedRegions(storage.regions(), heapBytes);
            regions.read(
                    new WithoutRegions(new ContentEncoder()) {
                        @Override
                        public void region(long id, Bytes value) {
                            assertEquals(Bytes.ofLong(id), value);
                            seen.add(id);
                        }
                    });
            assertEquals(IDS.size(), regions.count());
            assertEquals(8 * IDS.size(), regions.bytes());
        }
        assertEquals(IDS, seen);
    }
}
