package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/**
 * Tests rules STO-02 to STO-05 on a disk that is failing, full or read-only. Applies to backends
 * with the {@code DURABLE} capability.
 */
interface FaultRules extends KitSubject {
    @Test
    default void STO_02_afterAFailureNothingMoreIsAccepted() {
        FaultHarness trial = new FaultHarness(this);
        History history = History.random(5, 60);
        SimulatedDisk whole = trial.runToCompletion(history);
        for (int at = 1; at <= whole.steps(); at++) {
            KitCounts.FAULTS.incrementAndGet();
            SimulatedDisk disk = new SimulatedDisk();
            disk.failAt(at);
            int done = runToFailure(trial, history, disk);
            String where =
                    "I/O error at disk step " + at + " in " + FaultHarness.nameOf(history, done);
            trial.check(history, done, disk.afterKill(), where);
            trial.check(
                    history,
                    done,
                    disk.afterPowerLoss(Survivors.NONE, 0),
                    where + ", then power loss with unsynced writes lost");
            trial.check(
                    history,
                    done,
                    disk.afterPowerLoss(Survivors.SOME, at),
                    where + ", then power loss with random unsynced writes kept");
        }
    }

    /**
     * Makes the storage calls of {@code history} until one fails. Returns the number of completed
     * calls, or -1 if opening the storage failed.
     */
    private static int runToFailure(FaultHarness trial, History history, SimulatedDisk disk) {
        Storage storage;
        try {
            storage = trial.open(disk);
        } catch (StorageException.Failed e) {
            return -1;
        }
        for (int done = 0; done < history.length(); done++) {
            History.Step step = history.step(done);
            try {
                storage = trial.perform(step, storage, disk);
            } catch (StorageException.Failed e) {
                if (!History.reopens(step)) {
                    assertStopped(storage);
                }
                FaultHarness.closeFailed(storage);
                return done;
            } catch (UncheckedIOException snapshotStream) {
                FaultHarness.closeFailed(storage);
                return done;
            }
        }
        FaultHarness.closeFailed(storage);
        return history.length();
    }

    private static void assertStopped(Storage storage) {
        List<Runnable> calls = new ArrayList<>();
        calls.add(() -> storage.log().append(KitData.hard(1, 1, 1), List.of()));
        calls.add(() -> storage.log().hardState());
        calls.add(() -> storage.ordered().commit(new Batch(), KitData.applied(1 << 20, 1)));
        calls.add(() -> storage.ordered().sync());
        calls.add(() -> storage.ordered().view());
        calls.add(() -> storage.snapshots().create(1, 1));
        calls.add(() -> storage.snapshots().latest());
        for (Runnable call : calls) {
            assertThrows(StorageException.Failed.class, call::run);
        }
    }

    /**
     * An append that changes nothing must still reach the disk, because a leader uses such an
     * append to check that its disk works.
     */
    @Test
    default void LOG_03_anAppendThatChangesNothingAsksTheDiskAllTheSame() {
        FaultHarness trial = new FaultHarness(this);
        SimulatedDisk disk = new SimulatedDisk();
        Storage storage = trial.open(disk);
        storage.log().initialize(KitData.METADATA);
        storage.log().append(KitData.hard(1, 1, 0), KitData.entries(1, 3, 1));
        disk.failAt(disk.steps() + 1);
        assertThrows(
                StorageException.Failed.class,
                () -> storage.log().append(KitData.hard(1, 1, 0), List.of()));
        FaultHarness.closeFailed(storage);
    }

    @Test
    default void STO_03_fullLeavesEverythingAsItWasAndTheCallCanBeRepeated() {
        FaultHarness trial = new FaultHarness(this);
        History history = History.random(6, 60);
        SimulatedDisk whole = trial.runToCompletion(history);
        int refused = 0;
        for (int at = 1; at <= whole.steps(); at++) {
            KitCounts.FAULTS.incrementAndGet();
            SimulatedDisk disk = new SimulatedDisk();
            disk.fullFrom(at);
            refused += runPastFull(trial, history, disk, "disk full at step " + at);
            assertEquals(
                    history.after(history.length()),
                    trial.recover(
                            disk.afterPowerLoss(Survivors.NONE, 0), "disk full at step " + at));
        }
        assertTrue(
                refused > whole.steps() / 2,
                refused
                        + " calls failed on a full disk; expected more than half of the disk"
                        + " steps");
    }

    /**
     * Makes the storage calls of {@code history}. When a call fails on a full disk, frees space and
     * retries it. Returns the number of calls that failed.
     */
    private static int runPastFull(
            FaultHarness trial, History history, SimulatedDisk disk, String where) {
        Storage storage = null;
        int refusals = 0;
        for (int done = -1; done <= history.length(); ) {
            boolean closes = done == history.length();
            boolean opens = done < 0 || !closes && History.reopens(history.step(done));
            try {
                if ((opens || closes) && storage != null) {
                    storage.close();
                }
                if (opens) {
                    storage = trial.open(disk);
                } else if (!closes) {
                    history.step(done).call().run(storage);
                }
                done++;
            } catch (StorageException.Full | UncheckedIOException full) {
                refusals++;
                if (!opens) {
                    assertEquals(history.after(done), Picture.of(storage), where);
                }
                disk.makeRoom();
            }
        }
        return refusals;
    }

    @Test
    default void STO_04_aReadThatFailsGivesNoAnswer() {
        FaultHarness trial = new FaultHarness(this);
        History history = History.random(13, 40);
        SimulatedDisk whole = trial.runToCompletion(history);
        Picture expected = history.after(history.length());
        SimulatedDisk counted = whole.afterKill();
        try (Storage storage = trial.open(counted)) {
            assertEquals(expected, Picture.of(storage));
        }
        int found = 0;
        for (int read = 1; read <= counted.reads(); read++) {
            KitCounts.FAULTS.incrementAndGet();
            String where = "I/O error at read " + read;
            SimulatedDisk disk = whole.afterKill();
            disk.failReadAt(read);
            try (Storage storage = trial.open(disk)) {
                assertEquals(expected, Picture.of(storage), where);
            } catch (StorageException.Failed | StorageException.Corrupt e) {
                found++;
            }
            assertEquals(expected, trial.recover(disk, where + ", after reopening"));
        }
        assertTrue(found > 0, "none of " + counted.reads() + " failed reads was reported");
    }

    @Test
    default void STO_05_aReadOnlyDiskIsRefusedByName() {
        FaultHarness trial = new FaultHarness(this);
        History history = History.random(14, 30);
        for (SimulatedDisk disk : List.of(new SimulatedDisk(), trial.runToCompletion(history))) {
            disk.turnReadOnly();
            for (int i = 0; i < 2; i++) {
                StorageException refusal =
                        assertThrows(StorageException.Failed.class, () -> trial.open(disk));
                assertTrue(refusal.getMessage().contains(FaultHarness.HOME), refusal.getMessage());
            }
        }
    }

    @Test
    default void STO_05_aDiskThatTurnsReadOnlyLosesNothing() {
        FaultHarness trial = new FaultHarness(this);
        History history = History.random(15, 60);
        for (int at = 1; at < history.length(); at++) {
            KitCounts.FAULTS.incrementAndGet();
            SimulatedDisk disk = new SimulatedDisk();
            int done = runToReadOnly(trial, history, at, disk);
            String where = "read-only from " + history.step(at).name();
            trial.check(history, done, disk.afterPowerLoss(Survivors.NONE, 0), where);
        }
    }

    /**
     * Makes the storage calls of {@code history} until one fails, turning the disk read-only at
     * call number {@code at}. Returns the number of completed calls.
     */
    private static int runToReadOnly(
            FaultHarness trial, History history, int at, SimulatedDisk disk) {
        Storage storage = trial.open(disk);
        int done = 0;
        try {
            for (; done < history.length(); done++) {
                if (done == at) {
                    disk.turnReadOnly();
                }
                storage = trial.perform(history.step(done), storage, disk);
            }
        } catch (StorageException.Failed | UncheckedIOException expected) {
            FaultHarness.closeFailed(storage);
        }
        return done;
    }
}
