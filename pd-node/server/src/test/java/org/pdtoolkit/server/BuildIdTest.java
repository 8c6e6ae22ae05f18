package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildIdTest {
    @TempDir Path directory;

    private String idOf(int content) throws IOException {
        Path jar = directory.resolve("pd-server-1.jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            zip.putNextEntry(new ZipEntry("A.class"));
            zip.write(content);
        }
        return BuildId.of(jar.toString());
    }

    @Test
    void theIdDependsOnlyOnTheCode() throws IOException {
        assertEquals(idOf(1), idOf(1));
        assertNotEquals(idOf(1), idOf(2));
        assertEquals("None", BuildId.of(directory.toString()));
    }
}
