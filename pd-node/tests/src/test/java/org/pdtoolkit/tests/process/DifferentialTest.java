package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Ports;

/**
 * Sends the same random calls to pd-node and to the pd-server in {@code PD_SERVER}, and fails for a
 * difference that {@code src/test/differential/accepted.txt} does not list. {@code
 * -Ddifferential.seeds=1-20} selects the seeds.
 */
@Tag("long")
@Tag("real")
class DifferentialTest {
    private static final Path TESTER = Path.of("src/test/differential/run").toAbsolutePath();

    /** Two ports for each of up to three members on both sides. */
    private static final int PORTS = 12;

    @Test
    void pdNodeRespondsAsPdServerDoes(@TempDir Path directory) throws Exception {
        assumeTrue(System.getenv("PD_SERVER") != null, "set PD_SERVER to the path of pd-server");

        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(
                                TESTER.toString(),
                                "--seeds",
                                System.getProperty("differential.seeds", "3-4"))
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().put("PORT", Integer.toString(Ports.free(PORTS)));

        Process tester = builder.start();
        try {
            int exit = tester.waitFor();
            assertEquals(0, exit, Files.readString(output));
            System.out.print(Files.readString(output));
        } finally {
            tester.destroy();
        }
    }
}
