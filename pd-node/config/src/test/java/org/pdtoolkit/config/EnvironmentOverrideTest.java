package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the environment and the configuration file combine, and what is reported. */
class EnvironmentOverrideTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "name = \"a\"           | PD_NODE_NAME      | b     | name      | \"b\", not \"a\"",
                "name = \"a\"           | ETCD_NAME         | b     | name      | \"b\", not \"a\"",
                "data-dir = \"a\"       | PD_NODE_DATA_DIR  | b     | data-dir  | \"b\", not \"a\"",
                "lease = 5              | PD_NODE_LEASE     | ''    | lease     | \"3\", not \"5\"",
                "log.level = \"warn\" | PD_NODE_LOG_LEVEL | info | log.level | \"info\","
                        + " not \"warn\""
            })
    void anOverriddenKeyIsReportedAtTheStartAndByTheCheck(
            String line, String variable, String value, String key, String values)
            throws IOException {
        String expected =
                "environment variable %s overrides %s in %s: using %s"
                        .formatted(variable, key, folder.resolve("pd.toml"), values);

        assertEquals(List.of(expected), start(line, Map.of(variable, value)).warnings());
        assertEquals(
                new LoadResult.Exit(0, expected + "\n", ""),
                load(line, Map.of(variable, value), "--config-check"));
    }

    @Test
    void nothingIsReportedUnlessTheVariableChangesTheValue() throws IOException {
        Map<String, String> tick = Map.of("PD_NODE_TICK_INTERVAL", "0.1s");

        assertEquals(List.of(), start("tick-interval = \"100ms\"", tick).warnings());
        assertEquals(List.of(), start("lease = 5", tick).warnings());
        assertEquals(
                List.of(),
                start("tick-interval = \"50ms\"", tick, "--tick-interval=70ms").warnings());
    }

    @Test
    void anOverriddenSecretIsNotShown() throws IOException {
        String warnings =
                start(
                                "discovery-password = \"old-word\"",
                                Map.of("PD_NODE_DISCOVERY_PASSWORD", "new-word"))
                        .warnings()
                        .toString();

        assertTrue(warnings.contains("PD_NODE_DISCOVERY_PASSWORD overrides"), warnings);
        assertFalse(warnings.contains("-word"), warnings);
    }

    @ParameterizedTest
    @CsvSource({
        "'', pd1, unit",
        "'name = \"\"', pd1, unit",
        "'name = \"a\"', a, unit",
        "'data-dir = \"own\"', pd1, own"
    })
    void theDefaultsOfTheUnitYieldToTheFile(String line, String name, String dataDir)
            throws IOException {
        LoadResult.Start start =
                start(
                        line,
                        Map.of("PD_NODE_DEFAULT_NAME", "pd1", "PD_NODE_DEFAULT_DATA_DIR", "unit"));

        assertEquals(name, start.config().name());
        assertEquals(Path.of(dataDir), start.config().dataDir());
        assertEquals(List.of(), start.warnings());
    }

    @Test
    void dataLeftBehindInTheDirectoryOfTheUnitIsRefused() throws IOException {
        Path old = Files.createDirectory(folder.resolve("old"));
        Path own = Files.createDirectory(folder.resolve("own"));
        Files.writeString(old.resolve("FORMAT"), "file 2\n");
        Map<String, String> unit = Map.of("PD_NODE_DEFAULT_DATA_DIR", old.toString());
        String file = "data-dir = \"" + own + "\"";

        String error = assertInstanceOf(LoadResult.Exit.class, load(file, unit)).stderrText();
        assertTrue(error.contains("holds no data, but " + old + " does"), error);

        start("", unit);
        Files.copy(old.resolve("FORMAT"), own.resolve("FORMAT"));
        start(file, unit);
        Files.delete(own.resolve("FORMAT"));
        Files.move(old, folder.resolve("renamed"));
        start(file, unit);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u001b[31m", "\u009b", "\r", "\n", "\u202e"})
    void noMessageEchoesAControlCharacter(String control) throws IOException {
        String text = "a" + control + "=b";
        for (ConfigKey<?> option : ConfigSchema.options()) {
            LoadResult result =
                    load(
                            "",
                            Map.of("PD_NODE_" + text, ""),
                            "--config-check",
                            "--" + option.name() + "=" + text);

            LoadResult.Exit exit = assertInstanceOf(LoadResult.Exit.class, result, option.name());
            String output = exit.stdoutText() + exit.stderrText();
            assertFalse(output.contains("a" + control), option.name());
        }
    }

    @Test
    void aControlCharacterInTheNameIsNamedAsTheCause() throws IOException {
        String error = ((LoadResult.Exit) load("", Map.of(), "--name=a\u001bb")).stderrText();

        assertTrue(error.contains("without control characters, got \"a\\u001bb\""), error);
    }

    private LoadResult.Start start(String file, Map<String, String> environment, String... flags)
            throws IOException {
        LoadResult result = load(file, environment, flags);
        return assertInstanceOf(LoadResult.Start.class, result, result.toString());
    }

    private LoadResult load(String file, Map<String, String> environment, String... flags)
            throws IOException {
        Path path = Files.writeString(folder.resolve("pd.toml"), file + "\n");
        return ConfigLoader.load(
                Stream.concat(Stream.of("--config=" + path), Stream.of(flags))
                        .toArray(String[]::new),
                environment);
    }
}
