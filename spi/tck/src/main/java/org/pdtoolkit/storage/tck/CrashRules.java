package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.SnapshotStore.SnapshotId;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/**
 * Tests that simulate a power loss at every disk operation (write, sync, rename and so on). They
 * apply to backends with the {@code DURABLE} capability.
 */
interface CrashRules extends KitSubject {
    /**
     * Number of random post-crash disk states tested per power loss; each keeps a different subset
     * of the unsynced writes. Each is also tested with a second power loss during recovery.
     */
    int SEEDS_PER_CUT = 4;

    @Test
    default void LOG_01_LOG_05_ORD_04_ORD_06_ORD_07_SNP_01_SNP_04_everyCut() {
        losePowerAtEveryStep(History.random(3, 70));
    }

    @Test
    default void SNP_04_deletedSnapshotsStayDeleted() throws IOException {
        FaultHarness trial = new FaultHarness(this);
        SimulatedDisk disk = new SimulatedDisk();
        try (Storage storage = trial.open(disk)) {
            SnapshotStore store = storage.snapshots();
            SnapshotId old = SnapshotRules.publish(store, 5, 1, SnapshotRules.content(5, 500));
            SnapshotId kept = SnapshotRules.publish(store, 9, 2, SnapshotRules.content(9, 900));
            store.retain(1);
            SimulatedDisk cut = disk.afterPowerLoss(Survivors.NONE, 0);
            try (Storage again = trial.open(cut)) {
                SnapshotStore left = again.snapshots();
                assertEquals(Optional.of(kept), left.latest());
                assertThrows(IllegalArgumentException.class, () -> left.read(old));
            }
            store.retain(0);
            SimulatedDisk cutAgain = disk.afterPowerLoss(Survivors.NONE, 0);
            try (Storage again = trial.open(cutAgain)) {
                assertEquals(Optional.empty(), again.snapshots().latest());
            }
        }
    }

    @Tag("long")
    @Test
    @Tag("search")
    default void LOG_05_ORD_04_ORD_07_SNP_01_SNP_04_everyCutOfManyHistories() {
        for (long seed : LongRun.seeds(100, 60)) {
            try {
                losePowerAtEveryStep(History.random(seed, LongRun.size(120, 40)));
            } catch (AssertionError e) {
                throw new AssertionError("history of seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private void losePowerAtEveryStep(History history) {
        FaultHarness trial = new FaultHarness(this);
        SimulatedDisk whole = trial.runToCompletion(history);
        assertEquals(
                history.after(history.length()),
                trial.recover(whole.afterPowerLoss(Survivors.NONE, 0), "no crash"));
        CrashChecks crashes = null;
        int doneBefore = Integer.MIN_VALUE;
        for (int cut = 1; cut <= whole.steps(); cut++) {
            KitCounts.FAULTS.incrementAndGet();
            SimulatedDisk disk = new SimulatedDisk();
            disk.losePowerAt(cut);
            int done = trial.run(history, disk);
            if (done != doneBefore) {
                // Reuse the checker, which skips disk contents that it has already seen, until
                // another storage call completes. The allowed post-crash states depend only on the
                // completed calls.
                crashes = new CrashChecks((left, how) -> trial.check(history, done, left, how));
                doneBefore = done;
            }
            String where =
                    "power loss at disk step "
                            + cut
                            + " in "
                            + FaultHarness.nameOf(history, done)
                            + ", ";
            crashes.check(disk.afterKill(), where + "killed");
            crashes.check(disk.afterPowerLoss(Survivors.NONE, 0), where + "unsynced writes lost");
            for (int i = 0; i < SEEDS_PER_CUT; i++) {
                long seed = cut * 1000L + i;
                String which = where + "random unsynced writes kept, seed " + seed;
                crashes.check(disk.afterPowerLoss(Survivors.SOME, seed), which);
                SimulatedDisk again = disk.afterPowerLoss(Survivors.SOME, seed);
                crashWhileRecovering(trial, again, seed);
                crashes.check(
                        again.afterPowerLoss(Survivors.SOME, seed + 7),
                        which + ", second power loss during recovery");
            }
        }
    }

    /**
     * Opens the storage and cuts the power during one of the first disk operations of recovery. If
     * recovery finishes sooner, cuts the power right afterwards.
     */
    private static void crashWhileRecovering(FaultHarness trial, SimulatedDisk disk, long seed) {
        disk.losePowerAt(1 + new Random(seed).nextInt(8));
        trial.run(History.none(), disk);
    }
}
