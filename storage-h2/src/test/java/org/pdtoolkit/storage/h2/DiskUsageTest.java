package org.pdtoolkit.storage.h2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.tests.support.Seeds;

/** Tests the size of the files and the bytes written, with more data than the kit uses. */
@Tag("slow")
class DiskUsageTest {
    private static final Map<String, String> OPTIONS =
            Map.of("journal-bytes", "131072", "compact-bytes", "262144", "cache-bytes", "1048576");

    /** MVStore's header and its last few commits. */
    private static final int FIXED_BYTES = 40 << 10;

    private final NavigableMap<Bytes, Bytes> expected = new TreeMap<>();
    private SimulatedDisk disk = new SimulatedDisk();
    private Random random = new Random(1);
    private long written;

    private Storage open(Map<String, String> options) {
        return new H2StorageProvider(this::openChannel).open(disk.path("/data"), options);
    }

    private FileChannel openChannel(Path path, OpenOption... options) throws IOException {
        return new ForwardingChannel(DurableFiles.open(path, options)) {
            @Override
            public int write(ByteBuffer source, long position) throws IOException {
                written += source.remaining();
                return super.write(source, position);
            }
        };
    }

    private long size(String file) {
        return disk.files().get(disk.path("/data/" + file));
    }

    private Bytes value(int size) {
        byte[] value = new byte[size];
        random.nextBytes(value);
        return Bytes.wrap(value);
    }

    private static AppliedState next(OrderedStore store) {
        return new AppliedState(store.applied().index() + 1, 1, Bytes.EMPTY);
    }

    /** Puts pairs with random keys, one per commit. */
    private void put(OrderedStore store, int count, int valueBytes) {
        for (int i = 0; i < count; i++) {
            Bytes key = value(16);
            expected.put(key, value(valueBytes));
            store.commit(new Batch().put(Space.HISTORY, key, expected.get(key)), next(store));
        }
    }

    private void delete(OrderedStore store, int percent) {
        Batch batch = new Batch();
        for (Bytes key : List.copyOf(expected.keySet())) {
            if (random.nextInt(100) < percent) {
                expected.remove(key);
                batch.delete(Space.HISTORY, key);
            }
        }
        store.commit(batch, next(store));
    }

    private static NavigableMap<Bytes, Bytes> contents(OrderedStore store) {
        NavigableMap<Bytes, Bytes> pairs = new TreeMap<>();
        try (OrderedStore.View view = store.view()) {
            view.scan(Space.HISTORY, null, null)
                    .forEachRemaining(pair -> pairs.put(pair.key(), pair.value()));
        }
        return pairs;
    }

    private static void defragment(OrderedStore store) {
        for (int calls = 1; store.reclaim(4 << 20); calls++) {
            assertTrue(calls < 10_000, "the defragmentation does not end");
        }
    }

    private void assertDefragmented(OrderedStore store) {
        defragment(store);
        assertEquals(expected, contents(store));
        long live = 0;
        for (Map.Entry<Bytes, Bytes> pair : expected.entrySet()) {
            live += pair.getKey().size() + pair.getValue().size();
        }
        long size = size(H2Storage.STATE);
        assertTrue(size <= 2 * live + FIXED_BYTES, size + " bytes on disk for " + live);
    }

    @ParameterizedTest
    @CsvSource({
        "30000, 16, 95",
        "3000, 1000, 50",
        "300, 30000, 90",
        "8, 3000000, 60",
        "99, 9, 100"
    })
    void oneDefragmentationLeavesAtMostTwiceTheLiveData(int count, int valueBytes, int deleted) {
        try (Storage storage = open(Map.of())) {
            put(storage.ordered(), count, valueBytes);
            storage.ordered().sync();
            delete(storage.ordered(), deleted);
            assertDefragmented(storage.ordered());
        }
    }

    @Test
    void aDefragmentationEndsWhileOthersReadAndWrite() {
        try (Storage storage = open(OPTIONS)) {
            OrderedStore store = storage.ordered();
            put(store, 2000, 2000);
            delete(store, 50);
            Map<Bytes, Bytes> kept = Map.copyOf(expected);
            AtomicBoolean stop = new AtomicBoolean();
            CompletableFuture<Void> reader =
                    CompletableFuture.runAsync(() -> {
                        while (!stop.get()) {
                            kept.forEach((key, value) -> assertValue(store, key, value));
                        }
                    });
            try {
                for (int calls = 1; store.reclaim(1 << 16); calls++) {
                    assertTrue(calls < 10_000, "the defragmentation does not end");
                    put(store, 10, 2000);
                }
            } finally {
                stop.set(true);
                reader.join();
            }
            assertDefragmented(store);
        }
    }

    private static void assertValue(OrderedStore store, Bytes key, Bytes value) {
        try (OrderedStore.View view = store.view()) {
            assertEquals(value, view.get(Space.HISTORY, key));
        }
    }

    @Test
    void anInstallThatFillsTheDiskGivesTheSpaceBack() {
        try (Storage storage = open(Map.of())) {
            OrderedStore store = storage.ordered();
            put(store, 100, 1000);
            store.sync();
            Iterator<Batch.Write> writes =
                    IntStream.range(0, 3000)
                            .peek(i -> disk.fullFrom(i < 1000 ? Integer.MAX_VALUE : 0))
                            .mapToObj(i -> new Batch.Write(Space.META, value(16), value(10_000)))
                            .iterator();
            assertThrows(StorageException.Full.class, () -> store.replace(writes, next(store)));
            assertEquals(expected, contents(store));
            assertTrue(size(H2Storage.STATE) < 300_000, size(H2Storage.STATE) + " bytes");
        }
    }

    @Test
    void powerLossesLoseNeitherDataNorSpace() {
        losePowerRepeatedly(1);
    }

    @Tag("long")
    @Test
    @Tag("search")
    void powerLossesLoseNeitherDataNorSpaceWithManySeeds() {
        Seeds seeds = Seeds.ofLongRun(2, 50);
        for (long seed = seeds.first(); seed < seeds.end(); seed++) {
            losePowerRepeatedly(seed);
        }
    }

    /** Interrupts a mix of defragmentations, installs and log writes, again and again. */
    private void losePowerRepeatedly(long seed) {
        random = new Random(seed);
        disk = new SimulatedDisk();
        expected.clear();
        List<Map<Bytes, Bytes>> allowed = new ArrayList<>(List.of(Map.of()));
        long[] acknowledged = {0};
        for (int run = 0; run < 40; run++) {
            Storage storage = open(OPTIONS);
            expected.clear();
            expected.putAll(contents(storage.ordered()));
            String where = "seed " + seed + ", run " + run;
            assertTrue(allowed.contains(expected), where);
            LogStore log = storage.log();
            assertTrue(log.lastIndex() >= acknowledged[0], where);
            assertEquals(
                    LongStream.rangeClosed(log.firstIndex(), log.lastIndex())
                            .mapToObj(DiskUsageTest::entry)
                            .toList(),
                    log.read(log.firstIndex(), log.lastIndex() + 1, Long.MAX_VALUE),
                    where);
            if (run == 0) {
                log.initialize(Bytes.EMPTY);
            }
            disk.losePowerAt(disk.steps() + 1 + random.nextInt(600));
            try {
                while (!disk.lostPower()) {
                    change(storage, allowed, acknowledged);
                }
            } catch (SimulatedDisk.PowerLoss | RuntimeException e) {
                if (!disk.lostPower()) {
                    throw e;
                }
            }
            disk = disk.afterPowerLoss(SimulatedDisk.Survivors.SOME, random.nextLong());
        }
        try (Storage storage = open(OPTIONS)) {
            expected.clear();
            expected.putAll(contents(storage.ordered()));
            delete(storage.ordered(), 90);
            assertDefragmented(storage.ordered());
        }
    }

    /** Makes one durable change, and keeps the states that a crash may leave in {@code allowed}. */
    private void change(Storage storage, List<Map<Bytes, Bytes>> allowed, long[] acknowledged) {
        OrderedStore store = storage.ordered();
        LogStore log = storage.log();
        allowed.clear();
        allowed.add(new TreeMap<>(expected));
        allowed.add(expected);
        switch (random.nextInt(6)) {
            case 0 -> defragment(store);
            case 1 -> delete(store, 40);
            case 2 -> {
                Batch batch = randomPairs();
                store.commit(batch, next(store));
            }
            case 3 -> {
                expected.clear();
                store.replace(randomPairs().writes().iterator(), next(store));
            }
            case 4 -> {
                log.compact(Math.max(log.firstIndex() - 1, log.lastIndex() - 100));
                for (boolean more = true; more; ) {
                    more = log.reclaim(1);
                }
            }
            default -> {
                for (int i = 0; i < 150; i++) {
                    log.append(HardState.EMPTY, List.of(entry(log.lastIndex() + 1)));
                    acknowledged[0] = log.lastIndex();
                }
            }
        }
        store.sync();
    }

    private Batch randomPairs() {
        Batch batch = new Batch();
        for (int i = random.nextInt(200); i > 0; i--) {
            Bytes key = value(16);
            expected.put(key, value(random.nextInt(i % 20 == 0 ? 60_000 : 2000)));
            batch.put(Space.HISTORY, key, expected.get(key));
        }
        return batch;
    }

    private static LogRecord entry(long index) {
        return new LogRecord(1, index, 0, Bytes.utf8(("entry " + (index + 100_000)).repeat(12)));
    }

    @Test
    void aSmallAppendWritesAFewKilobytesAndAProbeTwoSectors() {
        try (Storage storage = open(Map.of())) {
            LogStore log = storage.log();
            log.initialize(Bytes.EMPTY);
            int count = 4000;
            for (long i = 1; i <= count; i++) {
                log.append(new HardState(1, 1, i - 1), List.of(entry(i)));
            }
            assertTrue(written / count < 6500, written / count + " bytes per append");
            written = 0;
            log.append(log.hardState(), List.of());
            assertEquals(2 * Journal.SECTOR, written);
        }
    }

    /** In each of the two stores, the journal and the block file take one copy. */
    @ParameterizedTest
    @ValueSource(ints = {60_000, 300_000, 1_500_000})
    void anAppendDoesNotWriteTheLargeValueBeforeItAgain(int valueBytes) {
        int count = (20 << 20) / valueBytes / 2 * 2;
        try (Storage storage = open(Map.of())) {
            storage.log().initialize(Bytes.EMPTY);
            for (long i = 1; i <= count; i++) {
                Bytes key = Bytes.ofLong(i);
                expected.put(key, value(valueBytes));
                storage.log()
                        .append(
                                HardState.EMPTY,
                                List.of(new LogRecord(1, i, 0, expected.get(key))));
                storage.ordered()
                        .commit(
                                new Batch().put(Space.HISTORY, key, expected.get(key)),
                                next(storage.ordered()));
                storage.ordered().sync();
                if (i == count / 2) {
                    // Until here, the journals were also filled with zeros.
                    written = 0;
                }
            }
        }
        double copies = written / ((double) count * valueBytes);
        assertTrue(copies < 3, copies + " copies of each value");
        try (Storage storage = open(Map.of())) {
            assertEquals(
                    List.copyOf(expected.values()),
                    storage.log().read(1, count + 1, Long.MAX_VALUE).stream()
                            .map(LogRecord::data)
                            .toList());
            assertDefragmented(storage.ordered());
            delete(storage.ordered(), 100);
            assertDefragmented(storage.ordered());
        }
    }

    /** Mixes appends of any size with other changes, so that full leaves appear anywhere. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void leavesThatAppendsHaveKeptSurviveCollectionsAndPowerLosses(long seed) {
        random = new Random(seed);
        long last = 0;
        for (int round = 0; round < 12; round++) {
            Storage storage = open(OPTIONS);
            OrderedStore store = storage.ordered();
            assertEquals(expected, contents(store), "round " + round);
            for (int i = 0; i < 150; i++) {
                Bytes key =
                        Bytes.ofLong(
                                random.nextInt(5) == 0 ? random.nextLong(last + 1) : (last += 3));
                expected.put(key, value(random.nextInt(random.nextInt(4) == 0 ? 20_000 : 200)));
                store.commit(new Batch().put(Space.HISTORY, key, expected.get(key)), next(store));
                if (random.nextInt(3) == 0) {
                    store.sync();
                }
            }
            delete(store, 40);
            store.sync();
            disk = disk.afterPowerLoss(SimulatedDisk.Survivors.NONE, 0);
        }
        try (Storage storage = open(OPTIONS)) {
            assertDefragmented(storage.ordered());
        }
    }

    @Test
    void aKillAtAnyStepOfAnInstallLeavesNoMoreSpaceThanTheInstall() {
        install();
        SimulatedDisk installed = disk;
        disk = installed.afterKill();
        install();
        int steps = disk.steps();
        long limit = size(H2Storage.STATE) + (256 << 10);
        for (int step = steps / 3; step < steps; step += steps / 16) {
            disk = installed.afterKill();
            disk.losePowerAt(step);
            assertThrows(Throwable.class, this::install);
            assertTrue(disk.lostPower());
            disk = disk.afterKill();
            try (Storage storage = open(OPTIONS)) {
                storage.ordered().commit(new Batch(), next(storage.ordered()));
                assertEquals(expected, contents(storage.ordered()));
            }
            long left = size(H2Storage.STATE);
            assertTrue(left <= limit, left + " bytes after step " + step);
        }
    }

    /** Replaces the state, always with the same pairs. */
    private void install() {
        while (expected.size() < 1_000) {
            expected.put(value(16), value(1_000));
        }
        try (Storage storage = open(OPTIONS)) {
            storage.ordered()
                    .replace(
                            expected.entrySet().stream()
                                    .map(pair ->
                                            new Batch.Write(
                                                    Space.HISTORY, pair.getKey(), pair.getValue()))
                                    .iterator(),
                            next(storage.ordered()));
        }
    }
}
