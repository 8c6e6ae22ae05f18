package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/**
 * Runs a sequence of storage calls ({@link History}) against a backend on simulated disks, and
 * compares the recovered state with that of the in-memory reference backend.
 */
final class FaultHarness {
    /** The data directory on a simulated disk. Neither it nor its parent exists initially. */
    static final String HOME = "/node/data";

    private final KitSubject subject;

    /** Creates an instance, or skips the test if the backend cannot run on a simulated disk. */
    FaultHarness(KitSubject subject) {
        assumeApplicable(subject);
        this.subject = subject;
    }

    /** Skips the test if the backend cannot run on a simulated disk. */
    static void assumeApplicable(KitSubject subject) {
        assumeTrue(
                subject.provider().capabilities().contains(Capability.DURABLE),
                "the backend lacks the capability " + Capability.DURABLE);
        assumeTrue(subject.runsOnSimulatedDisk(), KitCounts.NOT_SIMULATED);
    }

    Storage open(SimulatedDisk disk) {
        KitCounts.OPENS.incrementAndGet();
        return subject.provider().open(disk.path(HOME), subject.smallOptions());
    }

    /**
     * Makes all calls of {@code history} on a new disk, closes the storage, and returns the disk.
     */
    SimulatedDisk runToCompletion(History history) {
        SimulatedDisk disk = new SimulatedDisk();
        assertEquals(history.length(), run(history, disk));
        return disk;
    }

    /**
     * Makes the storage calls of {@code history} until they end or the disk loses power. Returns
     * the number of completed calls, or -1 if opening the storage did not finish.
     */
    int run(History history, SimulatedDisk disk) {
        int done = -1;
        Storage storage = null;
        try {
            storage = open(disk);
            done = 0;
            for (; done < history.length(); done++) {
                storage = perform(history.step(done), storage, disk);
            }
            storage.close();
        } catch (RuntimeException | Error e) {
            if (!disk.lostPower()) {
                throw e;
            }
            closeAfterPowerLoss(storage);
        }
        return done;
    }

    /**
     * Makes one storage call. Returns the storage to use for the next call, which is a new instance
     * if this step reopened the storage.
     */
    Storage perform(History.Step step, Storage storage, SimulatedDisk disk) {
        return step.perform(storage, () -> open(disk));
    }

    /** Closes a storage whose disk has lost power, to release its threads and memory. */
    static void closeAfterPowerLoss(Storage storage) {
        try {
            if (storage != null) {
                storage.close();
            }
        } catch (RuntimeException | SimulatedDisk.PowerLoss expected) {
            return; // Expected: closing writes to a disk that has lost power.
        }
    }

    /**
     * Returns the name of the storage call that a fault interrupted, given the number of calls that
     * had completed before it.
     */
    static String nameOf(History history, int done) {
        return done < 0 || done >= history.length() ? "open or close" : history.step(done).name();
    }

    /**
     * Opens the storage on {@code disk} and returns the recovered state. Asserts that this state
     * survives another power loss, because a node would act on it. Also asserts that new writes
     * succeed and are durable.
     */
    Picture recover(SimulatedDisk disk, String where) {
        try {
            Picture recovered;
            try (Storage storage = open(disk)) {
                recovered = Picture.of(storage);
                assertRecoveredStateIsDurable(
                        recovered,
                        storage.ordered().durableIndex(),
                        disk.afterPowerLoss(Survivors.NONE, 0),
                        where + ", then recovery, then power loss");
                writeAfterRecovery(storage);
            }
            try (Storage storage = open(disk.afterPowerLoss(Survivors.NONE, 0))) {
                assertNewWritesSurvived(
                        recovered,
                        Picture.of(storage),
                        where + ", then new writes, then power loss");
            }
            return recovered;
        } catch (RuntimeException e) {
            return fail(where + ": " + e, e);
        }
    }

    private void assertRecoveredStateIsDurable(
            Picture shown, long durableIndex, SimulatedDisk cut, String where) {
        try (Storage storage = open(cut)) {
            Picture left = Picture.of(storage);
            assertEquals(shown.log(), left.log(), where);
            assertEquals(shown.snapshots(), left.snapshots(), where);
            long applied = left.state().applied().index();
            assertTrue(
                    applied >= durableIndex,
                    where + ": applied index is below the reported durable index: " + applied);
        }
    }

    static void writeAfterRecovery(Storage storage) {
        if (storage.log().metadata().isEmpty()) {
            storage.log().initialize(KitData.METADATA);
        }
        long next = storage.log().lastIndex() + 1;
        storage.log().append(KitData.hard(99, 1, 0), KitData.entries(next, next + 1, 99));
        long applied = storage.ordered().applied().index() + 1;
        storage.ordered().commit(new Batch(), KitData.applied(applied, 99));
        storage.ordered().sync();
    }

    static void assertNewWritesSurvived(Picture recovered, Picture now, String after) {
        List<?> entries = now.log().entries();
        int before = recovered.log().entries().size();
        assertEquals(before + 1, entries.size(), after);
        assertEquals(recovered.log().entries(), entries.subList(0, before), after);
        long applied = now.state().applied().index();
        assertEquals(recovered.state().applied().index() + 1, applied, after);
        assertEquals(recovered.state().spaces(), now.state().spaces(), after);
        assertEquals(recovered.snapshots(), now.snapshots(), after);
    }

    /**
     * Asserts that the state on {@code disk} is valid for a crash after the first {@code completed}
     * storage calls of {@code history}.
     */
    void check(History history, int completed, SimulatedDisk disk, String where) {
        history.assertRecoverable(Math.max(completed, 0), recover(disk, where), where);
    }

    /** Closes a storage that has failed, ignoring a repeated report of the failure. */
    static void closeFailed(Storage storage) {
        try {
            storage.close();
        } catch (StorageException.Failed again) {
            return; // The failure was already reported.
        }
    }
}
