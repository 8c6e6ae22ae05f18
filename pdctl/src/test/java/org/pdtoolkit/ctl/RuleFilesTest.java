package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests loading placement rules into files and saving them back to PD. */
class RuleFilesTest {
    private static final String CONFIG = "/pd/api/v1/config/";
    private static final String RULES = "config placement-rules ";

    private final PdServer pd = PdServer.start();

    @TempDir Path directory;

    @AfterEach
    void stop() {
        pd.close();
    }

    private Cli run(String line, Path file) {
        return Cli.run(("-u " + pd.url() + " " + RULES + line + " " + file).split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    LINE                          | PAGE            | WRITTEN | SAID
                    load --out                    | rules           | BODY    | rules
                    load --group g --out          | rules/group/g   | BODY    | rules
                    load --region 0x2 --out       | rules/region/2  | BODY    | rules
                    load --group g --id r --out   | rule/g/r        | [ BODY] | rules
                    rule-bundle load --out        | placement-rule  | BODY    | rule group
                    rule-bundle get g --out       | placement-rule/g | BODY   | rule group
                    """)
    void writesWhatPdHas(String line, String page, String written, String said) throws IOException {
        pd.on("GET " + CONFIG + page, 200, "{}\n");
        Path file = directory.resolve("out.json");

        Cli cli = run(line, file);

        assertEquals(0, cli.exit(), cli.err());
        assertEquals(said + " saved to file " + file + "\n", cli.out());
        String expected = written.replace("[ ", "[\n").replace("BODY", "{}\n");
        assertEquals(expected.endsWith("]") ? expected + "\n" : expected, Files.readString(file));
    }

    @Test
    void savesRulesAndDeletesThoseWithoutReplicas() throws IOException {
        pd.on("POST " + CONFIG + "rules/batch", 200, "\"ok\"");
        Path file = directory.resolve("in.json");
        Files.writeString(
                file, "[{\"id\":\"a\",\"count\":2},{\"id\":\"b\"},{\"id\":\"c\",\"count\":-1}]");

        Cli cli = run("save --in", file);

        assertEquals("Success!\n", cli.out(), cli.err());
        assertEquals(
                List.of(
                        "POST /pd/api/v1/config/rules/batch"
                                + " [{\"id\":\"a\",\"count\":2,\"action\":\"add\"},"
                                + "{\"id\":\"b\",\"action\":\"del\"}]"),
                pd.requests());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aFileMayBeSavedAsWindowsDoes(String charset) throws IOException {
        pd.on("POST " + CONFIG + "rules/batch", 200, "\"ok\"");
        Path file = directory.resolve("in.json");
        Files.write(file, "\uFEFF[{\"count\":1}]\r\n".getBytes(Charset.forName(charset)));

        Cli cli = run("save --in", file);

        assertEquals("Success!\n", cli.out(), cli.err());
    }

    @Test
    void aGroupGoesWhereItsFileSays() throws IOException {
        String text = "{ \"group_id\": \"a/b\", \"rules\": [] }";
        pd.on("POST " + CONFIG + "placement-rule/a%2Fb", 200, "\"Done.\"\n");
        Path file = directory.resolve("in.json");
        Files.writeString(file, text);

        Cli cli = run("rule-bundle set --in", file);

        assertEquals("\"Done.\"\n\n", cli.out(), cli.err());
        assertEquals("POST /pd/api/v1/config/placement-rule/a%2Fb " + text, pd.requests().get(0));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    LINE                 | FILE        | SAYS
                    save --in            | {not json   | is not valid JSON: Unexpected character
                    save --in            | {}          | does not contain a JSON list of rules
                    save --in            | [1]         | an entry that is not a rule: 1
                    save --in            | [{"count":"x"}] | an entry that is not a rule
                    rule-bundle set --in | [1]         | it has no group_id
                    rule-bundle save --in | nothing    | is not valid JSON
                    """)
    void aWrongFileIsRefusedBeforeAnythingIsSent(String line, String text, String says)
            throws IOException {
        Path file = directory.resolve("in.json");
        Files.writeString(file, text);

        Cli cli = run(line, file);

        assertEquals(2, cli.exit(), cli.err());
        assertTrue(cli.err().contains(file + " ") && cli.err().contains(says), cli.err());
        assertEquals(List.of(), pd.requests());
    }

    @Test
    void aFileThatCannotBeWrittenIsAnError() {
        pd.on("GET " + CONFIG + "rules", 200, "[]\n");

        Cli cli = run("load --out", directory);

        assertEquals(1, cli.exit());
        assertTrue(cli.err().contains("cannot write " + directory), cli.err());
    }
}
