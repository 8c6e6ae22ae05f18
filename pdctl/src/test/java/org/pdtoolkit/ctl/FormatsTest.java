package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the output formats and {@code --jq}. */
class FormatsTest {
    private static final String REGIONS =
            """
            {"count":2,"regions":[
            {"id":18446744073709551615,"start_key":"","end_key":"74E5","epoch":{"version":2},
             "peers":[{"id":3,"store_id":1}]},
            {"id":6,"start_key":"74E5","end_key":"","epoch":{"version":3},"peers":[],"cpu":1.50}]}
            """;

    private final PdServer pd = PdServer.abbreviated();

    @BeforeEach
    void serve() {
        pd.verbatim("GET /pd/api/v1/regions", REGIONS.strip());
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    private String shown(String... flags) {
        String[] words = new String[flags.length + 3];
        words[0] = "-u";
        words[1] = pd.url();
        words[2] = "region";
        System.arraycopy(flags, 0, words, 3, flags.length);
        Cli cli = Cli.run(words);
        assertEquals("", cli.err());
        assertEquals(0, cli.exit());
        return cli.out();
    }

    @Test
    void jsonlHasARegionALine() {
        assertEquals(
                """
                {"id":18446744073709551615,"start_key":"","end_key":"74E5","epoch":{"version":2},\
                "peers":[{"id":3,"store_id":1}]}
                {"id":6,"start_key":"74E5","end_key":"","epoch":{"version":3},"peers":[],"cpu":1.50}
                """,
                shown("-o", "jsonl"));
    }

    @Test
    void csvNamesTheFieldsAndQuotesWhatItMust() {
        assertEquals(
                """
                id,start_key,end_key,epoch.version,peers
                18446744073709551615,,74E5,2,"[{""id"":3,""store_id"":1}]"
                6,74E5,,3,
                """,
                shown("-o", "csv", "--columns", "id,start_key,end_key,epoch.version,peers"));
    }

    @Test
    void yamlReadsBackAsTheSameValue() throws IOException {
        String yaml = shown("-o", "yaml");

        JsonNode expected = new ObjectMapper().readTree(REGIONS);
        assertEquals(expected, new YAMLMapper().readTree(yaml), yaml);
        assertTrue(yaml.startsWith("count: 2\nregions:\n- id: 18446744073709551615\n"), yaml);
        assertTrue(yaml.contains("end_key: \"74E5\"\n"), yaml);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '%',
            quoteCharacter = '`',
            textBlock =
                    """
                    EXPRESSION                              % FORMAT % SHOWN
                    .count                                  %        % 2
                    .regions[].id                           %        % 18446744073709551615~6
                    .regions[0].end_key                     %        % "74E5"
                    .regions[0].end_key                     % raw    % 74E5
                    .regions[] | {e: .end_key, v: .epoch.version}  % tsv  % e\\tv~74E5\\t2~\\t3
                    [.regions[].epoch.version] | add / 2  %        % 2.5
                    [.regions[].epoch.version] | add      %        % 5
                    .regions[1].cpu                         %        % 1.50
                    .regions | map(.id)                   % jsonl  % [18446744073709551615,6]
                    .regions[] | [.epoch.version, .end_key] % tsv % 1\\t2~2\\t74E5~3\\t
                    .regions[0] | [.epoch.version, .end_key] % tsv % 1\\t2~2\\t74E5
                    .regions[0].epoch                     % table  % VERSION~2
                    .regions[] | select(.id == 6) | [{a: 1}] % tsv % 1~{"a":1}
                    .regions[] | [{a: 1}]                 % tsv    % 1~{"a":1}~{"a":1}
                    .regions[].end_key                      % table  % 74E5~
                    .regions[] | select(.peers | length == 0) | .id %  % 6
                    .regions[] | select(any(.peers[]; .store_id == (1,7))) .epoch.version % raw % 2
                    .nosuch                                 %        % null
                    def f($n; g): $n + g; f(1; .count)      %        % 3
                    reduce .regions[].epoch.version as $v (0; . + $v) % % 5
                    . as {count: $n, $regions} | [$n, ($regions | length)] | @csv % raw % 2,2
                    empty                                   %        % ``
                    """)
    void jqIsBuiltIn(String expression, String format, String expected) {
        String shown =
                format == null
                        ? shown("--jq", expression)
                        : shown("--jq", expression, "-o", format);

        String lines = expected.isEmpty() ? "" : expected.replace("\\t", "\t") + "~";
        assertEquals(lines.replace('~', '\n'), shown);
    }

    @Test
    void anAnswerThatJqCannotTakeIsAnErrorOfItsOwn() {
        Cli cli = Cli.run("-u", pd.url(), "region", "--jq", ".count.x");

        assertEquals(1, cli.exit());
        assertTrue(
                cli.err().startsWith("pdctl: the jq expression failed on this response"),
                cli.err());
    }

    @Test
    void aTextFromAServerIsNoFormulaInASpreadsheet() {
        pd.verbatim(
                "GET /pd/api/v1/health",
                """
                [{"name":"=1+1","a":"@SUM(1)","b":"-3","c":-3,"d":"-x","e":"\\t=1","f":"\\"=1",\
                "g":"a=b"}]\
                """);

        assertEquals(
                "name,a,b,c,d,e,f,g\n'=1+1,'@SUM(1),-3,-3,'-x,'\t=1,\"'\"\"=1\",a=b\n",
                Cli.run("-u", pd.url(), "health", "--jq", ".[]", "-o", "csv").out());
        assertEquals(
                "name\ta\tb\tc\td\te\tf\tg\n"
                        + "'=1+1\t'@SUM(1)\t-3\t-3\t'-x\t'\\t=1\t'\"=1\ta=b\n",
                Cli.run("-u", pd.url(), "health", "--jq", ".[]", "-o", "tsv").out());
    }

    @ParameterizedTest
    @CsvSource({
        "json, '{\n  \"status\": \"success\",\n  \"message\": \"done\",\n  \"changed\": true\n}\n'",
        "jsonl, '{\"status\":\"success\",\"message\":\"done\",\"changed\":true}\n'",
        "yaml, 'status: \"success\"\nmessage: \"done\"\nchanged: true\n'",
        "csv, 'status,message\nsuccess,done\n'",
        "tsv, 'status\tmessage\nsuccess\tdone\n'",
        "table, 'Success! done\n'",
        "raw, 'Success! done\n'",
    })
    void writeResultSupportsEveryFormat(String format, String expected) {
        pd.on("POST /pd/api/v1/store/1/weight", 200, "\"done\"");

        assertEquals(
                expected.replace("\\n", "\n"),
                Cli.run("-u", pd.url(), "store", "weight", "1", "1", "1", "-o", format).out());
    }

    @Test
    void controlCharactersAreEscapedInAPipe() {
        pd.verbatim("GET /pd/api/v1/health", "[{\"name\":\"a\\u001b[31m\\u009b\\u202eb\\r\\nc\"}]");

        assertEquals(
                "name\n\"a\\u001b[31m\\u009b\\u202eb\r\nc\"\n",
                Cli.run("-u", pd.url(), "health", "--jq", ".[]", "-o", "csv").out());
        assertEquals(
                "name\na\\u001b[31m\\u009b\\u202eb\\r\\nc\n",
                Cli.run("-u", pd.url(), "health", "--jq", ".[]", "-o", "tsv").out());
    }
}
