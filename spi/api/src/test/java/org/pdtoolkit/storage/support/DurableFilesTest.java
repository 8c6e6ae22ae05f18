package org.pdtoolkit.storage.support;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    private static final int MEMBERS = 4;

    @TempDir Path directory;

    @Test
    void membersThatStartTogetherCanCreateACommonParent() throws Exception {
        CyclicBarrier start = new CyclicBarrier(MEMBERS);
        List<Callable<Path>> members = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            Path data = directory.resolve("parent/".repeat(20) + i);
            members.add(() -> {
                start.await();
                DurableFiles.createDirectories(data);
                return data;
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(MEMBERS);
        try {
            for (Future<Path> created : threads.invokeAll(members)) {
                assertTrue(Files.isDirectory(created.get()));
            }
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void aFileIsNotTakenForADirectory() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertThrows(FileAlreadyExistsException.class, () -> DurableFiles.createDirectories(file));
    }
}
