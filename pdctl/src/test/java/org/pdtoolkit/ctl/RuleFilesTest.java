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
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests loading placement rules into files and saving them back to PD. */
class RuleFilesTest {
    private static final String CONFIG = "/pd/api/v1/config/";
    private static final String RULES = "config placement-rules ";

    private final PdServer pd = PdServer.abbreviated();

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
        pd.verbatim("GET " + CONFIG + page, "{}\n");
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
                file,
"""
[{"group_id": "g", "id": "a", "Role": "voter", "Count": 2}, {"group_id": "g", "id": "b"},
                 {"group_id": "g", "id": "c", "count": -1}]
""");

        Cli cli = run("save --in", file);

        assertEquals("Success!\n", cli.out(), cli.err());
        assertTrue(cli.err().contains("in.json:2: the rule is skipped"), cli.err());
        assertEquals(
                "POST /pd/api/v1/config/rules/batch [{\"group_id\":\"g\",\"id\":\"a\","
                        + "\"role\":\"voter\",\"count\":2,\"action\":\"add\"},"
                        + "{\"group_id\":\"g\",\"id\":\"b\",\"action\":\"del\"}]",
                pd.requests().get(1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
save | {"group_id": "g", "id": "a", "Count": 4, "end_key": "AB"} \
    | change rule g/a: count 3 -> 4
save | [{"group_id": "h", "id": "c", "delete_by_id_prefix": true}] | delete rule h/cd
rule-bundle set | {"group_id": "g", "rules": [{"id": "b", "count": 1}]} \
    | delete rule g/a;add rule g/b: {"count":1}
rule-bundle save --partial | [{"group_id": "i", "group_index": 2}] \
    | add rule group i: {"index":2}
rule-bundle save | [{"group_id": "h", "rules": [{"id": "cd", "count": 1}]}] \
    | delete rule g/a
""")
    void showsWhatItAddsChangesAndDeletes(String command, String text, String changes)
            throws IOException {
        pd.on(
                "GET " + CONFIG + "placement-rule",
                200,
"""
[{"group_id": "g", "group_index": 0, "rules": [{"group_id": "g", "id": "a",
   "start_key": "", "end_key": "ab", "is_witness": false, "count": 3, "version": 7}]},
 {"group_id": "h", "rules": [{"id": "cd", "count": 1}]}]
""");
        for (String path :
                List.of(
                        "rules/batch",
                        "placement-rule/g",
                        "placement-rule",
                        "placement-rule?partial=true")) {
            pd.on("POST " + CONFIG + path, 200, "\"ok\"");
        }
        Path file = Files.writeString(directory.resolve("in.json"), text);

        Cli cli = run(command + " --in", file);

        assertEquals("note: rule changes:\n  " + changes.replace(";", "\n  ") + "\n", cli.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aFileMayBeSavedAsWindowsDoes(String charset) throws IOException {
        pd.on("POST " + CONFIG + "rules/batch", 200, "\"ok\"");
        Path file = directory.resolve("in.json");
        Files.write(
                file,
                "\uFEFF[{\"group_id\":\"g\",\"id\":\"a\"}]\r\n".getBytes(Charset.forName(charset)));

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
        assertEquals("POST /pd/api/v1/config/placement-rule/a%2Fb " + text, pd.requests().get(1));
    }

    @ParameterizedTest
    @CsvFileSource(
            resources = "/tables/rule-file-errors.csv",
            delimiter = '|',
            quoteCharacter = '`',
            useHeadersInDisplayName = true)
    void aWrongFileIsRefusedBeforeAnythingIsSent(String line, String text, String says, String hint)
            throws IOException {
        Path file = directory.resolve("in.json");
        Files.writeString(file, text.replace("~", "\r\n"));

        Cli cli = run(line + " --in", file);

        assertEquals(2, cli.exit(), cli.err());
        assertTrue(cli.err().contains(file.toString()) && cli.err().contains(says), cli.err());
        assertTrue(cli.err().contains(hint), cli.err());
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
