package org.pdtoolkit.storage.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the failures that need a mount or a broken disk. SetUpMistakesTest has the others. */
class FileAccessTest {
    private static final Map<String, String> SYSTEMD = Map.of("INVOCATION_ID", "1");

    @TempDir Path directory;

    private static IOException readOnly(Path path) {
        return new FileSystemException(path.toString(), null, "Read-only file system");
    }

    @Test
    void underSystemdAReadOnlyPathNamesTheSandboxAndItsDirectory() {
        for (Path path : List.of(directory, directory.resolve("LOCK"))) {
            Throwable wrapped = new IllegalStateException(readOnly(path));
            String message = FileAccess.explain(wrapped, SYSTEMD).orElseThrow();
            assertTrue(message.contains("sandbox"), message);
            assertTrue(message.contains("ReadWritePaths=" + directory + " "), message);
        }
    }

    @Test
    void elsewhereAReadOnlyPathNamesTheMount() {
        assertEquals(
                Optional.of(
                        directory
                                + ": read-only file system. Mount it read-write, or choose"
                                + " another path"),
                FileAccess.explain(readOnly(directory), Map.of()));
    }

    @Test
    void aHomeDirectoryIsHiddenOnlyUnderSystemd() {
        IOException denied = new AccessDeniedException("/root/pd/data");
        assertTrue(FileAccess.explain(denied, SYSTEMD).orElseThrow().contains("ProtectHome="));
        assertFalse(FileAccess.explain(denied, Map.of()).orElseThrow().contains("sandbox"));
    }

    @Test
    void aReadOnlyFileSystemIsNeitherBrokenNorFull() {
        String message = new Fuse().fail("opening", directory, readOnly(directory)).getMessage();
        assertTrue(message.startsWith(directory + ": read-only file system"), message);
        assertFalse(message.contains("rebuild"), message);
        assertFalse(DurableFiles.isOutOfSpace(directory, Long.MAX_VALUE, readOnly(directory)));
    }

    @Test
    void aFailedDiskIsStillReported() {
        for (IOException failure :
                List.of(
                        new FileSystemException(directory.toString(), null, "Input/output error"),
                        new IOException("Read-only file system"))) {
            String message = new Fuse().fail("write", directory, failure).getMessage();
            assertTrue(message.contains("check the disk"), message);
        }
    }
}
