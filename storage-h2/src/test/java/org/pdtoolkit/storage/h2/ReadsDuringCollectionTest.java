package org.pdtoolkit.storage.h2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.support.DurableFiles;

/** Reads the ordered store while garbage collection rewrites its pages and moves its chunks. */
@Tag("slow")
class ReadsDuringCollectionTest {
    private static final int KEYS = 400;
    private static final Map<String, String> OPTIONS =
            Map.of("journal-bytes", "65536", "compact-bytes", "8192", "cache-bytes", "1048576");

    @TempDir private Path directory;

    private final Map<Bytes, Bytes> expected = new TreeMap<>();
    private final Random random = new Random(1);
    private long index;

    /** Runs once, before the next read of the state file. */
    private Runnable beforeRead;

    private Storage open() {
        return new H2StorageProvider(this::openChannel).open(directory, OPTIONS);
    }

    private FileChannel openChannel(Path path, OpenOption... options) throws IOException {
        return new ForwardingChannel(DurableFiles.open(path, options)) {
            @Override
            public int read(ByteBuffer target, long position) throws IOException {
                Runnable task = beforeRead;
                beforeRead = null;
                if (task != null) {
                    task.run();
                }
                return super.read(target, position);
            }
        };
    }

    private void put(OrderedStore store, int... numbers) {
        Batch batch = new Batch();
        for (int number : numbers) {
            byte[] value = new byte[500];
            random.nextBytes(value);
            expected.put(key(number), Bytes.wrap(value));
            batch.put(Space.META, key(number), Bytes.wrap(value));
        }
        store.commit(batch, new AppliedState(++index, 1, Bytes.EMPTY));
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key" + (10_000 + number));
    }

    private void assertReadable(OrderedStore store) {
        try (OrderedStore.View view = store.view()) {
            expected.forEach((key, value) -> assertEquals(value, view.get(Space.META, key)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewViewIsReadableBeforeTheNextCommit(boolean reclaims) {
        try (Storage storage = open()) {
            OrderedStore store = storage.ordered();
            for (int round = 0; round < 150; round++) {
                put(store, random.ints(20, 0, KEYS).toArray());
                store.sync();
                assertReadable(store);
                for (int call = 0; reclaims && call < 3; call++) {
                    store.reclaim(1 << 16);
                    assertReadable(store);
                }
            }
        }
    }

    @Test
    void aReadFollowsAChunkThatMovesMeanwhile() {
        try (Storage storage = open()) {
            OrderedStore store = storage.ordered();
            put(store, random.ints(KEYS, 1, KEYS).toArray());
            // The view keeps the first pages in place, so the last ones are at the file's end.
            try (OrderedStore.View first = store.view()) {
                Batch deletions = new Batch();
                expected.keySet().forEach(key -> deletions.delete(Space.META, key));
                expected.clear();
                store.commit(deletions, new AppliedState(++index, 1, Bytes.EMPTY));
                put(store, random.ints(40, 0, KEYS).toArray());
                store.sync();
                assertEquals(1, first.applied().index());
            }
        }
        try (Storage storage = open()) {
            OrderedStore store = storage.ordered();
            beforeRead =
                    () -> {
                        File file = directory.resolve("state.h2").toFile();
                        long length = file.length();
                        for (int round = 0; file.length() > length / 2; round++) {
                            assertTrue(round < 1_000, "the file does not shrink");
                            store.commit(new Batch(), new AppliedState(++index, 1, Bytes.EMPTY));
                            store.reclaim(1 << 16);
                        }
                    };
            assertReadable(store);
            assertNull(beforeRead, "nothing was read from the file");
        }
    }
}
