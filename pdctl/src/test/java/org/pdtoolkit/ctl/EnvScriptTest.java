package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** A file named target blocks the directory as a read-only checkout does, even for root. */
    @ParameterizedTest
    @ValueSource(strings = {"home", "copy/target"})
    void aReadOnlyCheckoutGetsItsLinksElsewhere(String home, @TempDir Path directory)
            throws IOException, InterruptedException {
        String body =
                """
                mkdir copy home
                cp -R "$0" "$0/../man" copy
                touch copy/target
                export HOME=$PWD/$1 TMPDIR=$PWD XDG_CACHE_HOME=
                . copy/scripts/env
                test "$(type -P pdctl)" -ef copy/scripts/pdctl -a -r "${MANPATH%%:*}/man1/pdctl.1"
                """;
        Process shell =
                new ProcessBuilder("bash", "-uc", body, SCRIPTS.toString(), home)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, shell.waitFor(), said);
        assertEquals("", said.replaceFirst("^pdctl is not built yet.*\n", ""));
    }
}
