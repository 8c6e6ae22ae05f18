package org.pdtoolkit.storage.h2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.h2.mvstore.Chunk;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/**
 * Crosses the wrap of MVStore's chunk ids, with a log whose first chunks are still in use.
 *
 * <p>The resource is the result of {@link AgedLog#create}, {@value #COMMITS_LEFT} commits before
 * the wrap. The long test makes the 67 million commits again, and saves the resource if it runs
 * with {@code -Dtestdata.rewrite=true}. In a slice it starts from the resource instead.
 */
@Tag("slow")
class ChunkIdWrapTest {
    private static final String RESOURCE = "aged-log.mv.gz";
    private static final int COMMITS_LEFT = 20;
    private static final int COMMITS = 3 * COMMITS_LEFT;

    private static byte[] agedLog() throws IOException {
        try (InputStream in =
                new GZIPInputStream(ChunkIdWrapTest.class.getResourceAsStream(RESOURCE))) {
            return in.readAllBytes();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, COMMITS})
    void theLogSurvivesTheWrapAndRestarts(int commitsPerRun) throws IOException {
        crossTheWrap(agedLog(), commitsPerRun);
    }

    /** If this test fails after an upgrade of H2, {@link BlockStore#commit} can be simplified. */
    @Test
    void mvStoreAloneSurvivesTheWrapOnlyWithoutARestart() throws IOException {
        byte[] file = agedLog();
        commitWithMvStore(commitWithMvStore(file, COMMITS), 1);
        byte[] wrapped = commitWithMvStore(file, COMMITS_LEFT + 1);
        assertEquals(0, chunkId(wrapped));
        // With assertions on, MVStore notices the corruption before it reads a page.
        Throwable corruption =
                assertThrows(
                        Throwable.class,
                        () -> commitWithMvStore(commitWithMvStore(wrapped, COMMITS), 1));
        assertTrue(
                corruption.getStackTrace()[0].getClassName().startsWith("org.h2.mvstore."),
                corruption::toString);
    }

    @Test
    void aLogThatHasJustWrappedWithoutThePrecautionStaysIntact() throws IOException {
        crossTheWrap(commitWithMvStore(agedLog(), COMMITS_LEFT + 1), 1);
    }

    @Tag("long")
    @Test
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    @Tag("search")
    void aNewLogSurvivesAllCommitsUpToTheWrap(@TempDir Path directory) throws IOException {
        Long slice = Long.getLong("test.slice");
        if (slice != null) {
            crossTheWrap(agedLog(), 1 + (int) (slice % COMMITS));
            return;
        }
        byte[] file = AgedLog.create(directory, Chunk.MAX_ID - COMMITS_LEFT);
        if (Boolean.getBoolean("testdata.rewrite")) {
            Path saved = Path.of("src/test/resources/org/pdtoolkit/storage/h2", RESOURCE);
            try (GZIPOutputStream out = new GZIPOutputStream(Files.newOutputStream(saved))) {
                out.write(file);
            }
        }
        crossTheWrap(file, 1);
        crossTheWrap(file, COMMITS);
    }

    private static void crossTheWrap(byte[] file, int commitsPerRun) throws IOException {
        Path directory = new SimulatedDisk().path("/data");
        AgedLog.install(directory, file);
        long last = AgedLog.ENTRIES;
        for (int commits = 0; commits <= COMMITS; ) {
            try (Storage storage = new H2StorageProvider().open(directory, Map.of())) {
                LogStore log = storage.log();
                List<LogRecord> expected =
                        LongStream.rangeClosed(1, last).mapToObj(AgedLog::entry).toList();
                assertEquals(expected, log.read(1, log.lastIndex() + 1, Long.MAX_VALUE));
                for (int i = 0; i < commitsPerRun; i++, commits++) {
                    log.append(new HardState(1, 1, last), List.of(AgedLog.entry(++last)));
                }
            }
        }
        int id = chunkId(AgedLog.read(directory));
        assertTrue(id < 1000, "the chunk ids have not wrapped: " + id);
    }

    private static byte[] commitWithMvStore(byte[] file, int commits) {
        AgedLog.MemoryStore memory = new AgedLog.MemoryStore(file);
        MVStore store = memory.startStore();
        MVMap<Long, Bytes> records = AgedLog.records(store);
        for (int i = 0; i < commits; i++) {
            records.put(0L, records.get(0L));
            store.commit();
        }
        return memory.stop(store);
    }

    private static int chunkId(byte[] file) {
        AgedLog.MemoryStore memory = new AgedLog.MemoryStore(file);
        MVStore store = memory.startStore();
        int id = memory.chunkId();
        store.closeImmediately();
        return id;
    }
}
