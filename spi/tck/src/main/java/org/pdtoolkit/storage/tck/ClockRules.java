package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/**
 * Tests rule STO-08: steps of the wall clock change neither the contents nor the disk usage.
 * Applies to backends that run on the simulated disk, because the kit cannot step the clock of
 * native code.
 */
interface ClockRules extends KitSubject {
    @Test
    default void STO_08_theWallClockHasNoEffect() throws Exception {
        FaultHarness.assumeApplicable(this);
        StorageProvider provider = ShiftedClockLoader.copyOf(provider());
        // Hours by which the clock is off, in each half of three runs. The last is decades behind.
        List<int[]> clocks =
                List.of(
                        new int[] {0, 0, 8, 8, 0, 0},
                        new int[] {0, 8, 8, 0, 0, -8},
                        new int[] {8, 8, 0, 0, 90_000, 0},
                        new int[] {0, 0, -350_000, -350_000, 0, 0});
        try {
            ClockRun steady = overwrite(provider, new int[6]);
            for (int[] hours : clocks) {
                String clock = "with a clock that is off by " + Arrays.toString(hours) + " hours";
                ClockRun stepped = overwrite(provider, hours);
                assertEquals(steady.contents(), stepped.contents(), clock);
                // A backend may store times, and their length may shift its housekeeping.
                assertTrue(
                        stepped.mostBytes() <= steady.mostBytes() * 3 / 2,
                        "%s, the files reached %s bytes; with a steady clock, %s"
                                .formatted(clock, stepped.mostBytes(), steady.mostBytes()));
            }
        } finally {
            ShiftedClock.setOffset(Duration.ZERO);
        }
    }

    /** The final contents of a storage, and the largest size of its files. */
    record ClockRun(Picture contents, long mostBytes) {}

    /** Overwrites the same data in each store, and restarts after every second clock offset. */
    private ClockRun overwrite(StorageProvider provider, int[] hours) throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        long most = 0;
        long index = 0;
        Picture contents = null;
        for (int run = 0; run < hours.length; run += 2) {
            ShiftedClock.setOffset(Duration.ofHours(hours[run]));
            try (Storage storage = provider.open(disk.path(FaultHarness.HOME), smallOptions())) {
                if (run == 0) {
                    storage.log().initialize(KitData.METADATA);
                }
                for (int turn = 0; turn < 24; turn++) {
                    ShiftedClock.setOffset(Duration.ofHours(hours[run + turn / 12]));
                    overwrite(storage, ++index);
                    most = Math.max(most, DirectorySize.of(disk));
                }
                contents = Picture.of(storage);
            }
        }
        return new ClockRun(contents, most);
    }

    private static void overwrite(Storage storage, long index) throws IOException {
        LogRecord entry = KitData.entry(index, 1, 10_000);
        storage.log().append(KitData.hard(1, 1, index), List.of(entry));
        storage.log().compact(index - 1);
        Batch batch = new Batch().put(Space.META, KitData.key(index % 2), entry.data());
        storage.ordered().commit(batch, KitData.applied(index, 1));
        storage.ordered().sync();
        if (index % 4 == 0) {
            SnapshotRules.publish(storage.snapshots(), index, 1, entry.data().toArray());
            storage.snapshots().retain(1);
        }
    }
}
