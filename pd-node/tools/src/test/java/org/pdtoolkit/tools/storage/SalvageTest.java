package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/** Tests force-new-cluster on a damaged log beside a state that is far behind it. */
@Tag("slow")
class SalvageTest {
    private static final int KEYS = 16;
    private static final long NEVER_COMPACTS = 1_000;

    @TempDir private Path folder;

    private static SoleMember start(Path data, String backend, boolean force) throws IOException {
        return new SoleMember(data, backend, NEVER_COMPACTS, force);
    }

    /** Leaves the keys only in the log, as a crash does. Returns the index of the first key. */
    private static long fillLog(Path data, String backend) throws Exception {
        Path live = data.resolveSibling("live");
        try (SoleMember member = start(live, backend, false)) {
            member.awaitReady();
        }
        DamageMatrixTest.copy(live, data, "state");
        try (SoleMember member = start(live, backend, false)) {
            member.awaitReady();
            for (int i = 0; i < KEYS; i++) {
                assertTrue(member.put(i));
            }
            member.awaitCheck();
            for (String name : List.of("log", "FORMAT", "commit-index")) {
                DamageMatrixTest.copy(live, data, name);
            }
            return member.runtime().appliedIndex() - KEYS + 1;
        }
    }

    /** Changes one bit in each stored copy of a key's value. */
    private static void flip(Path data, String backend, int key) throws IOException {
        for (Path file : LostLogTest.logFiles(data, backend)) {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            Files.writeString(
                    file,
                    content.replace("<value " + key + ">", "=value " + key + ">"),
                    StandardCharsets.ISO_8859_1);
        }
    }

    @ParameterizedTest
    @CsvSource({"file, 1", "file, 9", "file, 15", "h2, 15"})
    void everyWriteBeforeTheDamageIsKeptAsVerifySays(String backend, int damaged) throws Exception {
        Path data = folder.resolve("data");
        long first = fillLog(data, backend);
        flip(data, backend, damaged);

        String advice = Tool.run("verify", data).err();
        assertTrue(
                advice.contains(
                        "up to index "
                                + (first + damaged - 1)
                                + "; at least "
                                + (KEYS - damaged)
                                + " later"),
                advice);
        try (SoleMember member = start(data, backend, true)) {
            assertEquals(damaged, member.countKeys(damaged));
            assertEquals(damaged, member.countKeys(KEYS));
            assertTrue(member.put(KEYS));
        }
        Tool.runOk("verify", data);
    }

    /**
     * Unlike the journal, which has key 15, a block also holds earlier entries. It may hold a page
     * without which MVStore cannot open the log.
     */
    @Test
    void aDamagedBlockOfH2CostsWhatVerifySays() throws Exception {
        int salvaged = 0;
        for (int damaged = 1; damaged < KEYS - 1; damaged++) {
            Path data = folder.resolve(damaged + "/data");
            long first = fillLog(data, "h2");
            flip(data, "h2", damaged);
            String advice = Tool.run("verify", data).err();
            if (advice.contains("Nothing can be salvaged")) {
                assertThrows(StorageException.Corrupt.class, () -> start(data, "h2", true));
                continue;
            }
            try (SoleMember member = start(data, "h2", true)) {
                long kept = member.countKeys(KEYS);
                assertTrue(kept >= damaged - 4 && kept <= damaged, kept + " of " + damaged);
                assertTrue(advice.contains("up to index " + (first + kept - 1) + ";"), advice);
                salvaged++;
            }
        }
        assertTrue(salvaged >= 3, "only " + salvaged + " logs were salvaged");
    }

    @ParameterizedTest
    @CsvSource({"file, true", "file, false", "h2, true", "h2, false"})
    void dataWithoutAnyKeyBeginsNoOtherCluster(String backend, boolean deleted) throws Exception {
        Path data = folder.resolve("data");
        fillLog(data, backend);
        flip(data, backend, 0);
        if (deleted) {
            for (Path file : LostLogTest.logFiles(data, backend)) {
                Files.delete(file);
            }
        }
        String refusal =
                assertThrows(StorageException.Corrupt.class, () -> start(data, backend, true))
                        .getMessage();
        assertTrue(refusal.contains("Nothing can be salvaged"), refusal);
        assertFalse(Tool.run("verify", data).err().contains("--force-new-cluster"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void theStateIsSavedEveryHalfMinute(String backend) throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        try (SoleMember member = start(disk.path("/data"), backend, false)) {
            member.awaitReady();
            assertTrue(member.put(0));
            long written = member.runtime().appliedIndex();
            member.skipSeconds(30);
            assertTrue(member.put(1) && member.put(2));
            Path crashed = disk.afterPowerLoss(SimulatedDisk.Survivors.NONE, 0).path("/data");
            try (Storage storage = StorageChoice.of(backend).openUnchanged(crashed)) {
                assertTrue(storage.ordered().applied().index() >= written);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void aPowerLossDuringTheSalvageLosesNoFurtherEntry(String backend) throws Exception {
        SimulatedDisk lost = new SimulatedDisk();
        fillLog(lost.path("/data"), backend);
        flip(lost.path("/data"), backend, KEYS - 1);
        for (int step = 1; ; step++) {
            SimulatedDisk disk = lost.afterPowerLoss(SimulatedDisk.Survivors.ALL, 0);
            disk.losePowerAt(disk.steps() + step);
            try {
                SoleMember.openAndClose(disk.path("/data"), backend);
            } catch (SimulatedDisk.PowerLoss expected) {
                // The disk is examined below.
            }
            if (!disk.lostPower()) {
                assertTrue(step > 30, "only " + step + " steps");
                return;
            }
            Path data = disk.afterPowerLoss(SimulatedDisk.Survivors.SOME, step).path("/data");
            try (SoleMember member = LostLogTest.startForcedIfRefused(data, backend)) {
                assertEquals(KEYS - 1, member.countKeys(KEYS), "step " + step);
                assertEquals(
                        History.Origin.FORCED, member.runtime().history().origin(), "step " + step);
            }
        }
    }
}
