package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/**
 * Tests that a check of a directory adds no damage (rules PRV-06 and PRV-07), and that a backend
 * notices the loss of its open files (rule STO-06).
 */
interface UnchangedRules extends KitSubject {
    @Test
    default void PRV_06_anOpenThatReportsCorruptionChangesNoFile() throws IOException {
        FaultHarness trial = new FaultHarness(this);
        int refused = 0;
        for (SimulatedDisk crashed : crashes(trial, 4)) {
            for (Path file : crashed.files().keySet()) {
                for (FileDamage damage : FileDamage.values()) {
                    SimulatedDisk disk = crashed.afterPowerLoss(Survivors.ALL, 0);
                    damage.apply(disk.path(file.toString()));
                    Map<String, Bytes> before = contents(disk);
                    try {
                        trial.open(disk).close();
                    } catch (StorageException.Corrupt | StorageException.Incompatible e) {
                        Map<String, Bytes> after = contents(disk);
                        // The lock file may record the process that has opened the directory.
                        before.remove(FaultHarness.HOME + "/LOCK");
                        after.remove(FaultHarness.HOME + "/LOCK");
                        assertEquals(before, after, file + " " + damage + ": " + e.getMessage());
                        refused++;
                    }
                }
            }
        }
        assertTrue(refused > 0, "no damaged directory was refused");
    }

    @Test
    default void PRV_07_aDirectoryThatIsOpenedUnchangedStaysUnchanged() throws IOException {
        FaultHarness trial = new FaultHarness(this);
        assumeOverrides(provider(), "openUnchanged", Path.class, Map.class);
        for (SimulatedDisk disk : crashes(trial, 25)) {
            Map<String, Bytes> before = contents(disk);
            Picture seen;
            try (Storage storage =
                    provider().openUnchanged(disk.path(FaultHarness.HOME), smallOptions())) {
                seen = Picture.of(storage);
                storage.regions().load((id, value) -> {});
            }
            assertEquals(before, contents(disk));
            try (Storage storage = trial.open(disk)) {
                assertEquals(seen, Picture.of(storage), "the data after recovery");
            }
        }
    }

    @Test
    default void STO_06_aFileThatIsLostWhileOpenIsReported() throws IOException {
        FaultHarness trial = new FaultHarness(this);
        SimulatedDisk whole = trial.runToCompletion(History.random(22, 25));
        List<Path> files = new ArrayList<>();
        try (Storage storage = trial.open(whole)) {
            assumeOverrides(storage, "verifyFilesInPlace");
            files.addAll(storage.filesOfLog());
            files.addAll(storage.filesOfState());
        }
        assertTrue(files.size() >= 2, "filesOfLog and filesOfState must name the files: " + files);
        for (Path file : files) {
            for (FileDamage damage :
                    List.of(FileDamage.DELETED, FileDamage.EMPTIED, FileDamage.HALVED)) {
                SimulatedDisk disk = whole.afterPowerLoss(Survivors.ALL, 0);
                Storage storage = trial.open(disk);
                storage.verifyFilesInPlace();
                damage.apply(disk.path(file.toString()));
                StorageException.Corrupt lost =
                        assertThrows(
                                StorageException.Corrupt.class,
                                storage::verifyFilesInPlace,
                                file + " " + damage);
                assertTrue(lost.getMessage().contains(file.toString()), lost.getMessage());
                if (damage == FileDamage.DELETED) {
                    storage.ordered().view().close();
                }
                FaultHarness.closeFailed(storage);
            }
        }
    }

    @Test
    default void STO_06_theBackendsOwnWritesAreNoLoss() {
        FaultHarness trial = new FaultHarness(this);
        History history = History.random(23, 150);
        SimulatedDisk disk = new SimulatedDisk();
        Storage storage = trial.open(disk);
        for (int i = 0; i < history.length(); i++) {
            storage = trial.perform(history.step(i), storage, disk);
            storage.verifyFilesInPlace();
        }
        storage.close();
    }

    /** Returns the disks that power losses at evenly spaced steps of one history leave. */
    private static List<SimulatedDisk> crashes(FaultHarness trial, int count) {
        History history = History.random(21, 40);
        int steps = trial.runToCompletion(history).steps();
        List<SimulatedDisk> disks = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            SimulatedDisk disk = new SimulatedDisk();
            disk.losePowerAt(steps * i / (count + 1));
            trial.run(history, disk);
            disks.add(disk.afterPowerLoss(Survivors.SOME, i));
        }
        return disks;
    }

    private static Map<String, Bytes> contents(SimulatedDisk disk) throws IOException {
        Map<String, Bytes> contents = new TreeMap<>();
        for (Path file : disk.files().keySet()) {
            contents.put(
                    file.toString(), Bytes.wrap(Files.readAllBytes(disk.path(file.toString()))));
        }
        return contents;
    }

    private static void assumeOverrides(Object backend, String method, Class<?>... parameters) {
        try {
            assumeFalse(
                    backend.getClass().getMethod(method, parameters).isDefault(),
                    "not applicable: the backend does not override " + method);
        } catch (NoSuchMethodException e) {
            throw new AssertionError(e);
        }
    }
}
