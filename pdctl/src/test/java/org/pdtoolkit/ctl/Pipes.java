package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates named pipes that can be read once, like a shell's {@code <(command)}. */
final class Pipes {
    private Pipes() {}

    static Path create(Path pipe, String content) throws IOException, InterruptedException {
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        Thread writer =
                new Thread(() -> {
                    try {
                        Files.writeString(pipe, content);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        writer.setDaemon(true);
        writer.start();
        return pipe;
    }
}
