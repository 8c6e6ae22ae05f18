package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests unusual values of {@code --config} that pd-server accepts. */
class PdServerFileTest {
    private static NodeConfig load(Path file) {
        LoadResult loaded = ConfigLoader.load(new String[] {"--config=" + file}, Map.of());
        return assertInstanceOf(LoadResult.Start.class, loaded, loaded::toString).config();
    }

    @Test
    void zeroSelectsTheDefault(@TempDir Path folder) throws Exception {
        String zeros =
                """
                lease = 0
                tick-interval = "0s"
                election-interval = "0s"
                leader-priority-check-interval = "0s"
                tso-save-interval = "0s"
                tso-update-physical-interval = "0ms"
                [log.file]
                max-size = 0
                """;
        Path file = folder.resolve("pd.toml");
        NodeConfig defaults = load(Files.writeString(file, ""));
        NodeConfig given = load(Files.writeString(file, zeros));
        for (ConfigKey<?> option : ConfigSchema.options()) {
            assertEquals(defaults.find(option), given.find(option), option.name());
        }
    }

    @Test
    @Timeout(value = 1_200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aPipeIsReadOnceAndAReloadSeesTheSameContent(@TempDir Path folder) throws Exception {
        String pipe = folder.resolve("pipe").toString();
        assertEquals(0, new ProcessBuilder("mkfifo", pipe).start().waitFor());
        Process writer =
                new ProcessBuilder("sh", "-c", "echo \"name = 'piped'\" >\"$0\"", pipe).start();
        try {
            for (int load = 0; load < 2; load++) {
                assertEquals("piped", load(Path.of(pipe)).name());
            }
        } finally {
            writer.destroyForcibly();
        }
    }
}
