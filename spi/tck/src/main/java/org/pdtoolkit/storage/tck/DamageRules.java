package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.SnapshotStore.SnapshotId;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/**
 * Tests that flipped bits and truncated files never change the result of a read (rule STO-01).
 * Applies to backends with the {@code DURABLE} capability.
 */
interface DamageRules extends KitSubject {
    @Test
    default void STO_01_SNP_03_aFlippedBitInAnyByteIsFoundOrHarmless() {
        flipBits(History.brief(), opensOfADamageRule());
    }

    @Test
    default void SNP_03_aFlippedBitInAnOlderSnapshotIsFound() {
        flipBits(History.withLargeOlderSnapshot(), Math.max(20, opensOfADamageRule() / 200));
    }

    @Tag("long")
    @Test
    @Tag("search")
    default void STO_01_SNP_03_aFlippedBitInAnyByteOfLargerFilesIsFoundOrHarmless() {
        flipBits(History.random(LongRun.seed(11), 40), opensOfALongRule());
    }

    private int opensOfALongRule() {
        return LongRun.size(Integer.MAX_VALUE, 1 + opensOfADamageRule() / 10);
    }

    /**
     * Returns the distance between the byte offsets to corrupt. The storage is opened once per
     * offset, so the distance is chosen to yield at most {@code opensMax} offsets.
     */
    private static int stride(SimulatedDisk disk, int opensMax) {
        long bytes = disk.files().values().stream().mapToLong(Integer::longValue).sum();
        return (int) ((bytes + opensMax - 1) / opensMax);
    }

    /** Returns the snapshots that remain on {@code disk} beside the latest, with their content. */
    private static Map<SnapshotId, Bytes> olderSnapshots(
            FaultHarness trial, History history, SimulatedDisk disk) {
        Map<SnapshotId, Bytes> older = new LinkedHashMap<>();
        for (int i = 0; i <= history.length(); i++) {
            Picture.Snapshots then = history.after(i).snapshots();
            then.latest().ifPresent(id -> older.put(id, then.content()));
        }
        try (Storage storage = trial.open(disk.afterPowerLoss(Survivors.ALL, 0))) {
            storage.snapshots().latest().ifPresent(older::remove);
            older.keySet().removeIf(id -> !exists(storage.snapshots(), id));
        }
        return older;
    }

    private static boolean exists(SnapshotStore store, SnapshotId id) {
        try {
            Picture.Snapshots.read(store, id);
            return true;
        } catch (IllegalArgumentException deleted) {
            return false;
        }
    }

    private void flipBits(History history, int opensMax) {
        FaultHarness trial = new FaultHarness(this);
        SimulatedDisk whole = trial.runToCompletion(history);
        Picture expected = history.after(history.length());
        Map<SnapshotId, Bytes> older = olderSnapshots(trial, history, whole);
        Random random = new Random(4);
        int stride = stride(whole, opensMax);
        int found = 0;
        int flips = 0;
        for (Map.Entry<Path, Integer> file : whole.files().entrySet()) {
            for (int at = random.nextInt(stride); at < file.getValue(); at += stride) {
                SimulatedDisk disk = whole.afterPowerLoss(Survivors.ALL, 0);
                disk.flip(file.getKey(), at, random.nextInt(8));
                flips++;
                try (Storage storage = trial.open(disk)) {
                    String where = file.getKey() + " at offset " + at;
                    assertEquals(expected, Picture.of(storage), where);
                    for (Map.Entry<SnapshotId, Bytes> snapshot : older.entrySet()) {
                        Bytes read = Picture.Snapshots.read(storage.snapshots(), snapshot.getKey());
                        assertEquals(snapshot.getValue(), read, where);
                    }
                } catch (StorageException.Corrupt | StorageException.Incompatible e) {
                    assertTrue(e.getMessage().contains(file.getKey().toString()), e.getMessage());
                    found++;
                }
            }
        }
        KitCounts.FLIPS.addAndGet(flips);
        assertTrue(
                found > flips / 4,
                found
                        + " of "
                        + flips
                        + " flipped bits were detected; expected more than a quarter");
    }

    @Test
    default void STO_01_cutFilesShowAPrefixOrAreRefused() {
        truncateFiles(History.random(12, 25), 1 + opensOfADamageRule() / 5);
    }

    @Tag("long")
    @Test
    @Tag("search")
    default void STO_01_filesCutAnywhereShowAPrefixOrAreRefused() {
        truncateFiles(History.random(LongRun.seed(12), 40), opensOfALongRule());
    }

    private void truncateFiles(History history, int opensMax) {
        FaultHarness trial = new FaultHarness(this);
        SimulatedDisk whole = trial.runToCompletion(history);
        Random random = new Random(5);
        int stride = stride(whole, opensMax);
        for (Map.Entry<Path, Integer> file : whole.files().entrySet()) {
            for (int size = random.nextInt(stride); size < file.getValue(); size += stride) {
                KitCounts.TRUNCATIONS.incrementAndGet();
                SimulatedDisk disk = whole.afterPowerLoss(Survivors.ALL, 0);
                disk.cut(file.getKey(), size);
                assertPrefixOrRefusal(
                        trial, history, disk, file.getKey() + " truncated to " + size);
            }
        }
    }

    private static void assertPrefixOrRefusal(
            FaultHarness trial, History history, SimulatedDisk disk, String where) {
        Picture seen;
        try (Storage storage = trial.open(disk)) {
            seen = Picture.of(storage);
        } catch (StorageException.Corrupt e) {
            return;
        }
        boolean log = false;
        boolean state = false;
        boolean snapshots = false;
        for (int i = 0; i <= history.length(); i++) {
            log |= history.after(i).log().equals(seen.log());
            state |= history.after(i).state().equals(seen.state());
            snapshots |= history.after(i).snapshots().equals(seen.snapshots());
        }
        assertTrue(
                log && state && snapshots,
                where + ": recovered a state that never existed: " + seen);
    }
}
