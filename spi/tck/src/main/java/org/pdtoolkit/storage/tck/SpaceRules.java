package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/** Tests rule STO-07: the disk space of deleted and of unfinished data comes back. */
interface SpaceRules extends KitSubject {
    /** The space that journals, headers and preallocation may take with the small options. */
    int FIXED_BYTES = 128 << 10;

    /** The approximate size of each value and log entry. */
    long VALUE_BYTES = 1000;

    /** The number of pairs in the state before a snapshot is installed. */
    int OLD_PAIRS = 20;

    /** The number of pairs in that snapshot. */
    int NEW_PAIRS = 250;

    int SNAPSHOT_BYTES = (int) (NEW_PAIRS * VALUE_BYTES);

    @Test
    default void STO_07_reclaimingReleasesTheOldestPairs() throws IOException {
        deleteAndReclaim(false, number -> number < 1350);
    }

    @Test
    default void STO_07_reclaimingReleasesScatteredPairs() throws IOException {
        deleteAndReclaim(true, number -> number % 10 != 0);
    }

    /** Fills each store, deletes nine tenths, and checks the files after one defragmentation. */
    private void deleteAndReclaim(boolean shuffled, IntPredicate deleted) throws IOException {
        int count = 1500;
        List<Integer> numbers = new ArrayList<>(IntStream.range(0, count).boxed().toList());
        if (shuffled) {
            Collections.shuffle(numbers, new Random(1));
        }
        Picture before;
        try (Storage storage = open()) {
            storage.log().initialize(KitData.METADATA);
            OrderedStore store = storage.ordered();
            for (int from = 0; from < count; from += 100) {
                Batch batch = new Batch();
                for (int number : numbers.subList(from, from + 100)) {
                    batch.put(Space.HISTORY, KitData.key(number), entry(number).data());
                }
                store.commit(batch, KitData.applied(from + 100, 1));
                store.sync();
                List<LogRecord> entries =
                        LongStream.rangeClosed(from + 1, from + 100)
                                .mapToObj(SpaceRules::entry)
                                .toList();
                storage.log().append(KitData.hard(1, 1, from), entries);
            }
            SnapshotRules.publish(storage.snapshots(), 1, 1, SnapshotRules.content(1, 1 << 20));
            SnapshotRules.publish(storage.snapshots(), 2, 1, SnapshotRules.content(2, 10_000));

            Batch deletions = new Batch();
            IntStream.range(0, count)
                    .filter(deleted)
                    .forEach(number -> deletions.delete(Space.HISTORY, KitData.key(number)));
            store.commit(deletions, KitData.applied(count, 1));
            store.sync();
            storage.log().compact(count - 100);
            storage.snapshots().retain(1);
            before = Picture.of(storage);
            repeat(() -> store.reclaim(1 << 16));
            repeat(() -> storage.log().reclaim(1 << 16));
            long live = (count / 10 + 100 + 10L) * VALUE_BYTES;
            assertAtMostTwice(live, DirectorySize.of(directory()), "after reclaiming");
            assertEquals(before, Picture.of(storage));
        }
        try (Storage storage = open()) {
            assertEquals(before, Picture.of(storage));
        }
    }

    @Test
    default void STO_07_abandonedInstallsLeaveNoSpaceBehind() throws IOException {
        try (Storage storage = open()) {
            replace(storage, pairs(OLD_PAIRS));
            for (int attempt = 1; attempt <= 2; attempt++) {
                try (SnapshotStore.Writer writer = storage.snapshots().create(attempt, 1)) {
                    writer.stream().write(SnapshotRules.content(attempt, SNAPSHOT_BYTES));
                }
                Iterator<Batch.Write> failing =
                        IntStream.rangeClosed(0, NEW_PAIRS).mapToObj(SpaceRules::put).iterator();
                assertThrows(CancellationException.class, () -> replace(storage, failing));
            }
            assertEquals(OLD_PAIRS, resume(storage));
            long size = DirectorySize.of(directory());
            assertAtMostTwice(OLD_PAIRS * VALUE_BYTES, size, "after abandoned installs");
        }
    }

    @Test
    default void STO_07_killedInstallsLeaveNoSpaceBehind() throws IOException {
        FaultHarness trial = new FaultHarness(this);
        SimulatedDisk disk = new SimulatedDisk();
        try (Storage storage = trial.open(disk)) {
            replace(storage, pairs(OLD_PAIRS));
        }
        SimulatedDisk installed = disk.afterKill();
        try (Storage storage = trial.open(installed)) {
            replace(storage, pairs(NEW_PAIRS));
        }
        SimulatedDisk whole = disk.afterKill();
        install(trial, whole, 1);
        // Each install starts on what the previous kill has left, and gets a little further.
        int stride = Math.max(1, whole.steps() / 24);
        for (int step = 1; step <= whole.steps(); step += stride) {
            KitCounts.FAULTS.incrementAndGet();
            disk = disk.afterKill();
            disk.losePowerAt(step);
            install(trial, disk, step);
            SimulatedDisk left = disk.afterKill();
            try (Storage storage = trial.open(left)) {
                // An installed state is not defragmented, so its size on disk is the measure.
                long live =
                        resume(storage) == OLD_PAIRS
                                ? OLD_PAIRS * VALUE_BYTES
                                : DirectorySize.of(installed);
                assertAtMostTwice(live, DirectorySize.of(left), "after a kill at step " + step);
            }
        }
    }

    @Test
    default void STO_07_killedDeletionsOfSnapshotsLeaveNoSpaceBehind() throws IOException {
        FaultHarness trial = new FaultHarness(this);
        SimulatedDisk published = new SimulatedDisk();
        try (Storage storage = trial.open(published)) {
            for (int index = 1; index <= 4; index++) {
                byte[] content = SnapshotRules.content(index, SNAPSHOT_BYTES);
                SnapshotRules.publish(storage.snapshots(), index, 1, content);
            }
        }
        boolean killed = true;
        for (int step = 1; killed; step++) {
            KitCounts.FAULTS.incrementAndGet();
            SimulatedDisk disk = published.afterKill();
            disk.losePowerAt(step);
            runUntilKilled(trial, disk, storage -> storage.snapshots().retain(0));
            killed = disk.lostPower();
            SimulatedDisk left = disk.afterKill();
            try (Storage storage = trial.open(left)) {
                resume(storage);
                assertAtMostTwice(0, DirectorySize.of(left), "after a kill at step " + step);
            }
        }
    }

    /** Receives and installs a snapshot, and then installs a small one, unless the disk stops. */
    private static void install(FaultHarness trial, SimulatedDisk disk, long index)
            throws IOException {
        runUntilKilled(
                trial,
                disk,
                storage -> {
                    byte[] content = SnapshotRules.content(1, SNAPSHOT_BYTES);
                    SnapshotRules.publish(storage.snapshots(), index, 1, content);
                    replace(storage, pairs(NEW_PAIRS));
                    storage.snapshots().retain(0);
                    replace(storage, pairs(OLD_PAIRS));
                });
    }

    /** Calls of an open storage. */
    interface Work {
        void run(Storage storage) throws IOException;
    }

    private static void runUntilKilled(FaultHarness trial, SimulatedDisk disk, Work work)
            throws IOException {
        Storage storage = null;
        try {
            storage = trial.open(disk);
            work.run(storage);
            storage.close();
        } catch (IOException | RuntimeException | Error e) {
            if (!disk.lostPower()) {
                throw e;
            }
            FaultHarness.closeAfterPowerLoss(storage);
        }
    }

    /** Makes the calls of a node that resumes its work, and returns the number of pairs. */
    private static int resume(Storage storage) {
        storage.snapshots().retain(0);
        OrderedStore store = storage.ordered();
        for (int i = 0; i < 2; i++) {
            store.commit(new Batch(), KitData.applied(store.applied().index() + 1, 1));
            store.sync();
        }
        try (OrderedStore.View view = store.view()) {
            return KitData.list(view.scan(Space.HISTORY, null, null)).size();
        }
    }

    private static void replace(Storage storage, Iterator<Batch.Write> writes) {
        OrderedStore store = storage.ordered();
        store.replace(writes, KitData.applied(store.applied().index() + 1, 1));
    }

    private static Iterator<Batch.Write> pairs(int count) {
        return IntStream.range(0, count).mapToObj(SpaceRules::put).iterator();
    }

    /** Returns a pair of a snapshot, or fails like a snapshot that ends too early. */
    private static Batch.Write put(int number) {
        if (number == NEW_PAIRS) {
            throw new CancellationException("the snapshot is truncated");
        }
        return new Batch.Write(Space.HISTORY, KitData.key(number), entry(number).data());
    }

    private static LogRecord entry(long index) {
        return KitData.entry(Math.max(1, index), 1, (int) VALUE_BYTES);
    }

    private static void repeat(BooleanSupplier step) {
        for (int calls = 1; step.getAsBoolean(); calls++) {
            assertTrue(calls < 10_000, "reclaim still returns true after 10,000 calls");
        }
    }

    private static void assertAtMostTwice(long live, long size, String when) {
        assertTrue(
                size <= 2 * live + FIXED_BYTES,
                "%s, the files have %s bytes for about %s bytes of live data"
                        .formatted(when, size, live));
    }
}
