package org.pdtoolkit.tests.http;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Command lines of pd-ctl that were recorded with PD, given to pdctl: the same words have the same
 * effect, output and exit code. What differs on purpose stands in {@code docs/ctl-deviations.txt}.
 */
class CtlGoldenTest {
    /** What Maven packages before this module's tests begin. */
    private static final Path JARS = Path.of("../../pdctl/target/dist/lib").toAbsolutePath();

    @TempDir Path directory;

    private void replay(List<String> sessions, int passedMin, int minutesMax) throws Exception {
        PdJudge judge = new PdJudge(directory);
        if (!Files.isDirectory(JARS)) {
            PdJudge.skip("pdctl is not packaged: no folder " + JARS);
        }
        String pdctl =
                String.join(
                        " ",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp",
                        JARS.normalize() + File.separator + "*",
                        "org.pdtoolkit.ctl.Main");
        judge.replay(
                sessions,
                List.of("--mode", "ctl", "--ctl", pdctl),
                List.of("http-deviations.txt", "ctl-deviations.txt"),
                passedMin,
                minutesMax);
    }

    @Test
    void basicCommandsDoWhatTheyDoInPdCtl() throws Exception {
        replay(List.of("basics"), 12, 5);
    }

    @Test
    @Tag("long")
    void everyCommandDoesWhatItDoesInPdCtl() throws Exception {
        replay(List.of(), 400, 60);
    }
}
