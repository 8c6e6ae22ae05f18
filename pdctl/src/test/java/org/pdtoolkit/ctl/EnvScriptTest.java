package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the shell environment that {@code scripts/env} sets up. */
class EnvScriptTest {
    private static final Path SCRIPTS = Path.of("../scripts").toAbsolutePath().normalize();

    @Test
    void theProgramsAreOnThePathAndHideNoOther() throws IOException, InterruptedException {
        String names =
                "for name in pdctl pd-node playground test; do readlink -f $(type -P $name);";
        String body = "type -P test | xargs readlink -f; . " + SCRIPTS + "/env; " + names + " done";
        Process shell = new ProcessBuilder("bash", "-uc", body).start();
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        shell.waitFor();

        List<String> paths = said.lines().toList();
        assertEquals(
                List.of(
                        paths.get(0),
                        SCRIPTS + "/pdctl",
                        SCRIPTS + "/pd-node",
                        SCRIPTS + "/playground",
                        paths.get(0)),
                paths);
    }
}
