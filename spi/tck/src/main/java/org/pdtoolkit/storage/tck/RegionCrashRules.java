package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.RegionStore.Write;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.RegionHistory.Progress;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/**
 * Tests the {@link RegionStore} contract (rules RGN-nn) under crashes, corruption and I/O errors.
 * Applies to backends with the {@code DURABLE} capability.
 */
interface RegionCrashRules extends RegionRules {
    Bytes WRITTEN = Bytes.utf8("written");

    @Test
    default void RGN_02_everyCutLeavesAPrefix() {
        losePowerAtEveryStep(new RegionHistory(2, 70), 2);
    }

    @Tag("long")
    @Test
    @Tag("search")
    default void RGN_02_everyCutOfManyHistoriesLeavesAPrefix() {
        for (long seed : LongRun.seeds(200, 30)) {
            losePowerAtEveryStep(
                    new RegionHistory(seed, LongRun.size(150, 70)), LongRun.size(4, 2));
        }
    }

    private void losePowerAtEveryStep(RegionHistory history, int seedsPerCut) {
        assumeRegions();
        FaultHarness trial = new FaultHarness(this);
        SimulatedDisk whole = new SimulatedDisk();
        history.check(trial, history.run(trial, whole), whole.afterKill(), "no crash");
        for (int cut = 1; cut <= whole.steps(); cut++) {
            KitCounts.FAULTS.incrementAndGet();
            SimulatedDisk disk = new SimulatedDisk();
            disk.losePowerAt(cut);
            Progress progress = history.run(trial, disk);
            String where = "power loss at disk step " + cut;
            CrashChecks crashes =
                    new CrashChecks((left, how) ->
                            history.check(trial, progress, left, where + ", " + how));
            crashes.check(disk.afterKill(), "killed");
            crashes.check(disk.afterPowerLoss(Survivors.NONE, 0), "unsynced writes lost");
            for (int i = 0; i < seedsPerCut; i++) {
                long seed = cut * 1000L + i;
                SimulatedDisk again = disk.afterPowerLoss(Survivors.SOME, seed);
                again.losePowerAt(1 + new Random(seed).nextInt(12));
                loadAndLosePower(trial, again);
                crashes.check(
                        again.afterPowerLoss(Survivors.SOME, seed + 7),
                        "random unsynced writes kept, seed "
                                + seed
                                + ", second power loss during recovery");
            }
        }
    }

    private static void loadAndLosePower(FaultHarness trial, SimulatedDisk disk) {
        Storage storage = null;
        try {
            storage = trial.open(disk);
            RegionHistory.load(storage.regions());
            storage.close();
        } catch (SimulatedDisk.PowerLoss | RuntimeException e) {
            if (!disk.lostPower()) {
                throw e;
            }
            FaultHarness.closeAfterPowerLoss(storage);
        }
    }

    /** Returns the files that exist only because regions were written. */
    private static Set<Path> regionFiles(FaultHarness trial, SimulatedDisk whole) {
        SimulatedDisk without = new SimulatedDisk();
        trial.open(without).close();
        Set<String> common = new HashSet<>();
        without.files().keySet().forEach(file -> common.add(file.toString()));
        Set<Path> files = new HashSet<>(whole.files().keySet());
        files.removeIf(file -> common.contains(file.toString()));
        assumeFalse(files.isEmpty(), "the backend does not keep regions in separate files");
        return files;
    }

    @Test
    default void RGN_03_aFlippedBitCostsOneRegionAtMostAndIsToldOnce() {
        assumeRegions();
        FaultHarness trial = new FaultHarness(this);
        RegionHistory history = new RegionHistory(3, 40);
        SimulatedDisk whole = new SimulatedDisk();
        history.run(trial, whole);
        Random random = new Random(6);
        int told = 0;
        int flips = 0;
        for (Path file : regionFiles(trial, whole)) {
            int size = whole.files().get(file);
            int stride = 1 + 2 * size / Math.max(1, opensOfADamageRule() / 10);
            for (int at = random.nextInt(stride); at < size; at += 1 + random.nextInt(2 * stride)) {
                SimulatedDisk disk = whole.afterPowerLoss(Survivors.ALL, 0);
                disk.flip(file, at, random.nextInt(8));
                flips++;
                if (loadReportsCorruption(trial, history, disk, 1, file + " at offset " + at)) {
                    told++;
                }
            }
        }
        KitCounts.FLIPS.addAndGet(flips);
        assertTrue(
                told > flips / 4,
                told
                        + " of "
                        + flips
                        + " flipped bits were reported; expected more than a quarter");
    }

    @Test
    default void RGN_03_aFileCutAnywhereOrUnreadableNeverStopsTheStore() {
        assumeRegions();
        FaultHarness trial = new FaultHarness(this);
        RegionHistory history = new RegionHistory(4, 40);
        SimulatedDisk whole = new SimulatedDisk();
        history.run(trial, whole);
        Random random = new Random(7);
        for (Path file : regionFiles(trial, whole)) {
            int size = whole.files().get(file);
            for (int cut = 0; cut < size; cut += 1 + random.nextInt(size / 10 + 1)) {
                KitCounts.TRUNCATIONS.incrementAndGet();
                SimulatedDisk disk = whole.afterPowerLoss(Survivors.ALL, 0);
                disk.cut(file, cut);
                loadReportsCorruption(
                        trial, history, disk, Integer.MAX_VALUE, file + " truncated to " + cut);
            }
        }
    }

    /**
     * Loads a corrupt region store and checks that every value was really written at some time, and
     * that a second load reports no corruption. Returns whether the first load reported corruption.
     */
    private static boolean loadReportsCorruption(
            FaultHarness trial,
            RegionHistory history,
            SimulatedDisk disk,
            int lossMax,
            String where) {
        TreeMap<Long, Bytes> found = new TreeMap<>();
        RegionStore.Loaded first;
        try (Storage storage = trial.open(disk)) {
            first = storage.regions().load(found::put);
            assertEverWritten(history, found, where);
            Set<Map.Entry<Long, Bytes>> differing = new HashSet<>(history.last().entrySet());
            differing.removeAll(found.entrySet());
            Set<Long> ids = new HashSet<>(found.keySet());
            ids.removeAll(history.last().keySet());
            assertTrue(
                    differing.size() + ids.size() <= lossMax,
                    where + " lost too many regions: " + differing);
        }
        try (Storage storage = trial.open(disk.afterPowerLoss(Survivors.NONE, 0))) {
            assertEquals(found, RegionHistory.load(storage.regions()), where + ", after reopening");
            String again = storage.regions().load((id, value) -> {}).damage().orElse("");
            assertEquals("", again, where);
        }
        return first.damage().isPresent();
    }

    @Test
    default void RGN_03_aFailedReadCostsRegionsOnly() {
        assumeRegions();
        FaultHarness trial = new FaultHarness(this);
        RegionHistory history = new RegionHistory(8, 40);
        SimulatedDisk whole = new SimulatedDisk();
        history.run(trial, whole);
        SimulatedDisk counted = whole.afterKill();
        int reads;
        try (Storage storage = trial.open(counted)) {
            reads = counted.reads();
            RegionHistory.load(storage.regions());
        }
        assertTrue(counted.reads() > reads, "load did not read the disk");
        for (int read = reads + 1; read <= counted.reads(); read++) {
            SimulatedDisk disk = whole.afterKill();
            boolean told = false;
            try (Storage storage = trial.open(disk)) {
                disk.failReadAt(read);
                assertEverWritten(
                        history,
                        RegionHistory.load(storage.regions()),
                        "I/O error at read " + read);
            } catch (StorageException.Failed e) {
                told = true;
            }
            try (Storage storage = trial.open(disk.afterPowerLoss(Survivors.NONE, 0))) {
                TreeMap<Long, Bytes> left = RegionHistory.load(storage.regions());
                assertEverWritten(history, left, "reopened after I/O error at read " + read);
                assertTrue(
                        !told || left.equals(history.last()),
                        "regions were lost although load threw for read " + read);
            }
        }
    }

    private static void assertEverWritten(
            RegionHistory history, TreeMap<Long, Bytes> found, String where) {
        found.forEach((id, value) -> assertTrue(history.everHad(id, value), where + ": " + id));
    }

    @Test
    default void RGN_05_aFailureStopsTheRegionsAndNothingElse() {
        assumeRegions();
        FaultHarness trial = new FaultHarness(this);
        RegionHistory history = new RegionHistory(5, 30);
        Write write = new Write(1, Bytes.wrap(new byte[2000]));
        int failures = 0;
        for (int step = 1; step <= 12; step++) {
            KitCounts.FAULTS.incrementAndGet();
            SimulatedDisk disk = new SimulatedDisk();
            history.run(trial, disk);
            try (Storage storage = trial.open(disk)) {
                disk.failAt(disk.steps() + step);
                if (writesFail(storage.regions(), write)) {
                    failures++;
                    assertThrows(
                            StorageException.Failed.class,
                            () -> storage.regions().write(List.of(write)));
                    assertThrows(StorageException.Failed.class, () -> storage.regions().sync());
                }
                storage.log().initialize(KitData.METADATA);
                storage.log().append(KitData.hard(1, 1, 0), KitData.entries(1, 3, 1));
                storage.ordered().sync();
                assertEquals(2, storage.log().lastIndex());
            }
        }
        assertTrue(
                failures > 3,
                failures + " injected I/O errors were reported; expected more than 3");
    }

    private static boolean writesFail(RegionStore store, Write write) {
        try {
            for (int i = 0; i < 6; i++) {
                store.write(List.of(write));
                store.sync();
            }
            return false;
        } catch (StorageException.Failed e) {
            return true;
        }
    }

    @Test
    default void RGN_07_afterFullTheCallCanBeRepeated() {
        assumeRegions();
        FaultHarness trial = new FaultHarness(this);
        RegionHistory history = new RegionHistory(9, 60);
        SimulatedDisk whole = new SimulatedDisk();
        assertEquals(0, history.runPastFull(trial, whole));
        SimulatedDisk opened = new SimulatedDisk();
        trial.open(opened).close();
        int refusals = 0;
        for (int from = opened.steps(); from <= whole.steps(); from++) {
            KitCounts.FAULTS.incrementAndGet();
            SimulatedDisk disk = new SimulatedDisk();
            disk.fullFrom(from);
            refusals += history.runPastFull(trial, disk);
            try (Storage storage = trial.open(disk.afterPowerLoss(Survivors.NONE, 0))) {
                assertEquals(
                        history.last(),
                        RegionHistory.load(storage.regions()),
                        "disk full at step " + from);
            }
        }
        assertFalse(refusals == 0, "no write failed on the full disk");
    }

    /**
     * Tests that a write that failed on a full disk, and was not retried, cannot reappear after a
     * crash and override a later write.
     */
    @Test
    default void RGN_07_whatWasRefusedNeverFollowsALaterWrite() {
        assumeRegions();
        FaultHarness trial = new FaultHarness(this);
        List<Write> refused = new ArrayList<>();
        for (long id = 1; id <= 9; id++) {
            refused.add(new Write(id, Bytes.utf8("refused")));
        }
        SimulatedDisk disk = new SimulatedDisk();
        try (Storage storage = trial.open(disk)) {
            RegionStore store = storage.regions();
            store.write(List.of(new Write(10, Bytes.utf8("before"))));
            store.sync();
            disk.fullFrom(disk.steps() + 1);
            assertThrows(StorageException.Full.class, () -> store.write(refused));
            disk.makeRoom();
            store.write(List.of(new Write(4, WRITTEN)));
            for (int seed = 0; seed < 200; seed++) {
                assertPrefix(trial, disk.afterPowerLoss(Survivors.SOME, seed), false);
            }
            assertPrefix(trial, disk.afterKill(), true);
            store.sync();
            assertPrefix(trial, disk.afterPowerLoss(Survivors.NONE, 0), true);
        }
    }

    /**
     * Asserts that the store holds a prefix of the writes that failed on the full disk, and that
     * none of them overrides the later successful write.
     */
    private static void assertPrefix(FaultHarness trial, SimulatedDisk disk, boolean written) {
        try (Storage storage = trial.open(disk)) {
            TreeMap<Long, Bytes> found = RegionHistory.load(storage.regions());
            assertTrue(
                    !written || WRITTEN.equals(found.get(4L)),
                    () -> "unexpected regions: " + found);
            found.remove(4L, WRITTEN);
            List<Long> ids = List.copyOf(found.headMap(10L).keySet());
            for (int i = 0; i < ids.size(); i++) {
                long expected = i < 3 ? i + 1 : ids.contains(4L) ? i + 1 : i + 2;
                assertEquals(expected, ids.get(i), () -> "unexpected regions: " + found);
            }
        }
    }
}
