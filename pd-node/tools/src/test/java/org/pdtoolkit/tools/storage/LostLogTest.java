package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.kv.Maintenance;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.CommitMark;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.storage.tck.FileDamage;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.tests.support.Await;

/** Tests the ways to save the only copy of the data, and the layouts that are no loss. */
@Tag("slow")
class LostLogTest {
    private static final int KEYS = 20;
    private static final long SNAPSHOT_COUNT = 1_000;

    @TempDir private Path folder;

    private static SoleMember start(Path data, String backend, boolean force) throws IOException {
        return new SoleMember(data, backend, SNAPSHOT_COUNT, force);
    }

    private static SoleMember filled(Path data, String backend) throws Exception {
        SoleMember member = start(data, backend, false);
        member.awaitReady();
        for (int i = 0; i < KEYS; i++) {
            assertTrue(member.put(i));
        }
        return member;
    }

    static List<Path> logFiles(Path data, String backend) {
        try (Storage storage = StorageChoice.of(backend).openUnchanged(data)) {
            return storage.filesOfLog();
        }
    }

    private static Stream<Arguments> losses() {
        return Stream.of("file", "h2")
                .flatMap(backend ->
                        Stream.of(
                                        FileDamage.DELETED,
                                        FileDamage.EMPTIED,
                                        FileDamage.HALVED,
                                        FileDamage.FLIPPED_AT_START)
                                .flatMap(damage ->
                                        Stream.of(true, false)
                                                .map(marked ->
                                                        Arguments.of(backend, damage, marked))));
    }

    /**
     * @param marked false for the directory of a release that wrote no {@link CommitMark}
     */
    @ParameterizedTest
    @MethodSource("losses")
    void forceNewClusterKeepsTheState(String backend, FileDamage damage, boolean marked)
            throws Exception {
        Path data = folder.resolve("data");
        long clusterId;
        try (SoleMember member = filled(data, backend)) {
            clusterId = member.runtime().raftClusterId();
        }
        for (Path file : logFiles(data, backend)) {
            damage.apply(file);
        }
        if (!marked) {
            CommitMark.delete(data);
        }
        String refusal =
                assertThrows(StorageException.Corrupt.class, () -> start(data, backend, false))
                        .getMessage();
        assertTrue(refusal.contains("--force-new-cluster"), refusal);

        try (SoleMember member = start(data, backend, true)) {
            assertEquals(KEYS, member.countKeys(KEYS));
            assertEquals(clusterId, member.runtime().raftClusterId());
            assertEquals(History.Origin.FORCED, member.runtime().history().origin());
            assertTrue(member.put(KEYS));
        }
        assertFalse(Files.exists(StopMarker.LOST_DATA.in(data)));
        Tool.runOk("verify", data);
        try (SoleMember member = start(data, backend, false)) {
            assertEquals(KEYS + 1, member.countKeys(KEYS + 1));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void aFlagThatWasLeftInTheConfigurationAcceptsNoSecondLoss(String backend) throws Exception {
        Path data = folder.resolve("data");
        filled(data, backend).close();
        start(data, backend, true).close();
        for (Path file : logFiles(data, backend)) {
            Files.delete(file);
        }
        String refusal =
                assertThrows(StorageException.Corrupt.class, () -> start(data, backend, true))
                        .getMessage();
        assertTrue(refusal.contains("force-new-cluster is ignored while"), refusal);
    }

    /** After a power loss at any step, the member either refuses to start or has a new lineage. */
    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void anInterruptedForceNeverServesTheOldLineage(String backend) throws Exception {
        SimulatedDisk lost = new SimulatedDisk();
        filled(lost.path("/data"), backend).close();
        FileDamage.FLIPPED_AT_START.apply(logFiles(lost.path("/data"), backend).get(0));
        for (int step = 1; ; step++) {
            SimulatedDisk disk = lost.afterPowerLoss(SimulatedDisk.Survivors.ALL, 0);
            disk.losePowerAt(disk.steps() + step);
            try {
                SoleMember.openAndClose(disk.path("/data"), backend);
            } catch (SimulatedDisk.PowerLoss expected) {
                // The disk is examined below.
            }
            if (!disk.lostPower()) {
                assertTrue(step > 10, "only " + step + " steps");
                return;
            }
            Path data = disk.afterPowerLoss(SimulatedDisk.Survivors.SOME, step).path("/data");
            try (SoleMember member = startForcedIfRefused(data, backend)) {
                assertEquals(KEYS, member.countKeys(KEYS), "step " + step);
                assertEquals(
                        History.Origin.FORCED, member.runtime().history().origin(), "step " + step);
            }
        }
    }

    static SoleMember startForcedIfRefused(Path data, String backend) throws IOException {
        try {
            return start(data, backend, false);
        } catch (StorageException.Corrupt | NodeStartException refused) {
            return start(data, backend, true);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void anEmptiedDirectoryCanStillBeSavedAndBeginsNoNewCluster(String backend) throws Exception {
        Path data = folder.resolve("data");

        try (SoleMember member = filled(data, backend)) {
            member.awaitCheck();
            try (Stream<Path> entries = Files.list(data)) {
                for (Path entry : entries.toList()) {
                    Directories.deleteAll(entry);
                }
            }
            // These writes need a new file before the next check.
            int acknowledged = KEYS;
            while (acknowledged < 3 * KEYS && member.put(acknowledged)) {
                acknowledged++;
            }
            member.awaitCheck();
            assertTrue(member.damage().orElseThrow().contains("was deleted"));
            assertFalse(member.put(acknowledged));
            assertTrue(member.runtime().isAlive(0), "the watchdog must not end the process");
            assertEquals(acknowledged, member.countKeys(acknowledged));
            try (Maintenance.Image image = member.runtime().maintenance().image()) {
                ByteArrayOutputStream content = new ByteArrayOutputStream();
                image.writeTo(content::write);
                assertTrue(
                        content.toString(StandardCharsets.ISO_8859_1)
                                .contains(SoleMember.value(acknowledged - 1).toUtf8()));
            }
        }
        assertThrows(StorageException.Corrupt.class, () -> start(data, backend, false));
        assertThrows(StorageException.Corrupt.class, () -> start(data, backend, true));
        assertEquals(ExitCode.DAMAGED.number(), Tool.run("verify", data).code());
    }

    @ParameterizedTest
    @CsvSource({"file,true", "file,false", "h2,true", "h2,false"})
    void aDeletionThatOutlastsItsDetectionBeginsNoNewCluster(String backend, boolean stopsAtOnce)
            throws Exception {
        Path data = folder.resolve("data");
        Path mark = data.resolve(CommitMark.NAME);
        try (SoleMember member = filled(data, backend)) {
            try (Stream<Path> entries = Files.list(data)) {
                for (Path entry : entries.filter(path -> !path.equals(mark)).toList()) {
                    Directories.deleteAll(entry);
                }
            }
            member.awaitCheck();
            member.awaitRechecks();
            Files.delete(mark);
            if (!stopsAtOnce) {
                Await.until("the mark", () -> CommitMark.read(data).isPresent());
            }
        }
        assertThrows(StorageException.Corrupt.class, () -> start(data, backend, false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void symbolicLinksAndNewTimesAreNoLoss(String backend) throws Exception {
        Path real = Files.createDirectory(folder.resolve("real"));
        Path data = Files.createSymbolicLink(folder.resolve("data"), real);
        Files.createSymbolicLink(
                real.resolve("log"), Files.createDirectory(folder.resolve("other disk")));
        try (SoleMember member = filled(data, backend)) {
            try (Stream<Path> files = Files.walk(real)) {
                for (Path file : files.filter(path -> !path.endsWith("LOCK")).toList()) {
                    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
                }
            }

            member.awaitCheck();
            assertEquals(Optional.empty(), member.damage());
            assertTrue(member.put(KEYS));
        }
        Tool.runOk("verify", data);
    }
}
