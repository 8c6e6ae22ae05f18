package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.RegionStore.Write;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.RegionFiles;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/**
 * Tests {@code RegionFiles} in cases that depend on its file format, which the backend-independent
 * compatibility kit cannot produce.
 */
class RegionFilesTest {
    /**
     * The value size at which a record fills exactly one disk block, the unit that a crash keeps or
     * loses.
     */
    private static final int BLOCK_VALUE = 512 - 20;

    /** The value size at which a record and a sync marker together fill one disk block. */
    private static final int FIRST_VALUE = 512 - 20 - 32;

    private static RegionFiles open(SimulatedDisk disk, long allowance) {
        return new RegionFiles(disk.path("/regions"), allowance);
    }

    private static Set<Long> idsOn(SimulatedDisk disk) {
        try (RegionFiles files = open(disk, 1 << 20)) {
            return RegionHistory.load(files).keySet();
        }
    }

    private static List<Write> puts(long from, long until, int bytes) {
        List<Write> writes = new ArrayList<>();
        for (long id = from; id < until; id++) {
            writes.add(new Write(id, Bytes.wrap(new byte[bytes])));
        }
        return writes;
    }

    private static void assertAddedTo(Set<Long> before, long id, Set<Long> found) {
        TreeMap<Long, Boolean> expected = new TreeMap<>();
        before.forEach(known -> expected.put(known, true));
        if (found.contains(id)) {
            expected.put(id, true);
        }
        assertEquals(expected.keySet(), found);
    }

    /**
     * A crash may lose one disk block and keep later ones. The records in those later blocks must
     * not become valid again when new writes fill the gap.
     */
    @Test
    void recordsAfterALostBlockNeverReappear() {
        SimulatedDisk disk = new SimulatedDisk();
        try (RegionFiles files = open(disk, 1 << 20)) {
            files.write(puts(1, 2, FIRST_VALUE));
            files.sync();
            files.write(puts(2, 6, BLOCK_VALUE));
            for (int seed = 0; seed < 60; seed++) {
                SimulatedDisk torn = disk.afterPowerLoss(Survivors.SOME, seed);
                try (RegionFiles again = open(torn, 1 << 20)) {
                    Set<Long> before = RegionHistory.load(again).keySet();
                    again.write(puts(9, 10, BLOCK_VALUE));
                    assertAddedTo(before, 9, idsOn(torn.afterKill()));
                    for (int next = 0; next < 20; next++) {
                        SimulatedDisk cut = torn.afterPowerLoss(Survivors.SOME, next);
                        assertAddedTo(before, 9, idsOn(cut));
                    }
                }
            }
        }
    }

    @Test
    void partialWriteOnFullDiskNeverReappears() {
        SimulatedDisk disk = new SimulatedDisk();
        try (RegionFiles files = open(disk, 1 << 20)) {
            files.write(puts(1, 2, FIRST_VALUE));
            files.sync();
            disk.fullFrom(disk.steps() + 1);
            assertThrows(StorageException.Full.class, () -> files.write(puts(2, 10, BLOCK_VALUE)));
            disk.makeRoom();
            files.write(puts(20, 21, BLOCK_VALUE));
            for (int seed = 0; seed < 200; seed++) {
                SimulatedDisk cut = disk.afterPowerLoss(Survivors.SOME, seed);
                assertAddedTo(Set.of(1L), 20, idsOn(cut));
            }
        }
    }

    /**
     * Compaction must delete a file with tombstones only after the older files that hold those
     * regions. Otherwise a crash would bring the regions back.
     */
    @Test
    void deletedRegionsStayAwayWhileTheirFilesAreDeleted() {
        SimulatedDisk disk = new SimulatedDisk();
        try (RegionFiles files = open(disk, 1024)) {
            files.write(puts(1, 65, 100));
            files.write(puts(1, 65, 0).stream().map(put -> new Write(put.id(), null)).toList());
            files.sync();
            for (int i = 0; i < 12; i++) {
                files.write(puts(100, 101, 60));
                for (int seed = 0; seed < 40; seed++) {
                    Set<Long> left = idsOn(disk.afterPowerLoss(Survivors.SOME, seed));
                    assertTrue(Set.of(100L).containsAll(left), "after write " + i + ": " + left);
                }
            }
        }
    }

    @Test
    void failedReadLosesOnlyThatPartOfTheFile() {
        SimulatedDisk disk = new SimulatedDisk();
        SimulatedDisk failing;
        try (RegionFiles files = open(disk, 16 << 20)) {
            files.write(puts(0, 4096, 1000)); // Loading takes four reads.
            failing = disk.afterKill();
        }
        try (RegionFiles files = open(failing, 16 << 20)) {
            failing.failReadAt(failing.reads() + 3); // Fail a read in mid-file.
            RegionStore.Loaded loaded = files.load((id, value) -> {});
            assertTrue(loaded.regions() > 2900 && loaded.regions() < 3100, loaded.toString());
            assertTrue(loaded.damage().orElseThrow().contains("0000001.regions at offset 10"));
        }
    }

    @Test
    void misplacedRecordIsInvalid() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        try (RegionFiles files = open(disk, 1 << 20)) {
            files.write(puts(1, 9, BLOCK_VALUE));
        }
        Path file = disk.path("/regions/0000001.regions");
        byte[] bytes = Files.readAllBytes(file);
        System.arraycopy(bytes, 512, bytes, 4 * 512, 512); // Copy region 2 over region 5.
        Files.write(file, bytes);
        Files.write(disk.path("/regions/0000002.regions"), bytes); // Copy to another file.
        try (RegionFiles files = open(disk, 1 << 20)) {
            TreeMap<Long, Bytes> found = new TreeMap<>();
            RegionStore.Loaded loaded = files.load(found::put);
            assertEquals(Set.of(1L, 2L, 3L, 4L, 6L, 7L, 8L), found.keySet());
            assertTrue(loaded.damage().isPresent());
        }
    }
}
