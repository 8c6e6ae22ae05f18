package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.FilesReturnedException;
import org.pdtoolkit.storage.StorageException;

/** Tests that a member stays out of service only while data is missing. */
@Tag("slow")
class MovedFilesTest {
    @TempDir private Path folder;

    private Path data() {
        return folder.resolve("volume/data");
    }

    private SoleMember start(String backend) throws Exception {
        SoleMember member = new SoleMember(data(), backend, 1_000, false);
        member.awaitReady();
        return member;
    }

    @ParameterizedTest
    @CsvSource({
        "file, volume",
        "file, volume/data/log",
        "h2, volume/data",
        "h2, volume/data/state.h2"
    })
    void aMemberWhoseFilesAreBackRestartsWithAllWrites(String backend, String moved)
            throws Exception {
        int acknowledged = 0;
        try (SoleMember member = start(backend)) {
            assertTrue(member.put(acknowledged++));
            Files.move(folder.resolve(moved), folder.resolve("away"));
            // The file backend needs a new segment for these.
            while (acknowledged < 40 && member.put(acknowledged)) {
                acknowledged++;
            }
            member.awaitCheck();
            assertFalse(member.put(acknowledged));
            Files.move(folder.resolve("away"), folder.resolve(moved));
            assertInstanceOf(FilesReturnedException.class, member.awaitExit());
        }
        try (SoleMember member = start(backend)) {
            assertEquals(acknowledged, member.countKeys(acknowledged));
            assertTrue(member.put(acknowledged));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a copy", "an older content", "an unreadable path", "wrong bytes"})
    void theOnlyCopyInMemoryIsNotGivenUpFor(String substitute) throws Exception {
        try (SoleMember member = start("h2")) {
            Path file = data().resolve("log.h2.journal");
            byte[] older = Files.readAllBytes(file);
            assertTrue(member.put(0));
            Path volume = folder.resolve("volume");
            Path away = Files.move(volume, folder.resolve("away"));
            member.awaitCheck();
            Path moved = away.resolve(volume.relativize(file));
            switch (substitute) {
                case "a copy" ->
                        Files.move(
                                Files.copy(moved, folder.resolve("copy")),
                                moved,
                                StandardCopyOption.REPLACE_EXISTING);
                case "an older content" -> Files.write(moved, older);
                case "an unreadable path" ->
                        away = Files.createFile(folder.resolve("no directory"));
                default -> member.runtime().onFatal(new StorageException.Corrupt("wrong checksum"));
            }
            Files.move(away, volume);
            member.awaitRechecks();
            assertEquals(1, member.countKeys(1));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void filesWithoutDataAreRestored(String backend) throws Exception {
        try (SoleMember member = start(backend)) {
            String format = Files.readString(data().resolve("FORMAT"));
            member.awaitCheck();
            for (int i = 0; i < 2; i++) {
                for (String name : List.of("LOCK", "FORMAT", "commit-index")) {
                    Files.delete(data().resolve(name));
                }
                assertTrue(member.put(i));
                member.awaitCheck();
                assertEquals(Optional.empty(), member.damage());
            }
            assertEquals(format, Files.readString(data().resolve("FORMAT")));
            try (FileChannel lock =
                    FileChannel.open(data().resolve("LOCK"), StandardOpenOption.WRITE)) {
                assertThrows(OverlappingFileLockException.class, lock::tryLock);
            }
        }
        Tool.runOk("verify", data());
    }

    @Test
    void aMemberLeavesADirectoryThatAnotherHasLocked() throws Exception {
        Path foreign = Files.createFile(folder.resolve("foreign"));
        try (FileChannel lock = FileChannel.open(foreign, StandardOpenOption.WRITE);
                SoleMember member = start("file")) {
            assertTrue(lock.lock().isValid());
            Files.move(foreign, data().resolve("LOCK"), StandardCopyOption.ATOMIC_MOVE);
            member.awaitCheck();
            assertTrue(member.damage().orElseThrow().contains("LOCK"));
            assertFalse(member.put(0));
        }
    }
}
