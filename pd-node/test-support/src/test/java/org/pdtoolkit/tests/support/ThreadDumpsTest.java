package org.pdtoolkit.tests.support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ThreadDumpsTest {
    /** A program that hangs. */
    static final class Stuck {
        private Stuck() {}

        public static void main(String[] arguments) throws IOException {
            System.out.println("started");
            System.exit(System.in.read());
        }
    }

    @Test
    void aJvmShowsWhereItHangsAndOtherProgramsAreLeftAlone(@TempDir Path directory)
            throws IOException {
        Path log = directory.resolve("log");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process jvm =
                new ProcessBuilder(
                                java,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Stuck.class.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Process other = new ProcessBuilder("cat").start();
        try {
            Await.until("the start", () -> Files.readString(log).contains("started"));

            ThreadDumps.ofThisJvmAndItsDescendants();

            Await.until("the dump", () -> Files.readString(log).contains("Stuck.main("));
            assertTrue(jvm.isAlive() && other.isAlive());
        } finally {
            jvm.destroyForcibly();
            other.destroyForcibly();
        }
    }
}
