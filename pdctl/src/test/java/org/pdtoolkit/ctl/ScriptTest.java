package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.cli.ShellWords;

/** Tests scripts that are read from a pipe or a file. */
class ScriptTest {
    @Test
    void linesRunInOrderWithCommentsAndQuotes() {
        Cli cli = Cli.script("# two times\n\n  tso 1  \r\ntso '262144' -o json # trailing\n");

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(cli.out().startsWith("system:  1970-01-01 00:00:00 +0000"), cli.out());
        assertTrue(cli.out().contains("\"physical_ms\": 1"), cli.out());
    }

    @Test
    void theFirstErrorEndsTheScriptWithItsLineAndCode() {
        Cli cli = Cli.script("tso 1\n\ntso x\ntso 2\n");

        assertEquals(2, cli.exit());
        assertTrue(cli.err().startsWith("pdctl: line 3: 'x' is not a valid timestamp"), cli.err());
        assertEquals(1, cli.out().split("system:").length - 1);
    }

    @Test
    void itCanGoOnAndThenReportsAPartialFailure() {
        Cli mixed = Cli.script("tso x\ntso 2\ntso 3\n'open\n", "--continue-on-error");
        Cli hopeless = Cli.script("tso x\nnosuch\n", "--continue-on-error");

        assertEquals(9, mixed.exit());
        assertEquals(2, mixed.out().split("system:").length - 1);
        assertTrue(mixed.err().contains("line 4: the quote ' is never closed"), mixed.err());
        assertEquals(2, hopeless.exit());
    }

    @Test
    void exitEndsItQuietly() {
        Cli cli = Cli.script("tso 1\nexit\ntso x\n");

        assertEquals(0, cli.exit());
        assertEquals("", cli.err());
    }

    @Test
    void anEmptyInputIsNoError() {
        Cli cli = Cli.run();

        assertEquals(new Cli(0, "", ""), cli);
    }

    @Test
    void aFileIsNamedInItsErrors(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("steps"), "tso 1\nhelth\n");

        Cli cli = Cli.run("-f", file.toString());

        assertEquals(2, cli.exit());
        assertTrue(cli.err().startsWith("pdctl: " + file + ":2: unknown command"), cli.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileIsReadAsWindowsSavesIt(String charset, @TempDir Path directory) throws IOException {
        Path file = directory.resolve("steps");
        Files.write(file, "\uFEFFtso 1\r\ntso 2\r\n".getBytes(Charset.forName(charset)));

        Cli cli = Cli.run("-f", file.toString());

        assertEquals(0, cli.exit(), cli.err());
        assertEquals(2, cli.out().split("system:").length - 1);
    }

    @Test
    void flagsOfTheProcessHoldForTheLinesAndLinesMayDiffer() {
        try (PdServer pd = PdServer.abbreviated()) {
            pd.on("GET /pd/api/v1/health", 200, "[]");

            Cli cli =
                    Cli.script("health\nhealth -u " + PdServer.unusedUrl() + "\n", "-u", pd.url());

            assertEquals(4, cli.exit());
            assertEquals("[]\n", cli.out());
        }
    }

    @Test
    void flagsOfTheProcessAreRefusedInALine() {
        Cli cli = Cli.script("-f other\n");

        assertEquals(2, cli.exit());
        assertTrue(
                cli.err().contains("is only valid on the command line that starts pdctl"),
                cli.err());
        assertEquals(2, Cli.script("-o json\n").exit());
    }

    @Test
    void linesRunBeforeTheInputEnds() {
        // The second line is invalid and must end the script, so this stream fails the test if
        // pdctl reads past it.
        InputStream in =
                new InputStream() {
                    private final byte[] bytes = "tso 1\ntso x\n".getBytes();
                    private int next;

                    @Override
                    public int read() {
                        return next < bytes.length ? bytes[next++] : fail("read on");
                    }

                    @Override
                    public int read(byte[] into, int offset, int length) {
                        into[offset] = (byte) read();
                        return 1;
                    }
                };

        assertEquals(2, Cli.run(Map.of(), in).exit());
    }

    @Test
    void aCommandNeverTouchesTheInput() {
        InputStream in =
                new InputStream() {
                    @Override
                    public int read() {
                        return fail("the input was read");
                    }
                };

        assertEquals(0, Cli.run(Map.of(), in, "tso", "1").exit());
    }

    @Test
    void aFileRunsInTheMiddleOfOthersAndEndsThemWithItsError(@TempDir Path folder)
            throws IOException {
        Path inner = Files.writeString(folder.resolve("inner"), "tso 1\ntso x\n");

        Cli cli = Cli.script("source " + inner + "\ntso 2\n");

        assertEquals(2, cli.exit());
        assertEquals(1, cli.out().split("system:", -1).length - 1, cli.out());
        assertTrue(cli.err().startsWith("pdctl: " + inner + ":2: 'x' is not"), cli.err());
        assertEquals(1, cli.err().split("pdctl:", -1).length - 1, cli.err());
    }

    @Test
    void aFileThatRunsItselfComesToAnEnd(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("loop");
        Files.writeString(file, "source " + file + "\n");

        Cli cli = Cli.run("source", file.toString());

        assertEquals(2, cli.exit());
        assertTrue(cli.err().contains("check whether a file sources itself"), cli.err());
    }

    @Test
    void timingTellsHowLongEachLineTook() {
        Cli cli = Cli.script("\\timing\ntso 1\ntiming off\ntso 2\n");

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(cli.err().startsWith("note: timing is on\ntime: "), cli.err());
        assertEquals(3, cli.err().split("time: ", -1).length, cli.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void everyKindOfLineBreakEndsALine(String end) {
        Cli cli = Cli.script(String.join(end, "# keys", "key 74", "", "nosuch", ""));

        assertTrue(cli.out().startsWith("hex:    74"), cli.out());
        assertTrue(cli.err().startsWith("pdctl: line 4: "), cli.err());
    }

    /** Returns commands with the words that a POSIX shell makes of them. */
    static Stream<Arguments> continuedCommands() {
        return Stream.of(
                Arguments.of("a \\\n    b", List.of("a", "b")),
                Arguments.of("a\\\nb", List.of("ab")),
                Arguments.of("\\\n\\\n a \\\n", List.of("a")),
                Arguments.of("\"a\\\nb\"", List.of("ab")),
                Arguments.of("'a\\\nb'", List.of("a\\\nb")),
                Arguments.of("\"a\n# b\" 'c\n\nd'", List.of("a\n# b", "c\n\nd")),
                Arguments.of("a\\\\", List.of("a\\")),
                Arguments.of("a # it's \\", List.of("a")),
                Arguments.of("a \\\n# it's", List.of("a")),
                Arguments.of("a\\\n#b", List.of("a#b")),
                Arguments.of("a\\ #'\n' \"\\n\\\"\" ''", List.of("a #\n", "\\n\"", "")));
    }

    @ParameterizedTest
    @MethodSource("continuedCommands")
    void commandsAndWordsEndWhereAShellEndsThem(String command, List<String> words) {
        assertEquals(words, List.of(ShellWords.split(command)));
        assertEquals(List.of(command, "next"), ShellWords.lines(command + "\nnext"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void aCommandContinuesAndItsErrorNamesItsFirstLine(String end, @TempDir Path folder)
            throws IOException {
        String script =
                String.join(
                        end,
                        "#!/usr/bin/env -S pdctl -f",
                        "key \\",
                        "  \"7\\",
                        "4\" # it's t \\",
                        "tso 1 --jq '",
                        "  .logical'",
                        "tso \\",
                        "  x");
        Path file = Files.writeString(folder.resolve("steps"), script);
        String out = Cli.script("key 74\ntso 1 --jq .logical\n").out();

        for (Cli cli :
                List.of(
                        Cli.script(script),
                        Cli.run("-f", file.toString()),
                        Cli.run("source", file.toString()))) {
            assertEquals(out, cli.out());
            assertTrue(cli.err().matches("(?s)pdctl: (line |\\S+:)7: 'x' is not.*"), cli.err());
        }
    }

    @Test
    void aScriptThatIsCutOffAfterABackslashDoesNotRunItsLastCommand() {
        Cli cli = Cli.script("tso 1 \\");

        assertEquals("", cli.out());
        assertTrue(cli.err().startsWith("pdctl: line 1: the line ends in a backslash"), cli.err());
    }

    @Test
    void commentsAndBlankLinesDoNotCountAsSuccesses() {
        assertEquals(2, Cli.script("# steps\n\ntso x\n", "--continue-on-error").exit());
    }

    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aScriptMayComeFromAPipe(@TempDir Path folder) throws Exception {
        Path pipe = Pipes.create(folder.resolve("pipe"), "tso 1\n");

        assertEquals(Cli.run("tso", "1"), Cli.run("-f", pipe.toString()));
    }
}
